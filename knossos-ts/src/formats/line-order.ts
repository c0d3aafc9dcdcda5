/**
 * Determines the source of the event order: indices if present, otherwise times, otherwise line order. Also finds the
 * first line whose time is out of order. The times of nemesis events are ignored, since no operation depends on them.
 */
import { HistoryError, lineError } from '../history/history-error.ts';
import type { HistoryEvent } from '../history/operation.ts';
import { writtenTime, type WrittenTime } from './exact-times.ts';

/** Records whether an event has an index, and whether it has a time. */
export interface Marks {
  readonly index: boolean;
  readonly time: boolean;
}

/** A conflict between line order and time order. */
export interface Disorder {
  /** The first line whose time is earlier than that of a preceding line. */
  readonly line: number;
  /** A description for error messages. */
  readonly what: string;
}

export class LineOrder {
  readonly #label: (field: string) => string;
  #hasIndex: boolean | undefined;
  #last = -Infinity;
  #lastLine = 0;
  #lastWritten: WrittenTime = 0;
  disorder: Disorder | undefined;
  /** The first line without a time, ignoring nemesis events. */
  untimed: number | undefined;

  constructor(label: (field: string) => string) {
    this.#label = label;
  }

  get by(): 'index' | 'time' | undefined {
    if (this.#hasIndex === true) return 'index';
    return this.#lastLine > 0 && this.untimed === undefined ? 'time' : undefined;
  }

  /** @throws HistoryError when only some events have an index. */
  add(event: HistoryEvent, marks: Marks, line: number): void {
    this.#hasIndex ??= marks.index;
    if (marks.index !== this.#hasIndex) throw this.#mixed(marks.index, line);
    if (marks.index || event.process === 'nemesis') return;
    if (!marks.time) {
      this.untimed ??= line;
      return;
    }
    const { time } = event;
    if (time < this.#last) {
      const written = writtenTime(event);
      const before = this.#lastWritten;
      const what = `Line ${line} has time ${written}, which is earlier than time ${before} on line ${this.#lastLine}`;
      this.disorder ??= { line, what };
      return;
    }
    this.#last = time;
    this.#lastLine = line;
    this.#lastWritten = writtenTime(event);
  }

  #mixed(has: boolean, line: number): HistoryError {
    const index = this.#label('index');
    const what = has
      ? `found ${index}, but earlier events have none`
      : `expected ${index}, because earlier events have one`;
    return lineError(line, `${what}; set it on all events or on none`);
  }
}
