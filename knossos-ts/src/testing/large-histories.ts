/** Generates long histories of a simulated store, in the shapes that make the checkers work hardest. */
import type { DataTypeName } from '../data-types/function-names.ts';
import { noRealTime } from '../history/markers.ts';
import type { HistoryEvent, Value } from '../history/operation.ts';
import { below, seeded, type Random } from './seeded.ts';

interface Store {
  readonly random: Random;
  /** The values that were written to each key, in order. */
  readonly values: (key: number) => number[];
  readonly key: () => number;
  readonly fresh: () => number;
}

/** A call that has taken effect. Only a transaction has no key. */
type Call = readonly [f: string, key: Value, input: Value, output: Value];

/** Returns a workload that reads in half of its calls, and otherwise adds a fresh value with the function `update`. */
const onOneKey =
  (update: string, query: string, read: (values: number[]) => Value) =>
  ({ random, values, key: pickKey, fresh }: Store): Call => {
    const key = pickKey();
    if (random() < 0.5) return [query, key, null, read(values(key))];
    values(key).push(fresh());
    return [update, key, values(key).at(-1) ?? null, null];
  };

const inTransactions = (update: string, read: (values: number[]) => Value) => {
  const part = onOneKey(update, 'r', read);
  return (store: Store): Call => {
    const parts = Array.from({ length: 1 + below(store.random, 4) }, () => part(store));
    const asked = parts.map((one) => one.slice(0, 3));
    const done = parts.map(([f, key, a, b]) => [f, key, a ?? b]);
    return ['txn', null, asked, done];
  };
};

const last = (values: number[]): Value => values.at(-1) ?? null;
const all = (values: number[]): Value => [...values];

export interface Workload {
  readonly model: DataTypeName;
  readonly call: (store: Store) => Call;
  /** Whether a read returns every value of its key. The keys must then change, or the history would grow too fast. */
  readonly readsAll?: true;
}

export const workloads: { readonly [name: string]: Workload } = {
  registers: { model: 'cas-register', call: onOneKey('write', 'read', last) },
  lists: { model: 'list-append', call: onOneKey('append', 'read', all), readsAll: true },
  sets: { model: 'set', call: onOneKey('add', 'read', all), readsAll: true },
  counters: { model: 'counter', call: onOneKey('add', 'read', (values) => values.reduce((a, b) => a + b, 0)) },
  'fifo queues': { model: 'fifo-queue', call: onOneKey('enqueue', 'dequeue', (values) => values.shift() ?? null) },
  'unordered queues': {
    model: 'unordered-queue',
    call: onOneKey('enqueue', 'dequeue', (values) => values.pop() ?? null),
  },
  'register transactions': { model: 'key-value', call: inTransactions('w', last) },
  'list transactions': { model: 'list-append', call: inTransactions('append', all), readsAll: true },
};

export interface Shape {
  readonly operations: number;
  /** `busy` has 10 clients, `concurrent` has a client per operation, and `untimed` lists 10 clients one after another. */
  readonly timing: 'busy' | 'concurrent' | 'untimed';
  /** Whether the operations use the same two keys throughout, or a window of six keys that moves. */
  readonly hasHotKeys: boolean;
  /** The fraction of operations that time out. */
  readonly timeouts: number;
  /** The fraction of accesses that go to a stale copy of their key. */
  readonly staleness: number;
  readonly seed: number;
}

export function largeHistory({ call, readsAll }: Workload, shape: Shape): HistoryEvent[] {
  const { operations, timing, hasHotKeys, timeouts, staleness } = shape;
  const random = seeded(shape.seed);
  const state = new Map<number, number[]>();
  let step = 0;
  let used = 0;
  const store: Store = {
    random,
    values: (key) => state.get(key) ?? (state.set(key, []).get(key) as number[]),
    key: () => (hasHotKeys && !readsAll ? below(random, 2) : Math.floor(step / 40) + below(random, 6)),
    fresh: () => ++used,
  };
  const stale: Store = { ...store, values: (key) => store.values(key).slice(0, -20) };
  const processes = Array.from({ length: timing === 'concurrent' ? operations : 10 }, (_, client) => client);
  const events: (readonly [position: number, event: Omit<HistoryEvent, 'index' | 'time'>])[] = [];
  for (; step < operations; step++) {
    const client = timing === 'untimed' ? below(random, 10) : step % processes.length;
    const staleCall = random() < staleness ? call(stale) : undefined;
    const [f, key, input, output] = staleCall !== undefined && staleCall[3] !== null ? staleCall : call(store);
    const process = processes[client] as number;
    const type = random() < timeouts ? 'info' : 'ok';
    if (type === 'info') processes[client] = process + processes.length;
    const [middle, radius] =
      timing === 'untimed' ? [client * operations + step, 0.4] : [step, timing === 'busy' ? 4.9 : 1e3 * operations];
    events.push(
      [middle - radius * random(), { process, type: 'invoke', f, key, value: input }],
      [middle + radius * random(), { process, type, f, key, value: type === 'ok' ? output : null }],
    );
  }
  if (timing === 'untimed')
    events.push([-1, { process: 'nemesis', type: 'info', f: noRealTime, key: null, value: null }]);
  return events
    .toSorted(([one], [other]) => one - other)
    .map(([, event], index) => ({ ...event, index, time: timing === 'untimed' ? 0 : index }));
}
