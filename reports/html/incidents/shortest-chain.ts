/**
 * Shortens the counterexample of a register for the drawing. The checker's counterexample is a history on its own, so
 * it traces each value back through every cas to a plain write. The violation does not depend on that prefix: an
 * operation that precedes all the rest determines the register's value, whatever happened before it.
 */
import { type Operation, effectsOf } from 'knossos-ts';
import type { OperationEvidence, Reason } from '../../../src/report/incident.ts';
import { valueId } from './node-lanes.ts';

type Chain = Pick<OperationEvidence, 'operations' | 'impossible' | 'reasons'>;

/** Returns the operations from the last such update on, or all of them if there is none. */
export function shortestChain({ operations, impossible, reasons }: Chain): readonly Operation[] {
  for (const start of operations.toReversed()) {
    const isDerived = reasons.some(({ rule, after }) => rule === 'reads-from' && after === start.id);
    if (!isDerived || effectsOf(start).writes.length === 0) continue;
    const earlier = findReachable(start.id, reasons, 'after', 'before');
    const later = findReachable(start.id, reasons, 'before', 'after');
    if (!later.has(impossible) || later.has(start.id)) continue;
    const dropped = operations.filter(({ id }) => earlier.has(id));
    const droppedValues = new Set(dropped.flatMap((one) => effectsOf(one).writes.map(({ value }) => valueId(value))));
    // An indeterminate operation that took effect before `start` is overwritten, as if it had no effect.
    const follows = ({ id, type, input, output }: Operation): boolean =>
      (later.has(id) || type === 'info') &&
      ![output, ...[input].flat()].some((value) => droppedValues.has(valueId(value)));
    const kept = operations.filter(({ id }) => !earlier.has(id));
    if (kept.every((one) => one === start || follows(one))) return kept;
  }
  return operations;
}

type End = 'before' | 'after';

/** Returns the operations that one or more constraints lead to from `start`. */
function findReachable(start: number, reasons: readonly Reason[], from: End, to: End): ReadonlySet<Reason[End]> {
  const next = (id: Reason[End]): readonly Reason[End][] => reasons.flatMap((one) => (one[from] === id ? one[to] : []));
  const found = new Set(next(start));
  for (const id of found) for (const other of next(id)) found.add(other);
  return found;
}
