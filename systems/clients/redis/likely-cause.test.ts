import { expect, it } from 'vitest';
import type { Violation } from '../../../src/protocol/system.ts';
import { redis } from './redis.ts';

const hint = (more: Partial<Violation>): string | undefined =>
  redis.likelyCause?.(
    {
      model: 'linearizable',
      functions: ['read'],
      faults: ['partition'],
      failover: true,
      anomaly: 'lost write',
      ...more,
    },
    {},
  );

it('advises min-replicas-to-write only if no error shows that it is set', () => {
  const errors = ['NOREPLICAS Not enough good replicas to write.'];
  expect([hint({}), hint({ errors })].map((text) => text?.includes('Set min-replicas-to-write'))).toEqual([
    true,
    false,
  ]);
});

it('does not explain the loss of stable data with replication lag', () => {
  expect(hint({ lostStableData: true })).toBeUndefined();
  expect(hint({ lostStableData: true, faults: ['kill'] })).toContain('survives a restart');
});
