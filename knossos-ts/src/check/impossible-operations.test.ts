import { expect, test } from 'vitest';
import { pairOperations } from '../intake/pair-operations.ts';
import type { Operation } from '../history/operation.ts';
import { busyHistory } from '../testing/busy-history.ts';
import { Script } from '../testing/script.ts';
import { impossibleOperations } from './impossible-operations.ts';

const model = 'cas-register';

test('every stale read is found, and no other operation', () => {
  const script = new Script().does(1, 'write', 1, null).does(1, 'write', 2, null);
  script.does(2, 'read', null, 1).does(3, 'read', null, 2).does(4, 'read', null, null).does(2, 'read', null, 1);

  expect(impossibleOperations(pairOperations(script.events), { model })).toEqual([4, 8, 10]);
});

test('a rejected cas whose write was observed is blamed, and its observer is not', () => {
  const script = new Script().does(1, 'write', 1, null).invoke(2, 'cas', [1, 5]).does(3, 'read', null, 5);
  const { events } = script.does(1, 'write', 9, null).ok(2, 'cas', { swapped: false }).does(3, 'read', null, 5);

  expect(impossibleOperations(pairOperations(events), { model })).toEqual([2, 8]);
});

test('a legal history has no impossible operations', () => {
  const operations = busyHistory({ operations: 300, clients: 6, info: 0.1 });
  expect(impossibleOperations(operations, { model })).toEqual([]);
});

/** Builds a history in which `count` reads return the stale value that the first read saw. */
function stale(count: number): { readonly operations: readonly Operation[]; readonly corrupted: readonly number[] } {
  const history = busyHistory({ operations: 2_000, clients: 6, seed: 5 });
  const reads = history.filter(({ f, output }) => f === 'read' && output !== null);
  const old = reads[0]?.output ?? null;
  const corrupted = new Set(reads.filter((_, index) => index > 50 && index % 7 === 0).slice(0, count));
  return {
    operations: history.map((one) => (corrupted.has(one) ? { ...one, output: old } : one)),
    corrupted: [...corrupted].toSorted((one, other) => one.returned - other.returned).map(({ id }) => id),
  };
}

test('the earliest impossible operations are returned, up to the limit', () => {
  const { operations, corrupted } = stale(40);

  expect(impossibleOperations(operations, { model, milliseconds: 60_000 })).toEqual(corrupted);
  expect(impossibleOperations(operations, { model, milliseconds: 60_000, most: 5 })).toEqual(corrupted.slice(0, 5));
  expect(impossibleOperations(operations, { model, milliseconds: 0 })).toEqual([]);
});
