/**
 * The deadlines that follow from a system's claims: how soon it must serve again after all faults have healed, and how
 * soon its replicas must agree.
 */
import { type Duration, seconds } from '../../core/time.ts';
import type { Cluster } from '../../environments/environment.ts';
import { type Test, claimsOf } from '../plan/plan.ts';
import { minRecoveryLimit } from './pace.ts';
import { timeoutScale } from '../plan/pace.ts';
import { allowsProgress } from '../plan/weather.ts';

/** The guaranteed recovery time, or the reason why none applies to this run. */
export type Recovery =
  | { readonly kind: 'guaranteed'; readonly within: Duration }
  | { readonly kind: 'none'; readonly why: string };

/** Recovery is not guaranteed if the network drops or delays too many messages (see `allowsProgress`). */
export function recoveryGuarantee(test: Test): Recovery {
  const { plan } = test;
  if (!allowsProgress(plan.weather, Math.min(1, timeoutScale(test))))
    return { kind: 'none', why: 'recovery is not guaranteed on such an unreliable network (--network)' };
  const claimed = claimsOf(test).flatMap((claim) => claim.recoversWithin ?? []);
  if (claimed.length > 0) return { kind: 'guaranteed', within: Math.max(...claimed) as Duration };
  return { kind: 'none', why: `${plan.system} claims no recovery time with these options` };
}

/**
 * The time within which the cluster must recover after all faults have healed. Missing it is a finding. Null if no time
 * is guaranteed, and outside of simulation, because a real machine may simply be slow.
 */
export function recoversWithin(test: Test, cluster: Pick<Cluster, 'trace'>): Duration | null {
  const recovery = recoveryGuarantee(test);
  if (cluster.trace() === null || recovery.kind === 'none') return null;
  return Math.max(recovery.within, minRecoveryLimit) as Duration;
}

/**
 * Why the system must serve every key at the end of the run.
 *
 * - `healed`: all faults have healed.
 * - `members`: all faults have healed except membership changes, which only the system itself can undo.
 * - null: it is not required to.
 */
export type ServiceRequirement = 'healed' | 'members' | null;

/** Half the time for which the harness keeps asking a system to add a node back. */
const maxMembershipRecovery = seconds(10);

export function serviceRequirement(
  test: Test,
  cluster: Pick<Cluster, 'trace'>,
  faults: { readonly isHealed: boolean; readonly isHealedExceptMembership: boolean },
): ServiceRequirement {
  const within = recoversWithin(test, cluster);
  if (within === null) return null;
  if (faults.isHealed) return 'healed';
  return faults.isHealedExceptMembership && within <= maxMembershipRecovery ? 'members' : null;
}
