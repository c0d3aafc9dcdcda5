/** A minimal list-append history for each anomaly, on keys that no other transaction uses. */
import type { Value } from '../src/index.ts';

export type Part = readonly [f: 'r' | 'append' | 'w', key: number, value: Value];

export interface Planted {
  /** The name that the checker must report. */
  readonly name: string;
  /** The length of the anomaly's shortest cycle, or 0 if it involves no cycle. */
  readonly cycle: number;
  /**
   * The transactions, including their read results. They run concurrently, except in `-realtime` anomalies. In G1a, the
   * first one fails.
   */
  readonly transactions: readonly (readonly Part[])[];
}

const x = 10_000_001;
const y = 10_000_002;
const add = (key: number, element: number): Part => ['append', key, element];
const saw = (key: number, ...list: readonly number[]): Part => ['r', key, list];
const planted = (name: string, cycle: number, ...transactions: Planted['transactions']): Planted => ({
  name,
  cycle,
  transactions,
});

/** The key that connects these transactions to the rest of the history. */
export const plantedKey: number = x;

export const anomalies: readonly Planted[] = [
  planted('G0', 2, [add(x, 1), add(y, 1)], [add(x, 2), add(y, 2)], [saw(x, 1, 2), saw(y, 2, 1)]),
  planted('G1a', 0, [add(x, 1)], [saw(x, 1)]),
  planted('G1b', 0, [add(x, 1), add(x, 2)], [saw(x, 1)]),
  planted('G1c', 2, [add(x, 1), saw(y, 1)], [add(y, 1), saw(x, 1)]),
  planted('G-single', 2, [add(x, 1), add(y, 1)], [saw(x), saw(y, 1)]),
  planted('G-single-realtime', 2, [add(x, 1)], [saw(x)]),
  planted('G-nonadjacent', 4, [add(x, 1)], [add(y, 1)], [saw(x, 1), saw(y)], [saw(x), saw(y, 1)]),
  planted('G2-item', 2, [saw(x), add(y, 1)], [saw(y), add(x, 1)]),
  planted('lost-update', 0, [saw(x), add(x, 1)], [saw(x), add(x, 2)]),
  planted('internal', 0, [add(x, 1), saw(x)]),
  planted('incompatible-order', 0, [add(x, 1)], [add(x, 2)], [saw(x, 1, 2)], [saw(x, 2, 1)]),
  planted('duplicate', 0, [add(x, 1)], [saw(x, 1, 1)]),
  planted('garbage', 0, [add(x, 1)], [saw(x, 1, 9)]),
  planted('future-read', 0, [saw(x, 1), add(x, 1)]),
];
