import { expect, test } from 'vitest';
import { findChanges } from './changes.ts';
import type { CommandRecord, RunSummary } from './run-summary.ts';
import { night, recordOf, toleratedOf } from './testing/rows.ts';

/** Returns the verdict changes in time order. */
const verdicts = (records: readonly CommandRecord[]): readonly unknown[] =>
  [...findChanges(records).values()].map(({ verdict }) => verdict);

const nights = (...rows: readonly Partial<RunSummary>[]): readonly CommandRecord[] =>
  rows.map((row, index) => recordOf(index + 1, [row]));

const ok = { exitCode: 0 } as const;
const broken = { exitCode: 1 } as const;
const undecided = { exitCode: 2 } as const;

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
  const other = { plan: '--system raft --bug stale-read', bug: 'stale-read' };
  expect(verdicts(nights(ok, { ...broken, ...other }, ok))).toEqual([
    { kind: 'first' },
    { kind: 'new' },
    { kind: 'same' },
  ]);
});

test('a matrix cell fails with a planted bug and recovers without it', () => {
  const matrix = (day: number, ...rows: readonly Partial<RunSummary>[]): CommandRecord => recordOf(day, rows, 'matrix');
  const plain = { plan: '--system raft --env sim' };
  const planted = { plan: '--system raft --bug stale-read --env sim' };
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
  const first = recordOf(1, [broken]);
  const again = recordOf(2, [{ ...broken, startedAt: night(1) }, broken]);
  expect(verdicts([first, again])).toEqual([
    { kind: 'new' },
    { kind: 'new' },
    { kind: 'still', times: 2, since: night(1) },
  ]);
});

const failing = (...anomalies: readonly string[]): Partial<RunSummary> => ({
  exitCode: 1,
  symptoms: anomalies.map((anomaly) => ({ kind: 'violation', claim: 'linearizable', anomaly })),
});
const stale = failing('stale');
const lost = failing('lost');
const both = failing('stale', 'lost');
const tolerated = toleratedOf();
const refused = { ...tolerated, ...stale };
const stillFails = { entry: { note: '', stillFails: true } };

test.each([
  ['another symptom is new, and has its own streak', [stale, stale, lost, lost], 'new 2 new 2'],
  ['an additional symptom is new', [stale, both, both, stale], 'new new 2 4'],
  ['an old record continues only into the next symptom', [broken, stale, stale, lost], 'new 2 3 new'],
  ['a tolerated night is no recovery', [stale, tolerated, ok], 'new tolerated recovered'],
  ['an entry that still fails is no recovery', [stale, stillFails, lost], 'new tolerated new'],
  ['another symptom after tolerated nights is new', [broken, tolerated, lost], 'new tolerated new'],
  ['a tolerated night ends the streak of another symptom', [lost, tolerated, lost], 'new tolerated new'],
  ['a failure that is no longer tolerated is not new', [tolerated, refused, refused], 'tolerated 2 3'],
  [
    'one tolerated seed does not clear a larger search',
    [{ ...lost, seeds: { first: 1, count: 9, failed: 1 } }, tolerated],
    'new partial',
  ],
])('%s', (_, rows, expected) => {
  const changes = [...findChanges(nights(...rows)).values()];
  expect(changes.map(({ verdict }) => (verdict.kind === 'still' ? verdict.times : verdict.kind)).join(' ')).toBe(
    expected,
  );
});

test.each([
  [2, 100, 30, 100, true],
  [2, 100, 100, 100, true],
  [1, 100, 6, 100, false],
  [2, 100, 200, 10_000, false],
  [1, 10_000, 1, 1, false],
  [1000, 10_000, 1500, 10_000, false],
])('%i of %i failures, then %i of %i, is a surge: %s', (before, earlierTotal, count, total, isSurge) => {
  const changes = findChanges(nights(toleratedOf(before, earlierTotal), toleratedOf(count, total)));
  expect([...changes.values()].map(({ surges }) => surges.length)).toEqual([0, Number(isSurge)]);
});

test("a pass is no recovery while an entry's script still fails", () => {
  expect(verdicts(nights(broken, { ...ok, hasOpenBug: true }, ok))).toEqual([
    { kind: 'new' },
    { kind: 'partial' },
    { kind: 'recovered', from: 'failed' },
  ]);
});
