import { describe, expect, it } from 'vitest';
import { programCatalogue } from '../catalogue.ts';
import { simulated } from './environments.ts';
import { planTest } from './run-test.ts';
import { createSwarm } from './seed-draws.ts';
import { milliseconds, seconds } from '../../core/time.ts';
import type { PlanRequest } from '../../harness/plan/expand.ts';
import type { Test } from '../../harness/plan/plan.ts';

const [catalogue, chosen] = [programCatalogue('node', { path: '/node', args: [] }), simulated()];

/** Expands the draws of many seeds, which also validates them. */
function drawTests(more: Partial<PlanRequest> = {}): readonly Test[] {
  const draw = createSwarm(
    { system: 'node', nemesis: 'all', seed: 0, set: ['timeout=3000'], ...more },
    chosen,
    catalogue,
  );
  return Array.from({ length: 60 }, (_, seed) => planTest({ request: draw(seed), chosen, catalogue }, seed));
}

const variantsOf = (tests: readonly Test[]): readonly string[] =>
  tests.flatMap(({ selections }) =>
    selections.flatMap(({ nemesis, variants }) => variants.map(({ name }) => `${nemesis.name}:${name}`)),
  );

describe('the swarm of a node program', () => {
  it.each(Object.keys(catalogue.workloads))(
    'neither loses nor duplicates messages, nor kills nodes, for %s',
    (workload) => {
      const tests = drawTests({ workload });
      const settings = new Set(tests.flatMap(({ plan }) => Object.keys(plan.weather)));
      expect(settings).toEqual(new Set(['delay', 'heldShare', 'longestHold']));
      expect(variantsOf(tests).filter((name) => /^kill|^clock|duplicate/.test(name))).toEqual([]);
    },
  );

  it('duplicates messages if the user names that fault', () => {
    expect(new Set(variantsOf(drawTests({ nemesis: 'packets:duplicate' })))).toEqual(new Set(['packets:duplicate']));
  });

  it('delivers no message late without the packets nemesis', () => {
    expect(drawTests({ nemesis: 'partition' }).filter(({ plan }) => 'heldShare' in plan.weather)).toEqual([]);
  });

  it("times short faults by the program's timeout, and never changes it", () => {
    const plans = drawTests().map(({ plan }) => plan);
    expect(new Set(plans.map(({ strikes }) => strikes))).toEqual(new Set([seconds(3), undefined]));
    expect(new Set(plans.map(({ systemOptions }) => systemOptions['timeout']))).toEqual(new Set([3000]));
  });

  it('nodes that answer on their own get no quorum churn', () => {
    expect(drawTests({ workload: 'unique-ids' }).filter(({ plan }) => plan.shifts !== undefined)).toEqual([]);
  });

  it('leaves gossip enough time to converge', () => {
    const holds = drawTests({ workload: 'broadcast' }).map(({ plan }) => plan.weather.longestHold ?? 0);
    expect(Math.max(...holds)).toBe(milliseconds(300));
  });

  it.each([
    { nodeCount: 1, nemesis: 'pause' },
    { nodeCount: 2 },
    { timeLimit: 3 },
    { nemesis: 'none' },
    { strikes: 0.1 },
  ])('draws valid runs with %o', (more) => {
    expect(() => drawTests(more)).not.toThrow();
  });
});
