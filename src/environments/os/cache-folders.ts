/** The folders in which harness keeps the compiled supervisor and unpacked images. */
import { mkdirSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { isAbsolute, join } from 'node:path';

/** Returns the candidates, best first. */
export function cacheFolders(): readonly string[] {
  const { XDG_CACHE_HOME: cache = '', HOME: home = '' } = process.env;
  const preferred = [cache, join(home, '.cache')].find((folder) => isAbsolute(folder));
  const fallback = join(tmpdir(), `harness-cache-${process.getuid?.()}`);
  return preferred === undefined ? [fallback] : [join(preferred, 'harness'), fallback];
}

/** Creates the folder if necessary, and checks that no other user can put an executable into it. */
export function isOwnFolder(folder: string): boolean {
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    const { uid, mode } = statSync(folder);
    return uid === process.getuid?.() && (mode & 0o002) === 0;
  } catch {
    return false;
  }
}
