/** Turns the command of a store's definition into the launch of a supervised program. */
import { closeSync, existsSync, openSync, readSync, realpathSync, statSync } from 'node:fs';
import { basename, isAbsolute, resolve } from 'node:path';
import which from 'which';
import type { NodeLaunch } from '../../../protocol/store-node.ts';
import type { ProgramLaunch } from '../../program-process.ts';
import { runtimeVariables } from '../../supervisor/supervised-environment.ts';

/**
 * A symlink to the user's home folder, which the supervisor creates. HOME uses this fixed path because servers copy
 * HOME to their heap, so the real path would affect the run.
 */
const homeLink = '/dev/shm/home';

/**
 * Matches the names of scripts among a node's files. The other files are treated as configuration, which varies with
 * the cluster size.
 */
export const scriptName: RegExp = /\.(?:py|[cm]?[jt]s|sh|rb|pl|lua|java)$/;

/**
 * Returns a launch that runs the command through a shell, which looks up the program. A server normally starts in its
 * own folder, so that the run does not depend on where harness was started. If the command contains a relative path,
 * the server starts in the working directory of harness instead, as local processes do.
 */
export function toProgramLaunch({ command, environment = {} }: NodeLaunch, directory: string): ProgramLaunch {
  const start = hasRelativePath({ command, environment }) ? process.cwd() : '.';
  const args = ['-c', 'cd "$0" && unset OLDPWD && exec "$@"', start, ...command.map(String)];
  const runtimes = findRuntimes(splitWords(command.join(' ')), process.env['PATH'] ?? '');
  const variables = { HOME: homeLink, PYTHONUNBUFFERED: '1', ...environment };
  return { path: '/bin/sh', args, directory, variables, runtimes };
}

export const hasRelativePath = ({ command, environment = {} }: NodeLaunch): boolean =>
  splitWords([...command, ...Object.values(environment)].join(' ')).some((word) => isRelativePath(word));

/**
 * Returns the language runtimes that a command names. Returns undefined if the command runs a script, which may start
 * any runtime. A server inherits only the environment variables that its runtimes may need, because each extra variable
 * changes the server's heap and therefore the run.
 */
export function findRuntimes(words: readonly string[], searchPath: string): readonly string[] | undefined {
  const runtimes = new Set<string>();
  for (const word of new Set(words)) {
    const name = basename(word).replace(/[\d.]+$/, '');
    const path = word.includes('/') ? word : which.sync(word, { path: searchPath, nothrow: true });
    if (path === null || !existsSync(path)) continue;
    if (runtimeVariables.has(name)) runtimes.add(name);
    // A script may start any runtime, unless the command has already named a runtime. In that case, the script is just
    // that runtime's argument.
    else if (runtimes.size === 0 && isScript(path)) return undefined;
  }
  return [...runtimes];
}

function isScript(path: string): boolean {
  const start = Buffer.alloc(2);
  try {
    if (!statSync(path).isFile()) return false;
    const file = openSync(path, 'r');
    readSync(file, start);
    closeSync(file);
  } catch {
    return false;
  }
  return start.toString() === '#!';
}

/**
 * Returns the absolute paths of the executables, followed by the files that the arguments name, such as scripts.
 * `executed` holds real paths. If a command found an executable through a symlink, such as redis-server, the symlink is
 * returned instead.
 */
export function listBinaries(
  executed: Iterable<string>,
  args: Iterable<string>,
  searchPath: string,
): readonly string[] {
  const words = [...new Set([...args].flatMap((text) => [text, ...splitWords(text)]))];
  const programs = words
    .filter((word) => /^[\w.+-]+$/.test(word))
    .flatMap((word) => which.sync(word, { path: searchPath, all: true, nothrow: true }) ?? [])
    .map((path) => resolve(path));
  const links = new Map(programs.toReversed().map((path) => [realpathSync(path), path]));
  const named = words.filter((word) => /[./]/.test(word) && existsSync(word)).map((word) => resolve(word));
  return [...Array.from(executed, (path) => links.get(path) ?? path), ...named];
}

const splitWords = (text: string): readonly string[] => text.split(/[\s'"=:,]+/);

/**
 * Whether the word names a file in the working directory. The word may omit the file's extension, or name the file as a
 * Python module.
 */
function isRelativePath(word: string): boolean {
  if (word === '' || isAbsolute(word)) return false;
  const stems = [word, word.replaceAll('.', '/')].filter((stem) => !isAbsolute(stem));
  return stems.some((stem) => ['', '.py', '.js', '.class'].some((extension) => existsSync(stem + extension)));
}
