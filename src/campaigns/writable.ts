/** Checks that the results can be written, before a command spends hours producing them. Creates nothing. */
import { constants, accessSync, existsSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { UsageError, messageOf } from '../core/errors.ts';

/** @throws UsageError if no writable folder exists or can be created at this path. */
export function requireFolder(path: string, flag: string): void {
  if (path === '') throw new UsageError(`${flag} must be a folder, for example ./results; got an empty name.`);
  const ancestor = findExistingAncestor(resolve(path));
  const problem = statSync(ancestor).isDirectory() ? explainUnwritable(ancestor) : `${ancestor} is not a folder`;
  if (problem !== null)
    throw new UsageError(`Cannot write to ${path}: ${problem}. Choose another folder with ${flag}.`);
}

/** @throws UsageError if a file cannot be created or replaced at this path. */
export function requireFile(path: string, flag: string): void {
  if (path === '') throw new UsageError(`${flag} must be a file; got an empty name.`);
  const absolute = resolve(path);
  if (existsSync(absolute) && !statSync(absolute).isFile())
    throw new UsageError(`Cannot write ${path}: it is not a file. Choose another one with ${flag}.`);
  const ancestor = findExistingAncestor(dirname(absolute));
  const problem = statSync(ancestor).isDirectory() ? explainUnwritable(ancestor) : `${ancestor} is not a folder`;
  if (problem !== null) throw new UsageError(`Cannot write ${path}: ${problem}. Choose another file with ${flag}.`);
}

/** Returns the path if it exists, and otherwise its closest existing ancestor. */
function findExistingAncestor(path: string): string {
  let ancestor = path;
  while (!existsSync(ancestor) && dirname(ancestor) !== ancestor) ancestor = dirname(ancestor);
  return ancestor;
}

function explainUnwritable(folder: string): string | null {
  try {
    accessSync(folder, constants.W_OK);
    return null;
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? error.code : '';
    if (code === 'EROFS') return `${folder} is on a read-only file system`;
    if (code === 'EACCES' || code === 'EPERM') return `there is no permission to write to ${folder}`;
    return messageOf(error);
  }
}
