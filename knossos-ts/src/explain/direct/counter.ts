/** Detects an observed count that is higher or lower than the adds so far can explain. */
import { findFirstIndex } from '../../binary-search.ts';
import type { Operation } from '../../history/operation.ts';
import { amountOf, countSeen, sum, type Count } from '../../data-types/counter.ts';
import type { Words } from '../../data-types/data-type.ts';
import { phrase } from '../../data-types/phrase.ts';
import { mayHaveHappened, type DirectViolation, type Suspected } from './violation.ts';

interface Change {
  /**
   * The history position of the add's call or return. After its call, the add may be included in the count. After its
   * return, it must be included.
   */
  readonly at: number;
  readonly amount: Count;
}

/**
 * Checks each observed count against an upper and a lower bound. The upper bound includes the positive adds that had
 * started and the negative adds that had finished. The lower bound includes the negative adds that had started and the
 * positive adds that had finished.
 */
export function findCounterViolation(
  history: readonly Operation[],
  initial: Count,
  words: Words,
  suspected: Suspected,
): DirectViolation | undefined {
  const adds = history.filter((one) => one.f === 'add' && mayHaveHappened(one));
  const called = prefixSums(
    adds.map((one) => ({ at: one.called, amount: amountOf(one) })),
    true,
  );
  const finished = prefixSums(
    adds.map((one) => ({ at: one.returned, amount: amountOf(one) })),
    false,
  );
  for (const subject of history.filter(suspected)) {
    const seen = mayHaveHappened(subject) ? countSeen(subject) : undefined;
    if (seen === undefined) continue;
    const max = sum(initial, sum(called.up(subject.returned), finished.down(subject.called)));
    const min = sum(initial, sum(called.down(subject.returned), finished.up(subject.called)));
    if (seen <= max && seen >= min) continue;
    const bound = seen > max ? `cannot have been more than ${max}` : `cannot have been less than ${min}`;
    const sentence = `Process ${subject.process} ${phrase(subject, 'past', { words })}, although the count ${bound} at that time.`;
    const others = adds.filter((one) => one !== subject && one.called <= subject.returned);
    return { kind: 'wrong-total', sentence, operations: [...needed(others, subject, seen > max), subject], subject };
  }
  return undefined;
}

/**
 * Selects the adds to show in the proof. Keeps all adds if there are only a few, or if any is negative. Otherwise the
 * proof needs no adds for a count that is too high, and only the finished adds for a count that is too low.
 */
function needed(adds: readonly Operation[], subject: Operation, isTooHigh: boolean): readonly Operation[] {
  if (adds.length <= maxUnreduced || adds.some((one) => amountOf(one) < 0)) return adds;
  return isTooHigh ? [] : adds.filter(({ returned }) => returned < subject.called);
}

const maxUnreduced = 11;

interface PrefixSums {
  readonly up: (position: number) => Count;
  readonly down: (position: number) => Count;
}

/**
 * Builds prefix sums of the positive changes (`up`) and the negative changes (`down`). If `isInclusive` is set, a sum
 * includes the changes at the queried position.
 */
function prefixSums(changes: readonly Change[], isInclusive: boolean): PrefixSums {
  const sorted = changes.toSorted((one, other) => one.at - other.at);
  const sums: { readonly at: number; readonly up: Count; readonly down: Count }[] = [];
  let up: Count = 0;
  let down: Count = 0;
  for (const { at, amount } of sorted) {
    if (amount > 0) up = sum(up, amount);
    else down = sum(down, amount);
    sums.push({ at, up, down });
  }
  const isAfter = ({ at }: Change, position: number): boolean => (isInclusive ? at > position : at >= position);
  const before = (position: number): (typeof sums)[number] | undefined =>
    sums[findFirstIndex(sorted.length, (index) => isAfter(sorted[index] as Change, position)) - 1];
  return { up: (position) => before(position)?.up ?? 0, down: (position) => before(position)?.down ?? 0 };
}
