/**
 * Detects a get that misses an acknowledged append, or whose result does not extend the result of an earlier get.
 * Either is a violation only if no put can have replaced the string in between.
 */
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
  const puts = history.filter((one) => one.f === 'put' && mayHaveHappened(one));
  const appends = history.filter((one) => one.f === 'append' && isOk(one));
  const gets = history.filter((one) => one.f === 'get' && isOk(one));
  for (const subject of gets.filter(suspected)) {
    const seen = asString(subject.output);
    // The position by which all puts that may precede `subject` have returned. No put can take effect between this
    // position and `subject`.
    const settled = Math.max(
      ...puts.filter(({ called }) => called <= subject.returned).map(({ returned }) => returned),
    );
    const precedes = (other: Operation): boolean => other.returned < subject.called && other.called > settled;
    const lost = appends.find((append) => !seen.includes(asString(append.input)) && precedes(append));
    const longer = lost ?? gets.find((get) => !seen.startsWith(asString(get.output)) && precedes(get));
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

const asString = (value: Operation['input']): string => (typeof value === 'string' ? value : '');
