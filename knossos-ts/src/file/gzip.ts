/** Detects and unpacks histories compressed with gzip, regardless of their file names. */
import { closeSync, createReadStream, openSync, readSync, statfsSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { Transform } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { HistoryError } from '../history/history-error.ts';
import { noSpaceLeft } from './temporary-file-error.ts';
import { withCopy, type Place } from './temporary-file.ts';

/**
 * Maximum ratio of unpacked to packed size. Histories shrink to a tenth or a thirtieth, so a file that grows by more
 * than this is not a history.
 */
const mostGrowth = 250;
/** Unpacked size in bytes that is always allowed, since a few hundred equal lines are no danger. */
const alwaysAllowed = 2 ** 26;

export function isGzip(path: string): boolean {
  const file = openSync(path, 'r');
  try {
    const head = Buffer.alloc(2);
    return readSync(file, head) === 2 && head.readUInt16BE() === 0x1f8b;
  } finally {
    closeSync(file);
  }
}

/** @throws HistoryError when the file is damaged, or exceeds the size limit when unpacked. */
export async function withUnpacked<T>(path: string, work: (path: string) => Promise<T>, place: Place): Promise<T> {
  const folder = place.temporaryFolder ?? tmpdir();
  const { bavail, bsize } = statfsSync(folder);
  const limit = Math.max(statSync(path).size * mostGrowth, alwaysAllowed);
  const free = (bavail * bsize) / 2;
  let isWorking = false;
  try {
    return await withCopy(
      createReadStream(path),
      (unpacked) => {
        isWorking = true;
        return work(unpacked);
      },
      place,
      [createGunzip(), atMost(limit, () => new HistoryError(tooLarge(limit))), atMost(free, () => noSpaceLeft(folder))],
    );
  } catch (error) {
    throw isWorking ? error : explained(error);
  }
}

function atMost(limit: number, excess: () => Error): Transform {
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
  `(the limit is ${mostGrowth} times its size); decompress it with gunzip and check the result`;

function explained(error: unknown): unknown {
  const code = error instanceof Error && 'code' in error ? error.code : undefined;
  if (code === 'Z_BUF_ERROR') {
    return new HistoryError(
      'the gzip file is truncated; copy it again, or check the readable part with: gunzip -c FILE | knossos-ts check - ...',
    );
  }
  if (code !== 'Z_DATA_ERROR') return error;
  return new HistoryError('the gzip file is corrupt; copy it again');
}
