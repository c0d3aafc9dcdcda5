import { toColumns } from '../../operations/columns.ts';
import { type WrittenOperation, writtenHistory } from '../../testing/written-history.ts';
import type { View } from '../frame.ts';
import type { PlottedRun } from '../plotted-run.ts';

/** Builds a 10-second run from operations. `impossible` and `stale` are indexes into `written`. */
export function plotted(
  written: readonly WrittenOperation[],
  { impossible = [], stale = [], ...more }: { impossible?: number[]; stale?: number[] } & Partial<PlottedRun> = {},
): PlottedRun {
  const { events, operations } = writtenHistory(written);
  const idsOf = (indexes: readonly number[]): ReadonlySet<number> =>
    new Set(indexes.map((index) => operations[index]?.id ?? -1));
  const byInvocation = operations.toSorted((one, other) => one.id - other.id);
  return {
    operations: toColumns(byInvocation, { impossible: idsOf(impossible), stale: idsOf(stale) }),
    concurrency: events.length,
    faults: [],
    leaders: [],
    end: 10,
    incidents: [],
    total: operations.length,
    summary: null,
    ...more,
  };
}

export const wholeRun: View = {
  from: 0,
  to: 10,
  look: { theme: 'light', font: 'Arial' },
  width: 1000,
  hasAnnotations: true,
};

/** Builds a read of the key `x`. */
export const read = (process: number, from: number, to: number | null, type: WrittenOperation['type'] = 'ok') =>
  ({ process, f: 'read', key: 'x', from, to, type }) as const;

export const write = (process: number, from: number, to: number | null, type: WrittenOperation['type'] = 'ok') =>
  ({ process, f: 'write', key: 'x', input: 1, from, to, type }) as const;
