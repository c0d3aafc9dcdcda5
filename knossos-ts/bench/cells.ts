/** The benchmarked histories, each with its target time. */
import type { HistoryEvent } from '../src/index.ts';
import { busyEvents, busyHistory, withStaleRead } from './histories.ts';

export interface Cell {
  readonly name: string;
  readonly summary: string;
  /**
   * Creates the history as an array or as a stream. A stream is generated again in each run, so its generation time is
   * measured separately.
   */
  readonly make: () => Iterable<HistoryEvent>;
  readonly valid: boolean;
  /** The target time in seconds. Cells without a target are only for comparison. */
  readonly target?: number;
  /**
   * Whether the history exceeds Node's default heap when stored as an array. Such a cell gets fewer runs and a higher
   * heap limit.
   */
  readonly isLarge?: boolean;
}

/** 100 clients, 5% unknown outcomes, 20% cas, 30% writes, 50% reads. */
const common = { clients: 100, info: 0.05, cas: 0.2, writes: 0.3, seed: 1 };
const million = 1_000_000;

export const cells: readonly Cell[] = [
  {
    name: 'one-key',
    summary: '1 million operations on one key, valid',
    make: () => busyHistory({ ...common, operations: million }),
    valid: true,
    target: 1,
  },
  {
    name: 'one-key-stale',
    summary: 'the same with one stale read near its end',
    make: () => withStaleRead(busyHistory({ ...common, operations: million })),
    valid: false,
    target: 1,
  },
  {
    name: 'thousand-keys',
    summary: '1 million operations over 1,000 keys, valid',
    make: () => busyHistory({ ...common, operations: million, keys: 1_000 }),
    valid: true,
    target: 0.6,
  },
  {
    name: 'one-key-100k',
    summary: '100 thousand operations on one key, valid',
    make: () => busyHistory({ ...common, operations: million / 10 }),
    valid: true,
  },
  {
    name: 'one-key-stream',
    summary: '1 million operations on one key, event by event, valid',
    make: () => busyEvents({ ...common, operations: million }),
    valid: true,
  },
  {
    name: 'one-key-10m-stream',
    summary: '10 million operations on one key, event by event, valid',
    make: () => busyEvents({ ...common, operations: million * 10 }),
    valid: true,
    isLarge: true,
  },
  {
    name: 'one-key-10m',
    summary: '10 million operations on one key, valid',
    make: () => busyHistory({ ...common, operations: million * 10 }),
    valid: true,
    isLarge: true,
  },
  {
    name: 'few-values',
    summary: '7 thousand operations of 5 values on one key, 10 clients, 2% unknown outcomes, valid',
    make: () => busyHistory({ operations: 7_000, clients: 10, info: 0.02, cas: 0.2, writes: 0.3, values: 5, seed: 1 }),
    valid: true,
    target: 0.5,
  },
];
