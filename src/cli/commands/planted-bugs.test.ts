import { describe, expect, it } from 'vitest';
import { claimsOf } from '../../run/plan/plan.ts';
import { catalogue } from '../../catalogue/built-in.ts';
import { simulated } from '../../campaigns/environments.ts';
import { type PlantedBugRequest, plantedBugs, drawRequests } from './planted-bugs.ts';
import { planTest } from '../../campaigns/run-test.ts';

const chosen = simulated();
const seeds = Array.from({ length: 50 }, (_, index) => index + 1);
const findBug = ({ system, bug }: PlantedBugRequest) =>
  Object.values(catalogue.systems)
    .find(({ name }) => name === system)
    ?.bugs.find(({ name }) => name === bug);

describe('the search for a planted bug', () => {
  it.each(plantedBugs().map((planted) => [planted.bug, planted] as const))(
    '%s and its control runs always get the options, nodes and nemeses of the bug, and sometimes a liveness phase',
    (_name, planted) => {
      const { buggy, correct } = drawRequests(planted, chosen);
      const bug = findBug(planted);
      const nemeses = bug?.nemeses.map((nemesis) => nemesis.split(':')[0]) ?? [];
      for (const seed of seeds.slice(0, 8)) {
        const [one, other] = [buggy(seed), correct(seed)].map(
          (request) => planTest({ request, chosen, catalogue }, seed).plan,
        );
        expect(one?.bug).toBe(planted.bug);
        expect(other).toEqual({ ...one, bug: null });
        expect([other?.workload, undefined]).toContain(bug?.workload);
        expect(other?.systemOptions).toMatchObject(bug?.options ?? {});
        expect([other?.nodes.length, undefined]).toContain(bug?.nodeCount);
        expect([(other?.nemesisInterval ?? 0) / 1e9, undefined]).toContain(bug?.nemesisInterval);
        for (const nemesis of other?.nemeses ?? []) expect([...nemeses, 'none']).toContain(nemesis.split(':')[0]);
      }
      const hasLiveness = (seed: number) => planTest({ request: correct(seed), chosen, catalogue }, seed).plan.liveness;
      // Options that guarantee no recovery, such as dueling proposers, have no liveness phase.
      const claims = claimsOf(planTest({ request: planted.request, chosen, catalogue }, 1));
      const recovers = claims.some(({ recoversWithin }) => recoversWithin !== undefined);
      expect(!recovers || seeds.some(hasLiveness)).toBe(true);
    },
  );

  it('uses the nemeses of --nemesis if it is given', () => {
    for (const { request } of plantedBugs({ nemesis: 'none' })) expect(request.nemesis).toEqual(['none']);
  });
});
