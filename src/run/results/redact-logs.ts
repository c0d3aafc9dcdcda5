/** Removes secrets from the logs that a store and its client have written into a run's folder. */
import { readFile, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { logName, startsWithText } from '../../core/logs/log-files.ts';
import { hasDistinctSecrets, redactDistinct } from '../../core/secrets.ts';

/**
 * Rewrites the text logs in `nodes/`, because people share that folder with the report. The nodes must be down. Short
 * secrets stay, since a password such as `postgres` is also a word in most lines. Data files stay too, or else they could
 * no longer be opened.
 */
export async function redactLogs(runFolder: string): Promise<void> {
  if (hasDistinctSecrets()) await redactFolder(join(runFolder, 'nodes'), false);
}

/** Skips what this user cannot read or write, such as the files of a server that runs as another user. */
async function redactFolder(folder: string, isLogFolder: boolean): Promise<void> {
  for (const entry of await readdir(folder, { withFileTypes: true }).catch(() => [])) {
    const path = join(folder, entry.name);
    const mayBeLog = isLogFolder || logName.test(entry.name) || entry.name === 'stacks.txt';
    if (entry.isDirectory()) await redactFolder(path, mayBeLog);
    else if (entry.isFile() && mayBeLog) await redactFile(path).catch(() => null);
  }
}

async function redactFile(path: string): Promise<void> {
  const bytes = await readFile(path);
  if (!startsWithText(bytes)) return;
  // With one character for each byte, the rest of the file stays as it is, whatever its encoding.
  const text = bytes.toString('latin1');
  const clean = redactDistinct(text);
  if (clean !== text) await writeFile(path, clean, 'latin1');
}
