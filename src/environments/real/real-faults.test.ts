import { expect, test } from 'vitest';
import { type NodeId, nodeNames } from '../../core/ids.ts';
import { type Result, type Fault, success } from '../faults.ts';
import { type FaultHandler, type RealParts, RealFaults } from './real-faults.ts';

const [n1, n2] = nodeNames(2) as [NodeId, NodeId];

function setUp(takesProbes = true) {
  const clocks: FaultHandler = {
    inject: async () => success('injected'),
    checkActive: async () => success('lasted'),
    heal: async () => success('healed'),
  };
  // Only the parts that clock faults and validation need.
  const parts = { nodes: new Map([[n1, {}], [n2, {}]]), takesProbes, membership: () => ({}), extraHandlers: new Map([['clock', clocks]]) }; // prettier-ignore
  const faults = new RealFaults(parts as unknown as RealParts);
  return {
    inject: (id: number, fault: Fault) => new Promise<Result<string>>((resolve) => faults.inject(id, fault, resolve)),
    heal: (id: number) => new Promise<Result<string>>((resolve) => faults.heal(id, resolve)),
  };
}

test('an id can be reused after healing, but cannot be healed twice concurrently', async () => {
  const { inject, heal } = setUp();
  const fault = { kind: 'clock', nodes: [n1], skew: { type: 'drift', rate: 2 } } as const;
  for (let use = 0; use < 2; use++) {
    expect(await inject(1, fault)).toEqual({ ok: true, value: 'injected' });
    expect(await Promise.all([heal(1), heal(1)])).toEqual([
      { ok: true, value: 'healed' },
      { ok: false, error: 'fault 1 is not active' },
    ]);
  }
});

test('rejects a one-way partition of a service', async () => {
  const { inject } = setUp(false);
  expect(await inject(1, { kind: 'partition', cut: [[n1, n2]] })).toMatchInlineSnapshot(`
    {
      "error": "one-way partitions are not supported for stores, whose connections carry data in both directions",
      "ok": false,
    }
  `);
});
