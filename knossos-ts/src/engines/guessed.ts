/** Tries an order that the data type guesses. A legal guess saves the search, and a wrong one costs little. */
import type { Operation } from '../history/operation.ts';
import { Rejection, type DataType, type Lookahead } from '../data-types/data-type.ts';

/** Above this number of operations, a guess would exceed one piece of work. */
const most = 200_000;

/** The charge for one step, in the units of the search. Some steps copy a large state. */
const workOfStep = 10;

/**
 * Returns the guess if it is a legal order of the operations, which must not contain a `fail`. `outlook`: the one of
 * these operations. Yields the work of each piece.
 */
export function* guessedOrder(
  dataType: DataType<unknown>,
  operations: readonly Operation[],
  outlook?: Lookahead<unknown>,
): Generator<number, readonly Operation[] | undefined> {
  if (operations.length > most) return undefined;
  const order = dataType.guess?.(operations);
  if (order === undefined || !keepsTime(operations, order)) return undefined;
  let state = dataType.init;
  for (const operation of order) {
    const next = outlook?.after?.(state, operation) ?? dataType.step(state, operation);
    if (next instanceof Rejection) return undefined;
    // Only unobserved effects lead to several possible states.
    state = operation.type === 'info' ? (outlook?.simplest?.(next) ?? next) : next;
    yield workOfStep;
  }
  return order;
}

/** Whether the order contains every operation that certainly happened, none twice, and respects real time. */
function keepsTime(operations: readonly Operation[], order: readonly Operation[]): boolean {
  const placed = new Set(order);
  const isOf = new Set(operations);
  if (placed.size !== order.length || order.some((operation) => !isOf.has(operation))) return false;
  if (operations.some((operation) => operation.type === 'ok' && !placed.has(operation))) return false;
  let latestCall = -Infinity;
  for (const { called, returned } of order) {
    // Every earlier operation in the order must have been called before this one returned.
    if (latestCall > returned) return false;
    latestCall = Math.max(latestCall, called);
  }
  return true;
}
