import { expect, test } from 'vitest';
import { writtenHistory } from '../../testing/written-history.ts';
import { drawnOperations, operationLanes, mergeReasons } from './operation-lanes.ts';

/** Returns the labels for one write per key, with a constraint from the first write to the last. */
function labels(keys: string): readonly string[] {
  const { operations } = writtenHistory(
    keys.split(' ').map((key, at) => ({ process: 0, f: 'write', key, input: at, from: at, to: at + 0.5 })),
  );
  const before = operations[0]!.id;
  const after = operations.at(-1)!.id;
  const reasons = [{ before, after, why: '', rule: 'session' }];
  const lanes = operationLanes({ operations, impossible: after, alsoImpossible: [], reasons }, 1e10, 'impossible');
  return lanes.flatMap(({ items }) => items.map(({ label }) => label));
}

test('labels include the key only if there are several keys', () => {
  expect(labels('x x')).toEqual(['write 0', 'write 1']);
  expect(labels('x y x')).toEqual(['write 0 (x)', 'write 1 (y)', 'write 2 (x)']);
});

test('a long counterexample omits keys that no constraint mentions', () => {
  expect(labels('x y y y x z z z x')).toEqual(['write 0', 'write 4', 'write 8']);
});

test('constraints on the same two operations are merged', () => {
  const reasons = [
    { before: 1, after: 2, rule: 'reads-from', why: 'Only #1 wrote it.' },
    { before: 2, after: 3, rule: 'reads-from', why: 'Only #2 wrote it.' },
    { before: 1, after: 2, rule: 'real-time', why: '#1 finished before #2 began.' },
  ];
  expect(mergeReasons(reasons)).toEqual([
    { before: 1, after: 2, rule: 'real-time', why: 'Only #1 wrote it. #1 finished before #2 began.' },
    { before: 2, after: 3, rule: 'reads-from', why: 'Only #2 wrote it.' },
  ]);
});

test('a truncated drawing without a cycle keeps the operations of the offending process', () => {
  const add = { f: 'add', key: null, input: 1, output: null, type: 'ok' } as const;
  const operations = Array.from({ length: 40 }, (_, id) => {
    const times = { called: id, returned: id, invokedAt: id, completedAt: id };
    return { ...add, ...times, id, process: id < 37 ? 0 : 1 };
  });
  const drawn = drawnOperations({ kind: 'cycle', operations, impossible: 39, alsoImpossible: [], reasons: [] });
  expect(drawn.slice(-4).map(({ id }) => id)).toEqual([20, 37, 38, 39]);
});
