/**
 * A lock without owners, as in Knossos. An `acquire` is legal while the lock is free. A `release` is legal while the
 * lock is held, no matter which process acquired it. An acquire that returned false observed that the lock was held.
 */
import { tookEffect } from '../history/results.ts';
import type { Operation, Value } from '../history/operation.ts';
import { isList, sameValue, showValue } from '../history/value.ts';
import { InvalidInitialValue, failed, malformed, unknownFunction } from './malformed.ts';
import { Rejection, type DataType, type Words } from './data-type.ts';

export type Lock = 'free' | 'held';

/** `initial` is `held` or true for a held lock, and `free`, false or null for a free one. */
export const mutex = (initial: Value): DataType<Lock> => ({
  name: 'mutex',
  init: parseInitial(initial),
  step,
  key: (state) => state,
  reader: () => read,
  readOnly: isRefusedAcquire,
  overwrites: true,
  leaves: ({ f }) => (f === 'acquire' ? 'held' : 'free'),
  describe: (state) => state,
  words: mutexWords,
});

function parseInitial(initial: Value): Lock {
  if (initial === 'held' || initial === true) return 'held';
  if (initial === 'free' || initial === false || initial === null) return 'free';
  throw new InvalidInitialValue(
    `The initial value of a mutex must be "held" (true) or "free" (false); got ${showValue(initial)}`,
  );
}

export function isRefusedAcquire(operation: Operation): boolean {
  if (operation.f !== 'acquire' || operation.type !== 'ok') return false;
  if (operation.output === null || typeof operation.output === 'boolean') return operation.output === false;
  throw malformed(operation, 'the result of an acquire', 'null, true or false', operation.output);
}

function step(state: Lock, operation: Operation): Lock | Rejection {
  if (operation.f === 'release') {
    return state === 'held'
      ? 'free'
      : new Rejection(() => 'the lock is free here, and only a held lock can be released');
  }
  if (operation.f !== 'acquire') throw unknownFunction(operation, 'A mutex', functions);
  if (isRefusedAcquire(operation)) {
    return state === 'held' ? state : new Rejection(() => 'the lock is free here, and the acquire was refused');
  }
  return state === 'free' ? 'held' : new Rejection(() => 'the lock is held here, and only a free lock can be acquired');
}

function read(operation: Operation): Operation {
  const { f, type, input, output } = operation;
  if (f !== 'acquire' && f !== 'release') throw unknownFunction(operation, 'A mutex', functions);
  if (type !== 'ok' || output === null) return operation;
  const reported = tookEffect(output, f === 'acquire' ? 'acquired' : 'released');
  const did = sameValue(output, input) ? true : (reported ?? (holds(output, input) ? true : undefined));
  // A refused release reveals nothing: the lock was either free or held by another process.
  if (f === 'release') return did === false ? failed(operation) : operation;
  if (did === undefined) {
    const hint = input === null && typeof output === 'string' ? ' (if it names the owner, use --model owned-lock)' : '';
    throw malformed(operation, 'the result of an acquire', `null, true or false${hint}`, output);
  }
  return did === output ? operation : { ...operation, output: did };
}

/**
 * Whether `output` is a record in which some field equals `input`. For example, Jepsen's Hazelcast tests record an
 * acquired lock as `{:client "c1", :fence 7, :uid INPUT}`.
 */
export const holds = (output: Value, input: Value): boolean =>
  input !== null &&
  typeof output === 'object' &&
  output !== null &&
  !isList(output) &&
  Object.values(output).some((value) => sameValue(value, input));

const functions = 'acquire and release';

export const mutexWords: Words = {
  state: 'lock',
  noun: (operation) => (isRefusedAcquire(operation) ? 'refused acquire' : operation.f),
  deed: (operation, on) => {
    if (operation.f === 'release') return `released the lock${on}`;
    return isRefusedAcquire(operation) ? `was refused the lock${on}` : `acquired the lock${on}`;
  },
  perfect: (operation, on) =>
    isRefusedAcquire(operation) ? `been refused the lock${on}` : mutexWords.deed(operation, on),
};
