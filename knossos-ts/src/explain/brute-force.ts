/**
 * Tries every order of a few operations (the search of Wing & Gong 1993, with memoized failures). It is used to verify
 * the engines' results, so it is deliberately simple and shares only the data type with them.
 */
import type { Operation } from '../history/operation.ts';
import { Rejection, type DataType } from '../data-types/data-type.ts';

/** The maximum number of operations in a proof that is verified by brute force. */
export const bruteForceLimit = 12;

/**
 * The limit on visited states, which takes a few tenths of a second to reach. It is needed because even a few
 * concurrent appends have very many orders.
 */
const maxStates = 20_000;

/** Whether brute force proves that the operations have no legal order. False if there are too many to try. */
export const hasNoOrder = (dataType: DataType<unknown>, operations: readonly Operation[]): boolean =>
  operations.length <= bruteForceLimit && !hasLegalOrder(dataType, operations, maxStates);

/**
 * Whether a legal order exists that contains all ok operations and any subset of the info operations. Accepts at most
 * 30 operations. Gives up and returns true after visiting `limit` states.
 */
export function hasLegalOrder<S>(
  dataType: DataType<S>,
  history: readonly Operation[],
  limit: number = Infinity,
): boolean {
  const operations = history.filter((operation) => operation.type !== 'fail');
  if (operations.length > 30) throw new Error(`Too many operations for brute force: ${operations.length}`);
  let needed = 0;
  for (const [index, operation] of operations.entries()) if (operation.type === 'ok') needed |= 1 << index;
  const failed = new Set<string>();
  const extend = (placed: number, state: S): boolean => {
    if ((placed & needed) === needed) return true;
    const key = `${placed} ${dataType.key(state)}`;
    if (failed.has(key)) return false;
    if (failed.size >= limit) return true;
    failed.add(key);
    for (const [index, operation] of operations.entries()) {
      if ((placed & (1 << index)) !== 0 || !mayBeNext(operations, placed, operation)) continue;
      if (operation.type === 'info' && operation.f === 'read') continue;
      const next = dataType.step(state, operation);
      if (!(next instanceof Rejection) && extend(placed | (1 << index), next)) return true;
    }
    return false;
  };
  return extend(0, dataType.init);
}

/** Whether every operation that returned before `operation` was called has already been placed. */
const mayBeNext = (operations: readonly Operation[], placed: number, operation: Operation): boolean =>
  operations.every((other, index) => (placed & (1 << index)) !== 0 || other.returned >= operation.called);
