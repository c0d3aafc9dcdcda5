/**
 * Tries every order of a few operations (the search of Wing & Gong 1993, with memoized failures). It is used to verify
 * the engines' results, so it is deliberately simple and shares only the data type with them.
 */
import type { Operation } from '../history/operation.ts';
import type { ValueKey } from '../history/value.ts';
import { Rejection, type DataType } from '../data-types/data-type.ts';

/** The maximum number of operations in a short proof. At this size, brute force is cheap enough to run repeatedly. */
export const bruteForceLimit = 12;

/** The maximum number of operations that brute force accepts, because it stores sets of operations as bit masks. */
export const maxBruteForceOperations = 30;

/**
 * The maximum number of states to visit. Reaching it takes a few tenths of a second. The limit is needed because even a
 * few concurrent appends have very many orders.
 */
const maxStates = 20_000;

/** Whether brute force proves that the operations have no legal order. False if there are too many to try. */
export const hasNoOrder = (
  dataType: DataType<unknown>,
  operations: readonly Operation[],
  maxOperations: number = bruteForceLimit,
): boolean => operations.length <= maxOperations && !hasLegalOrder(dataType, operations, maxStates);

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
  if (operations.length > maxBruteForceOperations)
    throw new Error(`Too many operations for brute force: ${operations.length}`);
  const toMask = (isMember: (operation: Operation) => boolean): number =>
    operations.reduce((mask, operation, index) => (isMember(operation) ? mask | (1 << index) : mask), 0);
  const needed = toMask(({ type }) => type === 'ok');
  const useful = toMask(({ type, f }) => type !== 'info' || f !== 'read');
  const predecessors = operations.map(({ called }) => toMask(({ returned }) => returned < called));
  /** For each set of placed operations, the keys of the states that were tried after it. */
  const failed = new Map<number, Set<ValueKey>>();
  let visited = 0;
  const extend = (placed: number, state: S): boolean => {
    if ((placed & needed) === needed) return true;
    const key = dataType.key(state);
    const keys = failed.get(placed) ?? new Set();
    if (keys.has(key)) return false;
    if (visited++ >= limit) return true;
    failed.set(placed, keys.add(key));
    for (let index = 0; index < operations.length; index++) {
      const bit = 1 << index;
      if ((useful & ~placed & bit) === 0 || ((predecessors[index] as number) & ~placed) !== 0) continue;
      const next = dataType.step(state, operations[index] as Operation);
      if (!(next instanceof Rejection) && extend(placed | bit, next)) return true;
    }
    return false;
  };
  return extend(0, dataType.init);
}
