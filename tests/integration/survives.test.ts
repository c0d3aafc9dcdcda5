/** The field `survives` of a store: which faults `--nemesis all` selects, and which runs its claims cover. */
import { expect, it } from 'vitest';
import { describeOmittedFaults } from '../../src/campaigns/explore/omitted-faults.ts';
import { catalogue as builtIn } from '../../src/catalogue/built-in.ts';
import { nodeNames } from '../../src/core/ids.ts';
import type { Fault } from '../../src/environments/faults.ts';
import { simulation } from '../../src/environments/simulation/simulation.ts';
import { explainExcess } from '../../src/nemesis/bounds.ts';
import { strictestAssumptions } from '../../src/run/plan/assumptions.ts';
import { expand } from '../../src/run/plan/expand.ts';
import { claimsOf, survivalOf } from '../../src/run/plan/plan.ts';
import { toDefinedStore } from '../../src/store-api/defined-store.ts';

const kv = toDefinedStore({
  name: 'kv',
  ports: { client: 8080 },
  command: () => ['./kv'],
  client: () => ({ read: async () => null }),
  claim: 'linearizable',
  options: { sync: 'always' },
  survives: ({ sync }) => (sync === 'always' ? 'power' : sync === 'never' ? 'kill' : 'nothing'),
}).standalone;
const catalogue = { ...builtIn, systems: { kv } };
const sim = simulation();
const chosen = { environment: sim, reason: '' };
const requestFor = (sync: string) => ({ system: 'kv', nemesis: ['all'], seed: 1, set: { sync } });
const plan = (sync: string) => expand(requestFor(sync), { ...sim, reason: '' }, catalogue);

const nodes = nodeNames(1);
const faults: { readonly [name: string]: Fault } = {
  kill: { kind: 'kill', nodes },
  power: { kind: 'kill', nodes, power: true },
  torn: { kind: 'disk', nodes, trouble: { type: 'torn' } },
  'sync-error': { kind: 'disk', nodes, trouble: { type: 'sync-error' } },
  full: { kind: 'disk', nodes, trouble: { type: 'full' } },
};

it.each([
  ['always', 'power', ['kill', 'power', 'torn', 'sync-error', 'full']],
  ['never', 'kill', ['kill', 'full']],
  ['memory', 'nothing', []],
])('with sync=%s, the data survives %s', (sync, survival, covered) => {
  const test = plan(sync);
  const selected = test.selections.flatMap(({ nemesis, variants }) => [nemesis, ...variants].map(({ name }) => name));
  const assumes = strictestAssumptions(claimsOf(test));
  const entries = Object.entries(faults);
  expect(survivalOf(test)).toBe(survival);
  expect(entries.flatMap(([name]) => (selected.includes(name) ? name : []))).toEqual(covered);
  expect(entries.flatMap(([name, fault]) => (explainExcess(assumes, [fault], nodes) ? [] : name))).toEqual(covered);
});

it('explore says which faults it leaves out', () => {
  expect(describeOmittedFaults({ request: requestFor('never'), chosen, catalogue })).toMatchInlineSnapshot(
    `"--nemesis all leaves out power (beyond the claims' assumptions) and membership (not supported for this cluster in simulation). Used only if named: stop, upgrade. The data survives only kills, so no node loses power and no sync fails."`,
  );
});
