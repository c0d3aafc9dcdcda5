/** The rows of the list: operations interleaved with the start and end of faults, and with leader changes. */
import { lowerBound } from '../../../operations/lower-bound.ts';
import type { RunOperations } from '../../../operations/run-operations.ts';

export interface ClusterEvent {
  /** Seconds since the start of the run. */
  readonly at: number;
  readonly text: string;
  /** The kind of fault, or null for a leader change. */
  readonly fault: string | null;
  /** The event is relevant to operations invoked between `from` and `to`. */
  readonly from: number;
  readonly to: number;
}

export function clusterEvents({ faults, leaders }: Pick<RunOperations, 'faults' | 'leaders'>): readonly ClusterEvent[] {
  const events: ClusterEvent[] = [];
  for (const { from, to, kind, name } of faults) {
    const about = { fault: kind, from, to: to ?? Infinity };
    events.push({ ...about, at: from, text: from === to ? name : `${name} starts` });
    if (to !== null && from !== to) events.push({ ...about, at: to, text: `${name} ends` });
  }
  for (const [index, { from, node, role, term, termName = 'term', group }] of leaders.entries()) {
    const text = `${node} becomes ${role}${term === null ? '' : ` in ${termName} ${term}`}`;
    const next = leaders.find((other, at) => at > index && other.group === group);
    events.push({ at: from, text, fault: null, from, to: next?.from ?? Infinity });
  }
  return events.toSorted((one, other) => one.at - other.at);
}

export type Row =
  | { readonly kind: 'operation'; readonly operation: number }
  | { readonly kind: 'event'; readonly event: ClusterEvent };

export class Rows {
  /** The indexes of the listed operations. */
  readonly operations: Uint32Array;
  readonly #invoked: Float64Array;
  readonly #events: readonly ClusterEvent[];
  /** For each event, the number of listed operations before it. */
  readonly #before: Uint32Array;
  readonly #eventRows: Uint32Array;

  /**
   * `invoked` has the invocation times of all operations, including unlisted ones. A filtered list omits an event
   * unless a listed operation was invoked between the event's `from` and `to`.
   */
  constructor(operations: Uint32Array, invoked: Float64Array, events: readonly ClusterEvent[]) {
    const isWhole = operations.length === invoked.length;
    const times = isWhole ? invoked : new Float64Array(operations).map((operation) => invoked[operation] as number);
    this.operations = operations;
    this.#invoked = invoked;
    this.#events = events.filter(({ from, to }) => isWhole || (times[lowerBound(times, from)] ?? Infinity) < to);
    this.#before = Uint32Array.from(this.#events, ({ at }) => lowerBound(times, at));
    this.#eventRows = this.#before.map((before, earlier) => before + earlier);
  }

  get length(): number {
    return this.operations.length + this.#events.length;
  }

  at(row: number): Row {
    const earlier = lowerBound(this.#eventRows, row);
    const event = this.#events[earlier];
    if (event !== undefined && this.#eventRows[earlier] === row) return { kind: 'event', event };
    return { kind: 'operation', operation: this.operations[row - earlier] as number };
  }

  /** Returns the time of a row, or Infinity past the last row. */
  timeAt(row: number): number {
    if (row >= this.length) return Infinity;
    const found = this.at(row);
    return found.kind === 'event' ? found.event.at : (this.#invoked[found.operation] as number);
  }

  /** Returns the row of an operation, or null if it is not listed. */
  rowOf(operation: number): number | null {
    const index = lowerBound(this.operations, operation);
    return this.operations[index] === operation ? index + lowerBound(this.#before, index + 1) : null;
  }
}
