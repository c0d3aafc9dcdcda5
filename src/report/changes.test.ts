import { expect, test } from 'vitest';
import { findChanges } from './changes.ts';
import type { CommandRecord, RunSummary } from './run-summary.ts';
import { night, recordOf } from './testing/rows.ts';

/** Returns the verdict changes in time order. */
const verdicts = (records: readonly CommandRecord[]): readonly unknown[] =>
  [...findChanges(records).values()].map(({ verdict }) => verdict);

const nights = (...rows: readonly Partial<RunSummary>[]): readonly CommandRecord[] =>
  rows.map((row, index) => recordOf(index + 1, [row]));

const [ok, broken, undecided] = [{ exitCode: 0 }, { exitCode: 1 }, { exitCode: 2 }] as const;

test('a failure is first new, then ongoing, and finally recovered', () => {
  expect(verdicts(nights(ok, ok, broken, broken, broken, ok, ok, broken))).toEqual([
    { kind: 'first' },
    { kind: 'same' },
    { kind: 'new' },
    { kind: 'still', times: 2, since: night(3) },
    { kind: 'still', times: 3, since: night(3) },
    { kind: 'recovered', from: 'failed' },
    { kind: 'same' },
    { kind: 'new' },
  ]);
});

test('an undecided run neither ends a failure nor hides it', () => {
  expect(verdicts(nights(undecided, broken, undecided, broken, ok))).toEqual([
    { kind: 'new' },
    { kind: 'new' },
    { kind: 'still', times: 2, since: night(1) },
    { kind: 'still', times: 2, since: night(2) },
    { kind: 'recovered', from: 'failed' },
  ]);
  expect(verdicts(nights(undecided, ok)).at(-1)).toEqual({ kind: 'recovered', from: 'undecided' });
});

test('one passing seed does not clear a failure in a hundred seeds', () => {
  const hundred = { seeds: { first: 1, count: 100, failed: 1 } };
  expect(verdicts(nights({ ...broken, ...hundred }, ok, { ...broken, ...hundred }, { ...ok, ...hundred }))).toEqual([
    { kind: 'new' },
    { kind: 'partial' },
    { kind: 'still', times: 2, since: night(1) },
    { kind: 'recovered', from: 'failed' },
  ]);
});

test('a plan is compared only with itself', () => {
  const [other] = [{ plan: '--system raft --bug stale-read', bug: 'stale-read' }];
  expect(verdicts(nights(ok, { ...broken, ...other }, ok))).toEqual([
    { kind: 'first' },
    { kind: 'new' },
    { kind: 'same' },
  ]);
});

test('a matrix cell fails with a planted bug and recovers without it', () => {
  const matrix = (day: number, ...rows: readonly Partial<RunSummary>[]): CommandRecord => recordOf(day, rows, 'matrix');
  const [plain, planted] = [{ plan: '--system raft --env sim' }, { plan: '--system raft --bug stale-read --env sim' }];
  expect(verdicts([matrix(1, plain), matrix(2, { ...planted, ...broken }), matrix(3, plain)])).toEqual([
    { kind: 'first' },
    { kind: 'new' },
    { kind: 'recovered', from: 'failed' },
  ]);
  const both = [plain, { ...planted, ...broken }];
  expect(verdicts([matrix(1, ...both), matrix(2, ...both)])).toEqual([
    { kind: 'first' },
    { kind: 'new' },
    { kind: 'same' },
    { kind: 'still', times: 2, since: night(1) },
  ]);
});

test('a manual rerun of a cell is compared with that cell', () => {
  const planted = { ...broken, plan: '--system raft --bug stale-read --env sim' };
  const plain = { plan: '--system raft --env sim' };
  const records = [
    recordOf(1, [planted], 'matrix'),
    recordOf(2, [planted]),
    recordOf(3, [plain], 'matrix'),
    recordOf(4, [plain]),
  ];
  expect(verdicts(records)).toEqual([
    { kind: 'new' },
    { kind: 'still', times: 2, since: night(1) },
    { kind: 'recovered', from: 'failed' },
    { kind: 'same' },
  ]);
  expect(new Set([...findChanges(records).values()].map(({ line }) => line)).size).toBe(1);
});

test('a run that repeats a failed seed of an exploration is compared with the exploration', () => {
  const repeat = './bin/harness test --system raft --node-count 4 --seed 17';
  const explored = { plan: 'explore --system raft', repeat, seeds: { first: 1, count: 100, failed: 1 } };
  const byHand = { plan: '--system raft --node-count 4', repeat };
  const records = [
    recordOf(1, [{ ...explored, ...broken }], 'explore'),
    recordOf(2, [byHand]),
    recordOf(3, [explored], 'explore'),
  ];
  expect(verdicts(records)).toEqual([{ kind: 'new' }, { kind: 'partial' }, { kind: 'recovered', from: 'failed' }]);
});

test('a row repeated by a resumed command does not count as a second failure', () => {
  const [first, again] = [recordOf(1, [broken]), recordOf(2, [{ ...broken, startedAt: night(1) }, broken])];
  expect(verdicts([first, again])).toEqual([
    { kind: 'new' },
    { kind: 'new' },
    { kind: 'still', times: 2, since: night(1) },
  ]);
});
