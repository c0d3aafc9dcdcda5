/** How long a store's replicas get to converge, depending on its definition, the flags and the environment. */
import { expect, it } from 'vitest';
import { drawLiveness } from '../../src/campaigns/calibration/recovery-time.ts';
import type { Measurements } from '../../src/campaigns/calibration/calibration.ts';
import { catalogue } from '../../src/catalogue/built-in.ts';
import { repeatCommand } from '../../src/run/plan/command.ts';
import { agreementLimit, finalReadsBound } from '../../src/run/plan/convergence-wait.ts';
import { type PlanRequest, expand } from '../../src/run/plan/expand.ts';
import { toDefinedStore } from '../../src/store-api/defined-store.ts';

function plan(name: 'sim' | 'local', fields: object, request: Partial<PlanRequest>) {
  const kv = toDefinedStore({
    name: 'kv',
    ports: { client: 8080 },
    command: () => ['./kv'],
    client: () => ({ read: async () => null }),
    peek: async () => null,
    claim: 'eventual',
    ...fields,
  }).standalone;
  return expand(
    { system: 'kv', seed: 1, ...request },
    { name, reason: '', faults: new Set() },
    { ...catalogue, systems: { kv } },
  );
}

it.each([
  [{}, {}, 180],
  [{ convergesWithin: 900 }, {}, 900],
  [{ convergesWithin: 900, claim: 'linearizable' }, { claim: 'eventual' }, 900],
  [{ convergesWithin: 900 }, { recoveryTime: 5 }, 5],
])('the fields %j and the options %j give registers and sets %i s', (fields, request, bound) => {
  for (const environment of ['sim', 'local'] as const) {
    expect(agreementLimit(plan(environment, fields, request), 1)).toBe(bound * 1e9);
    expect(finalReadsBound(plan(environment, fields, { ...request, workload: 'set' }))).toBe(bound * 1e9);
  }
});

it('on real nodes, --recovery-time sets no deadline for stalls', () => {
  const test = plan('local', {}, { recoveryTime: 5 });
  expect(test.plan.stallTime).toBeUndefined();
  expect(repeatCommand(test, 'harness')).toContain('--recovery-time 5 ');
});

it('the deadline that a search derives does not shorten the wait, even in the command that repeats a seed', () => {
  const base = { system: 'kv', seed: 1, liveness: true };
  const measured = { failsOver: true, timeout: 1000, latency: 1 } as Measurements;
  const test = plan('sim', {}, drawLiveness(base, base, plan('sim', {}, {}), measured));
  expect([test.plan.stallTime, agreementLimit(test, 1)]).toEqual([60e9, 180e9]);
  expect(repeatCommand(test, 'harness').match(/--\w+-time \d+/g)).toEqual(['--stall-time 60']);
});
