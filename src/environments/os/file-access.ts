import { type PathLike, accessSync, chmodSync, constants, lstatSync } from 'node:fs';
import { access } from 'node:fs/promises';

/** Whether this user may access the path. `mode` is a mask such as `constants.X_OK`. */
export function canAccess(path: string, mode: number): boolean {
  try {
    accessSync(path, mode);
    return true;
  } catch {
    return false;
  }
}

/**
 * Temporarily lets the owner read and write the file, or list and change the directory, calls `use`, and then restores
 * the mode. A server in an image may access every file regardless of its mode, so it can leave files that harness, as
 * an ordinary user, could not open.
 */
export function withOwnerAccess<Result>(path: PathLike, use: () => Result): Result {
  const status = lstatSync(path);
  const needed = status.isDirectory() ? constants.S_IRWXU : constants.S_IRUSR | constants.S_IWUSR;
  if ((status.mode & needed) === needed) return use();
  chmodSync(path, status.mode | needed);
  try {
    return use();
  } finally {
    chmodSync(path, status.mode);
  }
}

export const pathExists = (path: string): Promise<boolean> =>
  access(path).then(
    () => true,
    () => false,
  );
