/**
 * Describes for a bug report how the nodes of a store were started. The description works on any machine, and may be
 * published.
 */
import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, isAbsolute, resolve } from 'node:path';
import type { NodeSetup, StoreSetup } from '../../../core/command-steps.ts';
import { ignoreErrors } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/ids.ts';
import { describeServer } from '../../../protocol/server-addresses.ts';
import { launchNode, membersOf, projectOf } from '../../../protocol/store-accessors.ts';
import type { StoreSystem } from '../../../protocol/system.ts';
import { canMaskEverywhere, findInSettings, findInSource, hidePasswords } from '../../../report/passwords.ts';
import { hidePrivateText, hideStartDetails } from '../../../report/private-text.ts';
import { type RunPlan, type Test, systemOptionsOf } from '../../plan/plan.ts';

/** The maximum length of a source file that a bug report includes, in characters. A longer file is only named. */
const maxSourceLength = 32_768;
const maxDefinitionFiles = 5;

/** The maximum number of the definition's files that are searched for passwords. */
const maxSearchedFiles = 100;

const sourceName = /^\S+\.(?:py|[cm]?[jt]s|sh|rb|pl|lua)$/;

const searchedName = /\.(?:[cm]?[jt]s|json)$/;

const readSource = (path: string, name = sourceName): string | null =>
  name.test(basename(path)) ? ignoreErrors(() => readFileSync(path, 'utf8')) : null;

const isQuotable = (text: string): boolean => text.length <= maxSourceLength;

/** Returns undefined if the system is not a store. */
export function describeSetup(test: Test): StoreSetup | undefined {
  const { system, plan } = test;
  if (system.kind !== 'store') return undefined;
  const files = [...readDefinition(plan)].filter(([, text]) => isQuotable(text)).slice(0, maxDefinitionFiles);
  // Find out whether the `setup` hook comes from the user's files, by searching them for the hook's source code. Use only
  // its first line, because the module loader may have rewritten imported names in the function's body.
  const setupStart = system.sources?.()['setup']?.split('\n', 1)[0];
  const passwords = listPasswords(test);
  return {
    starts:
      system.origin.kind === 'launched'
        ? listLaunches(system, plan).map((start) => hideStartDetails(start, passwords))
        : listServices(system),
    composeFiles: (projectOf(system)?.files ?? []).map((path) => basename(path)),
    definition: Object.fromEntries(
      files.map(([path, text]) => [basename(path), hidePrivateText(hidePasswords(text, passwords))]),
    ),
    hasOwnSetup: setupStart !== undefined && files.some(([, text]) => text.includes(setupStart)),
  };
}

/**
 * Returns the passwords that a bug report must not show. They come from the secret options, the store's definition, the
 * nodes' commands and files, and `moreCode`, which is any further source code that the report quotes.
 */
export function listPasswords({ system, plan }: Test, moreCode: readonly string[] = []): readonly string[] {
  const starts = system.kind === 'store' && system.origin.kind === 'launched' ? listLaunches(system, plan) : [];
  const found = [
    ...Object.keys(plan.masks ?? {}).map((name) => String(plan.systemOptions[name])),
    ...[...readDefinition(plan, 'all').values(), ...moreCode].flatMap((code) => findInSource(code, process.env)),
    ...starts.flatMap((start) => {
      const files = Object.entries(start.files);
      const settings = files.filter(([path]) => !sourceName.test(path) || path.endsWith('.sh'));
      return [
        ...files.flatMap(([path, text]) => (sourceName.test(path) ? findInSource(text, process.env) : [])),
        ...findInSettings({ ...start, files: Object.fromEntries(settings) }),
      ];
    }),
  ];
  // A password such as `redis` may also be a part of a name that the commands need, such as `redis-server` or
  // `/tmp/data`. Masking it would break the commands, and a reader could still tell what it was.
  const names = [system.name, ...starts.flatMap((start) => [start.folder, ...listPrograms(start)])];
  const needed = new Set(names.flatMap((name) => [name, ...name.split(/[-_./]/)]));
  return [...new Set(found)].filter((value) => canMaskEverywhere(value) && !needed.has(value) && !isPath(value));
}

/** A variable such as `pwd` may hold a folder instead of a password. */
const isPath = (value: string): boolean => isAbsolute(value) && existsSync(value);

/** Masks the passwords in a reproduction script, if the user's own hook wrote it. */
export const hideInScript = (test: Test, script: string): string =>
  test.system.kind === 'store' && test.system.commands?.hasOwnScript === true
    ? hidePasswords(script, listPasswords(test))
    : script;

/** Returns the name of the node's program, and those of the programs that a shell script in its command starts. */
const listPrograms = ({ command }: NodeSetup): readonly string[] => [
  basename(command[0] ?? ''),
  ...(command.join(' ').match(/(?<=\bexec |bin\/)[\w.-]+/g) ?? []),
];

/**
 * Reads the user's module that defines the store, and the modules that it imports by a relative path. With `all`, it also
 * reads imported JSON files and the configuration, which may hold passwords but are not quoted.
 */
function readDefinition({ source }: RunPlan, scope?: 'all'): ReadonlyMap<string, string> {
  const files = new Map<string, string>();
  const paths = new Set(source === null || source.client !== undefined ? [] : [resolve(source.path)]);
  if (scope === 'all' && source?.config !== undefined) paths.add(source.config);
  for (const path of paths) {
    const text = readSource(path, scope === 'all' ? searchedName : sourceName);
    if (text === null || files.size === maxSearchedFiles) continue;
    files.set(path, text);
    for (const [, imported = ''] of text.matchAll(/\b(?:from |import\(|require\()['"](\.\.?\/[^'"\n]+)['"]/g))
      paths.add(resolve(dirname(path), imported));
  }
  return files;
}

const usesPort = ({ client, command, environment, files }: NodeSetup): boolean =>
  JSON.stringify([command, environment, files]).includes(client.split(':')[1] ?? '');

/** Returns how each node is started. The result still contains passwords. */
function listLaunches(system: StoreSystem, plan: RunPlan): readonly NodeSetup[] {
  const describeAll = (movesPorts: boolean): readonly NodeSetup[] | null =>
    ignoreErrors(() => plan.nodes.map((node) => describeStart(system, plan, node, movesPorts)));
  // Prefer a different port for each node, so that a reproduction script can run all nodes on one address. That does not
  // work if the store's definition ignores the port that it is given.
  const moved = describeAll(true);
  if (moved?.every(usesPort) === true) return moved;
  // Ignore errors, so that a saved run can be checked again later. The store's definition may throw then, because the
  // environment variables of the original run are missing.
  return describeAll(false) ?? [];
}

function listServices(system: StoreSystem): readonly NodeSetup[] {
  const model = projectOf(system)?.model as { services?: Record<string, { image?: string } | undefined> } | undefined;
  return membersOf(system).flatMap(({ node, service }) => {
    const image = model?.services?.[service]?.image;
    const empty = { folder: '', client: '', command: [], environment: {}, files: {} };
    return node === null ? [] : { node, ...empty, service, ...(image !== undefined && { image }) };
  });
}

function describeStart(system: StoreSystem, plan: RunPlan, node: NodeId, movesPorts: boolean): NodeSetup {
  const { nodes } = plan;
  const addressOf = (one: NodeId): string => `127.0.0.${nodes.indexOf(one) + 1}`;
  const locate = (side: 'client' | 'peer', firstPort: number) => (one: NodeId) =>
    movesPorts
      ? `${addressOf(one)}:${firstPort + nodes.indexOf(one)}`
      : describeServer(system, one, addressOf(one))[side];
  const addresses = { addressOf, clientOf: locate('client', 7701), peerOf: locate('peer', 7801) };
  const context = { self: node, nodes, joins: false, options: systemOptionsOf(plan), life: 1, ...addresses };
  const folder = `/tmp/data/${node}`;
  const { command, environment = {}, files = {}, image, build } = launchNode(system, { ...context, directory: folder });
  // The start command may name a local script, such as `server.py`. The reader of a bug report lacks it, so include a
  // copy.
  const scripts = new Map(
    command.map(String).map((word) => {
      const isLocal = (image ?? build) === undefined && !word.startsWith(folder) && !Object.hasOwn(files, word);
      const text = isLocal ? readSource(word) : null;
      return [word, text !== null && isQuotable(text) ? text : undefined];
    }),
  );
  const copies = [...scripts].flatMap(([word, text]) => (text === undefined ? [] : [[basename(word), text] as const]));
  return {
    node,
    folder,
    client: addresses.clientOf(node),
    command: command
      .map(String)
      .map((word) => (scripts.get(word) === undefined ? word : `${folder}/${basename(word)}`)),
    environment: Object.fromEntries(Object.entries<unknown>(environment).map(([name, value]) => [name, String(value)])),
    files: { ...Object.fromEntries(copies), ...files },
    ...(image !== undefined && { image }),
    ...(build !== undefined && { build: basename(build) }),
  };
}
