/** Tests faults that target the primary, on systems with a leader, without one, and with an unreported one. */
import { describe, expect, it } from 'vitest';
import { catalogue } from '../../src/catalogue/built-in.ts';
import { simulation } from '../../src/environments/simulation/simulation.ts';
import { expand } from '../../src/run/plan/expand.ts';
import { run } from '../../src/run/run.ts';
import { toDefinedStore } from '../../src/store-api/defined-store.ts';

describe('a store without status', () => {
  const kv = toDefinedStore({ name: 'kv', client: () => ({}), claim: 'linearizable' }).standalone;
  const local = { name: 'local', reason: '', faults: new Set(['kill', 'pause', 'partition'] as const) } as const;
  const listVariants = (nemesis: string) =>
    expand({ system: 'kv', nemesis: nemesis.split(','), seed: 1 }, local, {
      ...catalogue,
      systems: { kv },
    }).selections.flatMap(({ variants }) => variants.map(({ name }) => name));

  it.each(['kill:primary', 'pause:primary', 'partition:one,partition:primary'])('refuses %s', (nemesis) => {
    expect(() => listVariants(nemesis)).toThrow(
      'The store kv does not define status, so harness cannot tell which node is the primary. Add status to its definition, or choose a target other than primary.',
    );
  });

  it.each(['kill', 'partition', 'pause', 'all'])('runs %s with the other targets', (nemesis) => {
    expect(listVariants(nemesis)).toContain('one');
    expect(listVariants(nemesis)).not.toContain('primary');
  });
});

async function simulated(system: string, nemesisInterval: number) {
  const environment = simulation();
  const request = { system, nemesis: ['kill:primary'], nodeCount: 3, rate: 20, timeLimit: 8, nemesisInterval, seed: 1 };
  const { report } = await run({
    test: expand(request, { ...environment, reason: '' }, catalogue),
    environment,
    resultsFolder: null,
    version: '0',
    program: 'harness',
    limits: { milliseconds: 10_000, bytes: 2 ** 28, workers: 0 },
    signal: new AbortController().signal,
  });
  return report;
}

it('kill:primary waits for an election to end', async () => {
  const { faults } = await simulated('raft', 0.05);
  expect(faults.length).toBeGreaterThan(3);
  expect(faults.filter(({ targets }) => !targets.includes('(primary)'))).toEqual([]);
});

it('kill:primary kills a random node of a leaderless system, and reports that', async () => {
  const { outcome } = await simulated('quorum', 1);
  expect([outcome.kind, outcome.reasons[0]]).toMatchInlineSnapshot(`
    [
      "valid",
      "The system quorum has no leader, so a random node is chosen for kill:primary.",
    ]
  `);
});
