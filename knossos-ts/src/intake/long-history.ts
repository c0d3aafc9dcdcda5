/**
 * Stores a long history in columns and exposes its events and operations as lazy arrays, with an index by key. The same
 * code can therefore read short and long histories.
 */
import type { HistoryEvent, Operation, Value } from '../history/operation.ts';
import { EventColumns } from './event-columns.ts';
import { GroupedOperations } from './grouped-operations.ts';
import { lazyArray } from './lazy-array.ts';
import { PackedOperations } from './packed-operations.ts';

const histories = new WeakMap<object, LongHistory>();

/** Returns the long history behind a lazy array of events or operations, or undefined for an ordinary array. */
export const longHistoryOf = (array: object): LongHistory | undefined => histories.get(array);

/** Random access creates events in blocks of this size. */
const perBlock = 1_024;

export class LongHistory {
  readonly #packed = new PackedOperations(true);
  readonly #columns = new EventColumns(undefined, { ties: 'ordered' }, undefined, this.#packed);
  /** Nemesis events are rare, so they are kept as objects, along with their positions. */
  readonly #nemesis: HistoryEvent[] = [];
  readonly #nemesisPositions: number[] = [];
  /** For each block, the first operation that had not completed when the block started. */
  readonly #firsts: number[] = [];
  #operations: readonly Operation[] | undefined;

  /** @throws HistoryError as `pairOperations` does. */
  add(event: HistoryEvent): void {
    if (this.#columns.read % perBlock === 0) this.#startBlock();
    if (event.process === 'nemesis') {
      this.#nemesis.push(event);
      this.#nemesisPositions.push(this.#columns.read);
    }
    this.#columns.add(event);
  }

  get length(): number {
    return this.#columns.read;
  }

  get nemesis(): readonly HistoryEvent[] {
    return this.#nemesis;
  }

  /** The events so far. */
  get events(): readonly HistoryEvent[] {
    const { length } = this;
    let block = -1;
    let cached: readonly HistoryEvent[] = [];
    const at = (position: number): HistoryEvent => {
      if (Math.floor(position / perBlock) !== block) {
        block = Math.floor(position / perBlock);
        cached = [...this.#between(block * perBlock, Math.min((block + 1) * perBlock, length))];
      }
      return cached[position % perBlock] as HistoryEvent;
    };
    return this.#register(lazyArray(length, at, () => this.#between(0, length)));
  }

  /** The operations in invocation order. This and the members below require a complete history. */
  get operations(): readonly Operation[] {
    const columns = this.#columns;
    const all = function* all(): Generator<Operation> {
      for (let number = 0; number < columns.size; number++) yield columns.operation(number);
    };
    return (this.#operations ??= this.#register(lazyArray(columns.size, (number) => columns.operation(number), all)));
  }

  /** The distinct keys, in order of first invocation. */
  get keys(): readonly Value[] {
    return this.#columns.keys.keys;
  }

  hasFunction(f: string): boolean {
    return this.#packed.hasFunction(f);
  }

  /**
   * Builds an index of the operations by key. It takes four bytes per operation, so do not keep it longer than needed.
   */
  grouped(): GroupedOperations {
    return new GroupedOperations(this.#columns, this.#packed);
  }

  #register<T>(array: readonly T[]): readonly T[] {
    histories.set(array, this);
    return array;
  }

  #invocation(number: number, position: number): HistoryEvent {
    return this.#packed.invocation(number, this.#columns.keys.keyOf(number), position);
  }

  #completion(number: number, position: number): HistoryEvent {
    return this.#packed.completion(number, this.#columns.keys.keyOf(number), position);
  }

  /** Yields the events from position `from`, which must start a block, up to but excluding `to`. */
  *#between(from: number, to: number): Generator<HistoryEvent> {
    const { called, returned } = this.#columns;
    /** The operations in progress, by the position of their completion. */
    const open = new Map<number, number>();
    let next = this.#firsts[from / perBlock] ?? 0;
    for (; (called[next] ?? Infinity) < from; next++) open.set(returned[next] as number, next);
    let other = from === 0 ? 0 : this.#nemesisPositions.findIndex((position) => position >= from);
    for (let position = from; position < to; position++) {
      if (called[next] === position) {
        open.set(returned[next] as number, next);
        yield this.#invocation(next++, position);
      } else if (this.#nemesisPositions[other] === position) yield this.#nemesis[other++] as HistoryEvent;
      else {
        const number = open.get(position) as number;
        open.delete(position);
        yield this.#completion(number, position);
      }
    }
  }

  #startBlock(): void {
    const { returned } = this.#columns;
    let first = this.#firsts.at(-1) ?? 0;
    while ((returned[first] ?? -1) >= 0) first++;
    this.#firsts.push(first);
  }
}
