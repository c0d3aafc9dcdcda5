/** The initial offsets of the wall clocks, for a system that relies on a bound on the clock error. */
import { traitsOf } from '../../core/environment-traits.ts';
import { seeded } from '../../core/random.ts';
import { nanoseconds } from '../../core/time.ts';
import type { BoundedClocks } from '../../nemesis/nemesis.ts';
import { type Test, ownClaims, systemOptionsOf, scriptIn } from './plan.ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';

/**
 * The largest initial offset, as a fraction of the bound on the clock error. The remainder leaves room for a clock step
 * in either direction.
 */
const maxInitialFraction = 0.9;

/** Returns undefined if the system has no bound. `--claim` does not change the result. */
export function boundedClocks({ system, plan }: Pick<Test, 'system' | 'plan'>): BoundedClocks | undefined {
  const assumed = ownClaims({ system, plan }).flatMap(({ assumes }) => assumes.maxClockError ?? []);
  const bound = Math.min(system.clockBound?.(systemOptionsOf(plan)) ?? Infinity, ...assumed);
  if (bound === Infinity) return undefined;
  const scripted = scriptIn(plan)?.disturbances.filter((one) => one.kind === 'clock-offset');
  const offsetOf = (node: string): number => {
    // Real nodes share one machine's clock, so they have no initial offset.
    if (!traitsOf(plan.environment).simulatesHardware || capabilitiesOf(system).isSupervised) return 0;
    if (scripted !== undefined) return scripted.find((one) => one.node === node)?.by ?? 0;
    const unit = seeded(plan.seed).fork(`clock offset ${node}`).unit();
    return Math.trunc((2 * unit - 1) * maxInitialFraction * bound);
  };
  return { bound: nanoseconds(bound), offsets: new Map(plan.nodes.map((node) => [node, offsetOf(node)])) };
}
