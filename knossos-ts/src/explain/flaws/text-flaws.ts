/** Detects a growing string that lost an append, or became shorter, although no put can have changed it. */
import type { Operation } from '../../history/operation.ts';
import type { Words } from '../../data-types/data-type.ts';
import { deed, gap } from '../phrases.ts';
import { isOk, mayHaveHappened, type Flaw, type Suspected } from './flaw.ts';

/** Above this number of operations, comparing all pairs would take more than some tens of milliseconds. */
const most = 2_000;

export function textFlaw(history: readonly Operation[], words: Words, suspected: Suspected): Flaw | undefined {
  if (history.length > most) return undefined;
  const puts = history.filter((one) => one.f === 'put' && mayHaveHappened(one));
  const appends = history.filter((one) => one.f === 'append' && isOk(one));
  const gets = history.filter((one) => one.f === 'get' && isOk(one));
  for (const subject of gets.filter(suspected)) {
    const seen = textOf(subject.output);
    // Puts that may have come before the subject were over by then.
    const settled = Math.max(
      ...puts.filter(({ called }) => called <= subject.returned).map(({ returned }) => returned),
    );
    const isOver = (other: Operation): boolean => other.returned < subject.called && other.called > settled;
    const lost = appends.find((append) => !seen.includes(textOf(append.input)) && isOver(append));
    const longer = lost ?? gets.find((get) => !seen.startsWith(textOf(get.output)) && isOver(get));
    if (longer === undefined) continue;
    const later = gap(longer.completedAt, subject.invokedAt, 'after');
    const knower = longer.process === subject.process ? 'it' : `process ${longer.process}`;
    const knowledge =
      lost === undefined
        ? `${knower} had ${words.deed(longer, '')}`
        : `process ${lost.process}'s append of ${JSON.stringify(textOf(lost.input))} was acknowledged`;
    const sentence = `Process ${subject.process} ${deed(subject, words)}, ${later} ${knowledge}, and no put can have taken effect in between.`;
    return { sentence, operations: [longer, subject], subject };
  }
  return undefined;
}

const textOf = (value: Operation['input']): string => (typeof value === 'string' ? value : '');
