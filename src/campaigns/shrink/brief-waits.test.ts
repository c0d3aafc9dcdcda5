import { expect, it } from 'vitest';
import { instant, seconds } from '../../core/time.ts';
import { type RunPlan, type Test, scriptIn } from '../../run/plan/plan.ts';
import { faultsIn } from '../../run/plan/script.ts';
import { fakeTest } from '../../run/testing/fake-test.ts';
import { call, inject, kill, scriptOf } from '../../run/testing/scripts.ts';
import type { TrialRunner } from '../trials/candidate.ts';
import { withBriefWait, withFullWait } from './brief-waits.ts';
import { shrinkSimulation } from './shrink-simulation.ts';

const settledAt = seconds(10);
const faults = [inject(seconds(1), 1, kill('n1')), inject(seconds(2), 2, kill('n2'))];
const calls = [11, 30, 71].map((at) => call(seconds(at), 'read'));
const script = scriptOf({ actions: [...faults, ...calls], end: { at: instant(settledAt) } });
const plan: RunPlan = {
  ...fakeTest().plan,
  stallTime: seconds(60),
  pattern: { kind: 'script', script, pace: seconds(1) },
};
const listTimes = (one: RunPlan) => scriptIn(one)?.actions.map(({ at }) => at / 1e9);

it('moves the calls that show a stall with the end of the recovery time', () => {
  const brief = withBriefWait(plan, settledAt)!;
  const full = withFullWait(brief, settledAt);
  expect([brief.stallTime, listTimes(brief)]).toEqual([seconds(5), [1, 2, 11, 16]]);
  expect([full.stallTime, full.fullStallTime, listTimes(full)]).toEqual([seconds(60), undefined, [1, 2, 11, 71]]);
});

it.each([1, 2])('a stall that needs %i faults to outlast the whole recovery time keeps as many', async (needed) => {
  let fullWaits = 0;
  const runner: TrialRunner = async (request) => {
    const played = scriptIn(request.plan)!;
    const isFull = request.plan.stallTime === seconds(60);
    fullWaits += Number(isFull);
    const lists = { calls: [], unconfirmed: [], roles: [], scenarios: [] };
    const details = {
      flatScript: null,
      trace: '',
      visibleAt: null,
      found: { kind: 'finding', finding: 'liveness' } as const,
    };
    const fails = faultsIn(played).length >= (isFull ? needed : 1);
    return { steps: 1, work: 1, failed: fails ? { ...lists, ...details, script: played, settledAt } : null };
  };
  const result = await shrinkSimulation({
    test: { ...fakeTest(), plan, system: { ...fakeTest().system, kind: 'store' } as Test['system'] },
    failure: { kind: 'finding', finding: 'liveness' },
    from: null,
    runners: [runner],
    budget: { work: 300, timeUsed: () => 0 },
  });
  expect([result?.stallTime, result?.shrunk?.after.faults]).toEqual([seconds(60), needed]);
  expect(fullWaits).toBeLessThanOrEqual(4);
});
