import { expect, test } from 'vitest';
import type { SeedResult } from '../seed-result.ts';
import { Overdue } from '../seeds/run-in-order.ts';
import type { PlannedRun } from '../seeds/seed-job.ts';
import { fakeSeedResult } from '../testing/seed-results.ts';
import { Confirmations } from './confirmations.ts';

const failed = (seed: number, identity = 'lost list', commandTally = {}) =>
  fakeSeedResult(seed, { kind: 'violated', identity, headline: identity, commandTally: commandTally as never });

function createSearch() {
  const notes: string[] = [];
  const runs: PlannedRun[] = [];
  const setup = { observer: { emit: ({ text }: { text: string }) => notes.push(text) } } as never;
  const { signal } = new AbortController();
  const confirmations = new Confirmations({ setup, maxCores: 1, keepGoing: true, signal, maySimulate: () => true });
  /** `later` has the results of the second and the third run. */
  const confirm = (first: SeedResult, ...later: (SeedResult | Error)[]) => {
    const isolation = { images: new Map(), screening: confirmations.screening };
    const planned = { request: { system: 'lists', seed: first.seed }, isolation, mayDrop: true };
    return confirmations.confirm(planned, first, { actions: [] } as never, async (one) => {
      runs.push(one);
      const result = later.shift() as SeedResult | Error;
      return result instanceof Error ? await Promise.reject(result) : result;
    });
  };
  return { confirmations, confirm, notes, runs };
}

test('a failure that recurs in simulation needs no run on real nodes, and later seeds go on after it', async () => {
  const { confirmations, confirm, runs } = createSearch();
  const { result } = await confirm(failed(1), failed(1, 'lost list', { change: 'data changed' }));
  expect([result.kind, runs.map(({ isolation }) => isolation)]).toEqual(['violated', [undefined]]);
  expect(confirmations.screening.known).toEqual(['data changed']);
});

test('a later seed with a confirmed symptom does not run again', async () => {
  const { confirm, runs } = createSearch();
  await confirm(failed(1), failed(1));
  expect([(await confirm(failed(2))).result.kind, runs.length]).toEqual(['violated', 1]);
});

test('a failure that recurs nowhere does not count, and later seeds wait longer', async () => {
  const { confirmations, confirm, notes, runs } = createSearch();
  const { givesUpAfter } = confirmations.screening;
  const { result } = await confirm(failed(1), fakeSeedResult(1), fakeSeedResult(1));
  expect([result.kind, runs[1]?.isolation]).toEqual(['valid', { images: new Map(), isAlone: true }]);
  expect(notes).toEqual(['Seed 1: A failure on isolated processes was not confirmed: lost list']);
  expect(confirmations.screening.givesUpAfter).toBeGreaterThan(givesUpAfter);
});

test('a seed passes if its repetition passes in simulation, and is inconclusive on real nodes', async () => {
  const { confirm } = createSearch();
  const { result } = await confirm(failed(1), fakeSeedResult(1), fakeSeedResult(1, { kind: 'inconclusive' }));
  expect(result.kind).toBe('valid');
});

test('a failure that does not recur without a known change does not count, and its seed does not pass', async () => {
  const { confirm, notes } = createSearch();
  const { result } = await confirm(
    failed(1, 'bad count', { knownObjects: ['a'] }),
    fakeSeedResult(1),
    fakeSeedResult(1),
  );
  expect([result.kind, notes]).toEqual(['inconclusive', [expect.stringContaining('did not recur without it')]]);
});

test('a confirmation may be dropped only once the search has another failure', async () => {
  const { confirm, notes, runs } = createSearch();
  await confirm(failed(1), failed(1));
  await expect(confirm(failed(2, 'crash'), new Overdue(true))).rejects.toThrow(Overdue);
  expect(runs.map(({ mayDrop }) => mayDrop)).toEqual([false, true]);
  expect(notes).toEqual(['Seed 2: The time was up before this failure could be confirmed: crash']);
});

test.each([
  ['violated', failed(1)],
  ['inconclusive', fakeSeedResult(1)],
])('a race runs once more on isolated processes, and its seed is then %s', async (kind, second) => {
  const { confirm, runs } = createSearch();
  const { result } = await confirm(failed(1, 'no serial order', { isRace: true }), second);
  expect([result.kind, runs.map(({ isolation }) => isolation)]).toEqual([kind, [{ images: new Map() }]]);
});

const silence = { unanswered: { growsWithData: true }, suspects: ['SELECT'] };

test('a missing reply does not fail its seed unchecked, even after a hang with the same symptom', async () => {
  const { confirmations } = createSearch();
  confirmations.add(failed(1, 'hang'));
  const planned = { request: { system: 'lists', seed: 2 }, isolation: { images: new Map() }, cutsAt: 0 };
  const { result } = await confirmations.confirm(planned, failed(2, 'hang', silence), {} as never, null as never);
  expect([result.kind, result.reasons[0]]).toEqual(['inconclusive', expect.stringContaining('has not checked it')]);
});

test('a crash after a missing reply is repeated as a crash', async () => {
  const { confirm } = createSearch();
  const { result } = await confirm({ ...failed(1, 'hang', silence), findings: ['exit'] }, failed(1, 'crash'));
  expect(result.identity).toBe('crash');
});
