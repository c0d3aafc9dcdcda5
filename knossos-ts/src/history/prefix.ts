/**
 * Prefixes of a history: the history as it was known when a given operation returned. Operations that had returned by
 * then keep their results. Operations still in progress are indeterminate.
 */
import type { Operation } from './operation.ts';

/**
 * Returns the operation as indeterminate. Its result is dropped, because the result may depend on an operation outside
 * the prefix.
 */
export const pending = (operation: Operation): Operation => ({
  ...operation,
  type: 'info',
  output: null,
  returned: Infinity,
});

/** Orders by return position, and breaks ties by invocation. */
const byReturn = (one: Operation, other: Operation): number => one.returned - other.returned || one.id - other.id;

/** Returns the ok operations in the order in which they returned. */
export const completed = (history: readonly Operation[]): readonly Operation[] =>
  history.filter(({ type }) => type === 'ok').toSorted(byReturn);

/** Returns the whole history, with every ok operation that returned after `last` made indeterminate. */
export const knownAt = (last: Operation, history: readonly Operation[]): readonly Operation[] =>
  history.map((operation) =>
    operation.type === 'ok' && byReturn(operation, last) > 0 ? pending(operation) : operation,
  );

/** Like `knownAt`, but omits the operations that were called after `last` returned. */
export const until = (last: Operation, history: readonly Operation[]): readonly Operation[] =>
  knownAt(
    last,
    history.filter(({ called }) => called <= last.returned),
  );
