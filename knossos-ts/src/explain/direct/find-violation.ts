/** Finds direct violations (see violation.ts) with the rules for each data type. */
import { textWords } from '../../data-types/append-string.ts';
import { counterWords, type Count } from '../../data-types/counter.ts';
import type { DataType } from '../../data-types/data-type.ts';
import { queueWords, type Contents } from '../../data-types/fifo-queue.ts';
import { mutexWords, type Lock } from '../../data-types/mutex.ts';
import { ownedLockWords } from '../../data-types/owned-lock.ts';
import { setWords, type Members } from '../../data-types/set.ts';
import type { Possibilities } from '../../data-types/unordered-queue.ts';
import { maxGuessedOperations } from '../../search/guessed-order.ts';
import type { Operation } from '../../history/operation.ts';
import { findCounterViolation } from './counter.ts';
import type { DirectViolation, Suspected } from './violation.ts';
import { findMutexViolation, findOwnedLockViolation } from './lock.ts';
import { findQueueViolation } from './queue.ts';
import { findSetViolation } from './set.ts';
import { findStringViolation } from './append-string.ts';

/**
 * The maximum length of a history that is scanned for a direct violation. The scan cannot be interrupted, so a longer
 * history would block the event loop for too long.
 *
 * Queues use the higher limit `maxGuessedOperations`, because the scan is worth the delay for them. If a queue's values
 * are unique, either this scan finds a violation or `DataType.guess` finds a legal order, so no search is needed.
 */
const maxOperations = 200_000;

/**
 * Returns a direct violation, or undefined if the rules find none or the data type has no rules. Undefined does not
 * mean that the history is legal. If `offending` is given, only violations by that operation are considered.
 */
export function findDirectViolation(
  dataType: DataType<unknown>,
  history: readonly Operation[],
  offending?: Operation,
): DirectViolation | undefined {
  const suspected: Suspected = ({ id }) => offending === undefined || id === offending.id;
  const { name, words, init } = dataType;
  if (history.length > (words === queueWords ? maxGuessedOperations : maxOperations)) return undefined;
  // Identify the data type by its `words` object rather than by its `name`, because a custom data type may reuse the
  // name of a built-in type.
  if (words === setWords) return findSetViolation(history, init as Members, setWords, suspected);
  if (words === counterWords) return findCounterViolation(history, init as Count, counterWords, suspected);
  if (words === mutexWords) return findMutexViolation(history, init as Lock, mutexWords, suspected);
  if (words === ownedLockWords) return findOwnedLockViolation(history, ownedLockWords, suspected);
  if (words === textWords) return findStringViolation(history, textWords, suspected);
  if (words !== queueWords) return undefined;
  if (name === 'fifo-queue') return findQueueViolation(history, init as Contents, true, suspected);
  return findQueueViolation(history, (init as Possibilities)[0] ?? [], false, suspected);
}
