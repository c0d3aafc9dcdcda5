/**
 * Verifies a `WriteShortage` against the whole history. It is deliberately simple, uses only the data type, and shares
 * no code with the rule that found the shortage.
 */
import { Rejection, type DataType } from '../../data-types/data-type.ts';
import type { Operation } from '../../history/operation.ts';
import type { WriteShortage } from '../../verdict.ts';

/** Whether the shortage proves that `history` has no legal order. The data type must define `leaves`. */
export function verifyShortage(
  dataType: DataType<unknown>,
  { value, changes, writers }: WriteShortage,
  history: readonly Operation[],
): boolean {
  if (dataType.leaves === undefined || writers.length >= changes.length) return false;
  const isValue = (state: unknown): boolean =>
    !(state instanceof Rejection) && dataType.key(state) === dataType.key(value);
  const mutators = history.filter((one) => one.type !== 'fail' && dataType.readOnly?.(one) !== true);
  const reachable = [dataType.init, ...mutators.map((one) => dataType.leaves?.(one))];
  const states = [...new Map(reachable.map((state) => [dataType.key(state), state])).values()];
  const acknowledged = new Map(history.filter(({ type }) => type === 'ok').map((one) => [one.id, one]));
  const listed = new Set(writers);
  const unlisted = mutators.filter((one) => !listed.has(one.id) && isValue(dataType.leaves?.(one)));
  let previousEnd = -Infinity;
  for (const change of changes) {
    const before = acknowledged.get(change.before);
    const after = acknowledged.get(change.after);
    if (before === undefined || after === undefined) return false;
    if (before.called <= previousEnd || after.called <= before.returned) return false;
    if (states.some((state) => isValue(dataType.step(state, before)))) return false;
    if (states.some((state) => !isValue(state) && !(dataType.step(state, after) instanceof Rejection))) return false;
    if (unlisted.some(({ called, returned }) => called <= after.returned && returned >= before.called)) return false;
    previousEnd = after.returned;
  }
  return true;
}
