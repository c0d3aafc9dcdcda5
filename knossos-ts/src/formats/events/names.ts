/** Classifies the function and process names that occur in histories. */
import { withAliases, type Functions } from '../../data-types/function-names.ts';
import type { Value } from '../../history/operation.ts';
import { hasParts } from './transaction-names.ts';

/** Returns the name in a keyword or string, without the colon. Returns undefined for other values. */
export const keywordName = (value: Value | undefined): string | undefined =>
  typeof value !== 'string' ? undefined : value.startsWith(':') ? value.slice(1) : value;

/** Functions whose completion must have a value. `count` and `elements` are exempt: a missing result means empty. */
export const readers: Functions = withAliases(['read', 'get', 'dequeue'], ['count', 'elements']);

const mutatorNames = 'write put append add remove enqueue insert delete acquire release'.split(' ');

/** Functions that change an object and usually return nothing. */
export const mutators: Functions = withAliases(mutatorNames);

/** Functions that change an object. Their result reports the outcome of the call, rather than a stored value. */
export const updates: Functions = withAliases([...mutatorNames, 'cas', 'transfer']);

const otherClientFunctions = withAliases('read dequeue contains cas txn drain transfer send poll'.split(' '));

/** Whether the function reads or changes an object in some model. */
export const isClientFunction = (f: string): boolean => mutators.has(f) || otherClientFunctions.has(f);

/**
 * Whether an event belongs to the nemesis or another non-client process. Jepsen treats every non-numeric process as a
 * non-client. Here, such a process counts as a client if it reads or writes, because skipping its writes would cause
 * false positives.
 */
export function isNonClient(process: Value | undefined, f: Value | undefined, value: Value | undefined): boolean {
  const name = keywordName(process);
  if (name === 'nemesis') return true;
  if (name === undefined || /^[\d\s.-]*$/.test(name)) return false;
  const called = keywordName(f);
  return called !== undefined && !isClientFunction(called) && !hasParts(value ?? null);
}
