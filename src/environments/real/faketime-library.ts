import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

/** Returns the path of libfaketime on this machine, or null if it is not installed. */
export function findFaketime(): string | null {
  const folders = ['/usr/lib', '/usr/lib64', '/usr/local/lib'];
  const triplets = existsSync('/usr/lib') ? readdirSync('/usr/lib').map((name) => join('/usr/lib', name)) : [];
  const libraries = [...folders, ...triplets].map((folder) => join(folder, 'faketime', 'libfaketimeMT.so.1'));
  return libraries.find((path) => existsSync(path)) ?? null;
}
