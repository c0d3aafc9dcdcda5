/**
 * Detects direct violations on locks: a mutex that was acquired or released twice in a row, acquire and release counts
 * that do not match, and an owned lock with two owners at once.
 */
import type { Words } from '../../data-types/data-type.ts';
import { isRefusedAcquire, type Lock } from '../../data-types/mutex.ts';
import { wasRefused } from '../../data-types/owned-lock.ts';
import { groupBy } from '../../grouping.ts';
import type { Operation } from '../../history/operation.ts';
import { type ValueKey, valueKey } from '../../history/value.ts';
import { phrase } from '../../data-types/phrase.ts';
import { describeGap } from '../phrases.ts';
import { pluralize } from '../../wording.ts';
import { isOk, mayComeBetween, mayHaveHappened, type DirectViolation, type Suspected } from './violation.ts';

export function findMutexViolation(
  history: readonly Operation[],
  initial: Lock,
  words: Words,
  suspected: Suspected,
): DirectViolation | undefined {
  const acquires = history.filter((one) => one.f === 'acquire' && mayHaveHappened(one) && !isRefusedAcquire(one));
  const releases = history.filter((one) => one.f === 'release' && mayHaveHappened(one));
  return (
    findPremature(
      (initial === 'held' ? acquires : releases).filter(suspected),
      initial === 'held' ? releases : acquires,
      initial,
      words,
    ) ??
    findRepeated(acquires, releases, 'acquired it', 'release', words, suspected) ??
    findRepeated(releases, acquires, 'released it', 'acquire', words, suspected) ??
    findSurplus(history, 'acquire', initial === 'free' ? 1 : 0, words, suspected) ??
    findSurplus(history, 'release', initial === 'held' ? 1 : 0, words, suspected)
  );
}

/**
 * Detects an acquire or release that succeeded too early: the lock's initial state did not allow it, and no opposite
 * operation (release or acquire) had started.
 */
function findPremature(
  some: readonly Operation[],
  others: readonly Operation[],
  initial: Lock,
  words: Words,
): DirectViolation | undefined {
  const firstCall = others.reduce((earliest, { called }) => Math.min(earliest, called), Infinity);
  const subject = some.find((one) => isOk(one) && one.returned < firstCall);
  if (subject === undefined) return undefined;
  const why = initial === 'held' ? 'it was held and no release had started by then' : 'no acquire had started by then';
  return {
    kind: 'wrong-lock-state',
    sentence: `Process ${subject.process} ${phrase(subject, 'past', { words })}, although ${why}.`,
    operations: [subject],
    subject,
  };
}

/**
 * Detects two acquires or two releases in a row: two operations in `some` that ran one after the other, with no
 * opposite operation from `others` that can have taken effect between them.
 */
function findRepeated(
  some: readonly Operation[],
  others: readonly Operation[],
  did: string,
  needed: string,
  words: Words,
  suspected: Suspected,
): DirectViolation | undefined {
  const succeeded = some.filter(isOk);
  const byReturn = succeeded.toSorted((one, other) => one.returned - other.returned);
  let last = 0;
  for (const subject of succeeded.toSorted((one, other) => one.called - other.called)) {
    while (last < byReturn.length && (byReturn[last] as Operation).returned < subject.called) last++;
    const before = byReturn[last - 1];
    if (before === undefined || !suspected(subject) || others.some((one) => mayComeBetween(one, before, subject)))
      continue;
    const later = describeGap(before.completedAt, subject.invokedAt, 'after');
    const who = before.process === subject.process ? 'it' : `process ${before.process}`;
    const sentence = `Process ${subject.process} ${phrase(subject, 'past', { words })}, ${later} ${who} had ${did}, and no ${needed} can have taken effect in between.`;
    return { kind: 'wrong-lock-state', sentence, operations: [before, subject], subject };
  }
  return undefined;
}

/**
 * Detects too many successful calls of `f`. Acquires and releases must alternate, so the successful calls of `f` may
 * exceed the invocations of the opposite function by at most `lead`. Unlike `findRepeated`, this rule also works when
 * many calls overlap.
 */
function findSurplus(
  history: readonly Operation[],
  f: 'acquire' | 'release',
  lead: number,
  words: Words,
  suspected: Suspected,
): DirectViolation | undefined {
  const done = history
    .filter((one) => one.f === f && isOk(one) && !isRefusedAcquire(one))
    .toSorted((one, other) => one.returned - other.returned);
  const others = history.filter((one) => one.f !== f).toSorted((one, other) => one.called - other.called);
  // The operations that failed or were refused. Until such an operation returns, it is counted as if it might take
  // effect.
  const idle = others
    .filter((one) => !mayHaveHappened(one) || isRefusedAcquire(one))
    .toSorted((one, other) => one.returned - other.returned);
  let invoked = 0;
  let dropped = 0;
  for (const [index, subject] of done.entries()) {
    while ((others[invoked]?.called ?? Infinity) <= subject.returned) invoked++;
    while ((idle[dropped]?.returned ?? Infinity) < subject.returned) dropped++;
    const possible = invoked - dropped;
    if (index + 1 - possible <= lead) continue;
    if (index === 0 || !suspected(subject)) return undefined;
    const holder = f === 'acquire' ? findHolder(done.slice(0, index), others.slice(0, invoked), subject) : undefined;
    const held = holder === undefined ? '' : `, although process ${holder.process} had acquired it and not released it`;
    const opposite = f === 'acquire' ? 'release' : 'acquire';
    const sentence = `Process ${subject.process} ${phrase(subject, 'past', { words })}${held}: by then ${pluralize(index + 1, f)} had succeeded, and at most ${pluralize(possible, opposite)} can have taken effect.`;
    return {
      kind: 'wrong-lock-state',
      sentence,
      operations: [holder ?? (done[index - 1] as Operation), subject],
      subject,
    };
  }
  return undefined;
}

/**
 * Returns the acquire that holds the lock, which is the acquire whose process has not invoked a release since. Returns
 * undefined unless there is exactly one such acquire and it belongs to a different process than `subject`.
 */
function findHolder(
  acquires: readonly Operation[],
  releases: readonly Operation[],
  subject: Operation,
): Operation | undefined {
  const released = new Map(releases.filter(mayHaveHappened).map(({ process, called }) => [process, called]));
  // If one process releases a lock that another acquired, several acquires remain unmatched, and the holder is unknown.
  const open = acquires.filter(({ process, called }) => (released.get(process) ?? -1) < called);
  const [holder] = open;
  return open.length === 1 && holder?.process !== subject.process ? holder : undefined;
}

/**
 * A period in which the lock is held. `until` is the call position of the first release that may end it, or Infinity if
 * there is none.
 */
interface Hold {
  readonly acquire: Operation;
  readonly until: number;
}

export function findOwnedLockViolation(
  history: readonly Operation[],
  words: Words,
  suspected: Suspected,
): DirectViolation | undefined {
  let longest: Hold | undefined;
  for (const hold of listHolds(history)) {
    const subject = hold.acquire;
    const holder = longest?.acquire;
    const areTogether =
      longest !== undefined && longest.until > subject.returned && hold.until > longest.acquire.returned;
    if (holder !== undefined && areTogether && suspected(subject)) {
      const later = describeGap(holder.completedAt, subject.completedAt, 'after');
      const who = `process ${holder.process} had ${words.deed(holder, '')}`;
      const sentence = `Process ${subject.process} ${phrase(subject, 'past', { words })}, ${later} ${who}, and no release can have taken effect by then.`;
      return { kind: 'wrong-lock-state', sentence, operations: [holder, subject], subject };
    }
    if (longest === undefined || hold.until > longest.until) longest = hold;
  }
  return undefined;
}

/** Returns the periods in which the lock was held, sorted by the return of their acquire. */
function listHolds(history: readonly Operation[]): readonly Hold[] {
  const happened = history.filter((one) => mayHaveHappened(one) && !wasRefused(one));
  const releases = groupBy(
    happened.filter(({ f }) => f === 'release'),
    ownerOf,
  );
  const holds: Hold[] = [];
  for (const [owner, acquires] of groupBy(
    happened.filter((one) => one.f === 'acquire' && isOk(one)),
    ownerOf,
  )) {
    const ends = (releases.get(owner) ?? []).toSorted(byCall);
    let next = 0;
    for (const acquire of acquires.toSorted(byCall)) {
      // Skip releases that returned before this acquire was called. They cannot release this acquire or any later one.
      while ((ends[next]?.returned ?? Infinity) < acquire.called) next++;
      holds.push({ acquire, until: ends[next]?.called ?? Infinity });
    }
  }
  return holds.toSorted((one, other) => one.acquire.returned - other.acquire.returned);
}

const ownerOf = ({ input }: Operation): ValueKey => valueKey(input);

const byCall = (one: Operation, other: Operation): number => one.called - other.called;
