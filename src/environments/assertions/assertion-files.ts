/**
 * Follows the files to which real processes write their assertions. Many SDKs truncate their file when they start, and
 * then write at their own offset. So the files are read often, a small file is read whole after each change, and each
 * distinct line is passed on once.
 */
import { chmodSync, closeSync, constants, lstatSync, mkdirSync, openSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { ignoreErrors } from '../../core/errors.ts';
import { assertionFile, maxAssertionBytes } from './assertion-output.ts';

const pollIntervalMs = 20;
/** A file up to this size is read whole after each change. A larger one is read from the end of the last line. */
const maxRereadBytes = 2 ** 18;
const maxReadBytes = 2 ** 24;

/**
 * Receives the lines appended to a file, and the milliseconds since the file last changed. The last line lacks a
 * newline only if the program did not write one.
 */
export type AssertionReceiver = (text: string, ageMs: number) => void;

class FollowedFile {
  readonly #path: string;
  readonly #receive: AssertionReceiver;
  readonly #seen = new Set<string>();
  /** The size and the time of the last change, when the file was last read to its end. */
  #version = '';
  /** The end of the last whole line that was read. */
  #offset = 0;
  #unfinished: Buffer = Buffer.alloc(0);
  #passedBytes = 0;

  constructor(path: string, receive: AssertionReceiver) {
    this.#path = path;
    this.#receive = receive;
  }

  /** Returns whether more remains to be read. */
  read(): boolean {
    const status = lstatSync(this.#path, { throwIfNoEntry: false });
    const version = `${status?.size} ${status?.mtimeMs}`;
    if (status?.isFile() !== true || version === this.#version || this.#passedBytes > maxAssertionBytes) return false;
    const start = status.size <= maxRereadBytes || status.size < this.#offset ? 0 : this.#offset;
    const bytes = this.#readBytes(start, Math.min(maxReadBytes, status.size - start));
    // A line that fills the whole buffer is passed on in parts, which count as malformed.
    const end = bytes.lastIndexOf('\n') + 1 || (bytes.length === maxReadBytes ? maxReadBytes : 0);
    this.#offset = start + end;
    // Keep the previous process's unterminated last line if a restarted process has since truncated the file.
    const erased = bytes.includes(this.#unfinished) ? '' : this.#unfinished.toString();
    this.#unfinished = Buffer.from(bytes.subarray(end));
    if (bytes.length < maxReadBytes) this.#version = version;
    const lines = bytes.toString('utf8', 0, end).split('\n');
    const text = erased + lines.flatMap((line) => (line === '' || !this.#remember(line) ? [] : `${line}\n`)).join('');
    this.#passedBytes += Buffer.byteLength(text);
    if (text !== '') this.#receive(text, Math.max(0, Date.now() - status.mtimeMs));
    return this.#version !== version;
  }

  /** Reads the rest. A last line without a newline is passed on too, unless the program is still writing it. */
  finish(): void {
    for (let left = maxAssertionBytes / maxReadBytes; left > 0 && this.read();) left--;
    const unfinished = this.#unfinished;
    this.read();
    if (unfinished.length > 0 && unfinished.equals(this.#unfinished)) this.#receive(unfinished.toString(), 0);
  }

  /** Returns whether the line is new. */
  #remember(line: string): boolean {
    return this.#seen.size < this.#seen.add(line).size;
  }

  #readBytes(start: number, length: number): Buffer {
    // The program may have replaced the file with a link or a pipe.
    const file = openSync(this.#path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
    try {
      const bytes = Buffer.alloc(length);
      return bytes.subarray(0, readSync(file, bytes, 0, length, start));
    } finally {
      closeSync(file);
    }
  }
}

export class AssertionFiles {
  readonly #files = new Map<string, FollowedFile>();
  readonly #timer = setInterval(() => this.#forEach((file) => file.read()), pollIntervalMs).unref();

  /**
   * Creates the folder, and follows the file in it. Everybody may write there, because a server may run as another user.
   * Call it again before a restart, so that the lines of the previous incarnation are read before they are erased.
   */
  follow(folder: string, receive: AssertionReceiver): void {
    const file = this.#files.get(folder) ?? new FollowedFile(join(folder, assertionFile), receive);
    this.#files.set(folder, file);
    mkdirSync(folder, { recursive: true });
    chmodSync(folder, 0o777);
    ignoreErrors(() => file.read());
  }

  /** Reads the last lines, and stops following the files. */
  finish(): void {
    clearInterval(this.#timer);
    this.#forEach((file) => file.finish());
    this.#files.clear();
  }

  /** Ignores errors, because a program may remove its file at any time. */
  #forEach(use: (file: FollowedFile) => unknown): void {
    for (const file of this.#files.values()) ignoreErrors(() => use(file));
  }
}
