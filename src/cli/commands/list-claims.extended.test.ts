/** Tests the measurements behind the consistency page. */
import { describe, expect, it } from 'vitest';
import { measure, workloadsFor } from '../../campaigns/measure/measure.ts';
import { catalogue } from '../../catalogue/built-in.ts';
import { simulated } from '../../campaigns/environments.ts';

describe('a measurement', () => {
  const { environment, reason } = simulated();
  const signal = new AbortController().signal;
  const { raft } = catalogue.systems;
  if (raft === undefined) throw new Error('raft is in the registry');
  // Remove the options with choices, so that the defaults are the only option set.
  const small = {
    ...catalogue,
    systems: { raft: { ...raft, options: raft.options.filter(({ choices }) => !choices) } },
  };
  const plan = { catalogue: small, environment, reason, note: () => {}, signal };

  it('depends only on the seed', async () => {
    const [one, again, other] = [
      await measure({ ...plan, seed: 1 }),
      await measure({ ...plan, seed: 1 }),
      await measure({ ...plan, seed: 2 }),
    ];
    expect(JSON.stringify(again)).toBe(JSON.stringify(one));
    expect(JSON.stringify(other)).not.toBe(JSON.stringify(one));
    expect(one?.map(({ accusations, gaps }) => [...accusations, ...gaps])).toEqual([[]]);
  });

  it('returns null if it is interrupted', async () => {
    expect(await measure({ ...plan, seed: 1, signal: AbortSignal.abort() })).toBeNull();
  });

  it('uses the fewest supported workloads that cover all models', () => {
    for (const [name, { operations }] of Object.entries(catalogue.systems)) {
      const [first, ...others] = workloadsFor(catalogue, name);
      expect([name, first]).toEqual([name, operations.includes('write') ? 'converge' : 'counter']);
      expect(others).not.toContain('register');
    }
  });
});
