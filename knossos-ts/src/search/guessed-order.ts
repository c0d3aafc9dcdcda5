/**
 * Checks the order that the data type proposes (`DataType.guess`). A legal guess makes the search unnecessary, and a
 * wrong guess costs little time.
 */
import type { Operation } from '../history/operation.ts';
import { Rejection, type DataType, type Lookahead } from '../data-types/data-type.ts';

/**
 * The maximum number of operations for which an order is guessed. This maximum bounds how far a check can overrun its
 * time limit. It is high because guessing is the only way to find a legal order for a long queue history. The search
 * would have to keep every state of the queue in memory.
 */
export const maxGuessedOperations = 1_000_000;

/** The work charged per step, in `Meter` units. It exceeds 1 because some steps copy a large state. */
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
  if (operations.length > maxGuessedOperations) return undefined;
  const order = dataType.guess?.(operations);
  return order && (yield* checkOrder(dataType, operations, order, lookahead));
}

/** Returns `order` if it is a legal order of `operations`. Yields the amount of work done after each step. */
export function* checkOrder(
  dataType: DataType<unknown>,
  operations: readonly Operation[],
  order: readonly Operation[],
  lookahead?: Lookahead<unknown>,
): Generator<number, readonly Operation[] | undefined> {
  if (!respectsRealTime(operations, order)) return undefined;
  if (dataType.accepts !== undefined) {
    yield workPerStep * order.length;
    return dataType.accepts(order) ? order : undefined;
  }
  let state = dataType.init;
  for (const operation of order) {
    const next = lookahead?.after?.(state, operation) ?? dataType.step(state, operation);
    if (next instanceof Rejection) return undefined;
    // Simplify the state only after an indeterminate operation. With lookahead, only such an operation can produce a
    // state that stands for several possible states.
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
