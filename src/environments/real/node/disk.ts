/**
 * A node's durable log, kept in one file. An append is a write followed by an fdatasync. To replace the log, the new
 * content is written to a second file, which is synced and renamed over the log. The folder is then synced. A crash
 * therefore leaves either the complete old log or the complete new one. This is the usual technique; see Pillai et al.,
 * "All File Systems Are Not Created Equal", OSDI 2014.
 */
import { constants } from 'node:fs';
import { type FileHandle, mkdir, open, readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { invariant } from '../../../core/errors.ts';
import type { DiskWrite, NodeDisk } from '../../../protocol/node-runtime.ts';
import { DamagedLogError, frameRecord, readRecords } from '../../../protocol/record-log.ts';

export interface OpenedDisk {
  readonly disk: RealDisk;
  /** The records that survived the previous incarnation, as JSON strings. */
  readonly records: readonly string[];
  /** Number of bytes that were removed as a torn tail. */
  readonly cut: number;
}

export class RealDisk implements NodeDisk {
  readonly #directory: string;
  #log: FileHandle;
  #busy = false;

  private constructor(directory: string, log: FileHandle) {
    this.#directory = directory;
    this.#log = log;
  }

  /**
   * Opens the log in the folder and removes a torn tail. Throws DamagedLogError on any other corruption. The log is
   * created only on the first start. A log that is missing on a restart is not recreated, because restarting without
   * its data would violate the system's guarantees.
   */
  static async open(directory: string, isRestart = false): Promise<OpenedDisk> {
    if (!isRestart) await mkdir(directory, { recursive: true });
    await rm(nextPath(directory), { force: true });
    const path = logPath(directory);
    const log = await open(path, isRestart ? constants.O_WRONLY | constants.O_APPEND : 'a');
    try {
      const bytes = await readFile(path);
      const text = bytes.toString('utf8');
      const { records, validLength, torn } = parseLogFile(path, text);
      // Convert the length of the valid prefix from characters back to bytes. Decoding changes the length of a torn
      // multi-byte character, but the valid prefix never contains one, so the result is exact.
      const valid = torn ? Buffer.byteLength(text.slice(0, validLength)) : bytes.length;
      if (torn) await log.truncate(valid);
      await log.sync();
      await syncDirectory(directory);
      return { disk: new RealDisk(directory, log), records, cut: bytes.length - valid };
    } catch (error) {
      await log.close();
      throw error;
    }
  }

  flush(write: DiskWrite, done: (error: Error | null) => void): void {
    invariant(!this.#busy, () => 'a flush was started while another one was in progress');
    this.#busy = true;
    const answer = (error: Error | null): void => {
      this.#busy = false;
      done(error);
    };
    // Call `done` outside the promise chain, so that an exception in `done` is not mistaken for a failed write.
    this.#perform(write).then(
      () => process.nextTick(answer, null),
      (error: unknown) => process.nextTick(answer, error instanceof Error ? error : new Error(String(error))),
    );
  }

  async close(): Promise<void> {
    await this.#log.close();
  }

  async #perform({ kind, records }: DiskWrite): Promise<void> {
    const text = records.map((record) => frameRecord(record.toString())).join('');
    if (kind === 'append') {
      await this.#log.appendFile(text);
      await this.#log.datasync();
      return;
    }
    const next = await open(nextPath(this.#directory), 'w');
    await next.writeFile(text);
    await next.sync();
    await rename(nextPath(this.#directory), logPath(this.#directory));
    await syncDirectory(this.#directory);
    const old = this.#log;
    this.#log = next;
    await old.close();
  }
}

const logPath = (directory: string): string => join(directory, 'log');
const nextPath = (directory: string): string => join(directory, 'log.next');

function parseLogFile(path: string, text: string): ReturnType<typeof readRecords> {
  try {
    return readRecords(text);
  } catch (error) {
    if (error instanceof DamagedLogError) throw new DamagedLogError(`${path}: ${error.message}`, { cause: error });
    throw error;
  }
}

async function syncDirectory(directory: string): Promise<void> {
  const handle = await open(directory, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}
