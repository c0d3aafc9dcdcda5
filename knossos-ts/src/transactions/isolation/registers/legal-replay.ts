import type { KnownHistory } from '../known-history.ts';
import { Outcome } from '../transaction-columns.ts';
import type { RegisterHistory } from './register-history.ts';

/**
 * Validates a serial order by replaying it, independently of the search that found it. The order must contain every
 * acknowledged transaction, respect real time and reproduce every read.
 */
export function isLegalOrder(
  { registers: { columns, initial }, positions: { called, returned } }: RegisterHistory,
  { isOk }: Pick<KnownHistory, 'isOk'>,
  order: readonly number[],
): boolean {
  const { size, outcome, begin, isWrite, key, value, keys } = columns;
  const isPlaced = new Uint8Array(size);
  const state = new Int32Array(keys.length).fill(initial);
  let latestCall = -1;
  for (const one of order) {
    if (isPlaced[one] === 1 || outcome.cells[one] === Outcome.failed) return false;
    if (isOk[one] === 1 && returned[one]! < latestCall) return false;
    isPlaced[one] = 1;
    latestCall = Math.max(latestCall, called[one]!);
    const end = columns.endOf(one);
    for (let part = begin.cells[one]!; part < end; part++) {
      const of = key.cells[part]!;
      if (isWrite.cells[part] === 1) state[of] = value.cells[part]!;
      else if (isOk[one] === 1 && state[of] !== value.cells[part]) return false;
    }
  }
  return isPlaced.every((placed, one) => placed === 1 || isOk[one] === 0);
}
