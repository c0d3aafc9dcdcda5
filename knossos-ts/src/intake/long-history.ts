/**
 * Stores a long history in columns, with an index by key. Its events and operations are exposed as lazy arrays, which
 * create their elements on access. The same code can therefore read short and long histories.
 */
import type { HistoryEvent, Operation, Value } from '../history/operation.ts';
import { EventColumns } from './event-columns.ts';
import { PackedOperations } from './packed-operations.ts';

const histories = new WeakMap<object, LongHistory>();

/** Returns the long history behind a lazy array of events or operations, or undefined for an ordinary array. */
export const longHistoryOf = (array: object): LongHistory | undefined => histories.get(array);

/** The number of events in a block. Accessing an event by index creates all events of its block. */
const perBlock = 1_024;

export class LongHistory {
  readonly #packed = new PackedOperations(true);
  readonly #columns = new EventColumns(undefined, { ties: 'ordered' }, undefined, this.#packed);
  /** Nemesis events are rare, so they are kept as objects, along with their positions. */
  readonly #nemesis: HistoryEvent[] = [];
  readonly #nemesisPositions: number[] = [];
  /** For each block of events, the number of the earliest operation that had not completed when the block started. */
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
    this.#operations = undefined;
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

  /** The operations so far, in invocation order. The list is out of date once another event has been added. */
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

  /** Builds an index of the operations by key. The index takes four bytes per operation, so release it when done. */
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

  /** Yields the events from position `from` up to but excluding `to`. `from` must be the start of a block. */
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

/**
 * The operations of a long history, grouped by key. Keys are identified by their index in `keys`, in order of first
 * use.
 */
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
    // To sort the events by position, encode each as a single number: position * range + 2 * member index, plus 1 for a
    // completion.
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
      const position = Math.floor(code / range);
      const which = code % range;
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

/**
 * Returns a read-only array whose elements are created on each access, so that a history of many millions of events can
 * be passed to code that expects an array.
 */
function lazyArray<T>(length: number, at: (index: number) => T, all: () => Iterator<T>): readonly T[] {
  /** Returns the array index that a property name denotes, or -1 for methods and other properties. */
  const toIndex = (name: string | symbol): number => {
    const index = typeof name === 'string' && name !== '' ? Number(name) : -1;
    return Number.isInteger(index) && index >= 0 && index < length ? index : -1;
  };
  return new Proxy<T[]>([], {
    get(target, name) {
      if (name === 'length') return length;
      if (name === Symbol.iterator) return all;
      const index = toIndex(name);
      return index < 0 ? Reflect.get(target, name) : at(index);
    },
    has: (target, name) => toIndex(name) >= 0 || Reflect.has(target, name),
    getOwnPropertyDescriptor(target, name) {
      const index = toIndex(name);
      if (index < 0) return Reflect.getOwnPropertyDescriptor(target, name);
      return { value: at(index), enumerable: true, configurable: true };
    },
    ownKeys: () => [...Array.from({ length }, (_, index) => String(index)), 'length'],
    set: () => false,
    defineProperty: () => false,
    deleteProperty: () => false,
  });
}
