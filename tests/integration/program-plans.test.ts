/** The plans of node programs: their nodes, faults and network. */
import { expect, test } from 'vitest';
import { programCatalogue } from '../../src/catalogue/built-in.ts';
import { simulation } from '../../src/environments/simulation/simulation.ts';
import { repeatCommand } from '../../src/run/plan/command.ts';
import { type PlanRequest, expand } from '../../src/run/plan/expand.ts';

const command = { path: '/opt/node', args: ['-x', 'a b'] };
const catalogue = programCatalogue('node', command);
const plan = (request: Partial<PlanRequest>, name: 'sim' | 'local' = 'sim') =>
  expand(
    { system: 'node', seed: 1, nodeCount: 3, source: { flag: 'bin', ...command, defaults: [] }, ...request },
    { ...simulation(), name, reason: '' },
    catalogue,
  );
const packetVariants = (nemesis: string) =>
  plan({ nemesis: nemesis.split(',') })
    .selections.find((one) => one.nemesis.name === 'packets')
    ?.variants.map(({ name }) => name);

test('all leaves out the faults that a program written for Maelstrom need not expect', () => {
  expect(plan({ nemesis: ['all'] }).plan.nemeses.toSorted()).toEqual(['packets', 'partition', 'pause']);
  expect(packetVariants('all')).toEqual(['delay', 'loss', 'reorder', 'hold']);
  expect(packetVariants('packets')).not.toContain('duplicate');
});

test('those faults are injected if they are named', () => {
  expect(plan({ nemesis: ['kill', 'clock'] }).plan.nemeses).toEqual(['kill', 'clock']);
  expect(packetVariants('packets:duplicate')).toEqual(['duplicate']);
  expect(() => plan({ nemesis: ['clock'] }, 'local')).toThrow('only in simulation');
});

test('the repeat command has the program, its arguments and its network', () => {
  const planned = plan({ workload: 'echo', network: { 'hold-max': 900, hold: 0.1, exponential: 20 } }, 'local');
  expect(planned.plan.nodes).toEqual(['n0', 'n1', 'n2']);
  expect(repeatCommand(planned, 'harness')).toBe(
    "harness test --bin /opt/node --bin-arg=-x '--bin-arg=a b' --workload echo --node-count 3 " +
      '--network exponential=20,hold=0.1,hold-max=900 --env local --seed 1',
  );
});
