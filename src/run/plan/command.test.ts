import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { splitSettings } from '../../core/options/settings.ts';
import { seconds } from '../../core/time.ts';
import { fakeTest } from '../testing/fake-test.ts';
import { bugDefaults, identifyPlan, repeatCommand } from './command.ts';
import type { PlanRequest } from './expand.ts';
import { splitNetwork } from './network.ts';
import { defaultsForSystem } from './timing.ts';

/** Parses a command as the shell and the CLI would. No value in these tests contains a space. */
function requestOf(command: string): PlanRequest {
  const words = command.split(' ').slice(2);
  const value = (flag: string): string | undefined => words[words.indexOf(flag) + 1 || Infinity];
  const number = (flag: string): number | undefined => (words.includes(flag) ? Number(value(flag)) : undefined);
  return {
    system: value('--system') ?? '',
    bug: value('--bug'),
    workload: value('--workload'),
    nemesis: value('--nemesis')?.split(','),
    nodeCount: number('--node-count'),
    concurrency: value('--concurrency'),
    rate: number('--rate'),
    timeLimit: number('--time-limit'),
    nemesisInterval: number('--nemesis-interval'),
    seed: number('--seed') ?? -1,
    network: words.includes('--network') ? splitNetwork(value('--network') ?? '') : undefined,
    nodeLimits: limitsOf(value('--node-memory'), number('--node-cpus')),
    liveness: words.includes('--liveness'),
    claim: value('--claim'),
    set: splitSettings(words.filter((_, index) => words[index - 1] === '--set')),
  };
}

const limitsOf = (memory: string | undefined, cpus: number | undefined): PlanRequest['nodeLimits'] => ({
  memory: memory === undefined ? null : Number.parseInt(memory) * (memory.endsWith('m') ? 2 ** 20 : 1),
  cpus: cpus ?? null,
});

const requests: fc.Arbitrary<Partial<PlanRequest>> = fc.record(
  {
    system: fc.constantFrom('ledger', 'chronicle'),
    nemesis: fc.constantFrom(['none'], ['cut'], ['cut:first']),
    nodeCount: fc.integer({ min: 2, max: 9 }),
    concurrency: fc.constantFrom('1', '7', '2n', '3n'),
    rate: fc.constantFrom(0.5, 50, 100),
    timeLimit: fc.constantFrom(5, 12.5, 20),
    nemesisInterval: fc.constantFrom(0.25, 2, 3),
    seed: fc.nat(),
    network: fc.constantFrom('delay=0.5-20', 'slow=0.05,slow-max=80,loss=0.01', 'duplicate=0.25').map(splitNetwork),
    nodeLimits: fc.constantFrom({}, { memory: 2 ** 28 }, { memory: 100_000_001, cpus: 0.5 }, { cpus: 2 }),
    liveness: fc.boolean(),
    claim: fc.constant('linearizable'),
    set: fc
      .constantFrom([], ['pages=2'], ['pages=8', 'system.size=3'], ['workload.size=2', 'neat=false'])
      .map(splitSettings),
  },
  { requiredKeys: ['seed'] },
);

describe('the command that repeats a run', () => {
  it('includes a default value if the planted bug would override it', () => {
    const test = fakeTest({ bug: 'blot', nodeCount: 5, nemesisInterval: 2 });
    const { bug } = test;
    if (bug === null) throw new Error('the bug is there');
    const flags = (needs: Partial<typeof bug>): string[] =>
      repeatCommand({ ...test, bug: { ...bug, ...needs } }, 'harness').match(/--n[\w-]+ \d\S*/g) ?? [];
    expect(flags({})).toEqual([]);
    expect(flags({ nodeCount: 3, nemesisInterval: 0.3 })).toEqual(['--node-count 5', '--nemesis-interval 2']);
    expect(flags({ nodeCount: 5, nemesisInterval: 2 })).toEqual([]);
    const workload = (needs: Partial<typeof bug>): string[] =>
      repeatCommand({ ...test, bug: { ...bug, ...needs } }, 'harness').match(/--workload \S+/g) ?? [];
    expect(workload({ workload: 'other' })).toEqual(['--workload scribble']);
    expect(workload({ workload: 'scribble' })).toEqual(['--workload scribble']);
  });

  it('includes only non-default options, plus the seed and the environment', () => {
    const request = { nodeCount: undefined, timeLimit: undefined, rate: undefined };
    expect(repeatCommand(fakeTest(request), 'harness')).toBe(
      'harness test --system ledger --workload scribble --env sim --seed 7',
    );
    expect(
      repeatCommand(
        fakeTest({ ...request, nemesis: ['cut'], bug: 'blot', set: { 'system.size': 4, lines: 2 } }),
        'harness',
      ),
    ).toBe(
      'harness test --system ledger --bug blot --workload scribble --nemesis cut --set pages=2 --set system.size=4 --set lines=2 --env sim --seed 7',
    );
  });

  it.each(['blot', 'smear'])('repeats the control run if --bug %s is removed', (bug) => {
    const test = fakeTest({ bug, nodeCount: undefined });
    const control = fakeTest(requestOf(repeatCommand(test, 'harness').replace(` --bug ${bug}`, '')));
    expect(control.plan).toEqual({ ...test.plan, bug: null });
  });

  it('includes the nodes and the fault script of an existing cluster', () => {
    const cluster = { nodes: 'kv-0:80,kv-1:80,kv-2:80', faults: './my faults.sh' };
    expect(repeatCommand(fakeTest({ cluster, timeLimit: undefined, rate: undefined }), 'harness')).toBe(
      "harness test --system ledger --workload scribble --nodes kv-0:80,kv-1:80,kv-2:80 --fault-script './my faults.sh' --seed 7",
    );
  });

  it('omits the weight of operations that the system does not support', () => {
    expect(repeatCommand(fakeTest({ system: 'chronicle' }), 'harness')).not.toContain('swaps');
    expect(repeatCommand(fakeTest({ set: { swaps: 0 } }), 'harness')).toContain('--set swaps=0');
    expect(repeatCommand(fakeTest({}), 'harness', '/my runs')).toMatch(/ --store '\/my runs'$/);
  });

  it('reproduces any plan', async () => {
    await fc.assert(
      fc.property(requests, (request) => {
        const { system, seed } = request;
        const test = fakeTest(system === 'ledger' && Number(seed) % 2 === 0 ? { ...request, bug: 'blot' } : request);
        const again = fakeTest(requestOf(repeatCommand(test, 'harness')));
        expect(again.plan).toEqual(test.plan);
      }),
    );
  });
});

it('lists the defaults that a planted bug changed, unless the user replaced them', () => {
  expect(bugDefaults(fakeTest({ bug: 'smear', nodeCount: undefined }))).toEqual([
    '--workload scribble',
    '--node-count 4',
  ]);
  expect(bugDefaults(fakeTest({ bug: 'smear', nodeCount: 2 }))).toEqual(['--workload scribble']);
  expect(bugDefaults(fakeTest({ bug: 'blot' }))).toEqual(['--set pages=2']);
  expect(bugDefaults(fakeTest({ bug: 'blot', set: { pages: 3 } }))).toEqual([]);
});

it('lengthens the defaults for a client that follows failovers itself', () => {
  const test = fakeTest({});
  const system = { ...test.system, failoverWithin: seconds(6) };
  expect(defaultsForSystem(system, { environment: 'local' })).toMatchObject({
    attemptTimeout: 6,
    operationTimeout: 6,
    nemesisInterval: 12,
  });
  expect(repeatCommand({ ...test, system }, 'harness')).toContain('--attempt-timeout 1 --operation-timeout 5');
});

it('the identity of a plan has neither the seed nor the defaults of its planted bug', () => {
  expect(identifyPlan(fakeTest({ bug: 'blot', seed: 8 }))).toEqual(identifyPlan(fakeTest({ bug: 'blot', seed: 9 })));
  expect([{}, { pages: 3 }].map((set) => identifyPlan(fakeTest({ bug: 'blot', set })).set)).toEqual(['', 'pages=3']);
});
