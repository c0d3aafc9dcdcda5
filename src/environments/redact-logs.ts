/** Removes secrets from the logs that a store and its client have written, because people share those with the report. */
import { open, readFile, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { logName, sampleLength, startsWithText } from '../core/logs/log-files.ts';
import { hasSecrets, redactDistinct, redactLog } from '../core/secrets.ts';

/** Any other file that is named like a log may be data, so it loses only the secrets that cannot occur by chance. */
const ownFiles: ReadonlySet<string> = new Set(['node.log', 'client.log', 'stacks.txt']);

/**
 * Rewrites the text logs in a folder and its subfolders. The nodes must be down. Data files stay as they are, or else they
 * could no longer be opened. So do the files that this user cannot read or write.
 */
export async function redactLogs(folder: string, isLogFolder = false): Promise<void> {
  if (!hasSecrets()) return;
  for (const entry of await readdir(folder, { withFileTypes: true }).catch(() => [])) {
    const path = join(folder, entry.name);
    const mayBeLog = isLogFolder || logName.test(entry.name) || ownFiles.has(entry.name);
    if (entry.isDirectory()) await redactLogs(path, mayBeLog);
    else if (entry.isFile() && mayBeLog)
      await redactFile(path, ownFiles.has(entry.name) ? redactLog : redactDistinct).catch(() => null);
  }
}

async function redactFile(path: string, redactText: typeof redactLog): Promise<void> {
  // A write-ahead log has a similar name, and can be large.
  const file = await open(path);
  const { buffer, bytesRead } = await file.read({ length: sampleLength }).finally(() => file.close());
  if (!startsWithText(buffer.subarray(0, bytesRead))) return;
  // With one character for each byte, the rest of the file stays as it is, whatever its encoding.
  const text = await readFile(path, 'latin1');
  const clean = redactText(text);
  if (clean !== text) await writeFile(path, clean, 'latin1');
}
