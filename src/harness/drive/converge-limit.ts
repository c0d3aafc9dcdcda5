import { type Duration, seconds } from '../../core/time.ts';
import type { Claim } from '../../protocol/system.ts';
import { type Test, claimsOf } from '../plan/plan.ts';
import { recoveryGuarantee } from './recovery.ts';

/** The minimum wait for convergence, also used if the claims state no time. */
const minWait = seconds(30);
/** The minimum wait for agreement. It allows for several rounds of polling. */
const minAgreementWait = seconds(2);
/**
 * The maximum wait for convergence. Eventual consistency sets no bound, but a run must end, so the claims of a slow system
 * state how long it may take. If they allow more than this, replicas that still differ are not a violation.
 */
export const maxWait: Duration = seconds(300);

/** The time within which replicas with this many keys must converge, according to the claims. */
export const convergesWithin = (claims: readonly Pick<Claim, 'convergesWithin'>[], keys: number): Duration =>
  Math.max(minWait, ...claims.map((claim) => claim.convergesWithin?.(keys) ?? 0)) as Duration;

/** How long to wait for replicas to agree if no claim guarantees it. The result is then only a statistic. */
const unclaimedWait = seconds(1);

/**
 * The time within which all nodes must hold the same values. Null if no claim guarantees that, or if no recovery time
 * applies to this run.
 */
export function agreesWithin(test: Test, keys: number): Duration | null {
  const claimed = claimsOf(test).flatMap((claim) => claim.agreesWithin?.(keys) ?? []);
  if (claimed.length === 0 || recoveryGuarantee(test).kind !== 'guaranteed') return null;
  return Math.max(minAgreementWait, ...claimed) as Duration;
}

/** How long the harness waits for the replicas to agree after the last write. */
export function agreementLimit(test: Test, keys: number): Duration {
  if (test.workload.peeks === true) return capWait(convergesWithin(claimsOf(test), keys));
  const eventual = claimsOf(test).some(({ model }) => model === 'eventual');
  return eventual ? capWait(convergesWithin(claimsOf(test), keys)) : (agreesWithin(test, keys) ?? unclaimedWait);
}

const capWait = (within: Duration): Duration => Math.min(within, maxWait) as Duration;

/** Whether the harness waits long enough that replicas which still differ violate the claim. */
export const mustAgreeWithin = (within: Duration): boolean => within <= maxWait;
