/** The contract of clock faults, for every environment that supports them. */
import { describe, expect, test } from 'vitest';
import type { NodeId } from '../../src/core/ids.ts';
import { nodeNames } from '../../src/core/ids.ts';
import { milliseconds } from '../../src/core/time.ts';
import type { Environment } from '../../src/environments/environment.ts';
import type { ClockSkew, Fault } from '../../src/environments/faults.ts';
import { ok, type TestCluster, type ClusterFixture, clusterFixture } from './test-cluster.ts';

/** The clocks that a drift affects. If only the wall clock drifts, timers stay correct. */
export type DriftScope = 'both clocks' | 'the wall clock';

const [n1, n2] = nodeNames(2) as [NodeId, NodeId];

/** Returns how many milliseconds a node's wall clock and monotonic clock are ahead of the control clock. */
async function readClock(
  driver: TestCluster,
  node: NodeId,
): Promise<{ readonly wall: number; readonly monotonic: number }> {
  let best = { wall: 0, monotonic: 0, took: Number.POSITIVE_INFINITY };
  // Take several samples and keep the one with the fastest response, which is the most precise.
  for (let sample = 0; sample < 4; sample++) {
    const sent = driver.cluster.world.now();
    const { wall, monotonic } = (await driver.request(node, { type: 'clock' })) as { wall: number; monotonic: number };
    const took = driver.cluster.world.now() - sent;
    const at = sent + took / 2;
    if (took < best.took) best = { wall: (wall - at) / 1e6, monotonic: (monotonic - at) / 1e6, took };
  }
  return best;
}

const skew = (how: ClockSkew): Fault => ({ kind: 'clock', nodes: [n2], skew: how });

export function clockContract(name: string, environment: () => Environment, driftScope: DriftScope): void {
  // The precision for `toBeCloseTo`: 5 ms in virtual time, and 16 ms on real machines, which may be busy.
  const precision = environment().name === 'sim' ? -1 : -1.5;
  const fixture = clusterFixture(environment);
  const { deploy, run } = fixture;

  describe(`the clocks of the ${name} environment`, () => {
    test('a bump of any size and sign steps only the wall clock of its node, and healing reverts it', async () => {
      await run(await deploy(), async (driver) => {
        for (const by of [100, -250, 5_000, -3_600_000]) {
          const before = await readClock(driver, n2);
          const other = await readClock(driver, n1);
          const { id, result } = await driver.inject(skew({ type: 'bump', by: milliseconds(by) }));
          expect(result).toEqual(ok(/^n2's wall clock is .* (ahead|behind) \(before: .*\)$/));
          const during = await readClock(driver, n2);
          expect(during.wall - before.wall).toBeCloseTo(by, precision);
          expect(during.monotonic - before.monotonic).toBeCloseTo(0, precision);
          expect((await readClock(driver, n1)).wall - other.wall).toBeCloseTo(0, precision);
          expect(await driver.heal(id)).toEqual(ok(/^n2's wall clock is /));
          expect((await readClock(driver, n2)).wall - before.wall).toBeCloseTo(0, precision);
        }
      });
    });

    test('a strobe steps the wall clock back and forth, and healing restores it', async () => {
      await run(await deploy(), async (driver) => {
        const before = await readClock(driver, n2);
        const strobe = skew({ type: 'strobe', by: milliseconds(500), period: milliseconds(50) });
        const { id, result } = await driver.inject(strobe);
        expect(result).toEqual(ok(/^n2's wall clock jumps back and forth between .* and .*$/));
        const seen: number[] = [];
        for (let sample = 0; sample < 20; sample++) {
          seen.push(Math.round(((await readClock(driver, n2)).wall - before.wall) / 100));
          await driver.sleep(23);
        }
        expect(new Set(seen)).toEqual(new Set([0, 5]));
        expect(seen.filter((at, index) => at !== seen[index - 1]).length).toBeGreaterThan(5);
        expect(await driver.heal(id)).toEqual(ok(/^n2's wall clock is steady again/));
        // `inject` returns once it has seen the clock displaced. Healing immediately therefore tests that the clock is
        // stepped back.
        const second = await driver.inject(strobe);
        expect(await driver.heal(second.id)).toEqual(ok(/^n2's wall clock is steady again/));
        for (let sample = 0; sample < 5; sample++) {
          expect((await readClock(driver, n2)).wall - before.wall).toBeCloseTo(0, precision);
          await driver.sleep(37);
        }
      });
    });

    test('a rewind steps the wall clock back repeatedly, and healing restores it', async () => {
      await run(await deploy(), async (driver) => {
        const before = await readClock(driver, n2);
        const rewind = skew({ type: 'rewind', by: milliseconds(500), period: milliseconds(100) });
        const { id, result } = await driver.inject(rewind);
        expect(result).toEqual(
          ok(/^n2's wall clock (jumps back repeatedly \(first from .* to|lost [\d.]+ m?s in) .*$/),
        );
        const sent = driver.cluster.world.now();
        const first = await readClock(driver, n2);
        await driver.sleep(1_000);
        const passed = (driver.cluster.world.now() - sent) / 1e6;
        const second = await readClock(driver, n2);
        expect(first.wall).toBeLessThan(before.wall);
        // The tolerance is wide, because a busy machine may oversleep.
        expect(Math.abs(second.wall - first.wall + 5 * passed)).toBeLessThan(1_200);
        expect(second.monotonic - before.monotonic).toBeCloseTo(0, precision);
        expect(await driver.heal(id)).toEqual(ok(/^n2's wall clock is steady again/));
        expect((await readClock(driver, n2)).wall - before.wall).toBeCloseTo(0, precision);
      });
    });

    if (driftScope === 'both clocks') bothClocksDrift(fixture);
    else wallClockDrifts(fixture);

    test.each<ClockSkew>([
      { type: 'drift', rate: -1 },
      { type: 'bump', by: milliseconds(0) },
      { type: 'strobe', by: milliseconds(10), period: milliseconds(0) },
    ])('%j is rejected and changes nothing', async (how) => {
      await run(await deploy(), async (driver) => {
        const { id, result } = await driver.inject(skew(how));
        expect(result.ok).toBe(false);
        expect(await driver.heal(id)).toMatchObject({ ok: true });
      });
    });
  });
}

function bothClocksDrift({ deploy, run }: ClusterFixture): void {
  test('drift changes the rate of both clocks without a jump, and the gained time remains after healing', async () => {
    await run(await deploy(), async (driver) => {
      const before = await readClock(driver, n2);
      const { id, result } = await driver.inject(skew({ type: 'drift', rate: 0.5 }));
      expect(result).toEqual(ok(/^n2's clocks gained 125 ms in 250 ms$/));
      const injected = await readClock(driver, n2);
      expect(injected.wall - before.wall).toBeCloseTo(125, -1);
      await driver.sleep(100);
      const during = await readClock(driver, n2);
      expect(during.wall - injected.wall).toBeCloseTo(50, -1);
      expect(during.monotonic - injected.monotonic).toBeCloseTo(50, -1);
      expect(await driver.heal(id)).toEqual(ok(/^n2's clocks gained no time in 250 ms$/));
      const after = await readClock(driver, n2);
      expect(after.monotonic - during.monotonic).toBeCloseTo(0, -1);
    });
  });

  test('timers set before and during a drift follow the drifting clock', async () => {
    await run(await deploy(), async (driver) => {
      const sent = driver.cluster.world.now();
      const alarm = (after: number): Promise<number> =>
        driver.request(n2, { type: 'alarm', after }, 10_000).then(() => (driver.cluster.world.now() - sent) / 1e6);
      const first = alarm(1_000);
      const { id } = await driver.inject(skew({ type: 'drift', rate: -0.5 }));
      expect(await first).toBeCloseTo(2_000, -2);
      const second = alarm(100);
      expect((await second) - (await first)).toBeCloseTo(200, -1);
      await driver.heal(id);
    });
  });

  test('skews overlap, survive a restart, and are healed independently', async () => {
    await run(await deploy(), async (driver) => {
      const before = await readClock(driver, n2);
      const bump = await driver.inject(skew({ type: 'bump', by: milliseconds(1_000) }));
      const drift = await driver.inject(skew({ type: 'drift', rate: -0.25 }));
      const second = await driver.inject(skew({ type: 'drift', rate: 1 }));
      expect(second.result).toEqual(ok(/gained 125 ms in 250 ms/));
      const { id: kill } = await driver.inject({ kind: 'kill', nodes: [n2] });
      await driver.heal(kill);
      expect((await readClock(driver, n2)).wall - before.wall).toBeGreaterThan(900);
      expect(await driver.heal(drift.id)).toEqual(ok(/gained 250 ms in 250 ms/));
      expect(await driver.heal(second.id)).toEqual(ok(/gained no time/));
      const ahead = await readClock(driver, n2);
      expect(await driver.heal(bump.id)).toMatchObject({ ok: true });
      expect((await readClock(driver, n2)).wall - ahead.wall).toBeCloseTo(-1_000, -1);
    });
  });
}

function wallClockDrifts({ deploy, run }: ClusterFixture): void {
  test('drift changes only the rate of the wall clock, without a jump, and the gained time remains after healing', async () => {
    await run(await deploy(), async (driver) => {
      const before = await readClock(driver, n2);
      const { id, result } = await driver.inject(skew({ type: 'drift', rate: 0.1 }));
      expect(result).toEqual(ok(/^n2's wall clock gained [\d.]+ m?s in [\d.]+ m?s$/));
      await driver.sleep(500);
      const during = await readClock(driver, n2);
      expect(during.wall - before.wall).toBeGreaterThan(50);
      expect(during.monotonic - before.monotonic).toBeCloseTo(0, -1.5);
      expect(await driver.heal(id)).toEqual(ok(/^n2's wall clock gained no time in [\d.]+ m?s$/));
      const after = await readClock(driver, n2);
      expect(after.wall).toBeGreaterThanOrEqual(during.wall - 2);
      await driver.sleep(300);
      expect((await readClock(driver, n2)).wall - after.wall).toBeCloseTo(0, -1.5);
    });
  });

  test('skews overlap, survive a restart, and are healed independently', async () => {
    await run(await deploy(), async (driver) => {
      const before = await readClock(driver, n2);
      const bump = await driver.inject(skew({ type: 'bump', by: milliseconds(5_000) }));
      const drift = await driver.inject(skew({ type: 'drift', rate: -0.25 }));
      expect(drift.result).toEqual(ok(/lost [\d.]+ m?s in [\d.]+ m?s/));
      const second = await driver.inject(skew({ type: 'drift', rate: 0.75 }));
      expect(second.result).toEqual(ok(/gained [\d.]+ m?s in [\d.]+ m?s/));
      const { id: kill } = await driver.inject({ kind: 'kill', nodes: [n2] });
      await driver.heal(kill);
      expect((await readClock(driver, n2)).wall - before.wall).toBeGreaterThan(4_900);
      expect(await driver.heal(drift.id)).toEqual(ok(/gained [\d.]+ m?s/));
      expect(await driver.heal(second.id)).toEqual(ok(/gained no time/));
      const ahead = await readClock(driver, n2);
      expect(await driver.heal(bump.id)).toMatchObject({ ok: true });
      expect((await readClock(driver, n2)).wall - ahead.wall).toBeCloseTo(-5_000, -1.5);
    });
  });

  test('a skew injected while a node is down or paused takes effect when it restarts or resumes', async () => {
    await run(await deploy(), async (driver) => {
      const before = await readClock(driver, n2);
      for (const kind of ['kill', 'pause'] as const) {
        const { id } = await driver.inject({ kind, nodes: [n2] });
        const bump = await driver.inject(skew({ type: 'bump', by: milliseconds(-60_000) }));
        expect(bump.result).toEqual(ok(/^n2's wall clock is 60 s behind/));
        await driver.heal(id);
        expect((await readClock(driver, n2)).wall - before.wall).toBeCloseTo(-60_000, -1.5);
        expect(await driver.heal(bump.id)).toMatchObject({ ok: true });
      }
    });
  });
}
