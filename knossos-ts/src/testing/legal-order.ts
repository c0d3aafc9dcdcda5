/** Assertions for random tests: that a witness is a legal order, and that an operation is the first violation. */
import { Rejection, type DataType } from '../data-types/data-type.ts';
import { hasLegalOrder } from '../explain/brute-force.ts';
import type { Operation } from '../history/operation.ts';

/** Throws if `fact` is false. Random tests make so many assertions that a test library's matchers would be too slow. */
export function must(fact: boolean, message: () => string): void {
  if (!fact) throw new Error(message());
}

/**
 * Checks that the order contains every `ok` operation exactly once and no failed operation. The order must also respect
 * real time and be legal for the data type.
 */
export function mustBeLegalOrder<S>(
  dataType: DataType<S>,
  history: readonly Operation[],
  order: readonly Operation[],
): void {
  const placed = new Set(order);
  must(placed.size === order.length, () => 'an operation is in the order twice');
  for (const operation of history) {
    must(operation.type !== 'ok' || placed.has(operation), () => `operation ${operation.id} is missing`);
  }
  let state = dataType.init;
  let latestCall = -Infinity;
  for (const operation of order) {
    must(operation.type !== 'fail', () => `operation ${operation.id} failed`);
    // Real-time order: all earlier operations in the order must have been called before this operation returned.
    must(latestCall <= operation.returned, () => `operation ${operation.id} comes too late`);
    latestCall = Math.max(latestCall, operation.called);
    const next = dataType.step(state, operation);
    if (next instanceof Rejection) throw new Error(`operation ${operation.id}: ${next.reason}`);
    state = next;
  }
}

/**
 * Whether the operation with id `impossible` is the first violation. That requires the history up to the operation's
 * return to be illegal, and to become legal if the operation's result is ignored. Operations that return at the same
 * position are ordered by invocation.
 */
export function isFirstViolation(
  dataType: DataType<unknown>,
  history: readonly Operation[],
  impossible: number,
): boolean {
  const last = history.find(({ id }) => id === impossible);
  if (last?.type !== 'ok') throw new Error(`operation ${impossible} is not in the history, or has no result`);
  const isOpen = ({ id, returned }: Operation): boolean =>
    returned > last.returned || (returned === last.returned && id > last.id);
  const hasOrder = (open: (operation: Operation) => boolean): boolean =>
    hasLegalOrder(
      dataType,
      history
        .filter(({ called }) => called <= last.returned)
        .map((one) =>
          one.type === 'ok' && open(one) ? { ...one, type: 'info', output: null, returned: Infinity } : one,
        ),
    );
  return !hasOrder(isOpen) && hasOrder((one) => one === last || isOpen(one));
}

export const mustBeFirstViolation = (
  dataType: DataType<unknown>,
  history: readonly Operation[],
  impossible: number,
): void =>
  must(isFirstViolation(dataType, history, impossible), () => `operation ${impossible} is not the first violation`);
