/**
 * Generates random histories of two to five transactions on up to three keys. About half are serial; the others have
 * stale reads, interleaved transactions or corrupted lists.
 */
import type { HistoryEvent, Value } from '../../../history/operation.ts';
import { below, pick, type Random } from '../../../testing/seeded.ts';

export interface TinyPart {
  readonly isWrite: boolean;
  readonly key: number;
  /** The element written, or 0 for a read. */
  readonly element: number;
}

export interface TinyTransaction {
  readonly process: number;
  readonly parts: readonly TinyPart[];
  readonly type: 'ok' | 'fail' | 'info';
  /** The event position of the invocation. */
  readonly called: number;
  /** The event position of the acknowledgment, or Infinity if there is none. */
  returned: number;
  /** The list that each micro-operation read. For registers, the history records only the last element. */
  seen: readonly (readonly number[])[];
}

export interface TinyHistory {
  readonly transactions: readonly TinyTransaction[];
  readonly keys: number;
  readonly events: readonly HistoryEvent[];
}

/** The data type of the keys. A list read returns all elements, and a register read returns only the last element. */
export type Shape = 'list' | 'register';

export const tinyHistory = (random: Random, shape: Shape): TinyHistory => new Store(random, shape).run();

/** Returns the history with a coarser clock, so that some events have the same time. */
export function withTies(history: TinyHistory, random: Random): TinyHistory {
  let time = 0;
  return { ...history, events: history.events.map((event) => ({ ...event, time: (time += below(random, 2) * 1e6) })) };
}

type State = readonly (readonly number[])[];

class Store {
  readonly #random: Random;
  readonly #shape: Shape;
  readonly #keys: number;
  readonly #count: number;
  readonly #unknowns: number;
  readonly #failures: number;
  readonly #weakness: number;
  readonly #corruptsLists: boolean;
  readonly #transactions: TinyTransaction[] = [];
  readonly #events: HistoryEvent[] = [];
  /** All states so far, ending with the current state. */
  readonly #states: State[];
  #elements = 0;

  constructor(random: Random, shape: Shape) {
    this.#random = random;
    this.#shape = shape;
    this.#keys = 1 + below(random, 3);
    this.#count = 2 + below(random, 4);
    this.#unknowns = random() < 0.5 ? 0 : 0.25;
    this.#failures = random() < 0.8 ? 0 : 0.2;
    this.#weakness = random();
    this.#corruptsLists = random() < 0.1;
    this.#states = [Array.from({ length: this.#keys }, () => [])];
  }

  run(): TinyHistory {
    const clients = 2 + below(this.#random, 2);
    const processes = Array.from({ length: clients }, (_, client) => client);
    const running: (TinyTransaction | undefined)[] = processes.map(() => undefined);
    const isExecuted = processes.map(() => false);
    while (this.#transactions.length < this.#count || running.some((one) => one !== undefined)) {
      const client = below(this.#random, clients);
      const transaction = running[client];
      if (transaction === undefined) {
        if (this.#transactions.length === this.#count) continue;
        running[client] = this.#invoke(processes[client]!);
        isExecuted[client] = false;
      } else if (isExecuted[client] === false) {
        isExecuted[client] = true;
        const isSkipped = transaction.type !== 'ok' && this.#random() < (transaction.type === 'fail' ? 0.9 : 0.5);
        if (!isSkipped) this.#execute(transaction);
      } else {
        running[client] = undefined;
        this.#complete(transaction);
        if (transaction.type === 'info') processes[client] = processes[client]! + clients;
      }
    }
    return { transactions: this.#transactions, keys: this.#keys, events: this.#events };
  }

  #invoke(process: number): TinyTransaction {
    const random = this.#random;
    const parts = Array.from({ length: 1 + below(random, 3) }, (): TinyPart => {
      const isWrite = random() < 0.5;
      return { isWrite, key: below(random, this.#keys), element: isWrite ? ++this.#elements : 0 };
    });
    const fate = random();
    const type = fate < this.#unknowns ? 'info' : fate < this.#unknowns + this.#failures ? 'fail' : 'ok';
    const called = this.#events.length;
    const transaction: TinyTransaction = { process, parts, type, called, returned: Infinity, seen: [] };
    this.#transactions.push(transaction);
    this.#add(process, 'invoke', this.#valueOf(parts, undefined));
    return transaction;
  }

  #execute(transaction: TinyTransaction): void {
    const random = this.#random;
    const now = this.#states.at(-1)!;
    const isCurrent = this.#weakness < 0.3 || random() < 0.5;
    const own = (isCurrent ? now : pick(random, this.#states)).map((list) => [...list]);
    const next = now.map((list) => [...list]);
    transaction.seen = transaction.parts.map(({ isWrite, key, element }) => {
      if (isWrite) {
        own[key]!.push(element);
        next[key]!.push(element);
        return [];
      }
      const isPart = this.#weakness > 0.85 && random() < 0.5;
      const list = isPart ? next[key]!.slice(0, below(random, next[key]!.length + 1)) : own[key]!;
      return this.#corruptsLists && list.length > 0 && random() < 0.3 ? this.#corrupt(list) : [...list];
    });
    this.#states.push(next);
  }

  #corrupt(list: readonly number[]): readonly number[] {
    return pick(this.#random, [[...list, list[0]!], list.toReversed(), [...list, 99], list.slice(1)]);
  }

  #complete(transaction: TinyTransaction): void {
    const { process, type, parts, seen } = transaction;
    if (type === 'ok') transaction.returned = this.#events.length;
    this.#add(process, type, this.#valueOf(parts, type === 'ok' ? seen : undefined));
  }

  #valueOf(parts: readonly TinyPart[], seen: TinyTransaction['seen'] | undefined): Value {
    const isList = this.#shape === 'list';
    return parts.map(({ isWrite, key, element }, position): Value => {
      if (isWrite) return [isList ? 'append' : 'w', key, element];
      const list = seen?.[position];
      return ['r', key, list === undefined ? null : isList ? list : (list.at(-1) ?? null)];
    });
  }

  #add(process: number, type: HistoryEvent['type'], value: Value): void {
    const index = this.#events.length;
    this.#events.push({ index, time: index * 1e6, process, type, f: 'txn', key: null, value });
  }
}
