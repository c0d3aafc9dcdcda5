import { expect, it } from 'vitest';
import { nodeId } from '../../core/ids.ts';
import { instant } from '../../core/time.ts';
import type { Script } from '../../run/plan/script.ts';
import { fakeTest } from '../../run/testing/fake-test.ts';
import { call, heal, inject, kill, scriptOf } from '../../run/testing/scripts.ts';
import { trimStart } from './passes.ts';
import { type Problem, Search, Trials } from './search.ts';
import type { FailedTrial, TrialRunner } from '../trials/candidate.ts';

const ms = 1e6;

const describeActions = ({ actions }: Script): readonly string[] =>
  actions.map((one) => {
    const what = one.type === 'call' ? `c${one.client} ${one.f}` : one.type === 'heal' ? 'heal' : `kill ${one.targets}`;
    return `${Math.round(one.at / ms)} ${what}`;
  });

it('starts at the counterexample, with the last earlier write and the faults that are still active', async () => {
  const script = scriptOf({
    actions: [
      call(500 * ms, 'write', 1, { client: 1 }),
      inject(1000 * ms, 1, kill('n0')),
      heal(5000 * ms, 1),
      inject(8000 * ms, 2, kill('n1')),
      call(10_000 * ms, 'write', 2, { client: 2 }),
      inject(10_100 * ms, 3, kill('n2')),
      call(12_000 * ms, 'read', null, { client: 0 }),
    ],
    end: { at: instant(12_100 * ms) },
  });
  const failed: FailedTrial = {
    script,
    flatScript: null,
    trace: '',
    visibleAt: 12_050 * ms,
    calls: ['effect', 'evidence', 'evidence'],
    unconfirmed: [],
    found: { kind: 'finding', finding: 'liveness' } as const,
    scenarios: [],
    roles: [
      { node: nodeId('n1'), role: 'leader', at: instant(900 * ms) },
      { node: nodeId('n2'), role: 'leader', at: instant(9000 * ms) },
    ],
  };
  const tried: Script[] = [];
  const runner: TrialRunner = async ({ plan }) => {
    if (plan.pattern.kind === 'script') tried.push(plan.pattern.script);
    return { steps: 1, work: 1, failed: null };
  };
  const problem: Problem = {
    plan: fakeTest().plan,
    failure: { kind: 'violation', claim: 'linearizable' },
    allows: () => true,
    trials: new Trials([runner], { work: Infinity, timeUsed: () => 0 }),
    pace: 1000 * ms,
    isSlow: true,
    onChange: () => {},
  };
  const candidate = { nodes: ['n0', 'n1', 'n2'].map(nodeId), concurrency: 3, script };
  await trimStart(new Search(problem, candidate, { failed, steps: 1 }));
  expect(tried.map(describeActions)[0]).toEqual([
    '900 c2 write',
    '1100 kill n1',
    '1350 c2 write',
    '1450 kill n2',
    '3350 c0 read',
  ]);
});
