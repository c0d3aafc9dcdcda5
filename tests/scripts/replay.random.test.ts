/** A script repeats the run that it was recorded from, whichever options `explore` draws. */
import { expect, it } from 'vitest';
import { sampleSize } from '../../knossos-ts/src/testing/sample-size.ts';
import { catalogue } from '../../src/catalogue/built-in.ts';
import { simulated } from '../../src/campaigns/environments.ts';
import { createSwarm } from '../../src/campaigns/explore/seed-draws.ts';
import { seeded } from '../../src/core/random.ts';
import { instant, seconds } from '../../src/core/time.ts';
import { workloadFallbacks } from '../../src/run/plan/options.ts';
import type { Test } from '../../src/run/plan/plan.ts';
import { unsupported } from '../../src/run/plan/workload-support.ts';
import { type Script, callsIn, faultsIn } from '../../src/run/plan/script.ts';
import { findScriptProblem } from '../../src/run/script/script-problems.ts';
import { inject, kill, partition } from '../../src/run/testing/scripts.ts';
import { removeCalls, removeFaults } from '../../src/campaigns/trials/edits.ts';
import { type ObservedRun, observeRun, planTest, scriptedTest } from './runs.ts';

/** Draws a test as `explore` does, with any workload, and shortens it. */
function drawTest(seed: number): Test {
  const systems = Object.values(catalogue.systems);
  const system = systems[seed % systems.length];
  if (system === undefined) throw new Error('no system is registered');
  const workloads = Object.values(catalogue.workloads).filter(
    (one) => unsupported(one, system, workloadFallbacks(one, system)).length === 0,
  );
  const workload = seeded(seed).pick(workloads).name;
  const base = { system: system.name, workload, nemesis: ['all'], liveness: true, seed };
  const request = createSwarm(base, simulated(), catalogue)(seed);
  const { pattern, nemesisInterval = 1 } = request;
  if (pattern?.name === 'churn')
    return planTest({ ...request, pattern: { ...pattern, changes: Math.min(pattern.changes ?? 15, 15) } });
  return planTest({
    ...request,
    timeLimit: pattern?.timeout === undefined ? 1 + 2 * nemesisInterval : 8 * pattern.timeout,
  });
}

/** Compares only up to the first difference, because a diff of thousands of steps is slow and unreadable. */
function expectSame(actual: readonly string[], expected: readonly string[]): void {
  const found = expected.findIndex((line, index) => line !== actual[index]);
  const index = found === -1 ? expected.length : found;
  const around = (lines: readonly string[]): readonly string[] => lines.slice(Math.max(0, index - 2), index + 1);
  expect(around(actual)).toEqual(around(expected));
}

async function replay(test: Test, script: Script): Promise<ObservedRun> {
  expect(findScriptProblem(script, test.plan)).toBeNull();
  return await observeRun(scriptedTest(test, script));
}

async function expectRepeats(test: Test, { recorder, steps, operations }: ObservedRun): Promise<void> {
  const again = await replay(test, recorder.script());
  expectSame(again.steps, steps);
  expectSame(again.operations, operations);
}

const seeds = Array.from({ length: sampleSize(1, 4, 200) }, (_, index) => index);

it.each(seeds)('seed %i is repeated by its script, and an edited script by its own recording', async (seed) => {
  const test = drawTest(seed);
  const live = await observeRun(test);
  expect(live.report.trace).toEqual((await observeRun(test, false)).report.trace);
  await expectRepeats(test, live);

  // A flat script may go on for a moment after the end of the original run.
  const flat = await replay(test, live.recorder.flatScript('stop'));
  expectSame(flat.steps.slice(0, live.steps.length), live.steps);
  expectSame(flat.operations, live.operations);

  const script = live.recorder.script();
  const random = seeded(seed).fork('edits');
  const some = <T>(items: readonly T[]): readonly T[] => items.filter(() => random.chance(0.3));
  const smaller = removeFaults(removeCalls({ ...test.plan, script }, some(callsIn(script))), some(faultsIn(script)));
  const edited = await replay(test, smaller.script);
  expect(edited.report.outcome.exitCode).not.toBe(1);
  await expectRepeats(test, edited);
});

it('a run with a schedule is repeated by its script', async () => {
  const faults = [inject(seconds(0.2), 1, partition('n1>n2', 'n1>n3')), inject(seconds(0.5), 2, kill('n2'))].map(
    ({ type: _type, id: _id, ...fault }) => ({ ...fault, until: instant(fault.at + seconds(0.6)) }),
  );
  const schedule = { file: 'schedule.json', timesFrom: 'main-phase', faults } as const;
  const test = planTest({ system: 'raft', nodeCount: 3, rate: 20, timeLimit: 2, seed: 1, schedule });
  const live = await observeRun(test);
  expect(faultsIn(live.recorder.script())).toHaveLength(2);
  await expectRepeats(test, live);
});
