import { expect, it } from 'vitest';
import { UsageError } from '../../core/errors.ts';
import { nodeNames } from '../../core/ids.ts';
import { type RunPlan, scriptIn } from '../../run/plan/plan.ts';
import type { Script } from '../../run/plan/script.ts';
import { fakeTest } from '../../run/testing/fake-test.ts';
import { call, heal, inject, kill, scriptOf } from '../../run/testing/scripts.ts';
import type { FailedTrial } from '../trials/candidate.ts';
import { type SequenceProblem, shrinkSequence } from './sequence-search.ts';

const round = (id: number, ...commands: readonly string[]) => [
  ...commands.map((command) => call(id, 'runCommand', command)),
  call(id, 'readDump'),
  inject(id, id, kill('n1')),
  heal(id, id),
  call(id, 'readDump'),
];

const noise = Array.from({ length: 20 }, (_, index) => `push b ${index}`);
const actions = [call(0, 'readDump'), ...round(1, ...noise, 'push a 1'), ...round(2, 'sort a', ...noise)];

const listSteps = (script: Script): string =>
  script.actions
    .map((one) => (one.type !== 'call' ? one.type : one.f === 'readDump' ? 'dump' : (one.value as string)))
    .join();

const losesSort = (steps: string): boolean => /push a.*sort a.*dump.*inject.*dump/.test(steps);

async function shrink(fails: (steps: string, plan: RunPlan) => boolean, more: Partial<SequenceProblem> = {}) {
  const tried: string[] = [];
  const result = await shrinkSequence({
    plan: fakeTest().plan,
    original: { nodes: nodeNames(3), concurrency: 1, script: scriptOf({ actions, isSequential: true }) },
    failure: { kind: 'violation', claim: 'data-integrity' },
    object: undefined,
    lastCommand: undefined,
    syntax: { generator: () => () => null },
    minNodes: 1,
    maxAttempts: 3,
    runner: async ({ plan }) => {
      const script = scriptIn(plan)!;
      tried.push(listSteps(script));
      const failed = { script, roles: [], unconfirmed: [] } as unknown as FailedTrial;
      return { steps: 0, work: 1, failed: fails(listSteps(script), plan) ? failed : null };
    },
    budget: { work: Infinity, timeUsed: () => 0 },
    onChange: () => {},
    ...more,
  });
  return { tried, result, steps: result && listSteps(result.candidate.script) };
}

const minimal = 'dump,push a 1,sort a,dump,inject,heal,dump';

it('leaves only the commands, faults and nodes that the failure needs', async () => {
  expect(await shrink((steps, { nodes }) => nodes.length >= 2 && losesSort(steps))).toMatchObject({
    steps: minimal,
    result: { isComplete: true, size: { operations: 2, faults: 1, nodes: 2 } },
  });
});

it('keeps the nodes that the definition requires, and those without which the store does not start', async () => {
  expect((await shrink(losesSort, { minNodes: 3 })).result?.size.nodes).toBe(3);
  const { result } = await shrink((steps, { nodes }) => {
    if (nodes.length === 1) throw new UsageError('The store needs two nodes.');
    return losesSort(steps);
  });
  expect(result).toMatchObject({ isComplete: true, size: { nodes: 2 } });
});

it.each([{ object: 'a' }, { lastCommand: 'sort a' }])('starts with the commands that %o points to', async (hint) => {
  expect((await shrink(losesSort, hint)).tried[0]).toBe(minimal);
});

it('keeps a pause that the failure needs', async () => {
  const { steps, result } = await shrink((text, plan) => losesSort(text) && scriptIn(plan)!.actions.at(-1)!.at > 0);
  expect([steps, result?.candidate.script.end.at]).toEqual([minimal, 1]);
});

it('repeats each candidate if the whole script did not fail at once', async () => {
  let runs = 0;
  const { steps } = await shrink((text) => losesSort(text) && ++runs > 3 && runs % 2 === 0);
  expect(steps).toBe(minimal);
});

it('on real nodes, tries once more to remove each remaining command', async () => {
  let hasMissed = false;
  const fails = (steps: string): boolean => {
    const isMiss = !hasMissed && steps === 'dump,sort a,dump,inject,heal,dump';
    hasMissed ||= isMiss;
    return !isMiss && /sort a.*dump.*inject/.test(steps);
  };
  const { result } = await shrink(fails, {
    object: 'a',
    plan: { ...fakeTest().plan, environment: 'local' },
    minNodes: 3,
  });
  expect([hasMissed, result?.size.operations]).toEqual([true, 1]);
});

it('is incomplete if a candidate could not be tested', async () => {
  const { result } = await shrink((steps) => {
    if (!steps.includes('inject')) throw new UsageError('The isolated processes have ended.');
    return losesSort(steps);
  });
  expect(result).toMatchObject({ isComplete: false, size: { operations: 2 } });
});

it('returns nothing if the failure does not recur', async () => {
  const { result, tried } = await shrink(() => false);
  expect([result, tried.length]).toEqual([null, 5]);
});

it('is incomplete if the budget runs out', async () => {
  expect((await shrink(losesSort, { budget: { work: 4, timeUsed: () => 0 } })).result?.isComplete).toBe(false);
});
