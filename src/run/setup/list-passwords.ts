/** Collects the passwords of a test, so that its bug report can mask them wherever they appear. */
import { existsSync } from 'node:fs';
import { basename, isAbsolute } from 'node:path';
import type { NodeSetup } from '../../core/command-steps.ts';
import { canMaskEverywhere, findInSettings, findInSource, hidePasswords } from '../../report/passwords.ts';
import { isCommonPath } from '../../report/private-text.ts';
import type { Test } from '../plan/plan.ts';
import { listLaunches } from './node-starts.ts';
import { isSourceFile, locateDefinition, readModules } from './source-files.ts';

/**
 * Returns the passwords that a bug report must not show. They come from the secret options, the store's definition, the
 * configuration file, and the nodes' commands and files. Pass any other source code that the report quotes as `moreCode`.
 */
export function listPasswords({ system, plan }: Test, moreCode: readonly string[] = []): readonly string[] {
  const starts = system.kind === 'store' && system.origin.kind === 'launched' ? listLaunches(system, plan) : [];
  const modules = readModules([...locateDefinition(plan), ...[plan.source?.config ?? []].flat()]);
  const found = [
    ...Object.keys(plan.masks ?? {}).map((name) => String(plan.systemOptions[name])),
    ...[...modules.values(), ...moreCode].flatMap((code) => findInSource(code, process.env)),
    ...starts.flatMap(findInStart),
  ];
  // Do not mask the password `redis` if the program is `redis-server`, or `data` if the folder is `/tmp/data`. The
  // commands would no longer run, and a reader could guess the password from `[redacted]-server` anyway.
  const names = [system.name, ...starts.flatMap((start) => [start.folder, ...listPrograms(start)])];
  const needed = new Set(names.flatMap((name) => [name, ...name.split(/[-_./]/)]));
  return [...new Set(found)].filter((value) => canMaskEverywhere(value) && !needed.has(value) && !isPath(value));
}

/** Returns the passwords in a node's command, variables and files. A shell script is searched as code and as settings. */
function findInStart(start: NodeSetup): readonly string[] {
  const files = Object.entries(start.files);
  const settings = files.filter(([path]) => !isSourceFile(path) || path.endsWith('.sh'));
  return [
    ...files.flatMap(([path, text]) => (isSourceFile(path) ? findInSource(text, process.env) : [])),
    ...findInSettings({ ...start, files: Object.fromEntries(settings) }),
  ];
}

/**
 * Whether a value is a path: it exists on this machine, or starts with a usual folder such as `/etc/`. A leading slash is
 * not enough, because a Base64 password can start with one.
 */
const isPath = (value: string): boolean => isAbsolute(value) && (isCommonPath(value) || existsSync(value));

/** Returns the names of the programs in a node's command. For `sh -c 'exec postgres'`, these are `sh` and `postgres`. */
const listPrograms = ({ command }: NodeSetup): readonly string[] => [
  basename(command[0] ?? ''),
  ...(command.join(' ').match(/(?<=\bexec |bin\/)[\w.-]+/g) ?? []),
];

/**
 * Masks the passwords in the script of a bug report. `steps` are the commands that the script repeats.
 *
 * A script from the user's own hook may contain any password. A built-in client's script can only get one from the steps.
 * So only those passwords are masked in it, and the password `root` does not break its line `mysql --user=root`.
 */
export function hideInScript(test: Test, script: string, steps: readonly string[]): string {
  const isOwn = test.system.kind === 'store' && test.system.commands?.hasOwnScript === true;
  const text = steps.join('\n');
  const isInSteps = (password: string): boolean => hidePasswords(text, [password]) !== hidePasswords(text, []);
  const passwords = listPasswords(test).filter((password) => isOwn || isInSteps(password));
  return isOwn || passwords.length > 0 ? hidePasswords(script, passwords) : script;
}
