/** Removes secrets from the logs that a store and its client have written, because people share those with the report. */
import { open, readFile, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { logName, sampleLength, startsWithText } from '../core/logs/log-files.ts';
import { hasDistinctSecrets, redactDistinct } from '../core/secrets.ts';

/**
 * Rewrites the text logs in a folder and its subfolders. The nodes must be down. Short secrets stay, since a password such
 * as `postgres` is also a word in most lines. Data files stay too, or else they could no longer be opened. So do the files
 * that this user cannot read or write.
 */
export async function redactLogs(folder: string, isLogFolder = false): Promise<void> {
  if (!hasDistinctSecrets()) return;
  for (const entry of await readdir(folder, { withFileTypes: true }).catch(() => [])) {
    const path = join(folder, entry.name);
    const mayBeLog = isLogFolder || logName.test(entry.name) || entry.name === 'stacks.txt';
    if (entry.isDirectory()) await redactLogs(path, mayBeLog);
    else if (entry.isFile() && mayBeLog) await redactFile(path).catch(() => null);
  }
}

async function redactFile(path: string): Promise<void> {
  // A write-ahead log has a similar name, and can be large.
  const file = await open(path);
  const { buffer, bytesRead } = await file.read({ length: sampleLength }).finally(() => file.close());
  if (!startsWithText(buffer.subarray(0, bytesRead))) return;
  // With one character for each byte, the rest of the file stays as it is, whatever its encoding.
  const text = await readFile(path, 'latin1');
  const clean = redactDistinct(text);
  if (clean !== text) await writeFile(path, clean, 'latin1');
}
