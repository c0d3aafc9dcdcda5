/**
 * Stores the operations of a streamed history in columns, with everything that an `Operation` needs. This takes about
 * 50 bytes for each, where its two events would take 250, and leaves nothing for the garbage collector to walk through.
 */
import type { HistoryEvent, Operation, Value } from '../history/operation.ts';
import { isList } from '../history/value.ts';
import { FloatColumn } from './float-column.ts';
import { IntColumn } from './int-column.ts';
import { KindTable, type Kind } from './kind-table.ts';
import { NarrowColumn } from './narrow-column.ts';
import { withNode } from './operation-of.ts';

/**
 * Values are stored as codes. Whole numbers from 0 are their own codes. Negative codes stand for pairs of such numbers if
 * they are even, and for all other values if they are odd, so that the most common ones have small codes.
 */
const limit = 2 ** 30;

/** Marks a duration that is stored elsewhere. */
const other = -1;

/** The results of most cas. */
const resultsOfCas: readonly Value[] = [{ swapped: true }, { swapped: false }];

/** Types of completions. Their position in this list is stored in the lowest two bits, next to the kind. */
const types = ['invoke', 'ok', 'fail', 'info'] as const;

export interface OperationValues {
  readonly input: Value;
  /** Null unless the operation is ok. */
  readonly output: Value;
}

export class PackedOperations {
  /**
   * The difference between the index and the position of the events. It rarely changes, so only changes are stored, each
   * with the first position to which it applies.
   */
  readonly #offsets: { readonly from: number; readonly offset: number }[] = [];
  readonly #processes = new NarrowColumn();
  /** Processes beyond 31 bits, by operation. */
  readonly #largeProcesses = new Map<number, number>();
  /** Four times the number of the kind, plus the type of the completion; `invoke` if there is none. */
  readonly #types = new NarrowColumn();
  readonly #kinds = new KindTable();
  readonly #inputs = new NarrowColumn();
  readonly #outputs = new NarrowColumn();
  readonly #invokedAt = new FloatColumn();
  /** Nanoseconds until each completion, in 32 bits without a sign; `other` if that is not exact. */
  readonly #durations = new IntColumn();
  /** The times of completions whose duration is `other`. */
  readonly #otherEnds = new Map<number, number>();
  #offset = 0;
  readonly #pairs = new IntColumn();
  /** All other values, the most common ones first. */
  readonly #others: Value[] = [null, ...resultsOfCas];
  readonly #keepsEvents: boolean;

  /** `keepsEvents`: whether the events are wanted again, for which errors and the values of failures are stored, too. */
  constructor(keepsEvents: boolean = false) {
    this.#keepsEvents = keepsEvents;
  }

  /** Adds the next operation. `isHeld`: its values are stored elsewhere. */
  invoked(event: HistoryEvent, process: number, place: number, isHeld: boolean): void {
    const { index, node } = event;
    if (index - place !== this.#offset) this.#shift(index, place);
    if ((process | 0) !== process) this.#largeProcesses.set(this.#types.length, process);
    this.#processes.push(process | 0);
    this.#types.push(this.#kinds.numberOf(event.f, undefined, node) * 4);
    this.#inputs.push(isHeld ? 0 : this.#codeOf(event.value));
    this.#outputs.push(0);
    this.#invokedAt.push(event.time);
    this.#durations.push(0);
  }

  completed(operation: number, event: HistoryEvent, place: number, isHeld: boolean): void {
    const { index, type, value, time, f, node } = event;
    if (index - place !== this.#offset) this.#shift(index, place);
    const { asked } = this.#kindOf(operation);
    const kind = this.#kinds.numberOf(f, node, asked, this.#keepsEvents ? event.error : undefined);
    this.#types.set(operation, kind * 4 + (type === 'ok' ? 1 : types.indexOf(type)));
    if ((type === 'ok' || this.#keepsEvents) && !isHeld) this.#outputs.set(operation, this.#codeOf(value));
    this.#complete(operation, time);
  }

  /** Returns the name of an operation's function. */
  f(operation: number): string {
    return this.#kindOf(operation).f;
  }

  /** The index of the event at a position. */
  indexAt(place: number): number {
    if (this.#offsets.length === 0) return place;
    let [low, high] = [0, this.#offsets.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#offsets[middle]?.from ?? 0) <= place) low = middle + 1;
      else high = middle;
    }
    return place + (this.#offsets[low - 1]?.offset ?? 0);
  }

  hasFunction(f: string): boolean {
    return this.#kinds.hasFunction(f);
  }

  /** `held`: its values, if they are stored elsewhere. */
  operation(
    number: number,
    key: Value,
    { called, returned }: { readonly called: number; readonly returned: number },
    held?: OperationValues,
  ): Operation {
    const { f, node, asked } = this.#kindOf(number);
    const recorded = this.#typeOf(number);
    const type = recorded === 'invoke' ? 'info' : recorded;
    return withNode(node ?? asked, {
      id: this.indexAt(called),
      process: this.#processOf(number),
      f,
      key,
      input: held === undefined ? this.#valueOf(this.#inputs.get(number)) : held.input,
      type,
      output: type === 'ok' ? this.#outputOf(number, held) : null,
      called,
      returned: type === 'info' ? Infinity : returned,
      invokedAt: this.#invokedAt.cells[number] as number,
      completedAt: recorded === 'invoke' ? Infinity : this.#endOf(number),
    });
  }

  /** The event that invoked an operation, at this position. */
  invocation(number: number, key: Value, place: number): HistoryEvent {
    const { f, asked } = this.#kindOf(number);
    const [index, process] = [this.indexAt(place), this.#processOf(number)];
    const time = this.#invokedAt.cells[number] as number;
    const value = this.#valueOf(this.#inputs.get(number));
    const event: HistoryEvent = { index, time, process, type: 'invoke', f, key, value };
    return asked === undefined ? event : { ...event, node: asked };
  }

  /** The event that completed an operation, at this position. Only if events are kept. */
  completion(number: number, key: Value, place: number): HistoryEvent {
    const { f, node, error } = this.#kindOf(number);
    const [index, process, type] = [this.indexAt(place), this.#processOf(number), this.#typeOf(number)];
    const time = this.#endOf(number);
    const value = this.#outputOf(number);
    // Spreading the common fields would take five times as long.
    if (error === undefined)
      return node === undefined
        ? { index, time, process, type, f, key, value }
        : { index, time, process, type, f, key, value, node };
    return node === undefined
      ? { index, time, process, type, f, key, value, error }
      : { index, time, process, type, f, key, value, error, node };
  }

  #outputOf(number: number, held?: OperationValues): Value {
    return held === undefined ? this.#valueOf(this.#outputs.get(number)) : held.output;
  }

  #complete(operation: number, time: number): void {
    const begun = this.#invokedAt.cells[operation] as number;
    const duration = time - begun;
    const isExact = duration >= 0 && duration < 2 ** 32 - 1 && begun + (duration >>> 0) === time;
    this.#durations.cells[operation] = isExact ? duration : other;
    if (!isExact) this.#otherEnds.set(operation, time);
  }

  #endOf(operation: number): number {
    const duration = this.#durations.cells[operation] as number;
    if (duration === other) return this.#otherEnds.get(operation) as number;
    return (this.#invokedAt.cells[operation] as number) + (duration >>> 0);
  }

  #shift(index: number, place: number): void {
    this.#offset = index - place;
    this.#offsets.push({ from: place, offset: this.#offset });
  }

  #kindOf(operation: number): Kind {
    return this.#kinds.get(this.#types.get(operation) >>> 2);
  }

  #typeOf(operation: number): HistoryEvent['type'] {
    return types[this.#types.get(operation) & 3] ?? 'invoke';
  }

  #processOf(operation: number): number {
    return this.#largeProcesses.get(operation) ?? this.#processes.get(operation);
  }

  #codeOf(value: Value): number {
    if (isSmall(value)) return value;
    if (isList(value) && value.length === 2 && isSmall(value[0]) && isSmall(value[1])) {
      this.#pairs.push(value[0]);
      this.#pairs.push(value[1]);
      return -this.#pairs.length;
    }
    const result = swappedIn(value);
    const place = value === null ? 0 : result === undefined ? this.#others.push(value) - 1 : result ? 1 : 2;
    return -1 - 2 * place;
  }

  #valueOf(code: number): Value {
    if (code >= 0) return code;
    if (code % 2 !== 0) return this.#others[(-1 - code) / 2] ?? null;
    return [this.#pairs.cells[-code - 2] as number, this.#pairs.cells[-code - 1] as number];
  }
}

const isSmall = (value: Value | undefined): value is number =>
  typeof value === 'number' && (value | 0) === value && value < limit && value >= 0 && !Object.is(value, -0);

/** Undefined unless the value is exactly `{swapped: true}` or `{swapped: false}`. */
function swappedIn(value: Value): boolean | undefined {
  if (typeof value !== 'object' || value === null || isList(value)) return undefined;
  for (const name in value) if (name !== 'swapped') return undefined;
  const { swapped: result } = value;
  return typeof result === 'boolean' ? result : undefined;
}
