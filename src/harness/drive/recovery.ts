/** How soon a system must serve again after all faults have healed, if it promises that in this run. */
import { type Duration, seconds } from '../../core/time.ts';
import type { Cluster } from '../../environments/environment.ts';
import { type Test, claimsOf } from '../plan/plan.ts';
import { noticeLimit } from './pace.ts';
import { paceOf } from '../plan/pace.ts';
import { allowsProgress } from '../plan/weather.ts';

/** The promised recovery time, or why none applies in this run. */
export type Recovery =
  | { readonly kind: 'promised'; readonly within: Duration }
  | { readonly kind: 'unpromised'; readonly why: string };

/** No time is promised if the network loses or delays too many frames for progress (`allowsProgress`). */
export function recoveryOf(test: Test): Recovery {
  const { plan } = test;
  if (!allowsProgress(plan.weather, Math.min(1, paceOf(test))))
    return { kind: 'unpromised', why: 'no recovery time is promised with so bad a network (--weather)' };
  const promised = claimsOf(test).flatMap((claim) => claim.recoversWithin ?? []);
  if (promised.length > 0) return { kind: 'promised', within: Math.max(...promised) as Duration };
  return { kind: 'unpromised', why: `${plan.system} promises no recovery time with these options` };
}

/**
 * The time in which a cluster must recover after every fault has healed. Null if no time is promised, and on real machines,
 * which may just be slow; in virtual time, missing it is a finding.
 */
export function recoversWithin(test: Test, cluster: Pick<Cluster, 'trace'>): Duration | null {
  const recovery = recoveryOf(test);
  if (cluster.trace() === null || recovery.kind === 'unpromised') return null;
  return Math.max(recovery.within, noticeLimit) as Duration;
}

/**
 * Why every key must be served at the end. `healed`: all faults have healed. `members`: all but changes of members have, which
 * only the system itself can undo. Null: nothing is promised.
 */
export type Duty = 'healed' | 'members' | null;

/** Half of the time for which an operator asks a system to take a member in again. */
const longestForMembers = seconds(10);

export function dutyToServe(
  test: Test,
  cluster: Pick<Cluster, 'trace'>,
  faults: { readonly isHealed: boolean; readonly isHealedButForMembers: boolean },
): Duty {
  const promised = recoversWithin(test, cluster);
  if (promised === null) return null;
  if (faults.isHealed) return 'healed';
  return faults.isHealedButForMembers && promised <= longestForMembers ? 'members' : null;
}
