/** Removes secrets from the files that a store and its client have written, because people share those with the report. */
import { copyFile, open, readFile, readdir, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { logName, sampleLength, startsWithText } from '../core/logs/log-files.ts';
import { hasSecrets, locateSecrets, redactDistinct, redactLog } from '../core/secrets.ts';

/** Any other file that is named like a log may be data, so it loses only the secrets that cannot occur by chance. */
const ownFiles: ReadonlySet<string> = new Set(['node.log', 'client.log', 'stacks.txt']);

/**
 * Rewrites the files in a folder and its subfolders, except those that this user cannot read or write. The nodes must be
 * down. With `sparesData`, only text logs change, so that the store can still open its data.
 * @returns the files other than logs that have changed.
 */
export async function redactFiles(folder: string, sparesData: boolean, isLogFolder = false): Promise<string[]> {
  const masked: string[] = [];
  for (const entry of hasSecrets() ? await readdir(folder, { withFileTypes: true }).catch(() => []) : []) {
    const path = join(folder, entry.name);
    const mayBeLog = isLogFolder || logName.test(entry.name) || ownFiles.has(entry.name);
    if (entry.isDirectory()) masked.push(...(await redactFiles(path, sparesData, mayBeLog)));
    if (!entry.isFile() || (sparesData && !mayBeLog)) continue;
    const isText = await startsAsText(path).catch(() => false);
    if (mayBeLog && isText)
      await redactText(path, ownFiles.has(entry.name) ? redactLog : redactDistinct).catch(() => null);
    if (sparesData || ownFiles.has(entry.name)) continue;
    if (await maskSecrets(path, isText).catch(() => false)) masked.push(path);
  }
  return masked;
}

/** A write-ahead log is named like a log too, but is binary. */
async function startsAsText(path: string): Promise<boolean> {
  const file = await open(path);
  const { buffer, bytesRead } = await file.read({ length: sampleLength }).finally(() => file.close());
  return startsWithText(buffer.subarray(0, bytesRead));
}

async function redactText(path: string, redact: typeof redactLog): Promise<void> {
  // With one character for each byte, the rest of the file stays as it is, whatever its encoding.
  const text = await readFile(path, 'latin1');
  const clean = redact(text);
  if (clean !== text) await writeFile(path, clean, 'latin1');
}

const chunkBytes = 2 ** 23;
/** Each chunk also has the start of the next one, so that a secret on their border is found. */
const overlapBytes = 2 ** 16;

/** Overwrites the secrets in a file with asterisks, which keeps all offsets. Resolves to whether there were any. */
async function maskSecrets(path: string, isText: boolean): Promise<boolean> {
  const places = await findSecrets(path, isText);
  if (places.length === 0) return false;
  // The file may be a hard link to one outside the run, which must not change.
  const copy = `${path}.masked`;
  await copyFile(path, copy);
  const file = await open(copy, 'r+');
  try {
    for (const { start, length } of places) await file.write('*'.repeat(length), start);
  } finally {
    await file.close();
  }
  await rename(copy, path);
  return true;
}

async function findSecrets(path: string, isText: boolean): Promise<ReturnType<typeof locateSecrets>> {
  const file = await open(path);
  try {
    const { size } = await file.stat();
    const buffer = Buffer.allocUnsafe(Math.min(size, chunkBytes + overlapBytes));
    const places = [];
    for (let position = 0; position < size; position += chunkBytes) {
      const { bytesRead } = await file.read({ buffer, position });
      for (const { start, length } of locateSecrets(buffer.toString('latin1', 0, bytesRead), isText))
        places.push({ start: position + start, length });
    }
    return places;
  } finally {
    await file.close();
  }
}
