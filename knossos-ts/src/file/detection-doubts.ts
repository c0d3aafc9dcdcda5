/** Explains why a counterexample for a detected model may be a false positive, and how to enforce the model. */
import type { Operation } from '../history/operation.ts';
import { tokenIn } from '../history/results.ts';
import { isList, sameValue } from '../history/value.ts';
import type { FileModel } from '../invariants/catalogue.ts';
import type { Counterexample } from '../verdict.ts';
import type { LockUsage } from './lock-usage.ts';
import { asksToShare, isArgument } from './variants.ts';

interface Detected {
  readonly model: FileModel;
  /** Whether an insert may overwrite a value. */
  readonly upserts: boolean;
  readonly lock: Readonly<LockUsage>;
}

export const zeroDoubt = 'If a result of 0 means that the call was refused, record it as false';

/** Returns the variant of the model that allows the counterexample, or undefined if there is none. */
export function detectionDoubt(found: Counterexample, detected: Detected): string | undefined {
  const { model } = detected;
  const { operations, impossible } = found;
  if (operations.some(({ f }) => f === 'txn')) return levelDoubt(found, model);
  if (model === 'owned-lock' && operations.some(({ output }) => output === 0)) return zeroDoubt;
  const offending = operations.find(({ id }) => id === impossible);
  const others = operations.filter((one) => one !== offending && one.type !== 'fail');
  const why = offending && otherSemantics(offending, others, detected);
  return why && `${why}. The model was detected automatically; to enforce it, use --model ${model}`;
}

/**
 * Returns why a violation in a transactional history may be a false positive. The store may guarantee only a weak
 * isolation level, so the violation is certain only if it rules out even the weakest level.
 */
function levelDoubt({ anomaly, initial }: Counterexample, model: FileModel): string | undefined {
  // A read of a value that was never written is also a certain violation. In a history with repeated values, such a
  // read is not reported as a named anomaly, so recognize it by the counterexample's `initial` field.
  if (anomaly?.level === 'read-uncommitted' || initial !== undefined) return undefined;
  const what =
    anomaly === undefined
      ? 'That rules out strict-serializable'
      : `That is ${anomaly.name}, which rules out ${anomaly.level}`;
  return `${what}, but the store may guarantee only a weaker level. Use --model ${model} to require strict serializability, --models LEVEL for another isolation level, or --models all to see which ones hold`;
}

function otherSemantics(offending: Operation, others: readonly Operation[], detected: Detected): string | undefined {
  switch (offending.f) {
    case 'read':
    case 'get':
      if (detected.model === 'cas-register' && offending.output === '' && others.every(({ input }) => input !== ''))
        return 'If an empty string means that the key is missing, record it as null';
      return isArgument(offending.input, offending.output)
        ? 'The read has an argument; if that is a key, record it in the field "key"'
        : undefined;
    case 'insert':
      return detected.upserts ? 'If an insert may overwrite a value, record it as a write' : undefined;
    case 'acquire':
    case 'release':
      return tokenDoubt(offending, detected) ?? lockDoubt(offending, others);
    case 'dequeue':
      return queueDoubt(offending, others);
    default:
      return undefined;
  }
}

function tokenDoubt({ f, input, output }: Operation, { model, lock }: Detected): string | undefined {
  if (model !== 'owned-lock')
    return lock.answersOk ? 'If an acquire that returned null was refused, record false' : undefined;
  if (lock.hasOwnersInResults)
    return 'The results were read as the owners; if one of them means that the call was refused, record it as false';
  if (f === 'acquire' && output === 1 && !lock.hasOtherTokens)
    return 'If a result of 1 means success and is no fencing token, record it as true, and 0 as false';
  return f === 'release' && lock.hasUnmatchedRelease && tokenIn(input) !== undefined
    ? 'If the argument of a release is a fencing token, record the owner instead'
    : undefined;
}

function lockDoubt(offending: Operation, others: readonly Operation[]): string | undefined {
  const { f, process, input, called } = offending;
  if ([offending, ...others].some((one) => asksToShare(one.input)))
    return 'If this is a read-write lock, record only its exclusive acquires and their releases';
  if (input !== null && others.some((one) => one.input !== null && !sameValue(one.input, input)))
    return 'If the arguments name different locks, record them in the field "key"';
  const holder = others.findLast((one) => one.f === 'acquire' && one.output !== false && one.called < called);
  return f === 'acquire' && holder?.process === process ? 'A reentrant lock allows that' : undefined;
}

function queueDoubt({ output, returned }: Operation, others: readonly Operation[]): string | undefined {
  if (isList(output)) return 'If a dequeue returns a batch, record one dequeue for each value';
  const deliveries = others.filter((one) => one.f === 'dequeue' && one.type === 'ok' && one.output !== null);
  if (output === null)
    return deliveries.some((one) => one.called > returned)
      ? 'A queue that may deliver late (--model total-queue) allows that'
      : undefined;
  return deliveries.some((one) => sameValue(one.output, output))
    ? 'A queue with at-least-once delivery (--model total-queue) allows that'
    : undefined;
}
