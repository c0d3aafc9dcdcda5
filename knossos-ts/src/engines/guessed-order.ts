/**
 * Tries the order that the data type guesses. If the guess is legal, no search is needed. If it is not, little time is
 * lost.
 */
import type { Operation } from '../history/operation.ts';
import { Rejection, type DataType, type Lookahead } from '../data-types/data-type.ts';

/** The maximum number of operations. Guessing for more would exceed one time slice. */
const maxOperations = 200_000;

/** The work charged per step, in the units of the search. Some steps copy a large state. */
const workPerStep = 10;

/**
 * Returns the guessed order if it is legal. `operations` must not contain `fail` operations, and `lookahead` must have
 * been built from them. Yields the amount of work done after each step.
 */
export function* tryGuessedOrder(
  dataType: DataType<unknown>,
  operations: readonly Operation[],
  lookahead?: Lookahead<unknown>,
): Generator<number, readonly Operation[] | undefined> {
  if (operations.length > maxOperations) return undefined;
  const order = dataType.guess?.(operations);
  if (order === undefined || !respectsRealTime(operations, order)) return undefined;
  let state = dataType.init;
  for (const operation of order) {
    const next = lookahead?.after?.(state, operation) ?? dataType.step(state, operation);
    if (next instanceof Rejection) return undefined;
    // Lookahead may represent several possible states at once. That happens only after an indeterminate operation,
    // whose result was not observed, so simplify the state only there.
    state = operation.type === 'info' ? (lookahead?.simplest?.(next) ?? next) : next;
    yield workPerStep;
  }
  return order;
}

/** Whether the order contains every successful operation, has no duplicates, and respects real time. */
function respectsRealTime(operations: readonly Operation[], order: readonly Operation[]): boolean {
  const placed = new Set(order);
  const known = new Set(operations);
  if (placed.size !== order.length || order.some((operation) => !known.has(operation))) return false;
  if (operations.some((operation) => operation.type === 'ok' && !placed.has(operation))) return false;
  let latestCall = -Infinity;
  for (const { called, returned } of order) {
    // Every earlier operation in the order must have been called before this one returned.
    if (latestCall > returned) return false;
    latestCall = Math.max(latestCall, called);
  }
  return true;
}
