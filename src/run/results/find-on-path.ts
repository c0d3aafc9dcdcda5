import { resolve } from 'node:path';
import which from 'which';

/** Returns the absolute path of the first program with this name in a folder of the PATH. */
export function findOnPath(name: string): string | undefined {
  const path = name.includes('/') ? null : which.sync(name, { nothrow: true });
  return path === null ? undefined : resolve(path);
}
