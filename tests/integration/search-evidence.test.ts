/** Runs searches on fake trials, to check what a search makes of each thing that a seed may see. */
import { once } from 'node:events';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { simulated } from '../../src/campaigns/environments.ts';
import { createSearchState } from '../../src/campaigns/explore/checkpoint.ts';
import { noCrashCases } from '../../src/campaigns/explore/crash-cases.ts';
import { judgeWithinBudget } from '../../src/campaigns/explore/exploration.ts';
import { SeedPlaces } from '../../src/campaigns/explore/seed-places.ts';
import { SeedSource } from '../../src/campaigns/explore/seed-source.ts';
import type { Comparison } from '../../src/campaigns/known-verdict.ts';
import type { SeedResult } from '../../src/campaigns/seed-result.ts';
import { runCampaign } from '../../src/campaigns/seeds/campaign.ts';
import type { RunResult, SeedJob, SeedProgress } from '../../src/campaigns/seeds/seed-job.ts';
import { SeedPool } from '../../src/campaigns/seeds/seed-pool.ts';
import { fakeSeedResult } from '../../src/campaigns/testing/seed-results.ts';
import { catalogue as builtIn } from '../../src/catalogue/built-in.ts';
import { UnsupportedError } from '../../src/core/errors.ts';
import type { Pending } from '../../src/run/drive/progress.ts';
import { runFolders } from '../../src/run/results/run-folders.ts';
import { defineStore } from '../../src/store-api/define-store.ts';

const { standalone: system } = defineStore({
  name: 'lists',
  ports: { client: 1 },
  command: () => ['true'],
  client: () => ({}),
  commands: { generator: () => () => 'push', run: async () => null },
  dump: async () => ({}),
});
const catalogue = { ...builtIn, systems: { lists: system } };

interface FakeTrial {
  readonly seed: number;
  readonly job: SeedJob;
  readonly report: (pending?: Pending) => void;
  /** Aborting these stands for Ctrl-C, and for the end of the overtime after `--for`. */
  readonly interruption: AbortController;
  readonly overdue: AbortController;
}

type Play = (trial: FakeTrial) => Partial<RunResult> | undefined | Promise<Partial<RunResult> | undefined>;

interface SearchOptions {
  readonly isolated?: Play;
  readonly simulated?: Play;
  readonly count?: number;
  readonly nemesis?: readonly string[];
  readonly comparison?: Comparison;
  readonly keepGoing?: boolean;
}

async function search({ count = 20, nemesis = ['stop'], comparison, keepGoing = false, ...plays }: SearchOptions) {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'harness-'));
  const [interruption, overdue] = Array.from({ length: 2 }, () => new AbortController()) as [
    AbortController,
    AbortController,
  ];
  const runs: string[] = [];
  const start = (place: 'isolated' | 'simulated') => () => ({
    async run(job: SeedJob, onProgress?: (progress: SeedProgress) => void) {
      const { seed } = job.request;
      runs.push(`${seed} ${place}`);
      const report = (pending?: Pending) => onProgress?.({ phase: 'main', active: [], pending });
      // Without a trace, the search saves only the plan, and does not run the store again.
      return fakeSeedResult(seed, {
        trace: null,
        ...(await plays[place]?.({ seed, job, report, interruption, overdue })),
      });
    },
    record: async () => [],
    trial: () => never,
    close: async () => {},
  });
  await using pool = new SeedPool('', 2, { isolated: start('isolated'), simulated: start('simulated') });
  const request = { system: 'lists', workload: 'commands', nemesis, optionalNemeses: ['power'], seed: 1 };
  const observer = { emit: () => {}, writeReports: async () => {} };
  const setup = { request, chosen: simulated(), catalogue, store: folder.path, observer, comparison };
  const { signal } = interruption;
  const source = new SeedSource({
    swarm: (seed) => ({ ...request, seed }),
    first: 1,
    memory: createSearchState().memory,
    cases: noCrashCases,
    isSupervised: true,
    places: new SeedPlaces({ setup, maxCores: 2, keepGoing, signal }),
  });
  const { report, totals } = await runCampaign(
    setup,
    {
      seeds: { first: 1, count, keepGoing },
      requestFor: source.requestFor,
      runSeed: (...inputs) => source.run(...inputs, Infinity),
      overdue: overdue.signal,
      isolates: 'some',
      judge: (all) => judgeWithinBudget(all, null),
      selectSeedsToSave: ({ failures }) => failures,
    },
    pool,
    signal,
  );
  return { ...report.outcome, runs, totals, saved: runFolders(folder.path).length };
}

const never = new Promise<never>(() => {});
const tally = (more: object) =>
  ({ counts: { commands: 0, accepted: {}, comparisons: {} }, bursts: {}, suspects: [], ...more }) as never;
const lostList = { kind: 'violation', claim: 'data-integrity', anomaly: 'data changed (list items)' } as const;
const loss: Partial<SeedResult> = { kind: 'violated', symptoms: [lostList], commandTally: tally({ object: 'a' }) };
const crash: Partial<SeedResult> = {
  kind: 'finding',
  findings: ['exit'],
  symptoms: [{ kind: 'finding', finding: 'exit' }],
};
const tooLittle: Partial<SeedResult> = { kind: 'inconclusive', reasons: ['Too few commands.'] };
const rareRace: Partial<SeedResult> = { kind: 'inconclusive', reasons: ['A rare race.'], symptoms: [lostList] };
const inSeed =
  (own: number, result: Partial<RunResult>): Play =>
  ({ seed }) =>
    seed === own ? result : undefined;
const tolerating = (...anomalies: string[]): Comparison => ({
  tested: { system: '', workload: '', options: '' },
  hasOpenBug: undefined,
  compare: ([first, ...others]) =>
    others.length === 0 && first?.kind === 'violation' && anomalies.includes(first.anomaly!)
      ? { like: { name: first.anomaly!, note: '', isTolerated: true } }
      : {},
});
const runsOf = (seed: number, runs: readonly string[]) => runs.filter((one) => one.startsWith(`${seed} `));
const difference = { text: 'a difference in “a”', object: 'a' };

test.each([
  ['a crash', crash],
  ['a loss', loss],
])('%s in one of twenty seeds fails the search at first sight, and is saved', async (_, result) => {
  const { exitCode, runs, saved } = await search({ isolated: inSeed(7, result) });
  expect([exitCode, runsOf(7, runs), saved]).toEqual([1, ['7 isolated'], 1]);
});

test('a seed that tested too little does not keep a search from passing, and stays in its place', async () => {
  const { exitCode, runs, saved } = await search({ isolated: inSeed(7, tooLittle) });
  expect([exitCode, runsOf(7, runs), saved]).toEqual([0, ['7 isolated'], 0]);
});

test('an unexplained observation in one of twenty seeds is named and saved, and exits with 2', async () => {
  expect(await search({ isolated: inSeed(7, rareRace) })).toMatchObject({
    exitCode: 2,
    headline: '1 of 20 seeds showed something that may be a failure.',
    reasons: ['Seed 7: A rare race.'],
    saved: 1,
  });
});

test('an unexplained observation is also saved if a later seed fails', async () => {
  const isolated: Play = ({ seed }) => ({ 2: rareRace, 15: crash })[seed];
  expect(await search({ isolated })).toMatchObject({ exitCode: 1, saved: 2, totals: { unexplained: [{ first: 2 }] } });
});

test.each([
  [true, 0],
  [false, 2],
])('if a known failure with tolerate=%s has the observation, the exit code is %i', async (isTolerated, exitCode) => {
  const compare = () => ({ like: { name: 'race', note: '', isTolerated } });
  const comparison = { tested: { system: '', workload: '', options: '' }, hasOpenBug: undefined, compare };
  expect((await search({ isolated: inSeed(7, rareRace), comparison })).exitCode).toBe(exitCode);
});

test.each([
  [['a', 'b'], 0],
  [['a'], 2],
])('if entries tolerate the rare races %j of a seed with a and b, the exit code is %i', async (tolerated, exitCode) => {
  const isolated = inSeed(7, { ...rareRace, symptoms: ['a', 'b'].map((anomaly) => ({ ...lostList, anomaly })) });
  expect((await search({ isolated, comparison: tolerating(...tolerated) })).exitCode).toBe(exitCode);
});

test('a seed whose process dies during a suspicion is not cleared by a simulation', async () => {
  const isolated: Play = ({ seed, report }) => {
    if (seed !== 7) return undefined;
    report({ text: 'a possible crash' });
    throw new UnsupportedError('The process has exited.');
  };
  const { exitCode, runs, saved } = await search({ isolated });
  expect([exitCode, runsOf(7, runs), saved]).toEqual([2, ['7 isolated'], 1]);
});

test.each([
  ['with a pending reply gets its full time', { text: 'a call without a reply' }, 1, undefined],
  ['with nothing pending is dropped', undefined, 0, [3]],
])('after the end of --for, a seed %s', async (_, pending, exitCode, dropped) => {
  const isolated: Play = async ({ seed, report, overdue }) => {
    if (seed < 3) return undefined;
    report(pending);
    await new Promise(setImmediate);
    overdue.abort();
    await new Promise(setImmediate);
    return crash;
  };
  const { totals, ...outcome } = await search({ isolated, count: 3 });
  expect([outcome.exitCode, totals.dropped]).toEqual([exitCode, dropped]);
});

test('an interrupt names and saves the seed with a suspicion, although a lower seed has not finished', async () => {
  const isolated: Play = ({ seed, report, interruption }) => {
    if (seed === 2) {
      report({ text: 'a violation' });
      interruption.abort();
    }
    return never;
  };
  const { exitCode, reasons, saved } = await search({ isolated });
  expect([exitCode, reasons, saved]).toEqual([
    2,
    ['Seed 2: The search was interrupted before it could judge a violation.'],
    1,
  ]);
});

test('a failure in simulation ends the wait for a difference on isolated processes', async () => {
  const isolated: Play = ({ report }) => (report(difference), never);
  expect((await search({ isolated, simulated: () => loss, count: 1, keepGoing: true })).exitCode).toBe(1);
});

test.each([
  ['lost', loss, 1],
  ['late', undefined, 0],
])('a pass in simulation leaves it to the same cluster whether the data is %s', async (_, result, exitCode) => {
  const simulation = new EventTarget();
  const isolated: Play = async ({ report }) => {
    const hasPassed = once(simulation, 'passed');
    report(difference);
    await hasPassed;
    await new Promise(setImmediate);
    return result;
  };
  const passes: Play = () => void simulation.dispatchEvent(new Event('passed'));
  expect((await search({ isolated, simulated: passes, count: 1 })).exitCode).toBe(exitCode);
});

test.each([
  ['a crash', crash, 1],
  ['an unexplained observation', { ...rareRace, symptoms: [{ ...lostList, anomaly: 'other' }] }, 2],
])('a tolerated failure in simulation does not hide %s on isolated processes', async (_, result, exitCode) => {
  const simulation = new EventTarget();
  const isolated: Play = async ({ report }) => {
    const hasFailed = once(simulation, 'failed');
    report({ ...difference, object: 'b' });
    await hasFailed;
    await new Promise(setImmediate);
    return result;
  };
  const fails: Play = () => (simulation.dispatchEvent(new Event('failed')), loss);
  const comparison = tolerating(lostList.anomaly);
  expect((await search({ isolated, simulated: fails, count: 1, comparison })).exitCode).toBe(exitCode);
});

const script = { actions: [], end: { at: 0 }, ending: { kind: 'stop' }, disturbances: [], draws: {} } as never;

test.each([
  ['fails', crash, 1],
  ['passes', undefined, 0],
  ['has no verdict', tooLittle, 2],
])('a failure after a known change counts unless the control run passes: it %s', async (_, control, exitCode) => {
  const first = { ...crash, commandTally: tally({ knownObjects: ['a'] }), script };
  const play: Play = ({ seed, job }) => (job.request.script ? control : seed === 7 ? first : undefined);
  expect((await search({ isolated: play, simulated: play })).exitCode).toBe(exitCode);
});

test('a simulated pass does not overrule what the control run on isolated processes has seen', async () => {
  const first = { ...crash, commandTally: tally({ knownObjects: ['a'] }), script };
  const isolated: Play = ({ seed, job }) => (job.request.script ? rareRace : seed === 7 ? first : undefined);
  expect((await search({ isolated })).exitCode).toBe(2);
});

test('later seeds go on after a change that an earlier seed has shown', async () => {
  let known: readonly string[] | undefined;
  const isolated: Play = ({ seed, job }) => ((known = job.isolation?.screening?.known), seed === 1 ? loss : undefined);
  await search({ isolated, keepGoing: true });
  expect(known).toEqual([lostList.anomaly]);
});

test("a seed's number alone decides whether it keeps a power loss", async () => {
  const listSimulated = async (slow: number) => {
    const play: Play = ({ seed }) =>
      seed % 2 === slow ? new Promise((resolve) => setTimeout(resolve, 2, tooLittle)) : undefined;
    const { runs } = await search({ isolated: play, simulated: play, count: 40, nemesis: ['stop', 'power'] });
    return runs.filter((one) => one.endsWith('simulated')).toSorted();
  };
  const seeds = await listSimulated(0);
  expect(seeds.length).toBeGreaterThan(0);
  expect(seeds.length).toBeLessThan(12);
  expect(await listSimulated(1)).toEqual(seeds);
});

test('if the store does not start on isolated processes, the search goes on in simulation', async () => {
  const { exitCode, runs } = await search({ isolated: () => Promise.reject(new UnsupportedError('No start.')) });
  expect([exitCode, runsOf(20, runs)]).toEqual([0, ['20 simulated']]);
});
