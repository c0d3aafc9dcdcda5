/**
 * Delta-atomicity (Golab, Li & Shah 2011). Delta is the smallest amount of time by which the start of every read must
 * be moved back to make the history linearizable. Starting a read earlier only adds legal orders, so binary search can
 * find delta. No delta exists if the violation has a cause other than staleness, such as a value that was never
 * written, a lost update, or a read from the future.
 */
import { producedValue } from '../../data-types/register-values.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { operationsByKey } from '../../intake/operations-in.ts';

/**
 * Decides whether the operations are linearizable. Returns undefined if that cannot be decided. Implementations must
 * use the operations' positions in the history, not their timestamps.
 */
export type LinearizabilityDecision = (operations: readonly Operation[], initial: Value) => boolean | undefined;

export type DeltaAtomicity =
  /**
   * The result of measuring delta-atomicity. `delta` is in nanoseconds, and is 0 for a linearizable history. It may
   * exceed the true minimum by up to `precision`.
   */
  { readonly kind: 'delta'; readonly delta: number } | { readonly kind: 'none' } | { readonly kind: 'unknown' };

/**
 * Computes the delta of a history. Linearizability can be checked key by key (Herlihy & Wing 1990), so the result is
 * the maximum over all keys. Each key is first checked with the largest delta so far, which usually makes it
 * linearizable. `precision` is in nanoseconds, and values below 1 count as 1.
 */
export function deltaAtomicity(
  operations: readonly Operation[],
  isLinearizable: LinearizabilityDecision,
  initial: Value = null,
  precision: number = 1_000,
): DeltaAtomicity {
  let largest = 0;
  let isUnknown = false;
  for (const ofKey of operationsByKey(operations)) {
    const decide = (delta: number): boolean | undefined =>
      isLinearizable(withEarlierReads(ofKey, delta, isObservation), initial);
    const found = findMinDelta(largest, ofKey, decide, Math.max(precision, 1));
    if (found.kind === 'none') return found;
    if (found.kind === 'delta') largest = found.delta;
    else isUnknown = true;
  }
  return isUnknown ? { kind: 'unknown' } : { kind: 'delta', delta: largest };
}

/** Finds the smallest delta, not less than `min`, that makes the operations linearizable. */
function findMinDelta(
  min: number,
  operations: readonly Operation[],
  decide: (delta: number) => boolean | undefined,
  precision: number,
): DeltaAtomicity {
  const first = decide(min);
  if (first !== false) return first === undefined ? { kind: 'unknown' } : { kind: 'delta', delta: min };
  const max = operations.reduce((latest, { invokedAt }) => Math.max(latest, invokedAt), min) + 1;
  const last = decide(max);
  if (last !== true) return { kind: last === undefined ? 'unknown' : 'none' };
  let low = min;
  let high = max;
  while (high - low > precision) {
    const middle = Math.floor((low + high) / 2);
    const answer = decide(middle);
    if (answer === undefined) return { kind: 'unknown' };
    if (answer) high = middle;
    else low = middle;
  }
  return { kind: 'delta', delta: high };
}

/** Whether the operation is a read or a failed cas, which observe a value without changing it. */
const isObservation = (operation: Operation): boolean =>
  operation.type === 'ok' &&
  (operation.f === 'read' || (operation.f === 'cas' && producedValue(operation) === undefined));

interface Point {
  readonly operation: Operation;
  readonly time: number;
  /** Whether this point is the end of the operation rather than its start. At equal times, starts sort before ends. */
  readonly isEnd: boolean;
  /** The position in the history, which breaks any remaining ties. */
  readonly position: number;
}

/**
 * Moves the start of the selected operations back by `delta` nanoseconds and renumbers all positions. Operations of one
 * process may then overlap. That is harmless, because the linearizability check treats each operation as a separate
 * process.
 */
export function withEarlierReads(
  operations: readonly Operation[],
  delta: number,
  isMoved: (operation: Operation) => boolean,
): Operation[] {
  const points: Point[] = operations.flatMap((operation) => {
    const moved = delta > 0 && isMoved(operation) ? delta : 0;
    const start = { operation, time: operation.invokedAt - moved, isEnd: false, position: operation.called };
    if (operation.returned === Infinity) return [start];
    return [start, { operation, time: operation.completedAt, isEnd: true, position: operation.returned }];
  });
  if (delta > 0)
    points.sort(
      (one, other) => one.time - other.time || Number(one.isEnd) - Number(other.isEnd) || one.position - other.position,
    );
  else points.sort((one, other) => one.position - other.position);
  const called = new Map<Operation, number>();
  const returned = new Map<Operation, number>();
  points.forEach(({ operation, isEnd }, position) => (isEnd ? returned : called).set(operation, position));
  return operations
    .map((operation) => ({
      ...operation,
      called: called.get(operation) as number,
      returned: returned.get(operation) ?? Infinity,
    }))
    .toSorted((one, other) => one.called - other.called);
}
