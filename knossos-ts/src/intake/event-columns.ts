/**
 * Stores a history in columns. Operations are numbered in invocation order. For each operation, the columns hold the
 * positions of its two events and the number of its key. If the events are given as an array, the other fields are read
 * from that array. If the events are streamed, those fields are copied into columns too. `Operation` objects are
 * created on demand, since very few operations are ever displayed.
 *
 * Invocations are paired with completions by Jepsen's rules: a process has at most one operation in progress, and never
 * acts again after an `info`, because that operation may still be running.
 */
import { HistoryError } from '../history/history-error.ts';
import { marksNoRealTime } from '../history/markers.ts';
import type { HistoryEvent, Operation, Value } from '../history/operation.ts';
import { notifyCollector, IntColumn } from './columns.ts';
import { IntTable } from './int-table.ts';
import { KeyColumn } from './key-column.ts';
import { createOperation, PackedOperations, type OperationValues } from './packed-operations.ts';
import { TimeTies, type TieRule } from './time-ties.ts';

/** The state of a process whose last operation ended in `info`. Such a process must not invoke another operation. */
const retired = -2;
/** The state of a process that has no operation in progress and may invoke the next. */
const idle = -1;

/** How the times of events are interpreted. */
export interface Timing {
  readonly ties: TieRule;
  /**
   * The positions, in ascending order, of events whose time is not comparable with the previous event's time. Default:
   * none.
   */
  readonly breaks?: readonly number[];
}

/** A listener that receives operations as their events are paired, and stores them in its own columns. */
export interface OperationReader {
  /** Called for each invocation. Operations are numbered by invocation, from 0. */
  invoked(f: string, input: Value, event: HistoryEvent): void;
  /** Called for each completion. Some operations never complete. */
  completed(operation: number, f: string, type: Operation['type'], output: Value): void;
  /**
   * Whether this reader stores the input and output of operations with the function `f`. If so, `EventColumns` does not
   * store a second copy of them for a streamed history.
   */
  holds?(f: string): boolean;
  /** Returns the values of an operation for which `holds` is true. */
  valuesOf?(operation: number): OperationValues | undefined;
}

export class EventColumns {
  /** The events, if they are in an array. */
  readonly #events: readonly HistoryEvent[];
  /** The stored fields, if the events are streamed. */
  readonly #packed: PackedOperations | undefined;
  readonly keys: KeyColumn;
  /** The position of each operation's invocation. */
  readonly #called: IntColumn;
  /** The position of each operation's completion, or -1 if it has none. */
  readonly #returned: IntColumn;
  readonly #reader: OperationReader | undefined;
  /** For each process, the number of its operation in progress, or `idle` or `retired`. */
  readonly #processes = new IntTable(256);
  readonly #largeProcesses = new Map<number, number>();
  #timing: Timing;
  readonly #ties = new TimeTies();
  /** Caches the result of `returned` when ties are concurrent, because every call to `operation` needs it. */
  #ends: Int32Array | undefined;
  #read = 0;
  #lastIndex = -1;
  /** The time of the last client event. */
  #lastTime = Number.NaN;
  #lastPosition = -1;
  #breaks = 0;
  /**
   * False once the `noRealTime` marker has been seen. All later events are then treated as if they had the same time,
   * so their operations are concurrent.
   */
  hasRealTime = true;

  /**
   * `events` is the whole history, which `advance` then processes. Pass undefined instead to stream events to `add` one
   * by one. `packed` is the storage for streamed events. The default storage keeps enough fields to rebuild the
   * operations, but not the original events.
   */
  constructor(
    events: readonly HistoryEvent[] | undefined,
    timing: Timing,
    reader?: OperationReader,
    packed: PackedOperations | undefined = events === undefined ? new PackedOperations() : undefined,
  ) {
    notifyCollector();
    this.#events = events ?? [];
    this.#packed = packed;
    this.#timing = timing;
    this.#reader = reader;
    const expected = events === undefined ? undefined : events.length / 2;
    this.keys = new KeyColumn(expected);
    this.#called = new IntColumn(expected);
    this.#returned = new IntColumn(expected);
  }

  /** Number of events processed so far. */
  get read(): number {
    return this.#read;
  }

  /** Number of operations that were invoked. */
  get size(): number {
    return this.#called.length;
  }

  /** Number of events that share their time with another, regardless of the tie rule. */
  get tied(): number {
    return this.#ties.events;
  }

  /** The position of each operation's invocation. */
  get called(): Int32Array {
    return this.#called.all;
  }

  /**
   * The position at which each operation returned, or -1 if it never did. If ties are concurrent, this is the position
   * of the last event with the same time as the completion. Valid once all events are processed.
   */
  get returned(): Int32Array {
    if (this.#timing.ties === 'ordered') return this.#returned.all;
    return (this.#ends ??= this.#ties.widened(this.#returned.all, this.#read));
  }

  /** Whether any operation has the function `f`. */
  has(f: string): boolean {
    return this.#packed?.hasFunction(f) ?? this.called.some((position) => this.#events[position]?.f === f);
  }

  /** Whether there are more events in the array. */
  get hasMore(): boolean {
    return this.#read < this.#events.length;
  }

  /**
   * Processes up to `count` more events from the array.
   * @throws HistoryError when indices do not increase, or a process invokes twice, completes an operation that it did
   * not invoke, or acts after its info.
   */
  advance(count: number): void {
    const events = this.#events;
    const end = Math.min(this.#read + count, events.length);
    while (this.#read < end) this.#join(events[this.#read] as HistoryEvent);
  }

  /**
   * Processes a streamed event.
   * @throws HistoryError as `advance` does.
   */
  add(event: HistoryEvent): void {
    this.#join(event);
  }

  #join(event: HistoryEvent): void {
    const { index, process } = event;
    if (index <= this.#lastIndex) {
      throw broken(event, `the previous event has index ${this.#lastIndex}; indices must increase`);
    }
    this.#lastIndex = index;
    if (process !== 'nemesis') {
      if (this.#timing.breaks !== undefined) this.#break(this.#timing.breaks);
      const time = this.hasRealTime ? event.time : 0;
      // JavaScript callers may omit times, and Jepsen writes -1 for none.
      if (time === this.#lastTime && typeof time === 'number' && time !== -1)
        this.#ties.add(this.#lastPosition, this.#read);
      this.#lastTime = time;
      this.#lastPosition = this.#read;
      if (event.type === 'invoke') this.#invoke(event, process);
      else this.#complete(event, process);
    } else if (marksNoRealTime(event)) {
      this.hasRealTime = false;
      this.#timing = { ties: 'concurrent' };
    }
    this.#read++;
  }

  /**
   * If `Timing.breaks` lists the current event, forgets the time of the previous event, so that the two do not count as
   * a tie.
   */
  #break(breaks: readonly number[]): void {
    for (; (breaks[this.#breaks] ?? Infinity) <= this.#read; this.#breaks++) this.#lastTime = Number.NaN;
  }

  /** Returns the operation as an object. Valid once all events are processed. */
  operation(number: number): Operation {
    const called = this.#called.cells[number] as number;
    const ends = this.#timing.ties === 'ordered' ? this.#returned.cells : this.returned;
    const positions = { called, returned: ends[number] as number };
    if (this.#packed !== undefined) {
      const held = this.#reader?.holds?.(this.#f(number)) === true ? this.#reader.valuesOf?.(number) : undefined;
      return this.#packed.operation(number, this.keys.keyOf(number), positions, held);
    }
    const returned = this.#returned.cells[number] as number;
    const completion = returned < 0 ? undefined : this.#events[returned];
    return createOperation(this.#events[called] as HistoryEvent, completion, positions);
  }

  /** Returns an operation's `id` without creating its object. */
  idOf(number: number): number {
    const called = this.#called.cells[number] as number;
    return this.#packed?.indexAt(called) ?? (this.#events[called] as HistoryEvent).index;
  }

  /** The function of an operation. */
  #f(number: number): string {
    return this.#packed?.f(number) ?? (this.#events[this.#called.cells[number] as number] as HistoryEvent).f;
  }

  #invoke(event: HistoryEvent, process: number): void {
    const number = this.#number(process);
    const state = this.#processes.get(number);
    if (state === retired) throw broken(event, `process ${process} acts again after its info`);
    if (state >= 0) {
      throw broken(event, `process ${process} invokes ${event.f} while its ${this.#f(state)} is in progress`);
    }
    const operation = this.#called.length;
    this.#processes.set(number, operation);
    this.#called.push(this.#read);
    this.#returned.push(-1);
    this.keys.push(event.key);
    this.#reader?.invoked(event.f, event.value, event);
    this.#packed?.invoked(event, process, this.#read, this.#reader?.holds?.(event.f) === true);
  }

  #complete(event: HistoryEvent, process: number): void {
    const number = this.#number(process);
    const operation = this.#processes.get(number);
    if (operation === retired) throw broken(event, `process ${process} acts again after its info`);
    if (operation < 0) throw broken(event, `process ${process} completes ${event.f} without having invoked it`);
    const invoked = this.#f(operation);
    if (invoked !== event.f) throw broken(event, `process ${process} completes ${event.f}, but invoked ${invoked}`);
    this.#processes.set(number, event.type === 'info' ? retired : idle);
    this.#returned.cells[operation] = this.#read;
    this.#packed?.completed(operation, event, this.#read, this.#reader?.holds?.(event.f) === true);
    this.#reader?.completed(operation, event.f, event.type as Operation['type'], event.value);
  }

  /**
   * Returns a 32-bit number for a process. Integer ids from 0 to 2^31 - 1 are used unchanged. Other ids are numbered
   * from -1 downward.
   */
  #number(process: number): number {
    if ((process | 0) === process && process >= 0) return process;
    const known = this.#largeProcesses.get(process) ?? -1 - this.#largeProcesses.size;
    this.#largeProcesses.set(process, known);
    return known;
  }
}

const broken = (event: HistoryEvent, message: string): HistoryError =>
  new HistoryError(`Event ${event.index}: ${message}`, { index: event.index });
