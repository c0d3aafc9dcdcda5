/** Shrinks one short run for each kind of failure, without worker threads. */
import { expect, it } from 'vitest';
import { catalogue } from '../../src/catalogue/built-in.ts';
import { simulation } from '../../src/environments/simulation/simulation.ts';
import { type PlanRequest, resolve } from '../../src/run/plan/expand.ts';
import { type RunPlan, type Test, scriptIn } from '../../src/run/plan/plan.ts';
import { findScriptProblem } from '../../src/run/script/script-problems.ts';
import { shrinkSimulation } from '../../src/campaigns/shrink/shrink-simulation.ts';
import { type TrialRunner, tryCandidate } from '../../src/campaigns/trials/candidate.ts';
import { observeRun, planTest, showsFailure, withScript } from './runs.ts';
import type { FailureId } from '../../src/report/failure-id.ts';
import { findFailure } from '../../src/run/facts/failure-identity.ts';
import { isStall } from '../../src/campaigns/trials/failure.ts';

const short = { nodeCount: 3, concurrency: '1n', rate: 15, timeLimit: 5, nemesisInterval: 1 };
const staleRead = { system: 'raft', bug: 'stale-read', nemesis: ['partition:primary'], nemesisInterval: 2, seed: 5 };
const linearizable: FailureId = { kind: 'violation', claim: 'linearizable' };

const runner: TrialRunner = (request) =>
  tryCandidate(
    request,
    simulation(request.stormLimit === undefined ? {} : { stormLimit: request.stormLimit }),
    catalogue,
  );

const shrink = (test: Test, failure: FailureId, runners = [runner], work = 60): Promise<RunPlan | null> =>
  shrinkSimulation({ test, failure, from: null, runners, budget: { work, timeUsed: () => 0 } });

/** Checks that a shrunk plan can be saved, that it fails as recorded, and that the correct system passes it. */
async function expectRegressionTest(plan: RunPlan | null, failure: FailureId): Promise<RunPlan> {
  if (plan === null) throw new Error('the failure was not repeated');
  if (plan.pattern.kind !== 'script') throw new Error('the shrunk plan has no script');
  const { script } = plan.pattern;
  expect(findScriptProblem(script, plan)).toBeNull();
  const { report } = await observeRun(resolve(plan, catalogue), false);
  expect([showsFailure(report, failure), report.trace?.hash]).toEqual([true, plan.shrunk?.trace]);
  // Without the bug, the failover may need a nearby schedule, which only the replay command tries.
  const relaxed = { ...script, needsFailover: undefined, needsTakeover: undefined, firstTarget: undefined };
  const control = await observeRun(resolve(withScript({ ...plan, bug: null }, relaxed), catalogue), false);
  expect(control.report.outcome).toMatchObject({ kind: 'valid' });
  return plan;
}

const cases: readonly (readonly [name: string, PlanRequest, Partial<FailureId>])[] = [
  ['a violation', staleRead, linearizable],
  [
    'a transaction anomaly',
    {
      system: 'two-phase-commit',
      bug: 'unlocked-reads',
      nemesis: ['packets'],
      concurrency: '2n',
      rate: 100,
      timeLimit: 2,
      seed: 1,
    },
    { kind: 'violation', claim: 'strict-serializable' },
  ],
  [
    'a violation of eventual consistency',
    { system: 'quorum', bug: 'lost-hint', nemesis: ['partition'], timeLimit: 3, seed: 1 },
    { kind: 'violation', claim: 'eventual' },
  ],
  [
    'divergence',
    {
      system: 'raft',
      bug: 'snapshot-loses-session',
      nemesis: ['kill'],
      workload: 'counter',
      rate: 60,
      set: { snapshotEvery: 5 },
      seed: 1,
    },
    { kind: 'finding', finding: 'divergence' },
  ],
  [
    'a crash',
    { system: 'raft', bug: 'vote-for-shorter-log', nemesis: ['partition', 'kill'], seed: 6 },
    { kind: 'finding', finding: 'crash' },
  ],
  [
    'a stall',
    { system: 'craq', bug: 'skip-resend-after-repair', nemesis: ['kill'], nemesisInterval: 2, seed: 3 },
    { kind: 'finding', finding: 'liveness' },
  ],
];

it.each(cases)('%s shrinks to a small script that only the planted bug fails', async (_, request, expected) => {
  const test = planTest({ ...short, ...request });
  const { models, findings, incidents } = (await observeRun(test, false)).report;
  const failure = findFailure({ models: expected.kind === 'violation' ? models : [], findings, incidents });
  expect(failure).toMatchObject(expected);
  if (failure === null) return;
  const { shrunk, pattern } = await expectRegressionTest(await shrink(test, failure), failure);
  expect(shrunk?.isComplete).toBe(true);
  expect(shrunk?.after.faults).toBeLessThanOrEqual(3);
  expect(shrunk?.after.operations).toBeLessThanOrEqual(5);
  expect(shrunk?.after.disturbances).toBeLessThanOrEqual(2);
  // A stall is only shown if the cluster gets its recovery time.
  expect([isStall(failure), scriptIn({ pattern })?.ending.kind]).not.toEqual([true, 'stop']);
});

it.each([0.3, 60])('the result of %d units of work does not depend on the number of runners', async (work) => {
  const test = planTest({ ...short, ...staleRead });
  expect(await shrink(test, linearizable, [runner, runner, runner], work)).toEqual(
    await shrink(test, linearizable, [runner], work),
  );
});

it('nodes are removed only while the quorums fit, and a clock offset that matters is kept', async () => {
  const quorums = { system: 'quorum', bug: 'wall-clock-versions', nodeCount: 5, set: { read: 3, write: 3 } };
  const test = planTest({ ...short, ...quorums, rate: 60, timeLimit: 1, seed: 2 });
  const plan = await expectRegressionTest(await shrink(test, linearizable), linearizable);
  expect([plan.nodes.length, plan.systemOptions]).toEqual([3, test.plan.systemOptions]);
  expect(new Set(plan.shrunk?.neededDisturbances.map(({ kind }) => kind))).toEqual(new Set(['clock-offset']));
});

it('without any budget, the result still fails and calls no fault needed', async () => {
  const test = planTest({ ...short, ...staleRead });
  const { shrunk } = await expectRegressionTest(await shrink(test, linearizable, [runner], 1e-9), linearizable);
  expect(shrunk).toMatchObject({ isComplete: false, neededFaults: [], neededDisturbances: [] });
});

it('a run without the failure has no result', async () => {
  expect(await shrink(planTest({ ...short, ...staleRead, bug: undefined }), linearizable)).toBeNull();
});
