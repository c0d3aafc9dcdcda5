/**
 * Reads and appends to a node's log. The node's process writes the file directly, and the harness reads it after an
 * exit.
 */
import { appendFileSync, closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { formatLogLine } from '../../core/log-lines.ts';
import type { Instant } from '../../core/time.ts';
import { crashIn } from '../../runtimes/crash-text.ts';
import { lastError } from './last-error.ts';

const tailLines = 15;
const tailBytes = 16 * 1024;

const logPath = (folder: string): string => join(folder, 'node.log');

/**
 * Appends the last error and the tail of the node's log to `sentence`, which must not end with a period. The first line
 * of the result stands on its own, because most reports show only that line. If `isExplained` is set, the sentence
 * already states the cause and the last error is omitted.
 */
export function withLog(sentence: string, folder: string, isExplained = false): string {
  try {
    const log = readTail(folder);
    const why = isExplained ? null : lastError(log);
    const lines = log.trimEnd().split('\n').slice(-tailLines);
    return [
      why === null ? `${sentence}.` : `${sentence}: ${why}`,
      'Its log ends with',
      ...lines.map((line) => `    ${line}`),
    ].join('\n');
  } catch (error) {
    return `${sentence}. It has no log: ${messageOf(error)}`;
  }
}

/** Returns the cause of the node's crash as one line, or null if the log does not contain it. */
export function readCrash(folder: string): string | null {
  try {
    return crashIn(readTail(folder));
  } catch {
    return null;
  }
}

function readTail(folder: string): string {
  const file = openSync(logPath(folder), 'r');
  try {
    const { size } = fstatSync(file);
    const buffer = Buffer.alloc(Math.min(size, tailBytes));
    readSync(file, buffer, 0, buffer.length, size - buffer.length);
    return buffer.toString('utf8');
  } finally {
    closeSync(file);
  }
}

/** Logs events that the node cannot log itself, such as being killed. */
export const logEvents = (folder: string, at: Instant, node: NodeId, ...texts: readonly string[]): void =>
  appendToLog(folder, texts.map((text) => `${formatLogLine(at, node, text)}\n`).join(''));

/** Appends the output of a node that cannot write to the file itself. */
export function appendToLog(folder: string, text: string | Buffer): void {
  try {
    appendFileSync(logPath(folder), text);
  } catch {
    // The folder may have been deleted or the disk may be full. A log should not fail the run.
  }
}
