/** The deadlines that follow from a system's claims: how soon it must serve again after all faults have healed. */
import { traitsOf } from '../../core/environment-traits.ts';
import { type Duration, milliseconds, seconds } from '../../core/time.ts';
import type { Cluster } from '../../environments/environment.ts';
import { allowsProgress } from './network.ts';
import { timeoutScale } from './options.ts';
import { type Test, claimsOf, progressClaimsOf, scriptIn } from './plan.ts';
import { scriptAllowsProgress } from './script-progress.ts';

/** The guaranteed recovery time, or the reason why none applies to this run. */
export type Recovery =
  | { readonly kind: 'guaranteed'; readonly within: Duration }
  | { readonly kind: 'none'; readonly why: string };

/**
 * The longest tolerated client delay, as a fraction of the attempt timeout. The fraction is small, so that the system
 * still has most of the timeout to respond.
 */
const maxClientDelayFraction = 0.025;

/** Explains how the network prevents progress by dropping or delaying too many messages, or returns null. */
function explainObstruction(test: Test): string | null {
  const { plan } = test;
  const pace = Math.min(1, timeoutScale(test));
  if (!allowsProgress(plan.network, pace))
    return 'recovery is not guaranteed on such an unreliable network (--network)';
  if ((plan.network.clientDelay ?? 0) > maxClientDelayFraction * plan.attemptTimeout)
    return 'the timeouts of the clients are too short for their delay (--network client)';
  if (plan.pattern.kind === 'script' && !scriptAllowsProgress(plan.pattern.script, plan, pace))
    return 'the script loses or delays too many messages after its main phase';
  return null;
}

/** Whether the network lets a correct system recover after the faults have healed. */
export const isUnobstructed = (test: Test): boolean =>
  test.plan.recoveryTime === undefined
    ? explainObstruction(test) === null
    : recoveryGuarantee(test).kind === 'guaranteed';

export function recoveryGuarantee(test: Test): Recovery {
  const { recoveryTime, nodes } = test.plan;
  const script = scriptIn(test.plan);
  if (recoveryTime !== undefined) {
    // The liveness phase stabilizes the network, so only an edited script can still prevent recovery.
    const isObstructed = script?.disturbances.some(
      (one) =>
        (one.kind === 'lost' || one.kind === 'delayed') &&
        one.at > script.end.at &&
        nodes.some((node) => node === one.from),
    );
    return isObstructed === true
      ? { kind: 'none', why: 'the script loses or delays messages after its main phase' }
      : { kind: 'guaranteed', within: recoveryTime };
  }
  const why = explainObstruction(test);
  if (why !== null) return { kind: 'none', why };
  const claims = progressClaimsOf(test);
  if (claims.some(({ operationTime = 0 }) => operationTime > test.plan.operationTimeout))
    return { kind: 'none', why: 'an operation may take longer than the clients wait (--operation-timeout)' };
  const claimed = claims.flatMap((claim) => claim.recoversWithin ?? []);
  if (claimed.length > 0) return { kind: 'guaranteed', within: Math.max(...claimed) as Duration };
  return { kind: 'none', why: `${test.plan.system} claims no recovery time with these options` };
}

/**
 * The time within which the cluster must recover after all faults have healed. Taking longer is a finding. Returns null
 * in any of these cases:
 * - No recovery time is guaranteed.
 * - The run is not simulated. A real machine may simply be slow.
 * - `--recovery-time` is set. Only the liveness phase enforces that flag.
 */
export function recoversWithin(test: Test, cluster: Pick<Cluster, 'virtualTime'>): Duration | null {
  const recovery = recoveryGuarantee(test);
  if (cluster.virtualTime === undefined || recovery.kind === 'none' || test.plan.recoveryTime !== undefined)
    return null;
  return Math.max(recovery.within, minRecoveryLimit) as Duration;
}

/**
 * The time within which `System.atRest` must hold after all faults have healed. Null in the same cases as
 * `recoversWithin`.
 */
export function settlesWithin(test: Test, cluster: Pick<Cluster, 'virtualTime'>): Duration | null {
  const claimed = claimsOf(test).flatMap((claim) => claim.settlesWithin ?? []);
  if (claimed.length === 0 || cluster.virtualTime === undefined || explainObstruction(test) !== null) return null;
  return Math.max(minRecoveryLimit, ...claimed) as Duration;
}

/**
 * Why the system must serve every key at the end of the run.
 *
 * - `healed`: all faults have healed.
 * - `members`: all faults have healed except membership changes, which only the system itself can undo.
 * - null: the system need not serve every key.
 */
export type ServingRequirement = 'healed' | 'members' | null;

/**
 * The longest claimed recovery time that is still enforced while a membership fault is unhealed. The harness keeps
 * trying to add a node back for twice this long.
 */
const maxMembershipRecovery = seconds(10);

export function servingRequirement(
  test: Test,
  cluster: Pick<Cluster, 'virtualTime'>,
  faults: { readonly isHealed: boolean; readonly isHealedExceptMembership: boolean },
): ServingRequirement {
  const within = recoversWithin(test, cluster);
  if (within === null) return null;
  if (faults.isHealed) return 'healed';
  return faults.isHealedExceptMembership && within <= maxMembershipRecovery ? 'members' : null;
}

export const isRealStore = ({ system, plan }: Test): boolean =>
  system.kind === 'store' && !traitsOf(plan.environment).hasVirtualTime;

/** The minimum recovery deadline. Polling cannot reliably detect a faster recovery. */
export const minRecoveryLimit: Duration = milliseconds(500);
