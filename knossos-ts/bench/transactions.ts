/**
 * Generates transaction histories. Clients run against a strictly serializable store and write each key a fixed number
 * of times. 2% of the transactions have an indeterminate outcome, and half of those take effect.
 */
import type { HistoryEvent, Value } from '../src/index.ts';
import { seeded } from '../src/testing/seeded.ts';
import { plantedKey, type Part, type Planted } from './anomalies.ts';

export interface Shape {
  readonly write: 'append' | 'w';
  readonly maxParts: number;
  readonly keysAtOnce: number;
  readonly writesPerKey: number;
}

interface PendingTransaction {
  readonly parts: readonly Part[];
  readonly isInfo: boolean;
  result: readonly Part[] | undefined;
}

const clients = 20;
const info = 0.02;
const tick = 25_000;

const eventAt = (index: number, process: number, type: HistoryEvent['type'], value: Value): HistoryEvent => ({
  index,
  time: index * tick,
  process,
  type,
  f: 'txn',
  key: null,
  value,
});

export function* transactions(
  { write, maxParts: mostParts, keysAtOnce, writesPerKey }: Shape,
  count: number,
): Generator<HistoryEvent> {
  const random = seeded(1);
  const below = (limit: number): number => Math.floor(random() * limit);
  const keys = Array.from({ length: keysAtOnce }, (_, key) => key);
  const written = new Map<number, number>();
  const state = new Map<number, Value>();
  const processes = Array.from({ length: clients }, (_, client) => client);
  const running: (PendingTransaction | undefined)[] = Array.from({ length: clients });
  let index = 0;
  let invoked = 0;
  let busy = 0;
  let nextKey = keysAtOnce;

  const draw = (): Part => {
    const slot = below(keysAtOnce);
    const key = keys[slot] as number;
    if (random() < 0.5) return ['r', key, null];
    const value = (written.get(key) ?? 0) + 1;
    written.set(key, value);
    if (value === writesPerKey) keys[slot] = nextKey++;
    return [write, key, value];
  };
  const execute = ([f, key, value]: Part): Part => {
    const current = state.get(key) ?? (write === 'append' ? [] : null);
    if (f === 'r') return [f, key, current];
    state.set(key, f === 'append' ? [...(current as readonly Value[]), value] : value);
    return [f, key, value];
  };

  while (invoked < count || busy > 0) {
    const client = below(clients);
    const process = processes[client] as number;
    const one = running[client];
    if (one === undefined) {
      if (invoked === count) continue;
      const parts = Array.from({ length: 1 + below(mostParts) }, draw);
      running[client] = { parts, isInfo: random() < info, result: undefined };
      invoked = invoked + 1;
      busy = busy + 1;
      yield eventAt(index++, process, 'invoke', parts);
    } else if (one.result === undefined) {
      one.result = one.isInfo && random() < 0.5 ? one.parts : one.parts.map(execute);
    } else {
      running[client] = undefined;
      busy--;
      yield eventAt(index++, process, one.isInfo ? 'info' : 'ok', one.isInfo ? one.parts : one.result);
      if (one.isInfo) processes[client] = process + clients;
    }
  }
}

/**
 * Yields the events of an anomaly that is planted after `count` transactions. Planting it at the end of the history is
 * the worst case, because the checker must rule out any earlier violation. An indeterminate transaction connects the
 * anomaly's keys to all other keys.
 */
export function* plantedAfter(count: number, { name, transactions: all }: Planted): Generator<HistoryEvent> {
  let index = 2 * count;
  const call = (parts: readonly Part[], offset: number): HistoryEvent =>
    eventAt(
      index++,
      count + offset,
      'invoke',
      parts.map(([f, key, value]) => [f, key, f === 'r' ? null : value]),
    );
  const isSequential = name.endsWith('-realtime');
  yield call(
    [
      ['append', 0, -1],
      ['append', plantedKey, -1],
    ],
    all.length,
  );
  if (!isSequential) for (const [offset, parts] of all.entries()) yield call(parts, offset);
  for (const [offset, parts] of all.entries()) {
    if (isSequential) yield call(parts, offset);
    yield eventAt(index++, count + offset, name === 'G1a' && offset === 0 ? 'fail' : 'ok', parts);
  }
}
