/**
 * Drops indeterminate writes whose value was never observed. In any legal order such a write is overwritten before the
 * next read, so the order stays legal without it. These writes cause exponential blowup in other checkers.
 *
 * This is sound only if no operation observes an absence. For example, if the initial value is 0 and an `info` write of
 * 1 is followed by a refused cas from 0 that does not return the current value, the write must have happened.
 */
import type { Operation, Value } from '../history/operation.ts';
import { valueKey, type ValueKey } from '../history/value.ts';
import { observedValue, producedValue, seesAbsence } from './register-values.ts';

/** `operations` must be register operations, without any `fail`. */
export function withoutUnobserved(operations: readonly Operation[]): readonly Operation[] {
  if (!operations.some((operation) => operation.type === 'info') || operations.some(seesAbsence)) return operations;
  const observers = new Map<ValueKey, number>();
  const indeterminate = new Map<ValueKey, Operation[]>();
  for (const operation of operations) {
    const observed = keyOf(observedValue(operation));
    if (observed !== undefined) observers.set(observed, (observers.get(observed) ?? 0) + 1);
    const produced = operation.type === 'info' ? keyOf(producedValue(operation)) : undefined;
    if (produced === undefined) continue;
    const writers = indeterminate.get(produced);
    if (writers === undefined) indeterminate.set(produced, [operation]);
    else writers.push(operation);
  }
  const dropped = new Set<Operation>();
  const unseen = [...indeterminate.keys()].filter((value) => !observers.has(value));
  // A dropped cas no longer observes the value that it expected, so that value may become unobserved too.
  for (const value of unseen) {
    for (const writer of indeterminate.get(value) ?? []) {
      dropped.add(writer);
      const expected = keyOf(observedValue(writer));
      if (expected === undefined) continue;
      const left = (observers.get(expected) ?? 0) - 1;
      observers.set(expected, left);
      if (left === 0) unseen.push(expected);
    }
  }
  return dropped.size === 0 ? operations : operations.filter((operation) => !dropped.has(operation));
}

const keyOf = (value: Value | undefined): ValueKey | undefined => (value === undefined ? undefined : valueKey(value));
