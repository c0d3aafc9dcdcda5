/** Detects a counter value that no subset of the adds can have produced by then. */
import type { Operation } from '../../history/operation.ts';
import { amountOf, countSeen, sum, type Count } from '../../data-types/counter.ts';
import type { Words } from '../../data-types/data-type.ts';
import { deed } from '../phrases.ts';
import { mayHaveHappened, type Flaw, type Suspected } from './flaw.ts';

interface Change {
  /** The earliest position at which the change may count, or the latest at which it must. */
  readonly at: number;
  readonly amount: Count;
}

/**
 * The highest possible count includes all positive adds that may have begun, and only the negative ones that had
 * finished. The lowest possible count is the reverse.
 */
export function counterFlaw(
  history: readonly Operation[],
  initial: Count,
  words: Words,
  suspected: Suspected,
): Flaw | undefined {
  const adds = history.filter((one) => one.f === 'add' && mayHaveHappened(one));
  const called = running(
    adds.map((one) => ({ at: one.called, amount: amountOf(one) })),
    true,
  );
  const over = running(
    adds.map((one) => ({ at: one.returned, amount: amountOf(one) })),
    false,
  );
  for (const subject of history.filter(suspected)) {
    const seen = mayHaveHappened(subject) ? countSeen(subject) : undefined;
    if (seen === undefined) continue;
    const most = sum(initial, sum(called.up(subject.returned), over.down(subject.called)));
    const least = sum(initial, sum(called.down(subject.returned), over.up(subject.called)));
    if (seen <= most && seen >= least) continue;
    const bound = seen > most ? `cannot have been more than ${most}` : `cannot have been less than ${least}`;
    const sentence = `Process ${subject.process} ${deed(subject, words)}, although the count ${bound} at that time.`;
    const others = adds.filter((one) => one !== subject && one.called <= subject.returned);
    return { sentence, operations: [...needed(others, subject, seen > most), subject], subject };
  }
  return undefined;
}

/**
 * The adds that the proof needs. Without negative amounts, a count that is too high is impossible even without any
 * adds, and one that is too low only needs the adds that had finished.
 */
function needed(adds: readonly Operation[], subject: Operation, isTooHigh: boolean): readonly Operation[] {
  if (adds.length <= few || adds.some((one) => amountOf(one) < 0)) return adds;
  return isTooHigh ? [] : adds.filter(({ returned }) => returned < subject.called);
}

const few = 11;

interface Running {
  readonly up: (position: number) => Count;
  readonly down: (position: number) => Count;
}

/** Running sums up to a position, inclusive or exclusive. */
function running(changes: readonly Change[], isInclusive: boolean): Running {
  const sorted = changes.toSorted((one, other) => one.at - other.at);
  const sums: { readonly at: number; readonly up: Count; readonly down: Count }[] = [];
  let [up, down]: [Count, Count] = [0, 0];
  for (const { at, amount } of sorted) {
    if (amount > 0) up = sum(up, amount);
    else down = sum(down, amount);
    sums.push({ at, up, down });
  }
  const before = (position: number): (typeof sums)[number] | undefined => {
    let [low, high] = [0, sums.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      const { at } = sums[middle] as { readonly at: number };
      if (at < position || (at === position && isInclusive)) low = middle + 1;
      else high = middle;
    }
    return sums[low - 1];
  };
  return { up: (position) => before(position)?.up ?? 0, down: (position) => before(position)?.down ?? 0 };
}
