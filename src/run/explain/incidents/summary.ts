/** States a violation with at most two operations. The checker's sentence is a whole proof, and may name many more. */
import { type Operation, effectsOf, phrase } from 'knossos-ts';
import { capitalize } from '../../../core/format.ts';
import type { Evidence, OperationEvidence } from '../../../report/incident.ts';
import { valueId } from '../../judge/value-id.ts';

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

export function summarize(proof: string, evidence: Evidence): string {
  const offending = findOffending(evidence);
  if (offending === undefined || !('operations' in evidence)) return proof;
  if (proof.startsWith('Dependency cycle: ')) return summarizeCycle(evidence);
  const short = proof.replace(/, and no operation that could restore null was ever invoked| \(via .*\)(?=\.$)/, '');
  const isShort = (short.match(/\bprocess \d/gi)?.length ?? 0) <= 2 && !short.startsWith('No order of ');
  const missed = findMissed(evidence);
  if (isShort || missed === undefined || !['register', 'any'].includes(effectsOf(offending).target)) return short;
  return `Process ${offending.process} ${phrase(offending, 'past')} after ${nameOperation(missed)} had completed, and no order of the operations explains that.`;
}

/** Describes a cycle by one edge. An anti-dependency says the most, because it names a missed write. */
function summarizeCycle({ reasons }: OperationEvidence): string {
  const edge = reasons.find(({ rule }) => rule === 'rw') ?? reasons[0];
  const count = new Set(reasons.map(({ before }) => before)).size;
  const why = (edge?.why ?? '')
    .replaceAll('the first', `transaction #${edge?.before}`)
    .replaceAll('the second', `transaction #${edge?.after}`);
  return `${capitalize(why)}, and this closes a dependency cycle of ${count} transactions.`;
}
