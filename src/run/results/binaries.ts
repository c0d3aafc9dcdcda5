/** Identifies the files that a simulated store ran. A run repeats exactly only with the same files. */
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import type { Executable } from '../../environments/environment.ts';
import type { Binary } from '../../report/run-report.ts';
import { toLocalPath } from './stored-plan.ts';

/**
 * The maximum size of a file to hash. Hashing takes about a second per gigabyte, and a larger file among a command's
 * arguments is data, not a program.
 */
const maxBytes = 2 ** 30;

/** Caches the hashes by path, size and time of last change, so that a file is read again only after it was rebuilt. */
const hashes = new Map<string, string>();

/** Hashes each file once, in the given order. Omits the paths that are not readable files. */
export async function hashBinaries(files: readonly Executable[]): Promise<readonly Binary[]> {
  const binaries: Binary[] = [];
  for (const file of new Set(files)) {
    if (typeof file === 'string') {
      const sha256 = await hashFile(file).catch(() => null);
      if (sha256 !== null) binaries.push({ path: toLocalPath(file), sha256 });
    } else if ('sha256' in file) binaries.push(file);
    else binaries.push({ path: file.path, sha256: createHash('sha256').update(file.text).digest('hex') });
  }
  return binaries;
}

async function hashFile(path: string): Promise<string | null> {
  const stats = await stat(path);
  if (!stats.isFile() || stats.size > maxBytes) return null;
  const id = `${path} ${stats.size} ${stats.ctimeMs}`;
  const known = hashes.get(id);
  if (known !== undefined) return known;
  const hash = createHash('sha256');
  for await (const chunk of createReadStream(path)) hash.update(chunk as Buffer);
  const sha256 = hash.digest('hex');
  hashes.set(id, sha256);
  return sha256;
}
