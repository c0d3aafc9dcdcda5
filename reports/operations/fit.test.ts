import type { Operation } from 'knossos-ts';
import { expect, test } from 'vitest';
import { writtenHistory, type WrittenOperation } from '../testing/written-history.ts';
import { toColumns, type OperationColumns } from './columns.ts';
import { fit, chooseOperations } from './fit.ts';
import type { WholeRun } from './run-operations.ts';
import { unpack } from './unpack.ts';

const { operations } = writtenHistory(
  Array.from({ length: 2000 }, (_, at) => ({
    process: 1,
    f: 'write',
    key: 'x',
    input: `${(at * 7919) % 104_729} ${(at * 104_729) % 7919}`,
    from: at,
    to: at + 0.5,
    type: at === 1234 ? 'fail' : 'ok',
  })),
);
const none = new Set<number>();
const run: WholeRun = {
  concurrency: 1,
  faults: [],
  leaders: [],
  operations: toColumns(operations, { impossible: none, stale: none }),
  pick: (indexes) =>
    toColumns(
      Array.from(indexes, (index) => operations[index] as Operation),
      { impossible: none, stale: none },
    ),
};

test('packs all operations if they fit', () => {
  expect(fit(run, [], { characters: 1e6, operations: 2000 })).toMatchObject({ shown: 2000, isComplete: true });
});

test.each([
  ['characters', { characters: 5000, operations: 2000 }],
  ['operations', { characters: 1e6, operations: 300 }],
])('otherwise packs as many as the limit on %s allows, including the failed one', async (_, budget) => {
  const { packed, shown, isComplete } = fit(run, [], budget);
  const { operations: read } = await unpack(packed);
  expect(packed.length).toBeLessThanOrEqual(budget.characters);
  expect(read.length).toBe(shown);
  expect(shown).toBeGreaterThan(200);
  expect(shown).toBeLessThanOrEqual(Math.min(budget.operations, 1999));
  expect(read.id).toContain(2 * 1234);
  expect(isComplete).toBe(true);
});

test('a run that does not fit at all keeps its faults and leaders', async () => {
  const { packed, shown } = fit(run, [], { characters: 10, operations: 2000 });
  expect(shown).toBe(0);
  expect((await unpack(packed)).operations.length).toBe(0);
});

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
  const history = writtenHistory(reads(count, failed));
  const marks = { impossible: new Set(impossible.map((at) => 2 * at)), stale: new Set<number>() };
  return toColumns(history.operations, marks);
};

test('keeps failed and marked operations, operations in a window, and their neighbors', () => {
  const all = columns(1000, [500], [700]);
  const windows = [{ from: 99.5, to: 102.5 }];

  const { indexes, isComplete } = chooseOperations(all, windows, 100);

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
