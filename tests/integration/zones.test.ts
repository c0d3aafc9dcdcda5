/** Tests the parts of a plan that a system's zones and option-dependent operations decide. */
import { expect, it } from 'vitest';
import { makeView } from '../../src/nemesis/testing/view.ts';
import { planTest } from '../scripts/runs.ts';

const variantsOf = (system: string, nemesis: string) =>
  planTest({ system, nemesis: nemesis.split(','), seed: 1 }).selections.flatMap(({ variants }) => variants);

it('kill:zone kills one whole zone that has no other fault', () => {
  const [zone] = variantsOf('aurora', 'kill:zone');
  const active = [{ kind: 'pause', nodes: makeView(6).nodes.slice(2, 3) }] as const;
  const killed = Array.from({ length: 20 }, (_, seed) => zone?.plan(makeView(6, { seed, active }))?.targets);
  expect(new Set(killed)).toEqual(new Set(['n1 n2', 'n5 n6']));
});

it.each(['kill', 'all'])('%s does not include kill:zone', (nemesis) => {
  expect(variantsOf('aurora', nemesis).map(({ name }) => name)).not.toContain('zone');
});

it('a system without zones rejects kill:zone', () => {
  expect(() => variantsOf('raft', 'kill:one,kill:zone')).toThrow(
    'The system raft does not place its nodes in zones. Choose a target other than zone, such as minority.',
  );
});

it('an option that rules out cas removes it from the default workload, and rejects workloads that need it', () => {
  const request = { system: 'primary-backup', set: { copies: 'one' }, seed: 1 };
  const { workload, plan } = planTest(request);
  expect(workload.functions(plan.workloadOptions)).toEqual(['read', 'write']);
  expect(() => planTest({ ...request, workload: 'counter' })).toThrow(
    'The workload counter uses increment, count, which primary-backup does not support with these options (it supports read, write). Choose another workload.',
  );
});
