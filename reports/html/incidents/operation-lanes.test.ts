import { expect, test } from 'vitest';
import { writtenHistory } from '../../testing/written-history.ts';
import { operationLanes } from './operation-lanes.ts';

/** Returns the labels for one write per key, with a constraint from the first write to the last. */
function labels(keys: string): readonly string[] {
  const { operations } = writtenHistory(
    keys.split(' ').map((key, at) => ({ process: 0, f: 'write', key, input: at, from: at, to: at + 0.5 })),
  );
  const [before, after] = [operations[0]!.id, operations.at(-1)!.id];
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
