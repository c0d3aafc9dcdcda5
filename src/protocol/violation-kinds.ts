/**
 * Predicates on violations, which the clients of several stores use to decide whether to suggest a likely cause. A
 * suggestion that the violation does not support would mislead the user.
 */
import type { Violation } from './system.ts';

export const isStaleRead = ({ anomaly }: Violation): boolean => anomaly === 'stale read';

/**
 * Whether an acknowledged write was undone. For a list, the symptom is `incompatible orders`: two reads, neither of
 * which is a prefix of the other.
 */
export const isLoss = ({ anomaly = '' }: Violation): boolean =>
  ['lost write', 'lost update', 'incompatible orders'].includes(anomaly);

/** Whether the loss could be the replication lag at a failover, which affects only the latest writes. */
export const isFailoverLoss = (violation: Violation): boolean =>
  violation.failover && isLoss(violation) && violation.lostStableData !== true;

/** Whether an operation missed a write that a power loss could have erased. */
export const followsPowerLoss = (violation: Violation): boolean =>
  violation.faults.includes('power') &&
  violation.writtenAfterPowerLoss !== true &&
  (isLoss(violation) || isStaleRead(violation));

/** Whether two conditional writes replaced the same value, although no fault could have undone the first write. */
export const isCasRace = ({ anomaly, functions, faults, failover }: Violation): boolean =>
  anomaly === 'lost update' && functions.includes('cas') && faults.length === 0 && !failover;

/** Whether the transactions form a cycle with two or more anti-dependencies, which snapshot isolation allows. */
export const isWriteSkew = ({ anomaly = '' }: Violation): boolean =>
  ['write skew (G2-item)', 'G2-item cycle'].includes(anomaly);

/** Whether two readers saw two writes in opposite orders. */
export const isLongFork = ({ anomaly }: Violation): boolean => anomaly === 'long fork (G-nonadjacent)';

/** Whether a transaction missed a concurrent commit in a way that snapshot isolation forbids. */
export const lacksSnapshot = ({ anomaly = '', functions }: Violation): boolean =>
  functions.includes('txn') &&
  ['lost update', 'read skew (G-single)', 'G-single cycle', 'fractured read'].includes(anomaly);
