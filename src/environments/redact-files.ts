/**
 * Removes secrets from the files that a store and its client have written, because people share those with the report.
 */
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
import { join, relative, sep } from 'node:path';
import { promisify } from 'node:util';
import { type Gunzip, constants, gunzip, gzip } from 'node:zlib';
import { messageOf } from '../core/errors.ts';
import { logName, startsWithText } from '../core/logs/log-files.ts';
import { maskValues } from '../core/published-secrets.ts';
import { hasSecrets, locateSecrets, redactDistinct, redactLog } from '../core/secrets.ts';
import { isTextFile, readMountPoints } from './node-files.ts';

/**
 * The logs that harness writes itself, in which all secrets are redacted. Any other file that is named like a log may
 * hold data, so only long secrets are redacted in it.
 */
const ownLogs: ReadonlySet<string> = new Set(['node.log', 'client.log', 'stacks.txt']);

/**
 * Rewrites the files in a folder and its subfolders, but leaves mounts and symbolic links alone. The nodes must be
 * down. A compressed file that cannot be searched is deleted. With `sparesData`, only text logs change, so that the
 * store can still open its data.
 * @returns a sentence for each data file that has changed, and for each file that was deleted or may still have a
 * secret.
 */
export async function redactFiles(folder: string, sparesData: boolean): Promise<readonly string[]> {
  const root = await realpath(folder).catch(() => null);
  if (root === null) return [];
  const mounts = readMountPoints();
  const notes: string[] = [];
  const redactFile = async (path: string, isOwnLog: boolean, mayBeLog: boolean): Promise<void> => {
    const name = relative(root, path);
    // A file with such a name in a data folder belongs to the store.
    const isPublished = isOwnLog && name.split(sep).length <= 2;
    if (isOwnLog) return await redactText(path, isPublished ? (text) => maskValues(redactLog(text)) : redactLog);
    if (!hasSecrets() || (sparesData && !mayBeLog)) return;
    const isText = isTextFile(path);
    if (mayBeLog && isText) await redactText(path, redactDistinct);
    const unpacked = await redactCompressed(path, mayBeLog, sparesData);
    if (unpacked === 'unreadable') {
      if (sparesData) return void notes.push(`${name} may still have a secret: ${unreadable}.`);
      await rm(path);
      notes.push(`${name} was deleted, because ${unreadable}. --keep-data always keeps such a file.`);
    } else if (!sparesData && ((await maskSecrets(path, isText)) || unpacked === 'masked'))
      notes.push(`A secret in ${name} was overwritten. --keep-data always keeps such a file as it is.`);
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
  // Latin-1 maps each byte to one character, so all other bytes are preserved, whatever the file's real encoding.
  const text = await readFile(path, 'latin1');
  const clean = redact(text);
  if (clean !== text) await rewrite(path, (file) => file.truncate().then(() => file.writeFile(clean, 'latin1')));
}

/** Matches the first bytes of gzip, zstd, xz, LZ4, zip and bzip2 files, in hexadecimal. */
const compressedStart = /^(?:1f8b08|28b52ffd|fd377a585a00|04224d18|504b0304|425a683[1-9]314159265359)/;
const signatureBytes = 10;
const isCompressed = (content: Buffer, at = 0): boolean =>
  compressedStart.test(content.toString('hex', at, at + signatureBytes));

/** Each header of a tar archive, and each of its files, starts at a multiple of this size. */
const tarBlockBytes = 512;
const isTar = (content: Buffer): boolean => content.toString('latin1', 257, 262) === 'ustar';

/** Whether the content is compressed, or is a tar archive with a compressed file. */
function hidesText(content: Buffer): boolean {
  for (let at = 0; at < (isTar(content) ? content.length : 1); at += tarBlockBytes)
    if (isCompressed(content, at)) return true;
  return false;
}

/** The limit on decompressed data, because a small file can expand to any size. */
const maxUnpackedBytes = 2 ** 28;
const unreadable = 'it is compressed, and harness cannot search it for secrets';

/** Resolves to the contents of a gzip file, to `plain` if the file is not compressed, and otherwise to `unreadable`. */
async function unpack(path: string): Promise<Buffer | 'plain' | 'unreadable'> {
  const file = await open(path);
  try {
    const { buffer: start } = await file.read({ buffer: Buffer.alloc(tarBlockBytes), position: 0 });
    if (!isCompressed(start) && !isTar(start)) return 'plain';
    if ((await file.stat()).size > maxUnpackedBytes) return isCompressed(start) ? 'unreadable' : 'plain';
    const bytes = await file.readFile();
    if (!isCompressed(start)) return hidesText(bytes) ? 'unreadable' : 'plain';
    const content = await gunzipWhole(bytes);
    return content === null || hidesText(content) ? 'unreadable' : content;
  } finally {
    await file.close();
  }
}

/** Resolves to null if the file is damaged or too large, or has data after zero padding, which zlib would skip. */
async function gunzipWhole(bytes: Buffer): Promise<Buffer | null> {
  // Z_SYNC_FLUSH accepts a truncated file, which a node leaves behind if it is killed while it rotates its log.
  const options = { maxOutputLength: maxUnpackedBytes, finishFlush: constants.Z_SYNC_FLUSH, info: true };
  const result: unknown = await promisify(gunzip)(bytes, options).catch(() => null);
  if (result === null) return null;
  // Node's types omit this result of the option `info`.
  const { buffer, engine } = result as { readonly buffer: Buffer; readonly engine: Gunzip };
  return bytes.subarray(engine.bytesWritten).every((byte) => byte === 0) ? buffer : null;
}

/**
 * Redacts the contents of a gzip file by the same rules as an uncompressed file. A file without secrets is left
 * unchanged. Resolves to `masked` if secrets were overwritten with asterisks.
 */
async function redactCompressed(
  path: string,
  mayBeLog: boolean,
  sparesData: boolean,
): Promise<'masked' | 'unreadable' | 'done'> {
  const content = await unpack(path);
  if (typeof content === 'string') return content === 'plain' ? 'done' : content;
  const isText = startsWithText(content);
  const original = content.toString('latin1');
  const text = mayBeLog && isText ? redactDistinct(original) : original;
  const places = sparesData ? [] : locateSecrets(text, isText);
  if (text === original && places.length === 0) return 'done';
  const clean = Buffer.from(text, 'latin1');
  for (const { start, length } of places) clean.fill('*', start, start + length);
  const packed = await promisify(gzip)(clean);
  await rewrite(path, (file) => file.truncate().then(() => file.writeFile(packed)));
  return places.length === 0 ? 'done' : 'masked';
}

const chunkBytes = 2 ** 23;
/** Consecutive chunks overlap by this many bytes, so that a secret that spans a boundary is found. */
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
