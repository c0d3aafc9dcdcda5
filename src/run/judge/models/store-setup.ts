/**
 * Describes for a bug report how the nodes of a store were started. The description works on any machine, and may be
 * published.
 */
import { readFileSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import type { NodeSetup, StoreSetup } from '../../../core/command-steps.ts';
import { ignoreErrors } from '../../../core/errors.ts';
import { findQuotedCredentials } from '../../../core/hide-credentials.ts';
import type { NodeId } from '../../../core/ids.ts';
import { describeServer } from '../../../protocol/server-addresses.ts';
import { launchNode, membersOf, projectOf } from '../../../protocol/store-accessors.ts';
import type { StoreSystem } from '../../../protocol/system.ts';
import { hidePrivateText, hideStartDetails } from '../../../report/private-text.ts';
import { type RunPlan, type Test, systemOptionsOf } from '../../plan/plan.ts';

/** The maximum length of a source file that a bug report includes, in characters. A longer file is only named. */
const maxSourceLength = 32_768;
const maxDefinitionFiles = 5;

const sourceName = /^\S+\.(?:py|[cm]?[jt]s|sh|rb|pl|lua)$/;

function readSource(path: string): string | undefined {
  const text = sourceName.test(basename(path)) ? ignoreErrors(() => readFileSync(path, 'utf8')) : null;
  return text === null || text.length > maxSourceLength ? undefined : text;
}

/** Returns undefined if the system is not a store. */
export function describeSetup({ system, plan }: Test): StoreSetup | undefined {
  if (system.kind !== 'store') return undefined;
  const files = readDefinition(plan);
  // Find out whether the `setup` hook comes from the user's files, by searching them for the hook's source code. Use only
  // its first line, because the module loader may have rewritten imported names in the function's body.
  const setupStart = system.sources?.()['setup']?.split('\n', 1)[0];
  // The definition may write its password into a node's files, under a name that does not reveal it, such as `rootpw`.
  const credentials = [...files.values()].flatMap(findQuotedCredentials);
  return {
    starts: listStarts(system, plan, credentials),
    composeFiles: (projectOf(system)?.files ?? []).map((path) => basename(path)),
    definition: Object.fromEntries(
      [...files].map(([path, text]) => [basename(path), hidePrivateText(text, credentials)]),
    ),
    hasOwnSetup: setupStart !== undefined && files.values().some((text) => text.includes(setupStart)),
  };
}

/** Reads the user's module that defines the store, and the modules that it imports by a relative path. */
function readDefinition({ source }: RunPlan): ReadonlyMap<string, string> {
  const files = new Map<string, string>();
  const paths = new Set(source === null || source.client !== undefined ? [] : [resolve(source.path)]);
  for (const path of paths) {
    const text = readSource(path);
    if (text === undefined || files.size === maxDefinitionFiles) continue;
    files.set(path, text);
    for (const [, imported = ''] of text.matchAll(/\bfrom ['"](\.\.?\/[^'"\n]+)['"]/g))
      paths.add(resolve(dirname(path), imported));
  }
  return files;
}

const usesPort = ({ client, command, environment, files }: NodeSetup): boolean =>
  JSON.stringify([command, environment, files]).includes(client.split(':')[1] ?? '');

function listStarts(system: StoreSystem, plan: RunPlan, credentials: readonly string[]): readonly NodeSetup[] {
  if (system.origin.kind !== 'launched') return listServices(system);
  const describeAll = (movesPorts: boolean): readonly NodeSetup[] | null =>
    ignoreErrors(() =>
      plan.nodes.map((node) => hideStartDetails(describeStart(system, plan, node, movesPorts), credentials)),
    );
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
      return [word, isLocal ? readSource(word) : undefined];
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
