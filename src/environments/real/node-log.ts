/**
 * Reads and appends to a node's log. The node's process writes the file directly, and the harness reads it after an
 * exit.
 */
import { appendFileSync, closeSync, existsSync, fstatSync, openSync, readSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { ignoreErrors, messageOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { formatLogLine, findLastException } from '../../core/logs/log-lines.ts';
import type { Instant } from '../../core/time.ts';
import { maxCrashLength } from '../crash-excerpt.ts';
import { withOutput } from '../program-error.ts';

const tailBytes = 16 * 1024;

const logPath = (folder: string): string => join(folder, 'node.log');

/** Like `withOutput`, but reads the log from the node's folder. */
export function withLog(sentence: string, folder: string, isExplained = false): string {
  try {
    return withOutput(sentence, readTail(folder, maxCrashLength), isExplained);
  } catch (error) {
    return `${sentence}. It has no log: ${messageOf(error)}`;
  }
}

/** Returns the end of the node's log, or null if it cannot be read. */
export const readLog = (folder: string): string | null => ignoreErrors(() => readTail(folder, maxCrashLength));

/** Returns the cause of the node's crash as one line, or null if the log does not contain it. */
export function readCrash(folder: string): string | null {
  return ignoreErrors(() => findLastException(readTail(folder, tailBytes)));
}

const readTail = (folder: string, bytes: number): string => readEnd(folder, (size) => size - bytes).toString('utf8');

/** Reads the end of the log. `start` receives the size of the file, and returns the offset to read from. */
function readEnd(folder: string, start: (size: number) => number): Buffer {
  const file = openSync(logPath(folder), 'r');
  try {
    const { size } = fstatSync(file);
    const buffer = Buffer.alloc(Math.max(0, Math.min(size, size - start(size))));
    readSync(file, buffer, 0, buffer.length, size - buffer.length);
    return buffer;
  } finally {
    closeSync(file);
  }
}

/** Returns functions that read the output from now on, and that remove it from the log. */
export function divertLog(folder: string): { readonly read: () => string; readonly restore: () => void } {
  const { size } = statSync(logPath(folder));
  let offset = size;
  const read = (): string => {
    const added = readEnd(folder, () => offset);
    offset += added.length;
    return added.toString();
  };
  return { read, restore: () => truncateSync(logPath(folder), size) };
}

/** Reads a node's log as it grows. */
export class LogFollower {
  readonly #folder: string;
  #offset = 0;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Returns the lines that were completed since the last call. Throws if the log has become unreadable. */
  readLines(): readonly string[] {
    if (this.#offset === 0 && !existsSync(logPath(this.#folder))) return [];
    const added = readEnd(this.#folder, () => this.#offset);
    const length = added.lastIndexOf('\n') + 1;
    this.#offset += length;
    return added.toString('utf8', 0, length).split('\n').slice(0, -1);
  }
}

/** Logs events that the node cannot log itself, such as being killed. */
export const logEvents = (folder: string, at: Instant, node: NodeId, ...texts: readonly string[]): void =>
  appendToLog(folder, texts.map((text) => `${formatLogLine(at, node, text)}\n`).join(''));

/** Appends the output of a node that cannot write to the file itself. */
export function appendToLog(folder: string, text: string | Buffer): void {
  // Ignore the error: the folder may have been deleted or the disk may be full, and a failure to log should not fail
  // the run.
  ignoreErrors(() => appendFileSync(logPath(folder), text));
}
