/** States a violation with at most two operations. The checker's sentence is a whole proof, and may name many more. */
import { type Counterexample, type Operation, effectsOf, phrase } from 'knossos-ts';
import type { Evidence } from '../../../report/incident.ts';
import type { Refutation } from '../../../report/run-report.ts';
import { findForks } from '../../facts/anomalies.ts';
import { valueId } from '../../facts/value-id.ts';

export const nameOperation = (operation: Operation): string =>
  `process ${operation.process}'s ${effectsOf(operation).target === 'transaction' ? `transaction #${operation.id}` : phrase(operation, 'noun')}`;

export const findOffending = (evidence: Evidence): Operation | undefined =>
  'operations' in evidence ? evidence.operations.find(({ id }) => id === evidence.impossible) : undefined;

/**
 * Returns the last operation of the evidence that completed before the offending one started, and that wrote or read a
 * value which the offending one did not see. Prefers a write.
 */
export function findMissed(evidence: Evidence): Operation | undefined {
  const offending = findOffending(evidence);
  if (offending === undefined || !('operations' in evidence)) return undefined;
  const { elementsRead, keys } = effectsOf(offending);
  const seen = new Set(elementsRead.map(({ key, value }) => valueId([key, value])));
  // An operation that completed before the observed value of a register was written is older, not missed.
  const source = evidence.operations.find(
    (one) =>
      one !== offending &&
      effectsOf(one).target === 'register' &&
      effectsOf(one).writes.some(({ key, value }) => seen.has(valueId([key, value]))),
  );
  const earlier = evidence.operations
    .filter(({ type, returned }) => type === 'ok' && returned < offending.called && returned > (source?.called ?? -1))
    .toSorted((one, other) => one.returned - other.returned);
  const findLast = (effect: 'writes' | 'elementsRead'): Operation | undefined =>
    earlier.findLast((one) =>
      effectsOf(one)[effect].some(({ key, value }) => keys.includes(key) && !seen.has(valueId([key, value]))),
    );
  return findLast('writes') ?? findLast('elementsRead');
}

/** Whether a proof cannot be stated in a sentence that mentions at most two operations. */
function isLong(proof: Counterexample | Refutation): boolean {
  if ('key' in proof) return proof.kind === 'no-order' || (proof.kind === 'cycle' && proof.brief === undefined);
  if (proof.anomaly === undefined) return proof.kind === 'cycle';
  return proof.brief === undefined && (proof.anomaly === 'no-order' || proof.cycle.length > 2);
}

/** Describes a long fork by its two readers, because their nodes show which replicas disagree. */
function describeLongFork(proof: Refutation): string | undefined {
  const [one, other] = (findForks(proof) ?? []).map(({ reader, seen, missed }) => {
    const place = reader.node === undefined ? '' : ` at node ${reader.node}`;
    return `transaction #${reader.id}${place} saw the write of #${seen.id} but not that of #${missed.id}`;
  });
  return one && `Two readers saw two writes in opposite orders: ${one}, and ${other}.`;
}

export function summarize(proof: Counterexample | Refutation, evidence: Evidence): string {
  const fork = 'key' in proof ? undefined : describeLongFork(proof);
  if (fork !== undefined) return fork;
  if (evidence.kind === 'cycle' && evidence.ignoresTime === true) return proof.sentence;
  const offending = findOffending(evidence);
  const missed = isLong(proof) ? findMissed(evidence) : undefined;
  if (offending === undefined || missed === undefined || !['register', 'any'].includes(effectsOf(offending).target))
    return proof.brief ?? proof.sentence;
  return `Process ${offending.process} ${phrase(offending, 'past')} after ${nameOperation(missed)} had completed, and no order of the operations explains that.`;
}
