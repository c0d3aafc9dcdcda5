/**
 * Detects set violations: elements that were never added, and elements that are missing although nothing removed them.
 */
import type { Operation, Value } from '../../history/operation.ts';
import { showValue, valueKey, type ValueKey } from '../../history/value.ts';
import type { Words } from '../../data-types/data-type.ts';
import { membersSeen, presenceSeen, seenTwice, type Members } from '../../data-types/set.ts';
import { deed, gap, never, whose } from '../phrases.ts';
import { first, groupedBy, isOk, mayHaveHappened, type Flaw, type Suspected } from './flaw.ts';

export function setFlaw(
  history: readonly Operation[],
  initial: Members,
  words: Words,
  suspected: Suspected,
): Flaw | undefined {
  const reads = history.filter((one) => one.f === 'read' && isOk(one));
  const twice = reads.find((read) => suspected(read) && seenTwice(read) !== undefined);
  if (twice !== undefined) return repeated(twice, words);
  const about = groupedBy(history, ({ f, input }) => (f === 'read' ? undefined : valueKey(input)));
  const values = new Map<ValueKey, Value>(initial.map((value) => [valueKey(value), value]));
  for (const { f, input } of history) if (f !== 'read') values.set(valueKey(input), input);
  const holders = new Map<ValueKey, Operation[]>();
  for (const read of reads) {
    for (const value of membersSeen(read)) {
      const name = valueKey(value);
      const known = holders.get(name);
      if (known !== undefined) known.push(read);
      else {
        holders.set(name, [read]);
        values.set(name, value);
      }
    }
  }
  const started = new Set(initial.map(valueKey));
  for (const [name, value] of values) {
    const operations = about.get(name) ?? [];
    const seen = holders.get(name) ?? [];
    const element = {
      value,
      adds: operations.filter((one) => one.f === 'add' && mayHaveHappened(one) && one.output !== false),
      removes: operations.filter((one) => one.f === 'remove' && mayHaveHappened(one) && one.output !== false),
      failed: operations.filter((one) => one.f === 'add' && !mayHaveHappened(one)),
      present: [...operations.filter((one) => presenceSeen(one) === true), ...seen],
      absent: [...operations.filter((one) => presenceSeen(one) === false), ...without(seen, reads)],
      isInitial: started.has(name),
    };
    const flaw = outOfNothing(element, words, suspected) ?? missing(element, words, suspected);
    if (flaw !== undefined) return flaw;
  }
  return undefined;
}

/** `some`: part of `all`, in the same order. Without a hash table, because long reads make this the slowest step. */
function without(some: readonly Operation[], all: readonly Operation[]): readonly Operation[] {
  let next = 0;
  return all.filter((one) => {
    if (one !== some[next]) return true;
    next++;
    return false;
  });
}

function repeated(subject: Operation, words: Words): Flaw {
  const shown = showValue(seenTwice(subject) ?? null);
  const seen = deed({ ...subject, output: null }, words).replace('{}', showValue(subject.output));
  const sentence = `Process ${subject.process} ${seen}, which contains ${shown} more than once; a set holds each element once.`;
  return { sentence, operations: [subject], subject };
}

interface Element {
  readonly value: Value;
  readonly adds: readonly Operation[];
  readonly removes: readonly Operation[];
  readonly failed: readonly Operation[];
  /** The operations that saw the element, and those that saw its absence. */
  readonly present: readonly Operation[];
  readonly absent: readonly Operation[];
  readonly isInitial: boolean;
}

function outOfNothing(
  { value, adds, failed, present, isInitial }: Element,
  words: Words,
  suspected: Suspected,
): Flaw | undefined {
  if (isInitial) return undefined;
  const subject = present.find(
    (one) => suspected(one) && !adds.some((add) => add !== one && add.called <= one.returned),
  );
  if (subject === undefined) return undefined;
  const [early] = adds.filter((add) => add !== subject);
  const idle = failed.find(({ called }) => called <= subject.returned);
  const why =
    early !== undefined
      ? `, ${gap(subject.completedAt, early.invokedAt, 'before')} ${whose(early, words)} started`
      : idle !== undefined
        ? `, although ${whose(idle, words)} definitely failed and nothing else ever added ${showValue(value)} there`
        : `, but nothing ${subject.f === 'add' ? 'else ' : ''}${never('added', value, failed)}`;
  const sentence = `Process ${subject.process} ${deed(subject, words)}${why}.`;
  return { sentence, operations: early === undefined ? [subject] : [subject, early], subject };
}

/** No operation that could remove the element was called before the one that missed it returned. */
function missing(
  { value, adds, removes, present, absent }: Element,
  words: Words,
  suspected: Suspected,
): Flaw | undefined {
  const added = first(adds.filter(isOk));
  const seen = first(present);
  for (const subject of absent.filter(suspected)) {
    if (removes.some(({ called }) => called <= subject.returned)) continue;
    const wasAdded = added !== undefined && added !== subject && added.returned < subject.called;
    const knower = wasAdded ? added : seen;
    if (knower === undefined || knower.returned >= subject.called) continue;
    const shown = showValue(value);
    const who = `Process ${subject.process} ${deed(subject, words)}${subject.f === 'read' ? ` without ${shown}` : ''}`;
    const later = gap(knower.completedAt, subject.invokedAt, 'after');
    const earlier = wasAdded
      ? `process ${knower.process}'s add of ${shown} was acknowledged`
      : `process ${knower.process} had seen ${shown} there`;
    const sentence = `${who}, ${later} ${earlier}, and no operation that could remove it had been invoked by then.`;
    const makers = wasAdded
      ? []
      : adds.filter((add) => add.called <= knower.returned && add !== subject && add !== knower);
    return { sentence, operations: [...makers.slice(0, 1), knower, subject], subject };
  }
  return undefined;
}
