import { describe, expect, it } from 'vitest';
import { nodeNames } from '../../core/ids.ts';
import { instant, nanoseconds } from '../../core/time.ts';
import { fakeTest } from '../../run/testing/fake-test.ts';
import { scriptOf } from '../../run/testing/scripts.ts';
import { type Candidate, scriptedPlan } from '../trials/edits.ts';
import { type Problem, Search, Trials, withoutRepeats } from './search.ts';
import type { FailedTrial, TrialRunner, TrialRequest } from '../trials/candidate.ts';
import { scriptIn } from '../../run/plan/plan.ts';

const { plan } = fakeTest();
const failure = { kind: 'finding', finding: 'liveness' } as const;

const budget = { work: 1000, timeUsed: () => 0 };

const failedWith = (fields: Partial<FailedTrial> = {}): FailedTrial => ({
  script: scriptOf(),
  flatScript: null,
  trace: '',
  visibleAt: null,
  calls: [],
  unconfirmed: [],
  roles: [],
  found: { kind: 'finding', finding: 'liveness' } as const,
  scenarios: [],
  ...fields,
});

describe('trials', () => {
  const requests = (count: number): readonly TrialRequest[] =>
    Array.from({ length: count }, (_, seed) => ({ plan: { ...plan, seed }, failure }));

  /** Each trial takes 10 steps. The lower its seed, the later it finishes. */
  function pool(size: number, failing: readonly number[], timeUsed = (_started: number): number => 0) {
    const started: number[] = [];
    const runner: TrialRunner = async ({ plan: { seed } }) => {
      started.push(seed);
      for (let turn = seed; turn < 20; turn++) await Promise.resolve();
      return { steps: 10, work: 10, failed: failing.includes(seed) ? failedWith() : null };
    };
    const runners = Array.from({ length: size }, () => runner);
    return { trials: new Trials(runners, { ...budget, timeUsed: () => timeUsed(started.length) }), started };
  }

  it.each([1, 2, 8])('give the first failure in order, at the same cost, with %i runners', async (size) => {
    const { trials, started } = pool(size, [3, 4, 6]);
    const found = await trials.findFirst(requests(100));
    expect([found?.request.plan.seed, trials.work]).toEqual([3, 40]);
    expect(started.length).toBeLessThan(4 + 2 * size);
  });

  it.each([1, 2, 8])('ignore a failure beyond the budget of work, with %i runners', async (size) => {
    const { trials } = pool(size, [3]);
    trials.limit = 0.025;
    expect([await trials.findFirst(requests(100)), trials.work]).toEqual([null, 30]);
  });

  it('skip a failure that is not accepted', async () => {
    const { trials } = pool(2, [1, 2]);
    const found = await trials.findFirst(requests(5), (_, request) => request.plan.seed !== 1);
    expect(found?.request.plan.seed).toBe(2);
  });

  it('give null if nothing fails', async () => {
    const { trials } = pool(2, []);
    expect([await trials.findFirst(requests(5)), trials.work]).toEqual([null, 50]);
  });

  it('do not start once the time is up', async () => {
    const { trials, started } = pool(1, [9], (count) => count / 4);
    trials.limit = 0.5;
    expect([await trials.findFirst(requests(10)), started, trials.isOver]).toEqual([null, [0, 1], true]);
  });

  it('reject with the error of a runner', async () => {
    const trials = new Trials([() => Promise.reject(new Error('worker died'))], budget);
    await expect(trials.findFirst(requests(1))).rejects.toThrow('worker died');
  });
});

describe('a search', () => {
  const candidate = (seed: number): Candidate => ({ nodes: plan.nodes, concurrency: 3, script: scriptOf({ seed }) });

  /** A candidate fails if `results` has the seed of its script. */
  function startSearch(results: { readonly [seed: number]: FailedTrial }, more: Partial<Problem> = {}) {
    const tried: number[] = [];
    const changes: number[] = [];
    const runner: TrialRunner = async (request) => {
      const seed = scriptIn(request.plan)?.seed ?? -1;
      tried.push(seed);
      return { steps: 1, work: 1, failed: results[seed] ?? null };
    };
    const trials = new Trials([runner], budget);
    const onChange = (search: Search): void => void changes.push(search.tried.script.seed);
    const problem = { plan, failure, pace: 1e9, isSlow: false, allows: () => true, trials, onChange, ...more };
    return { search: new Search(problem, candidate(0), { failed: failedWith(), steps: 1 }), tried, changes, trials };
  }

  it('accepts the first candidate that fails, and continues from its recording', async () => {
    const recording = scriptOf({ seed: 2, draws: { n1: [1, 2] } });
    const { search, changes } = startSearch({ 2: failedWith({ script: recording }), 3: failedWith() });
    expect(await search.tryInOrder([candidate(1), null, candidate(2), candidate(3)])).toBe(2);
    expect([search.tried, search.best.script, changes]).toEqual([candidate(2), recording, [2]]);
  });

  it('goes back to an earlier candidate if the best one fails only when it is aligned', async () => {
    const results: Record<number, FailedTrial> = { 1: failedWith(candidate(1)), 2: failedWith(candidate(2)) };
    const { search } = startSearch(results);
    await search.attempt(candidate(1));
    await search.attempt(candidate(2));
    delete results[2];
    await search.stopAligning();
    expect(search.best.script.seed).toBe(1);
  });

  it('stays as it is if no candidate fails', async () => {
    const { search, changes } = startSearch({});
    expect([await search.attempt(candidate(1)), search.tried, changes]).toEqual([false, candidate(0), []]);
  });

  it('never runs a candidate that the claims do not allow', async () => {
    const { search, tried } = startSearch({ 1: failedWith() }, { allows: ({ script }) => script.seed !== 1 });
    expect([await search.attempt(candidate(1), candidate(2)), tried]).toEqual([false, [2]]);
  });

  it('rejects a candidate with more faults that had no effect', async () => {
    const { search } = startSearch({ 1: failedWith({ unconfirmed: [0] }) });
    expect(await search.attempt(candidate(1))).toBe(false);
  });

  it('repeats a fruitless pass only after a change, or if time cut it short', async () => {
    const { search, tried, trials } = startSearch({ 2: failedWith() });
    const pass = async (): Promise<void> => void (await search.attempt(candidate(1)));
    trials.limit = 0;
    await search.apply(pass);
    trials.limit = 1;
    await search.apply(pass);
    await search.apply(pass);
    await search.attempt(candidate(2));
    await search.apply(pass);
    expect(tried).toEqual([1, 2, 1]);
  });
});

it('the plan of a candidate keeps the options, and takes its nodes and phases from the script', () => {
  const script = scriptOf({ end: { at: instant(77) } });
  const smaller = { nodes: nodeNames(2), concurrency: 2, script };
  expect(
    scriptedPlan(
      { ...plan, pattern: { kind: 'churn', pace: nanoseconds(5), changes: 9 }, stopsEarly: true, liveness: true },
      smaller,
    ),
  ).toEqual({
    ...plan,
    nodes: smaller.nodes,
    concurrency: 2,
    pattern: { kind: 'script', script, pace: 5 },
    timeLimit: 77,
    liveness: false,
  });
});

it('a trial without the failure is not run again, even on another runner', async () => {
  const started: number[] = [];
  const runner: TrialRunner = async ({ plan: { seed } }) => {
    started.push(seed);
    return { steps: 1, work: 1, failed: seed === 2 ? failedWith() : null };
  };
  for (const run of withoutRepeats([runner, runner]))
    for (const seed of [1, 2]) await run({ plan: { ...plan, seed }, failure });
  expect(started).toEqual([1, 2, 2]);
});
