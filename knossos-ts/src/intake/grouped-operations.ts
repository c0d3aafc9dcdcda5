/**
 * The operations of a long history, grouped by key. Keys are identified by their index in `keys`, in order of first
 * use.
 */
import type { HistoryEvent, Operation, Value } from '../history/operation.ts';
import type { EventColumns } from './event-columns.ts';
import type { PackedOperations } from './packed-operations.ts';

export class GroupedOperations {
  readonly #columns: EventColumns;
  readonly #packed: PackedOperations;
  /** The operations of key k are `members[starts[k]]` up to, but excluding, `members[starts[k + 1]]`. */
  readonly #starts: Int32Array;
  readonly #members: Int32Array;

  constructor(columns: EventColumns, packed: PackedOperations) {
    const { starts, members } = columns.keys.partition(false);
    this.#columns = columns;
    this.#packed = packed;
    this.#starts = starts;
    this.#members = members ?? Int32Array.from({ length: columns.size }, (_, number) => number);
  }

  get keys(): readonly Value[] {
    return this.#columns.keys.keys;
  }

  /** Returns the index of a key in `keys`, or undefined if no operation uses it. */
  indexOf(key: Value): number | undefined {
    return this.#columns.keys.numberOf(key);
  }

  /** The number of operations on a key. */
  sizeOf(key: number): number {
    return (this.#starts[key + 1] as number) - (this.#starts[key] as number);
  }

  /** Returns the operations on a key, in invocation order. */
  operationsOf(key: number): readonly Operation[] {
    return Array.from(this.#between(key, key + 1), (number) => this.#columns.operation(number));
  }

  /** Returns the events of the keys from index `from` up to, but excluding, `to`, in history order. */
  eventsOf(from: number, to: number): readonly HistoryEvent[] {
    const members = this.#between(from, to);
    const { called, returned, keys } = this.#columns;
    // Each sort key is position * range + 2 * member index, plus 1 for a completion.
    const range = 2 * members.length;
    const order = new Float64Array(range);
    let count = 0;
    for (let member = 0; member < members.length; member++) {
      const number = members[member] as number;
      order[count++] = (called[number] as number) * range + 2 * member;
      const end = returned[number] as number;
      if (end >= 0) order[count++] = end * range + 2 * member + 1;
    }
    const sorted = order.subarray(0, count);
    sorted.sort();
    return Array.from(sorted, (code) => {
      const [position, which] = [Math.floor(code / range), code % range];
      const number = members[which >> 1] as number;
      const key = keys.keyOf(number);
      return which % 2 === 0
        ? this.#packed.invocation(number, key, position)
        : this.#packed.completion(number, key, position);
    });
  }

  /** Returns the operation numbers for a range of key indices. */
  #between(from: number, to: number): Int32Array {
    return this.#members.subarray(this.#starts[from], this.#starts[to]);
  }
}
