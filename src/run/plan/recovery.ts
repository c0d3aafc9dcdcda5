/** The deadlines that follow from a system's claims: how soon it must serve again after all faults have healed. */
import { traitsOf } from '../../core/environment-traits.ts';
import type { Duration } from '../../core/time.ts';
import { allowsProgress } from './network.ts';
import { timeoutScale } from './options.ts';
import { type Test, progressClaimsOf, scriptIn } from './plan.ts';
import { scriptAllowsProgress } from './script-progress.ts';

/** The ways in which the network can prevent a recovery. */
export const obstructions = ['unreliable-network', 'client-delay', 'lossy-script'] as const;

type Obstruction = (typeof obstructions)[number];

/** The guaranteed recovery time, or the reason why none applies to this run. */
export type Recovery =
  | { readonly kind: 'guaranteed'; readonly within: Duration }
  | { readonly kind: 'none'; readonly why: Obstruction | 'slow-operations' | 'unclaimed' };

/**
 * The longest tolerated client delay, as a fraction of the attempt timeout. The fraction is small, so that the system
 * still has most of the timeout to respond.
 */
const maxClientDelayFraction = 0.025;

/** Returns how the network prevents a claimed recovery by dropping or delaying too many messages, or null. */
export function findObstruction(test: Test): Obstruction | null {
  const { plan } = test;
  const pace = Math.min(1, timeoutScale(test));
  if (!allowsProgress(plan.network, pace)) return 'unreliable-network';
  if ((plan.network.clientDelay ?? 0) > maxClientDelayFraction * plan.attemptTimeout) return 'client-delay';
  if (plan.pattern.kind === 'script' && !scriptAllowsProgress(plan.pattern.script, plan, pace)) return 'lossy-script';
  return null;
}

export function recoveryGuarantee(test: Test): Recovery {
  const { stallTime, nodes } = test.plan;
  const script = scriptIn(test.plan);
  if (stallTime !== undefined) {
    // The liveness phase stabilizes the network, so only an edited script can still prevent recovery.
    const isObstructed = script?.disturbances.some(
      (one) =>
        (one.kind === 'lost' || one.kind === 'delayed') &&
        one.at > script.end.at &&
        nodes.some((node) => node === one.from),
    );
    return isObstructed === true ? { kind: 'none', why: 'lossy-script' } : { kind: 'guaranteed', within: stallTime };
  }
  const why = findObstruction(test);
  if (why !== null) return { kind: 'none', why };
  const claims = progressClaimsOf(test);
  if (claims.some(({ operationTime = 0 }) => operationTime > test.plan.operationTimeout))
    return { kind: 'none', why: 'slow-operations' };
  const claimed = claims.flatMap((claim) => claim.recoversWithin ?? []);
  if (claimed.length > 0) return { kind: 'guaranteed', within: Math.max(...claimed) as Duration };
  return { kind: 'none', why: 'unclaimed' };
}

export const isRealStore = ({ system, plan }: Test): boolean =>
  system.kind === 'store' && !traitsOf(plan.environment).hasVirtualTime;
