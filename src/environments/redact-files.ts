/** Removes secrets from the files that a store and its client have written, because people share those with the report. */
import {
  type FileHandle,
  chmod,
  copyFile,
  open,
  readFile,
  readdir,
  realpath,
  rename,
  rm,
  stat,
} from 'node:fs/promises';
import { join, relative } from 'node:path';
import { messageOf } from '../core/errors.ts';
import { logName } from '../core/logs/log-files.ts';
import { hasSecrets, locateSecrets, redactDistinct, redactLog } from '../core/secrets.ts';
import { isTextFile, readMountPoints } from './node-files.ts';

/**
 * The logs that harness writes itself, which lose all secrets. Other files that are named like logs may be data, so
 * `[redacted]` replaces only the long secrets in them.
 */
const ownLogs: ReadonlySet<string> = new Set(['node.log', 'client.log', 'stacks.txt']);

/**
 * Rewrites the files in a folder and its subfolders, but leaves mounts and symbolic links alone. The nodes must be down.
 * With `sparesData`, only text logs change, so that the store can still open its data.
 * @returns a sentence for each data file that has changed, and for each file that may still have a secret.
 */
export async function redactFiles(folder: string, sparesData: boolean): Promise<readonly string[]> {
  const root = hasSecrets() ? await realpath(folder).catch(() => null) : null;
  if (root === null) return [];
  const mounts = readMountPoints();
  const notes: string[] = [];
  const redactFile = async (path: string, isOwnLog: boolean, mayBeLog: boolean): Promise<void> => {
    if (isOwnLog) return await redactText(path, redactLog);
    if (sparesData && !mayBeLog) return;
    const isText = isTextFile(path);
    if (mayBeLog && isText) await redactText(path, redactDistinct);
    if (!sparesData && (await maskSecrets(path, isText)))
      notes.push(`A secret in ${relative(root, path)} was overwritten. --keep-data always keeps such a file as it is.`);
  };
  const visit = async (parent: string, isLogFolder: boolean): Promise<void> => {
    for (const entry of await readdir(parent, { withFileTypes: true })) {
      const path = join(parent, entry.name);
      const mayBeLog = isLogFolder || logName.test(entry.name);
      if (mounts.has(path) || !(entry.isDirectory() || entry.isFile())) continue;
      await (entry.isFile() ? redactFile(path, ownLogs.has(entry.name), mayBeLog) : visit(path, mayBeLog)).catch(
        (error: unknown) => notes.push(`${relative(root, path)} may still have a secret: ${messageOf(error)}.`),
      );
    }
  };
  await visit(root, false);
  return notes;
}

/** Changes a copy and moves it into place, because the file may be a hard link to one outside the run. */
async function rewrite(path: string, change: (file: FileHandle) => Promise<unknown>): Promise<void> {
  const copy = `${path}.redacting`;
  try {
    await copyFile(path, copy);
    await chmod(copy, 0o600);
    const file = await open(copy, 'r+');
    await change(file).finally(() => file.close());
    await chmod(copy, (await stat(path)).mode);
    await rename(copy, path);
  } finally {
    await rm(copy, { force: true });
  }
}

async function redactText(path: string, redact: typeof redactLog): Promise<void> {
  // With one character for each byte, the rest of the file stays as it is, whatever its encoding.
  const text = await readFile(path, 'latin1');
  const clean = redact(text);
  if (clean !== text) await rewrite(path, (file) => file.truncate().then(() => file.writeFile(clean, 'latin1')));
}

const chunkBytes = 2 ** 23;
/** Each chunk also has the start of the next one, so that a secret on their border is found. */
const overlapBytes = 2 ** 16;

/** Overwrites the secrets in a file with asterisks, which keeps all offsets. Resolves to whether there were any. */
async function maskSecrets(path: string, isText: boolean): Promise<boolean> {
  const places = await findSecrets(path, isText);
  if (places.length === 0) return false;
  await rewrite(path, async (file) => {
    for (const { start, length } of places) await file.write('*'.repeat(length), start);
  });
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
