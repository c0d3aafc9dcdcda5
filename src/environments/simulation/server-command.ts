/** Turns the command of a store's definition into the launch of a supervised program. */
import { existsSync, realpathSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, isAbsolute, resolve } from 'node:path';
import type { ServiceLaunch } from '../../protocol/service.ts';
import type { ProgramLaunch } from '../../runtimes/program/program-process.ts';

/** Redis copies its environment and sends its memory use to its peers, so HOME has the same length for every user. */
const homeLength = 64;

/**
 * A shell looks up the program. Local processes start in the working directory of harness, but a server that sees that
 * path may not repeat from another one. It therefore starts in its own folder, unless its command needs the other.
 */
export function toProgramLaunch({ command, environment = {} }: ServiceLaunch, directory: string): ProgramLaunch {
  const words = splitWords([...command, ...Object.values(environment)].join(' '));
  const start = words.some((word) => isRelativePath(word)) ? process.cwd() : '.';
  const args = ['-c', 'cd "$0" && unset OLDPWD && exec "$@"', start, ...command.map(String)];
  return { path: '/bin/sh', args, directory, variables: { HOME: homedir().padEnd(homeLength, '/'), ...environment } };
}

/**
 * Returns the absolute paths of the executables, followed by those that the arguments name, such as scripts. `executed`
 * has real paths. Each is replaced by the link through which a command found it, such as redis-server.
 */
export function listBinaries(
  executed: Iterable<string>,
  args: Iterable<string>,
  searchPath: string,
): readonly string[] {
  const words = [...new Set([...args].flatMap((text) => [text, ...splitWords(text)]))];
  const programs = words
    .filter((word) => /^[\w.+-]+$/.test(word))
    .flatMap((word) => searchPath.split(delimiter).map((folder) => resolve(folder, word)))
    .filter((path) => existsSync(path));
  const links = new Map(programs.toReversed().map((path) => [realpathSync(path), path]));
  const named = words.filter((word) => /[./]/.test(word) && existsSync(word)).map((word) => resolve(word));
  return [...Array.from(executed, (path) => links.get(path) ?? path), ...named];
}

const splitWords = (text: string): readonly string[] => text.split(/[\s'"=:,]+/);

/** Whether the word names a file in the working directory, perhaps without its extension or as a Python module. */
function isRelativePath(word: string): boolean {
  if (word === '' || isAbsolute(word)) return false;
  const stems = [word, word.replaceAll('.', '/')].filter((stem) => !isAbsolute(stem));
  return stems.some((stem) => ['', '.py', '.js', '.class'].some((extension) => existsSync(stem + extension)));
}
