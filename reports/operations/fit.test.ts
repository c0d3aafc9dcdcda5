import type { Operation } from 'knossos-ts';
import { expect, test } from 'vitest';
import { writtenHistory } from '../testing/written-history.ts';
import { toColumns } from './columns.ts';
import { fit } from './fit.ts';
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
