/**
 * Detects a get that misses an acknowledged append, or whose result does not extend the result of an earlier get.
 * Either is a violation only if no put can have replaced the string in between.
 */
import { findFirstIndex } from '../../binary-search.ts';
import type { Operation } from '../../history/operation.ts';
import type { Words } from '../../data-types/data-type.ts';
import { phrase } from '../../data-types/phrase.ts';
import { describeGap } from '../phrases.ts';
import { isOk, mayHaveHappened, type DirectViolation, type Suspected } from './violation.ts';

/**
 * The size limit for this check, in operations. For longer histories, comparing all pairs would take more than a few
 * tens of milliseconds.
 */
const maxOperations = 2_000;

export function findStringViolation(
  history: readonly Operation[],
  words: Words,
  suspected: Suspected,
): DirectViolation | undefined {
  if (history.length > maxOperations) return undefined;
  const puts = history.filter((one) => one.f === 'put' && mayHaveHappened(one)).toSorted(byCall);
  const appends = history.filter((one) => one.f === 'append' && isOk(one)).toSorted(byCall);
  const gets = history.filter((one) => one.f === 'get' && isOk(one)).toSorted(byCall);
  let latest = -Infinity;
  const latestReturns = puts.map(({ returned }) => (latest = Math.max(latest, returned)));
  for (const subject of gets.filter(suspected)) {
    const seen = asString(subject.output);
    // The position by which all puts that may precede `subject` have returned. No put can take effect between this
    // position and `subject`.
    const settled = latestReturns[countCalledBy(puts, subject.returned) - 1] ?? -Infinity;
    const findBetween = (some: readonly Operation[], isMissed: (other: Operation) => boolean): Operation | undefined =>
      some
        .slice(countCalledBy(some, settled), countCalledBy(some, subject.called))
        .find((other) => other.returned < subject.called && isMissed(other));
    const lost = findBetween(appends, ({ input }) => !seen.includes(asString(input)));
    const longer = lost ?? findBetween(gets, ({ output }) => !seen.startsWith(asString(output)));
    if (longer === undefined) continue;
    const later = describeGap(longer.completedAt, subject.invokedAt, 'after');
    const observer = longer.process === subject.process ? 'it' : `process ${longer.process}`;
    const earlier =
      lost === undefined
        ? `${observer} had ${words.deed(longer, '')}`
        : `process ${lost.process}'s append of ${JSON.stringify(asString(lost.input))} was acknowledged`;
    const sentence = `Process ${subject.process} ${phrase(subject, 'past', { words })}, ${later} ${earlier}, and no put can have taken effect in between.`;
    return { kind: 'stale-read', sentence, operations: [longer, subject], subject };
  }
  return undefined;
}

const byCall = (one: Operation, other: Operation): number => one.called - other.called;

/** `operations` must be ordered by invocation. */
const countCalledBy = (operations: readonly Operation[], position: number): number =>
  findFirstIndex(operations.length, (at) => (operations[at] as Operation).called > position);

const asString = (value: Operation['input']): string => (typeof value === 'string' ? value : '');
