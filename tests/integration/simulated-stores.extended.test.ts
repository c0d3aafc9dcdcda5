/** Checks that stores repeat under all faults. Set STORE_SEEDS to change the number of seeds. */
import { describe, expect, it } from 'vitest';
import { findServerLimitation } from '../../src/runtimes/server/server-support.ts';
import { otherProject, projectWith, simulate } from './simulated-stores.ts';

const limitation = findServerLimitation();
const seeds = Array.from({ length: Number(process.env['STORE_SEEDS'] ?? 20) }, (_, index) => index + 1);

describe.each(['etcd', 'redis', 'nats', 'Node', 'Python'] as const)('%s', (store) => {
  it.for(seeds)('repeats seed %d byte for byte from another folder and environment', async (seed, { skip }) => {
    skip(limitation !== null, limitation ?? '');
    using one = await projectWith(store);
    using other = await projectWith(store, otherProject());
    const flags = `--nemesis all --node-count 3 --rate 25 --time-limit 10 --seed ${seed}`;
    const [first, second] = await Promise.all([simulate(one, flags), simulate(other, flags)]);
    expect(second.repeatable).toEqual(first.repeatable);
    // Two runs that the simulation has ended early would be equal too.
    expect(first.report.coverage.filter(({ name }) => name === 'whole run')).toMatchObject([{ met: true }]);
    expect(first.report.counts.ok).toBeGreaterThan(0);
    expect(first.report.faults.filter(({ proof }) => proof.held)).not.toEqual([]);
  });
});
