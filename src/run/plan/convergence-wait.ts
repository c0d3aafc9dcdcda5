/** Decides how long a run waits for the replicas to agree. Every wait ends as soon as they do. */
import { defaultConvergenceTime } from 'knossos-ts';
import { type Duration, nanoseconds, seconds } from '../../core/time.ts';
import { type Test, claimsOf } from './plan.ts';
import { isRealStore, recoveryGuarantee } from './recovery.ts';
import { loadOf } from './load.ts';

/** A protocol gets this long to converge even if it claims less, because a real machine may be slow. */
const minClaimedBound = seconds(30);

/** The time for convergence that `--recovery-time` or the store's definition states, if any. */
export const statedConvergence = ({ plan, system }: Test): Duration | undefined =>
  plan.convergenceTime ?? (system.kind === 'store' ? system.convergesWithin : undefined);

/**
 * The time within which replicas with this many keys must converge. `--recovery-time` overrides the bound in a store's
 * definition or in a protocol's claims. Eventual consistency itself sets no bound, but a run must end, so a system that
 * states none gets three minutes.
 */
export function convergenceBound(test: Test, keys: number): Duration {
  const stated = statedConvergence(test);
  const claimed = claimsOf(test).flatMap((claim) => claim.convergesWithin?.(keys) ?? []);
  return stated ?? nanoseconds(claimed.length > 0 ? Math.max(minClaimedBound, ...claimed) : defaultConvergenceTime);
}

/** Whether the run decides eventual consistency, and must therefore wait for the whole `convergenceBound`. */
export const decidesEventual = (test: Test): boolean =>
  test.workload.peeks === true || claimsOf(test).some(({ model }) => model === 'eventual');

/** Whether `--recovery-time` changes how long the run waits for the replicas. */
export const usesConvergenceTime = (test: Test): boolean =>
  decidesEventual(test) ||
  loadOf(test).checksRecovery ||
  isRealStore(test) ||
  (test.system.kind === 'store' && test.system.converges === true);

/**
 * How long to repeat the final reads of a set or a counter while they miss an update, or how long a quiet point
 * waits for equal dumps. Undefined leaves that to the
 * workload. A node program gets more time only if the user asks for it, because Maelstrom allows just 10 s.
 */
export function finalReadsBound(test: Test): Duration | undefined {
  if (loadOf(test).checksRecovery) return convergenceBound(test, 0);
  if (!decidesEventual(test)) return undefined;
  if (test.system.kind === 'program') return test.plan.convergenceTime;
  return test.workload.settlement && convergenceBound(test, Number(test.plan.workloadOptions['keys'] ?? 1));
}

/** The longest time that one operation of a workload with rounds can take. It is 0 for any other workload. */
export const maxQuietPointTime = (test: Test): Duration =>
  loadOf(test).quietPointTime(test.plan, convergenceBound(test, 0));

/** The minimum wait for agreement. It allows for several passes over the replicas. */
const minAgreementWait = seconds(2);

/**
 * The time within which all nodes must hold the same values. Null if no claim guarantees that, or if no recovery time
 * applies to this run.
 */
export function agreesWithin(test: Test, keys: number): Duration | null {
  const claimed = claimsOf(test).flatMap((claim) => claim.agreesWithin?.(keys) ?? []);
  if (claimed.length === 0 || recoveryGuarantee(test).kind !== 'guaranteed') return null;
  return Math.max(minAgreementWait, ...claimed) as Duration;
}

/**
 * How long to wait if no claim guarantees agreement, so that a difference is only reported. A real store gets longer,
 * because a replica may first have to reconnect and copy a snapshot.
 */
const unclaimedWaits = { usual: seconds(1), realStore: seconds(15) };

/** How long the harness waits for the replicas to agree after the final reads. */
export function agreementLimit(test: Test, keys: number): Duration {
  if (decidesEventual(test)) return convergenceBound(test, keys);
  if (isRealStore(test)) return test.plan.convergenceTime ?? unclaimedWaits.realStore;
  return agreesWithin(test, keys) ?? unclaimedWaits.usual;
}
