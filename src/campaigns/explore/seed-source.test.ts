import { expect, test } from 'vitest';
import type { PlanRequest } from '../../run/plan/expand.ts';
import type { SeedResult } from '../seed-result.ts';
import { fakeSeedResult } from '../testing/seed-results.ts';
import { createSearchState } from './checkpoint.ts';
import { noCrashCases } from './crash-cases.ts';
import { SeedSource } from './seed-source.ts';

const createSource = (request: PlanRequest, allowsTours = false): SeedSource =>
  new SeedSource({
    swarm: () => request,
    first: 1,
    memory: createSearchState().memory,
    cases: noCrashCases,
    isSupervised: true,
    allowsTours,
  });

const drawn = {
  system: 'raft',
  seed: 1,
  pattern: { name: 'churn' as const, changes: 20 },
  timeLimit: 75,
  liveness: true,
  recoveryTime: 150,
};
const shortened = { ...drawn, timeLimit: 12.5, liveness: false, recoveryTime: undefined };
const warned = fakeSeedResult(1, { lostCommitAfter: 12.5 });
const violated = fakeSeedResult(1, { kind: 'violated' });

async function follow(...results: SeedResult[]) {
  const followUps = createSource(drawn);
  const requests: PlanRequest[] = [];
  const result = await followUps.run(
    1,
    async ({ request }) => results[requests.push(request) - 1] as SeedResult,
    false,
    undefined,
  );
  return { requests, result, saved: followUps.requestFor(1) };
}

test('a seed that lost a commit runs again up to the warning, and a failure of that run is the one to save', async () => {
  expect(await follow(warned, violated)).toEqual({ requests: [drawn, shortened], result: violated, saved: shortened });
});

test('a follow-up that does not fail leaves the result of the seed unchanged', async () => {
  const inconclusive = fakeSeedResult(1, { kind: 'inconclusive' });
  expect(await follow(warned, inconclusive)).toEqual({ requests: [drawn, shortened], result: warned, saved: drawn });
});

test.each([fakeSeedResult(1), { ...violated, lostCommitAfter: 1 }])('another seed runs once: $kind', async (result) => {
  expect(await follow(result)).toEqual({ requests: [drawn], result, saved: drawn });
});

test.each([
  ['gets a tour', false, true, [false, true]],
  ['is not repeated if it has had one', true, true, [true]],
  ['is not repeated if the store needs all its nodes', false, false, [false]],
])('a seed whose replicas differed %s', async (_name, liveness, failsOver, expected) => {
  const runs: unknown[] = [];
  await createSource({ system: 'kv', seed: 1, nemesis: ['partition'], liveness }, failsOver).run(
    1,
    async ({ request }) => {
      runs.push(request.liveness);
      return fakeSeedResult(1, { hasDifferingReplicas: true, leaderChanges: 1 });
    },
    false,
    undefined,
  );
  expect(runs).toEqual(expected);
});
