import { expect, test } from 'vitest';
import { type WrittenOperation, writtenHistory } from '../testing/written-history.ts';
import { chooseOperations } from './choose.ts';
import { type OperationColumns, toColumns } from './columns.ts';

/** Returns one read per second. The reads at the indexes in `failed` fail. */
const reads = (count: number, failed: readonly number[]): readonly WrittenOperation[] =>
  Array.from({ length: count }, (_, at) => ({
    process: 1,
    f: 'read',
    key: 'x',
    from: at,
    to: at + 0.5,
    type: failed.includes(at) ? 'fail' : 'ok',
  }));

const columns = (count: number, failed: readonly number[], impossible: readonly number[] = []): OperationColumns => {
  const { operations } = writtenHistory(reads(count, failed));
  const marks = { impossible: new Set(impossible.map((at) => 2 * at)), stale: new Set<number>() };
  return toColumns(operations, marks);
};

test('keeps failed and marked operations, operations in a window, and their neighbors', () => {
  const run = columns(1000, [500], [700]);
  const windows = [{ from: 99.5, to: 102.5 }];

  const { indexes, isComplete } = chooseOperations(run, windows, 100);

  expect(indexes).toHaveLength(100);
  expect([...indexes]).toEqual([...indexes].toSorted((one, other) => one - other));
  expect(isComplete).toBe(true);
  for (const index of [99, 100, 101, 102, 103, 499, 500, 501, 699, 700, 701]) expect(indexes).toContain(index);
});

test('spreads half of the remaining budget over the run', () => {
  const { indexes } = chooseOperations(columns(4001, [0]), [], 401);
  const within = (from: number, to: number): number => indexes.filter((index) => index >= from && index < to).length;
  expect(within(0, 201)).toBe(201);
  const parts = Array.from({ length: 5 }, (_, part) => within(201 + part * 760, 201 + (part + 1) * 760));
  expect(parts.every((count) => count >= 39 && count <= 41)).toBe(true);
});

test('if there are too many notable operations, keeps the impossible ones and samples the rest evenly', () => {
  const all = Array.from({ length: 1000 }, (_, at) => at);
  const { indexes, isComplete } = chooseOperations(columns(1000, all, [997, 998, 999]), [], 103);
  expect(isComplete).toBe(false);
  expect(indexes.slice(-3)).toEqual(Uint32Array.of(997, 998, 999));
  for (let from = 0; from < 900; from += 100) {
    expect(indexes.filter((index) => index >= from && index < from + 100).length).toBeGreaterThan(5);
  }
});

test('samples a run without notable operations evenly', () => {
  const { indexes, isComplete } = chooseOperations(columns(1000, []), [], 100);
  expect(isComplete).toBe(true);
  expect(indexes.filter((index) => index < 500).length).toBe(50);
});
