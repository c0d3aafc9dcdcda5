import { describe, expect, it } from 'vitest';
import { UsageError } from '../../core/errors.ts';
import type { Nemesis } from '../../nemesis/nemesis.ts';
import type { AnyProtocolSystem } from '../../protocol/system.ts';
import { cut, fakeCatalogue, fakeEnvironmentChoice, fakeTest, ledger } from '../testing/fake-test.ts';
import { type PlanRequest, expand } from './expand.ts';

const refused = (request: Partial<PlanRequest>): string => {
  try {
    fakeTest(request);
  } catch (error) {
    if (error instanceof UsageError) return error.message;
    throw error;
  }
  return 'accepted';
};

describe('a plan', () => {
  it('has defaults for everything that was not given', () => {
    const { plan } = fakeTest({ nodeCount: undefined, timeLimit: undefined, rate: undefined });
    expect(plan).toMatchInlineSnapshot(`
      {
        "attemptTimeout": 1000000000,
        "bug": null,
        "concurrency": 10,
        "environment": "sim",
        "environmentReason": "--env sim was given",
        "liveness": false,
        "nemeses": [
          "none",
        ],
        "nemesisInterval": 2000000000,
        "network": {},
        "nodeLimits": {
          "cpus": null,
          "memory": null,
        },
        "nodes": [
          "n1",
          "n2",
          "n3",
          "n4",
          "n5",
        ],
        "operationTimeout": 5000000000,
        "pattern": {
          "kind": "long",
        },
        "rate": 100,
        "seed": 7,
        "source": null,
        "system": "ledger",
        "systemOptions": {
          "ink": "black",
          "pages": 8,
          "size": 1,
        },
        "timeLimit": 20000000000,
        "workload": "scribble",
        "workloadOptions": {
          "lines": 1,
          "neat": true,
          "size": 1,
          "swaps": 5,
        },
      }
    `);
  });

  it('uses the options of a bug unless --set overrides them', () => {
    expect(fakeTest({ bug: 'blot' }).plan.systemOptions).toEqual({ pages: 2, ink: 'black', size: 1 });
    expect(fakeTest({ bug: 'blot', set: { pages: 3 } }).plan.systemOptions).toMatchObject({ pages: 3 });
  });

  it('uses the node count of a bug unless the request overrides it', () => {
    expect(fakeTest({ bug: 'smear', nodeCount: undefined }).plan.nodes).toHaveLength(4);
    expect(fakeTest({ bug: 'smear', nodeCount: 3 }).plan.nodes).toHaveLength(3);
    expect(fakeTest({ bug: 'blot', nodeCount: undefined }).plan.nodes).toHaveLength(5);
  });

  it('uses the workload of a bug unless the request overrides it', () => {
    expect(fakeTest({ bug: 'smear', workload: undefined }).plan.workload).toBe('scribble');
    expect(fakeTest({ bug: 'blot', workload: undefined }).plan.workload).toBe('scribble');
    expect(() => fakeTest({ bug: 'smear', workload: 'register' })).toThrow('Unknown workload "register"');
  });

  it('assigns each option to its owner', () => {
    const { plan } = fakeTest({ set: { ink: 'red', lines: 4, neat: false, 'workload.size': 2 } });
    expect(plan.systemOptions).toEqual({ pages: 8, ink: 'red', size: 1 });
    expect(plan.workloadOptions).toEqual({ lines: 4, size: 2, neat: false, swaps: 5 });
  });

  it('assigns an ambiguous option name to the system', () => {
    expect(fakeTest({ set: { size: 2 } }).plan).toMatchObject({
      systemOptions: { size: 2 },
      workloadOptions: { size: 1 },
    });
  });

  it('disables operations that the system does not support, and rejects options that enable them', () => {
    expect(fakeTest({ system: 'chronicle' }).plan.workloadOptions).toMatchObject({ swaps: 0 });
    expect(fakeTest({ system: 'chronicle', set: { swaps: 0 } }).plan.workloadOptions).toMatchObject({ swaps: 0 });
    expect(refused({ system: 'chronicle', set: { swaps: 1 } })).toMatchInlineSnapshot(
      `"The workload scribble uses cas, which chronicle does not support (it supports read, write). Choose another workload, or set the weight of cas to 0."`,
    );
  });

  it('multiplies clients by nodes for 4n', () => {
    expect(fakeTest({ concurrency: '4n' }).plan.concurrency).toBe(12);
    expect(fakeTest({ concurrency: '4' }).plan.concurrency).toBe(4);
  });
});

it('only claims about the functions of the workload limit the faults', () => {
  const goesBeyond = (f: string): boolean => {
    const claims: typeof ledger.claims = (...given) => [
      ...ledger.claims(...given),
      { model: 'linearizable', operations: [f], assumes: { maxDown: 0 }, live: () => [] },
    ];
    const catalogue = { ...fakeCatalogue, systems: { ledger: { ...ledger, claims } } };
    const request = { system: 'ledger', workload: 'scribble', nemesis: ['cut'], nodeCount: 2, seed: 1 };
    return expand(request, fakeEnvironmentChoice, catalogue).selections[0]?.exceedsAssumptions ?? false;
  };
  expect([goesBeyond('read'), goesBeyond('acquire')]).toEqual([true, false]);
});

describe('bad input', () => {
  const cases: readonly (readonly [Partial<PlanRequest>, string])[] = [
    [{ system: 'leger' }, 'Unknown system "leger". Did you mean ledger? Known: chronicle, ledger, pre-ledger.'],
    [{ system: 'toString' }, 'Unknown system "toString". Known: chronicle, ledger, pre-ledger.'],
    [{ workload: 'scrible' }, 'Unknown workload "scrible". Did you mean scribble? Known: scribble.'],
    [{ nemesis: ['cat'] }, 'Unknown nemesis "cat". Did you mean cut? Known: all, cut, none.'],
    [{ nemesis: ['cut:frist'] }, 'Unknown variant of cut "frist". Did you mean first? Known: first, seventh.'],
    [{ nemesis: ['cut:seventh'] }, 'The nemesis cut:seventh needs at least 7 nodes, but the cluster has 3.'],
    [{ nemesis: ['cut'], nodeCount: 1 }, 'The nemesis cut needs at least 2 nodes, but the cluster has 1.'],
    [
      { nemesis: ['cut'], nemesisInterval: 5 },
      'With --nemesis-interval 5 and --time-limit 5, few or no faults would be injected. Shorten the interval or raise the time limit.',
    ],
    [{ bug: 'blob' }, 'Unknown bug of ledger "blob". Did you mean blot? Known: blot, smear.'],
    [{ system: 'pre-ledger', bug: 'blot' }, 'The system pre-ledger has no planted bugs. Remove --bug.'],
    [{ nodeCount: 0 }, '--node-count must be a whole number from 1 to 99; got 0.'],
    [{ nodeCount: 2.5 }, '--node-count must be a whole number from 1 to 99; got 2.5.'],
    [{ timeLimit: -3 }, '--time-limit must be a number from 0.1 to 86400; got -3.'],
    [{ timeLimit: Number.NaN }, '--time-limit must be a number from 0.1 to 86400; got NaN.'],
    [{ rate: 0 }, '--rate must be a number from 0.1 to 1000000; got 0.'],
    [{ nemesisInterval: 0 }, '--nemesis-interval must be a number from 0.01 to 86400; got 0.'],
    [{ seed: -1 }, '--seed must be a whole number from 0 to 9007199254740991; got -1.'],
    [
      { concurrency: 'lots' },
      '--concurrency must be 1 to 10000 clients, for example 10, or 2n for twice the number of nodes; got "lots".',
    ],
    [{ set: { line: 2 } }, 'Unknown option "line". Did you mean lines? Known: ink, lines, neat, pages, size, swaps.'],
    [{ set: { lines: 1.5 } }, '--set lines must be a whole number from 1 to 10; got "1.5". Meaning: How many lines.'],
    [{ set: { lines: 11 } }, '--set lines must be a whole number from 1 to 10; got "11". Meaning: How many lines.'],
    [{ set: { lines: '' } }, '--set lines must be a whole number from 1 to 10; got "". Meaning: How many lines.'],
    [{ set: { neat: 'yes' } }, '--set neat must be true or false; got "yes". Meaning: Neatly.'],
    [{ set: { ink: 'blue' } }, '--set ink must be one of black, red; got "blue". Meaning: The colour.'],
    [{ set: { lines: 1, 'workload.lines': 2 } }, '--set workload.lines was given twice. Keep one.'],
  ];
  it('a nemesis variant that the system does not support is rejected', () => {
    const move: Nemesis = {
      ...cut,
      name: 'move',
      needs: ['membership'],
      variants: [{ name: 'transfer', summary: '', minimumNodes: 2, needs: 'membership:transfer', plan: () => null }],
    };
    const membership = { change: () => ({ type: 'change' }), members: () => [] };
    const able = { ...membership, transfer: () => ({ type: 'transfer' }) };
    const asked = (one: AnyProtocolSystem['membership'] & object): string => {
      const catalogue = { ...fakeCatalogue, systems: { ledger: { ...ledger, membership: one } }, nemeses: { move } };
      const choice = { ...fakeEnvironmentChoice, faults: new Set(['membership'] as const) };
      try {
        expand({ system: 'ledger', workload: 'scribble', nemesis: ['move:transfer'], seed: 1 }, choice, catalogue);
      } catch (error) {
        if (error instanceof UsageError) return error.message;
        throw error;
      }
      return 'accepted';
    };
    expect(asked(membership)).toMatchInlineSnapshot(
      `"The system ledger does not support leadership transfer. Choose another membership variant."`,
    );
    expect(asked(able)).toBe('accepted');
  });

  it.each(cases)('%j is rejected with advice', (request, message) => {
    expect(refused(request)).toBe(message);
  });
});
