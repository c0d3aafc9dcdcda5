/** Tests the measurements behind the consistency page. */
import { describe, expect, it } from 'vitest';
import { measure, workloadsFor } from '../../src/campaigns/measure/measure.ts';
import { catalogue } from '../../src/catalogue/built-in.ts';
import { simulated } from '../../src/campaigns/environments.ts';

describe('a measurement', () => {
  it('returns null if it is interrupted', async () => {
    expect(
      await measure({ ...simulated(), catalogue, note: () => {}, seed: 1, signal: AbortSignal.abort() }),
    ).toBeNull();
  });

  it('uses the fewest supported workloads that cover all models', () => {
    for (const [name, { operations }] of Object.entries(catalogue.systems)) {
      const [first, ...others] = workloadsFor(catalogue, name);
      expect([name, first]).toEqual([name, operations.includes('write') ? 'converge' : 'counter']);
      expect(others).not.toContain('register');
    }
  });
});
