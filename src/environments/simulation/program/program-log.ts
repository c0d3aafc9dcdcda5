/**
 * Splits the diagnostic output of a program into log lines, up to a size limit. Also keeps the tail of the output for
 * error messages.
 */
import type { NodeWarning } from '../../../core/observed/node-warnings.ts';
import { findCrash, maxCrashLength } from '../../crash-excerpt.ts';
import { quoteCause } from '../../program-error.ts';
import { takeFirstTrace, threadDeath } from '../../../core/observed/stack-trace.ts';

export const maxLogLength: number = 16 * 2 ** 20;
/** Each incarnation may log at least this much, even if earlier incarnations have used up the node's limit. */
const minLogLength = 2 ** 16;
/** Longer lines are split. */
const maxLineLength = 2 ** 16;
/** The approximate length of the prefix of each log line, which holds the time and the node's name. */
const prefixLength = 20;
const maxTraceLength = 2 ** 14;

export class ProgramLog {
  #tail = '';
  #partial = '';
  #remaining: number;
  readonly #now: () => number;
  /** The output since the first thread of the node died, in any incarnation. */
  #death: { readonly at: number; output: string } | null;

  /** `previous` is the log of the node's previous incarnation. All incarnations share one size limit. */
  constructor(previous?: ProgramLog, now: () => number = () => 0) {
    this.#now = now;
    this.#death = previous === undefined ? null : previous.#death;
    this.#remaining = previous === undefined ? maxLogLength : Math.max(minLogLength, previous.#remaining);
  }

  /** The end of the output. */
  get tail(): string {
    return this.#tail.slice(-maxCrashLength);
  }

  /** Whether the output has exceeded the limit. */
  get isFull(): boolean {
    return this.#remaining < 0;
  }

  findDeadThread(node: string): NodeWarning | null {
    if (this.#death === null) return null;
    const trace = takeFirstTrace(this.#death.output.split('\n'));
    const text = `A thread of ${node} died: ${quoteCause(findCrash(trace.join('\n'), trace.length))}.`;
    return { kind: 'dead-thread', at: this.#death.at, nodes: [node], term: 0, text };
  }

  #watchThreads(text: string): void {
    const start = this.#death === null ? text.search(threadDeath) : 0;
    if (start < 0) return;
    this.#death ??= { at: this.#now(), output: '' };
    this.#death.output += text.slice(start, start + maxTraceLength - this.#death.output.length);
  }

  /** Appends `text`. Each completed line is passed to `onLine` and, unless it is empty, to `log`. */
  add(text: string, log: ((line: string) => void) | undefined, onLine?: (line: string) => void): void {
    this.#watchThreads(text);
    this.#tail += text;
    if (this.#tail.length > 2 * maxCrashLength) this.#tail = this.tail;
    if (log === undefined || this.isFull) return;
    const all = this.#partial + text;
    let start = 0;
    while (!this.isFull) {
      const piece = all.slice(start, start + maxLineLength);
      const end = piece.indexOf('\n');
      if (end < 0 && piece.length < maxLineLength) break;
      const line = end < 0 ? piece : piece.slice(0, end);
      if (line !== '') log(line);
      onLine?.(line);
      start += end < 0 ? maxLineLength : end + 1;
      this.#remaining -= line.length + prefixLength;
    }
    this.#partial = this.isFull ? '' : all.slice(start);
    if (this.isFull) log(`further output is omitted after ${maxLogLength / 2 ** 20} MiB`);
  }
}
