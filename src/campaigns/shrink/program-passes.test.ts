import { expect, it } from 'vitest';
import { nodeId } from '../../core/ids.ts';
import { instant } from '../../core/time.ts';
import type { Script } from '../../run/script/script.ts';
import { fakeTest } from '../../run/testing/fake-test.ts';
import { call, heal, inject, kill, scriptOf } from '../../run/testing/scripts.ts';
import { startAtEvidence } from './program-passes.ts';
import { type Problem, Search, Trials } from './search.ts';
import type { FailedTrial, RunTrial } from './trial.ts';

const ms = 1e6;

const describeActions = ({ actions }: Script): readonly string[] =>
  actions.map((one) => {
    const what = one.type === 'call' ? `c${one.client} ${one.f}` : one.type === 'heal' ? 'heal' : `kill ${one.targets}`;
    return `${Math.round(one.at / ms)} ${what}`;
  });

it('starts at the counterexample, and gives the part of its leader to the first leader', async () => {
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
    roles: [],
    anomaly: undefined,
    elections: [
      { node: 'n1', at: 900 * ms },
      { node: 'n2', at: 9000 * ms },
    ],
  };
  const tried: Script[] = [];
  const runner: RunTrial = async ({ plan }) => {
    if (plan.script !== undefined) tried.push(plan.script);
    return { steps: 1, failed: null, elections: [{ node: 'n0', at: 200 * ms }] };
  };
  const problem: Problem = {
    plan: fakeTest().plan,
    failure: { kind: 'violation', model: 'linearizable' },
    allows: () => true,
    trials: new Trials([runner], () => 0),
    onChange: () => {},
  };
  const candidate = { nodes: ['n0', 'n1', 'n2'].map(nodeId), concurrency: 3, script };
  await startAtEvidence(new Search(problem, candidate, { failed, steps: 1 }));
  expect(tried.slice(0, 2).map(describeActions)).toEqual([
    [],
    ['200 c1 write', '300 kill n1', '800 c0 write', '900 kill n0', '3800 c2 read'],
  ]);
});
