/** Detects a lock with two owners at once. */
import type { Words } from '../../data-types/data-type.ts';
import { wasRefused } from '../../data-types/owned-lock.ts';
import type { Operation } from '../../history/operation.ts';
import { type ValueKey, valueKey } from '../../history/value.ts';
import { deed, gap } from '../phrases.ts';
import { type Flaw, type Suspected, groupedBy, isOk, mayHaveHappened } from './flaw.ts';

/** An acquire, and the call of the first release that may end its hold; Infinity if there is none. */
interface Hold {
  readonly acquire: Operation;
  readonly until: number;
}

export function ownedLockFlaw(history: readonly Operation[], words: Words, suspected: Suspected): Flaw | undefined {
  let longest: Hold | undefined;
  for (const hold of holdsIn(history)) {
    const subject = hold.acquire;
    const holder = longest?.acquire;
    const areTogether =
      longest !== undefined && longest.until > subject.returned && hold.until > longest.acquire.returned;
    if (holder !== undefined && areTogether && suspected(subject)) {
      const later = gap(holder.completedAt, subject.completedAt, 'after');
      const who = `process ${holder.process} had ${words.deed(holder, '')}`;
      const sentence = `Process ${subject.process} ${deed(subject, words)}, ${later} ${who}, and no release can have taken effect by then.`;
      return { sentence, operations: [holder, subject], subject };
    }
    if (longest === undefined || hold.until > longest.until) longest = hold;
  }
  return undefined;
}

/** In the order in which the acquires returned. */
function holdsIn(history: readonly Operation[]): readonly Hold[] {
  const happened = history.filter((one) => mayHaveHappened(one) && !wasRefused(one));
  const releases = groupedBy(
    happened.filter(({ f }) => f === 'release'),
    ownerOf,
  );
  const holds: Hold[] = [];
  for (const [owner, acquires] of groupedBy(
    happened.filter((one) => one.f === 'acquire' && isOk(one)),
    ownerOf,
  )) {
    const ends = (releases.get(owner) ?? []).toSorted(byCall);
    let next = 0;
    for (const acquire of acquires.toSorted(byCall)) {
      // What returned before this acquire was called ends no later hold either.
      while ((ends[next]?.returned ?? Infinity) < acquire.called) next++;
      holds.push({ acquire, until: ends[next]?.called ?? Infinity });
    }
  }
  return holds.toSorted((one, other) => one.acquire.returned - other.acquire.returned);
}

const ownerOf = ({ input }: Operation): ValueKey => valueKey(input);

const byCall = (one: Operation, other: Operation): number => one.called - other.called;
