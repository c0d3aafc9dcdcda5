/**
 * Makes histories of transactions. Clients run on a strictly serializable store, and write each key a fixed number of
 * times. 2% have an unknown outcome, and half of these happen.
 */
import type { HistoryEvent, Value } from '../src/index.ts';
import { plantedKey, type Part, type Planted } from './anomalies.ts';
import { mulberry32 } from './histories.ts';

export interface Shape {
  readonly write: 'append' | 'w';
  readonly mostParts: number;
  readonly keysAtOnce: number;
  readonly writesPerKey: number;
}

interface Begun {
  readonly parts: readonly Part[];
  readonly isInfo: boolean;
  result: readonly Part[] | undefined;
}

const [clients, info, tick] = [20, 0.02, 25_000];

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
  { write, mostParts, keysAtOnce, writesPerKey }: Shape,
  count: number,
): Generator<HistoryEvent> {
  const random = mulberry32(1);
  const below = (limit: number): number => Math.floor(random() * limit);
  const keys = Array.from({ length: keysAtOnce }, (_, key) => key);
  const written = new Map<number, number>();
  const state = new Map<number, Value>();
  const processes = Array.from({ length: clients }, (_, client) => client);
  const running: (Begun | undefined)[] = Array.from({ length: clients });
  let [index, begun, busy, nextKey] = [0, 0, 0, keysAtOnce];

  const draw = (): Part => {
    const place = below(keysAtOnce);
    const key = keys[place] as number;
    if (random() < 0.5) return ['r', key, null];
    const value = (written.get(key) ?? 0) + 1;
    written.set(key, value);
    if (value === writesPerKey) keys[place] = nextKey++;
    return [write, key, value];
  };
  const carryOut = ([f, key, value]: Part): Part => {
    const current = state.get(key) ?? (write === 'append' ? [] : null);
    if (f === 'r') return [f, key, current];
    state.set(key, f === 'append' ? [...(current as readonly Value[]), value] : value);
    return [f, key, value];
  };

  while (begun < count || busy > 0) {
    const client = below(clients);
    const process = processes[client] as number;
    const one = running[client];
    if (one === undefined) {
      if (begun === count) continue;
      const parts = Array.from({ length: 1 + below(mostParts) }, draw);
      running[client] = { parts, isInfo: random() < info, result: undefined };
      [begun, busy] = [begun + 1, busy + 1];
      yield eventAt(index++, process, 'invoke', parts);
    } else if (one.result === undefined) {
      one.result = one.isInfo && random() < 0.5 ? one.parts : one.parts.map(carryOut);
    } else {
      running[client] = undefined;
      busy--;
      yield eventAt(index++, process, one.isInfo ? 'info' : 'ok', one.isInfo ? one.parts : one.result);
      if (one.isInfo) processes[client] = process + clients;
    }
  }
}

/**
 * The events of an anomaly after `count` transactions, where it is hardest to prove the first one. A transaction of
 * unknown outcome ties its keys to all others.
 */
export function* plantedAfter(count: number, { name, transactions: all }: Planted): Generator<HistoryEvent> {
  let index = 2 * count;
  const call = (parts: readonly Part[], place: number): HistoryEvent =>
    eventAt(
      index++,
      count + place,
      'invoke',
      parts.map(([f, key, value]) => [f, key, f === 'r' ? null : value]),
    );
  const isInTurn = name.endsWith('-realtime');
  yield call(
    [
      ['append', 0, -1],
      ['append', plantedKey, -1],
    ],
    all.length,
  );
  if (!isInTurn) for (const [place, parts] of all.entries()) yield call(parts, place);
  for (const [place, parts] of all.entries()) {
    if (isInTurn) yield call(parts, place);
    yield eventAt(index++, count + place, name === 'G1a' && place === 0 ? 'fail' : 'ok', parts);
  }
}
