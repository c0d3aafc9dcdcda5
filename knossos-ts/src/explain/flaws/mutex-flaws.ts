/**
 * Detects a lock that was acquired or released twice in a row: no operation can have come in between, or the numbers of
 * acquires and releases do not match.
 */
import type { Operation } from '../../history/operation.ts';
import type { Words } from '../../data-types/data-type.ts';
import { wasTurnedAway, type Lock } from '../../data-types/mutex.ts';
import { deed, gap } from '../phrases.ts';
import { counted } from '../words.ts';
import { isOk, mayComeBetween, mayHaveHappened, type Flaw, type Suspected } from './flaw.ts';

export function mutexFlaw(
  history: readonly Operation[],
  initial: Lock,
  words: Words,
  suspected: Suspected,
): Flaw | undefined {
  const acquires = history.filter((one) => one.f === 'acquire' && mayHaveHappened(one) && !wasTurnedAway(one));
  const releases = history.filter((one) => one.f === 'release' && mayHaveHappened(one));
  return (
    unprepared(
      (initial === 'held' ? acquires : releases).filter(suspected),
      initial === 'held' ? releases : acquires,
      initial,
      words,
    ) ??
    twice(acquires, releases, 'acquired it', 'release', words, suspected) ??
    twice(releases, acquires, 'released it', 'acquire', words, suspected) ??
    surplus(history, 'acquire', initial === 'free' ? 1 : 0, words, suspected) ??
    surplus(history, 'release', initial === 'held' ? 1 : 0, words, suspected)
  );
}

/** The first operation of its kind, if nothing that makes it possible had begun. */
function unprepared(
  some: readonly Operation[],
  others: readonly Operation[],
  initial: Lock,
  words: Words,
): Flaw | undefined {
  const begun = others.reduce((earliest, { called }) => Math.min(earliest, called), Infinity);
  const subject = some.find((one) => isOk(one) && one.returned < begun);
  if (subject === undefined) return undefined;
  const why = initial === 'held' ? 'it was held and no release had started by then' : 'no acquire had started by then';
  return {
    sentence: `Process ${subject.process} ${deed(subject, words)}, although ${why}.`,
    operations: [subject],
    subject,
  };
}

/** One returned before the next was called, and none of the others can have come between them. */
function twice(
  some: readonly Operation[],
  others: readonly Operation[],
  did: string,
  needed: string,
  words: Words,
  suspected: Suspected,
): Flaw | undefined {
  const sure = some.filter(isOk);
  const over = sure.toSorted((one, other) => one.returned - other.returned);
  let last = 0;
  for (const subject of sure.toSorted((one, other) => one.called - other.called)) {
    while (last < over.length && (over[last] as Operation).returned < subject.called) last++;
    const before = over[last - 1];
    if (before === undefined || !suspected(subject) || others.some((one) => mayComeBetween(one, before, subject)))
      continue;
    const later = gap(before.completedAt, subject.invokedAt, 'after');
    const who = before.process === subject.process ? 'it' : `process ${before.process}`;
    const sentence = `Process ${subject.process} ${deed(subject, words)}, ${later} ${who} had ${did}, and no ${needed} can have taken effect in between.`;
    return { sentence, operations: [before, subject], subject };
  }
  return undefined;
}

/**
 * Acquires and releases alternate, so those of kind `f` that have succeeded may outnumber the others that have been
 * invoked by at most `lead`. This finds the violation under contention, where calls overlap.
 */
function surplus(
  history: readonly Operation[],
  f: 'acquire' | 'release',
  lead: number,
  words: Words,
  suspected: Suspected,
): Flaw | undefined {
  const done = history
    .filter((one) => one.f === f && isOk(one) && !wasTurnedAway(one))
    .toSorted((one, other) => one.returned - other.returned);
  const others = history.filter((one) => one.f !== f).toSorted((one, other) => one.called - other.called);
  // An operation without effect counts until that is known.
  const idle = others
    .filter((one) => !mayHaveHappened(one) || wasTurnedAway(one))
    .toSorted((one, other) => one.returned - other.returned);
  let [invoked, dropped] = [0, 0];
  for (const [place, subject] of done.entries()) {
    while ((others[invoked]?.called ?? Infinity) <= subject.returned) invoked++;
    while ((idle[dropped]?.returned ?? Infinity) < subject.returned) dropped++;
    const possible = invoked - dropped;
    if (place + 1 - possible <= lead) continue;
    if (place === 0 || !suspected(subject)) return undefined;
    const holder = f === 'acquire' ? holderAmong(done.slice(0, place), others.slice(0, invoked), subject) : undefined;
    const held = holder === undefined ? '' : `, although process ${holder.process} had acquired it and not released it`;
    const opposite = f === 'acquire' ? 'release' : 'acquire';
    const sentence = `Process ${subject.process} ${deed(subject, words)}${held}: by then ${counted(place + 1, f)} had succeeded, and at most ${counted(possible, opposite)} can have taken effect.`;
    return { sentence, operations: [holder ?? (done[place - 1] as Operation), subject], subject };
  }
  return undefined;
}

/** The only acquire whose process has invoked no release since, if that is not the process of `subject`. */
function holderAmong(
  acquires: readonly Operation[],
  releases: readonly Operation[],
  subject: Operation,
): Operation | undefined {
  const released = new Map(releases.filter(mayHaveHappened).map(({ process, called }) => [process, called]));
  // If processes release for each other, the history does not say whose acquire is still in effect.
  const open = acquires.filter(({ process, called }) => (released.get(process) ?? -1) < called);
  const [holder] = open;
  return open.length === 1 && holder?.process !== subject.process ? holder : undefined;
}
