/**
 * A lock with owners. The input of each operation names the owner. Only one owner holds the lock at a time, and only
 * that owner can release it. An acquire may return a fencing token, which must be greater than all earlier tokens. An
 * acquire that returned false did not get the lock. Such a refusal is legal even while the lock is free, since a store
 * may give up for other reasons. If an operation has no input, a text in its result names the owner.
 */
import { tokenIn, tookEffect, type Token } from '../history/results.ts';
import type { Operation, Value } from '../history/operation.ts';
import { sameValue, showValue, valueKey } from '../history/value.ts';
import { Rejection, type DataType, type Words } from './data-type.ts';
import { malformed, unknownFunction } from './malformed.ts';
import { holds } from './mutex.ts';

export interface OwnedLock {
  /** Null while the lock is free. */
  readonly owner: Value;
  /** The last known fencing token, or null before the first. */
  readonly token: Token | null;
}

/** `initial` is the owner that holds the lock, or null if it is free. */
export const ownedLock = (initial: Value): DataType<OwnedLock> => ({
  name: 'owned-lock',
  init: { owner: initial, token: null },
  step,
  key: ({ owner, token }) => valueKey([owner, token]),
  reader: () => read,
  readOnly: wasRefused,
  total: wasRefused,
  relevant: (operations) => withoutUnmatched(operations, initial),
  describe: ({ owner, token }) =>
    `${owner === null ? 'free' : `held by ${showValue(owner)}`}${token === null ? '' : `, last token ${token}`}`,
  words: ownedLockWords,
});

export const wasRefused = ({ type, output }: Operation): boolean => type === 'ok' && output === false;

const tokenOf = ({ f, type, output }: Operation): Token | null =>
  f === 'acquire' && type === 'ok' ? (tokenIn(output) ?? null) : null;

function step(state: OwnedLock, operation: Operation): OwnedLock | Rejection {
  const { f, input } = operation;
  if (wasRefused(operation)) return state;
  const { owner } = state;
  if (f === 'release') {
    if (owner !== null && sameValue(owner, input)) return { ...state, owner: null };
    return new Rejection(() => `the lock is ${describeOwner(owner)} here, and ${showValue(input)} released it`);
  }
  if (owner !== null)
    return new Rejection(() => `the lock is ${describeOwner(owner)} here, and ${showValue(input)} acquired it`);
  const token = tokenOf(operation);
  if (token === null) return { ...state, owner: input };
  const last = state.token;
  if (last === null || token > last) return { owner: input, token };
  return new Rejection(() => `the last token is ${last} here, and the acquire returned ${token}, which is not greater`);
}

const describeOwner = (owner: Value): string => (owner === null ? 'free' : `held by ${showValue(owner)}`);

/** Whether a result can be the name of an owner, because it is a text that reports neither success nor refusal. */
export const namesOwner = (output: Value): boolean =>
  typeof output === 'string' && tookEffect(output, 'acquired') === undefined;

function read(operation: Operation): Operation {
  const { f, type, input, output } = operation;
  if (input === null && type === 'fail') return operation;
  if (input === null && namesOwner(output)) return read({ ...operation, input: output });
  if (f !== 'acquire' && f !== 'release') throw unknownFunction(operation, 'An owned lock', 'acquire and release');
  const name = f === 'acquire' ? 'an acquire' : 'a release';
  if (input === null) throw malformed(operation, `the input of ${name}`, 'the owner', input);
  if (type !== 'ok' || output === null) return operation;
  if (sameValue(output, input)) return { ...operation, output: null };
  const did = tookEffect(output, f === 'acquire' ? 'acquired' : 'released');
  if (did === false) return { ...operation, output: false };
  const token = tokenOf(operation);
  if (token !== null) return { ...operation, output: token };
  if (did === true || f === 'release' || holds(output, input)) return { ...operation, output: null };
  throw malformed(operation, 'the result of an acquire', 'null, true, false or a fencing token (an integer)', output);
}

/**
 * Drops indeterminate operations that can never make the history legal. If an owner has no successful release, its
 * indeterminate acquires could only block other owners. If an owner has no successful acquire, its indeterminate
 * releases could only undo an indeterminate acquire.
 */
function withoutUnmatched(operations: readonly Operation[], initial: Value): readonly Operation[] {
  const happened = operations.filter((operation) => operation.type === 'ok' && !wasRefused(operation));
  const ownersIn = (wanted: string) =>
    new Set(happened.filter(({ f }) => f === wanted).map((one) => valueKey(one.input)));
  const acquired = ownersIn('acquire').add(valueKey(initial));
  const released = ownersIn('release');
  return operations.filter(
    ({ f, type, input }) => type === 'ok' || (f === 'acquire' ? released : acquired).has(valueKey(input)),
  );
}

export const ownedLockWords: Words = {
  state: 'lock',
  noun: (operation) => `${wasRefused(operation) ? 'refused ' : ''}${operation.f} by ${showValue(operation.input)}`,
  deed(operation, on) {
    const { f, input } = operation;
    const owner = showValue(input);
    if (wasRefused(operation)) return `failed to ${f} the lock${on} as ${owner}`;
    const token = tokenOf(operation);
    return `${f}d the lock${on} as ${owner}${token === null ? '' : ` with token ${token}`}`;
  },
};
