import { expect, it } from 'vitest';
import { instant, seconds } from '../../core/time.ts';
import type { PlayedScenario } from '../../run/schedule/failovers/recording.ts';
import { fakeTest } from '../../run/testing/fake-test.ts';
import { call, inject, kill, scriptOf } from '../../run/testing/scripts.ts';
import type { FailedTrial, TrialRunner } from '../trials/candidate.ts';
import { shortenScenarios } from './scenario-search.ts';
import { Trials } from './search.ts';

/** Scenario `i` starts at the time `10 * i`. */
const all = Array.from({ length: 6 }, (_, index) => ({
  name: String(index),
  startedAt: instant(10 * index),
  draws: {},
  stalls: [],
}));

/** Returns a failing run in which each scenario has four faults. */
function failedWith(scenarios: readonly PlayedScenario[]): FailedTrial {
  const actions = Array.from({ length: 4 * scenarios.length }, (_, id) => inject(id, id, kill('n1')));
  const details = {
    trace: '',
    calls: [],
    unconfirmed: [],
    roles: [],
    found: { kind: 'finding', finding: 'liveness' } as const,
  };
  return { ...details, script: scriptOf({ actions }), flatScript: null, visibleAt: null, scenarios };
}

const name = (scenarios: readonly PlayedScenario[]): string => scenarios.map((one) => one.name).join('');

/** `fails` gets the indexes of a trial's scenarios, such as `45`. The budget covers `work` trials. */
async function shorten(original: FailedTrial, fails: (scenarios: string) => boolean, work: number) {
  const tried = [] as string[];
  const seeds = new Set<number>();
  const runner: TrialRunner = async ({ plan: { pattern, seed } }) => {
    const scenarios = (pattern.kind === 'failovers' && pattern.scenarios) || [];
    tried.push(name(scenarios));
    seeds.add(seed);
    return { steps: 1, work: 1, failed: fails(name(scenarios)) ? failedWith(scenarios) : null };
  };
  const trials = new Trials([runner], { work, timeUsed: () => 0 });
  trials.limit = 1;
  const plan = { ...fakeTest().plan, pattern: { kind: 'failovers', pace: seconds(1) } } as const;
  const best = await shortenScenarios({ plan, failure: { kind: 'finding', finding: 'liveness' }, trials }, original);
  return { tried, seeds: seeds.size, best: name(best.scenarios) };
}

it('tries the last scenarios most often, each time with a new seed, and keeps the original if none fails', async () => {
  expect(await shorten(failedWith(all), () => false, 8)).toEqual({
    tried: ['5', '5', '45', '4', '5', '345', '3', '5'],
    seeds: 8,
    best: '012345',
  });
});

it('starts at the last update of the counterexample, and omits the scenarios after the failure', async () => {
  const { script, ...rest } = failedWith(all);
  const actions = [call(15, 'write', 1), call(25, 'write', 2), call(31, 'read'), ...script.actions];
  const calls = ['evidence', 'effect', 'evidence'] as const;
  const { tried } = await shorten({ ...rest, script: { ...script, actions }, calls, visibleAt: 32 }, () => false, 99);
  expect([tried[0], tried.filter((one) => /[45]/.test(one))]).toEqual(['1', []]);
});

it('shortens a shorter run further, and stops once few faults are left', async () => {
  const { tried, best } = await shorten(failedWith(all), (one) => one.includes('4'), 99);
  expect([tried, best]).toEqual([['5', '5', '45', '5', '5', '4'], '4']);
});
