/**
 * Stores parts of a history in temporary files. Each file holds some of the keys and fits in memory. Disposing of a
 * `Spill` deletes its files.
 */
import { closeSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { filePieces } from '../formats/history-file.ts';
import { formatPlainLine, parsePlainLines } from '../formats/json/json-lines.ts';
import { TextLines } from '../formats/text/text-lines.ts';
import type { HistoryEvent } from '../history/operation.ts';
import { temporaryPrefix } from './temporary-file-error.ts';

/** Number of bytes to buffer before writing. */
const pageBytes = 2 ** 16;

interface Bucket {
  readonly path: string;
  readonly file: number;
  /**
   * The output that has not been written yet. It is kept in a buffer, because millions of short-lived strings would
   * slow down the garbage collector.
   */
  page: Buffer;
  used: number;
}

export class Spill implements Disposable {
  readonly #folder: string;
  readonly #buckets: Bucket[] = [];
  #isOpen = true;

  /** Creates `count` files in a new temporary folder inside `folder`. */
  constructor(count: number, folder: string = tmpdir()) {
    this.#folder = mkdtempSync(join(folder, temporaryPrefix));
    for (let number = 0; number < count; number++) {
      const path = join(this.#folder, `${number}.jsonl`);
      this.#buckets.push({ path, file: openSync(path, 'w'), page: Buffer.allocUnsafeSlow(pageBytes), used: 0 });
    }
  }

  /** Appends an event to the file with this number. Returns the number of bytes written. */
  write(number: number, event: HistoryEvent): number {
    return this.writeLine(number, formatPlainLine(event));
  }

  /** Writes `text` and a newline. Returns the number of bytes written. */
  writeLine(number: number, text: string): number {
    const bucket = this.#bucket(number);
    const line = `${text}\n`;
    // In UTF-8, no UTF-16 code unit takes more than three bytes.
    const maxBytes = line.length * 3;
    if (bucket.used + maxBytes > bucket.page.length) flush(bucket);
    if (maxBytes > bucket.page.length) bucket.page = Buffer.allocUnsafeSlow(maxBytes);
    const written = bucket.page.write(line, bucket.used);
    bucket.used += written;
    return written;
  }

  /** Must be called after the last write and before the first read. */
  finish(): void {
    for (const bucket of this.#buckets) flush(bucket);
    this.#close();
  }

  #close(): void {
    if (this.#isOpen) for (const { file } of this.#buckets) closeSync(file);
    this.#isOpen = false;
  }

  read(number: number): Iterable<HistoryEvent> {
    return parsePlainLines(filePieces(this.#bucket(number).path));
  }

  *lines(number: number): Generator<string> {
    const lines = new TextLines();
    for (const piece of filePieces(this.#bucket(number).path)) yield* lines.push(piece);
  }

  [Symbol.dispose](): void {
    this.#close();
    rmSync(this.#folder, { recursive: true, force: true });
  }

  #bucket(number: number): Bucket {
    const bucket = this.#buckets[number];
    if (bucket === undefined) throw new Error(`There is no bucket ${number}`);
    return bucket;
  }
}

function flush(bucket: Bucket): void {
  // On a nearly full disk, a write may be incomplete.
  for (let at = 0; at < bucket.used;) at += writeSync(bucket.file, bucket.page, at, bucket.used - at);
  bucket.used = 0;
}
