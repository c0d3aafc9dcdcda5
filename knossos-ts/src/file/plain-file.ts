/**
 * Resolves a path to a plain history file that can be read twice. It finds the history file in a folder, copies a pipe,
 * and decompresses a gzip file.
 */
import { createReadStream, existsSync, statSync, closeSync, openSync, readSync, statfsSync } from 'node:fs';
import { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { Transform } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { HistoryError } from '../history/history-error.ts';
import { withTemporaryFiles, noSpaceLeft } from './temporary-file-error.ts';
import { withCopy, type TemporaryLocation } from './temporary-file.ts';

/** File names that Jepsen and harness use, the most precise format first. */
const historyNames = ['history.edn', 'history.jsonl', 'history.json', 'history.txt'].flatMap((name) => [
  name,
  `${name}.gz`,
]);

/**
 * Calls `work` with the path of the plain file.
 * @throws HistoryError if there is no history at `path`.
 * @throws TemporaryFileError if this function or `work` cannot write a temporary file. Other file system errors are
 * passed on.
 */
export const withPlainFile = <T>(
  path: string,
  work: (path: string) => T | Promise<T>,
  location: TemporaryLocation = {},
): Promise<T> => withTemporaryFiles(location.temporaryFolder, () => plainFile(path, work, location));

async function plainFile<T>(
  path: string,
  work: (path: string) => T | Promise<T>,
  location: TemporaryLocation,
): Promise<T> {
  const found = statSync(path);
  if (found.isDirectory()) return inFolder(findHistory(path), (file) => plainFile(file, work, location));
  const unpacked = async (file: string): Promise<T> =>
    isGzip(file) ? withDecompressed(file, async (plain) => work(plain), location) : work(file);
  if (found.isFile()) return unpacked(path);
  return withCopy(
    found.isSocket() ? new Socket({ fd: parseDescriptor(path) }) : createReadStream(path),
    unpacked,
    location,
  );
}

function findHistory(folder: string): string {
  const name = historyNames.find((one) => existsSync(join(folder, one)));
  if (name !== undefined) return join(folder, name);
  const hint = existsSync(join(folder, 'latest'))
    ? `specify ${join(folder, 'latest')}`
    : 'specify the history file itself';
  throw new HistoryError(
    `expected a history, found a folder without history.edn, history.jsonl or history.txt; ${hint}`,
  );
}

/**
 * Runs `work` on a history file that was found in a folder. Adds the file name to errors, since the user named only the
 * folder.
 */
async function inFolder<T>(file: string, work: (file: string) => Promise<T>): Promise<T> {
  try {
    return await work(file);
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    const { line, index, message } = error;
    const location = { ...(line === undefined ? {} : { line }), ...(index === undefined ? {} : { index }) };
    throw new HistoryError(`${basename(file)}: ${message}`, location);
  }
}

/**
 * Returns the file descriptor in a path such as `/dev/fd/3`, or 0 (standard input) for other paths. A socket can be
 * opened only by its descriptor.
 */
const parseDescriptor = (path: string): number => Number(/\/fd\/(\d+)$/.exec(path)?.[1] ?? 0);

/**
 * Maximum ratio of decompressed to compressed size. Histories compress by a factor of 10 to 30, so a file that expands
 * more than this is not a history.
 */
const maxExpansion = 250;
/**
 * The decompressed size in bytes up to which any compression ratio is allowed. A small file of repeated lines
 * compresses very well, but is harmless.
 */
const alwaysAllowed = 2 ** 26;

/** Whether the file starts with the gzip magic number. The file name is ignored. */
function isGzip(path: string): boolean {
  const file = openSync(path, 'r');
  try {
    const head = Buffer.alloc(2);
    return readSync(file, head) === 2 && head.readUInt16BE() === 0x1f8b;
  } finally {
    closeSync(file);
  }
}

/**
 * Decompresses the file to a temporary file and calls `work` with its path.
 * @throws HistoryError if the file is corrupt or exceeds the size limit.
 */
async function withDecompressed<T>(
  path: string,
  work: (path: string) => Promise<T>,
  location: TemporaryLocation,
): Promise<T> {
  const folder = location.temporaryFolder ?? tmpdir();
  const { bavail, bsize } = statfsSync(folder);
  const limit = Math.max(statSync(path).size * maxExpansion, alwaysAllowed);
  const free = (bavail * bsize) / 2;
  let isWorking = false;
  try {
    return await withCopy(
      createReadStream(path),
      (unpacked) => {
        isWorking = true;
        return work(unpacked);
      },
      location,
      [
        createGunzip(),
        limitBytes(limit, () => new HistoryError(tooLarge(limit))),
        limitBytes(free, () => noSpaceLeft(folder)),
      ],
    );
  } catch (error) {
    throw isWorking ? error : toHistoryError(error);
  }
}

function limitBytes(limit: number, excess: () => Error): Transform {
  let bytes = 0;
  return new Transform({
    transform(piece: Buffer, _, done) {
      bytes += piece.length;
      if (bytes <= limit) done(null, piece);
      else done(excess());
    },
  });
}

const tooLarge = (limit: number): string =>
  `this gzip file expands to more than ${Math.floor(limit / 2 ** 20)} MiB ` +
  `(the limit is ${maxExpansion} times its size); decompress it with gunzip and check the result`;

function toHistoryError(error: unknown): unknown {
  const code = error instanceof Error && 'code' in error ? error.code : undefined;
  if (code === 'Z_BUF_ERROR') {
    return new HistoryError(
      'the gzip file is truncated; copy it again, or check the readable part with: gunzip -c FILE | knossos-ts check - ...',
    );
  }
  if (code !== 'Z_DATA_ERROR') return error;
  return new HistoryError('the gzip file is corrupt; copy it again');
}
