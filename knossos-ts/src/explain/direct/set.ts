/**
 * Detects set violations: elements that were never added, and elements that are missing although nothing removed them.
 */
import { groupBy } from '../../grouping.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { showValue, valueKey, type ValueKey } from '../../history/value.ts';
import type { Words } from '../../data-types/data-type.ts';
import { membersSeen, presenceSeen, seenTwice, type Members } from '../../data-types/set.ts';
import { phrase } from '../../data-types/phrase.ts';
import { describeGap, describeNever, nameWithProcess } from '../phrases.ts';
import { firstReturned, isOk, mayHaveHappened, type DirectViolation, type Suspected } from './violation.ts';
import { classifyUnwritten } from '../../evidence.ts';

export function findSetViolation(
  history: readonly Operation[],
  initial: Members,
  words: Words,
  suspected: Suspected,
): DirectViolation | undefined {
  const reads = history.filter((one) => one.f === 'read' && isOk(one));
  const twice = reads.find((read) => suspected(read) && seenTwice(read) !== undefined);
  if (twice !== undefined) return describeDuplicate(twice, words);
  const about = groupBy(history, ({ f, input }) => (f === 'read' ? undefined : valueKey(input)));
  const values = new Map<ValueKey, Value>(initial.map((value) => [valueKey(value), value]));
  for (const { f, input } of history) if (f !== 'read') values.set(valueKey(input), input);
  const readsByElement = new Map<ValueKey, Operation[]>();
  for (const read of reads) {
    for (const value of membersSeen(read)) {
      const name = valueKey(value);
      const known = readsByElement.get(name);
      if (known !== undefined) known.push(read);
      else {
        readsByElement.set(name, [read]);
        values.set(name, value);
      }
    }
  }
  const started = new Set(initial.map(valueKey));
  for (const [name, value] of values) {
    const operations = about.get(name) ?? [];
    const seen = readsByElement.get(name) ?? [];
    const element = {
      value,
      adds: operations.filter((one) => one.f === 'add' && mayHaveHappened(one) && one.output !== false),
      removes: operations.filter((one) => one.f === 'remove' && mayHaveHappened(one) && one.output !== false),
      failed: operations.filter((one) => one.f === 'add' && !mayHaveHappened(one)),
      present: [...operations.filter((one) => presenceSeen(one) === true), ...seen],
      absent: [...operations.filter((one) => presenceSeen(one) === false), ...without(seen, reads)],
      isInitial: started.has(name),
    };
    const violation = findUnexplained(element, words, suspected) ?? findMissing(element, words, suspected);
    if (violation !== undefined) return violation;
  }
  return undefined;
}

/**
 * Returns `all` without the operations in `some`, which must be a subsequence of `all`. This is the slowest step when
 * reads are long, so it avoids the overhead of a hash table.
 */
function without(some: readonly Operation[], all: readonly Operation[]): readonly Operation[] {
  let next = 0;
  return all.filter((one) => {
    if (one !== some[next]) return true;
    next++;
    return false;
  });
}

function describeDuplicate(subject: Operation, words: Words): DirectViolation {
  const shown = showValue(seenTwice(subject) ?? null);
  const seen = phrase({ ...subject, output: null }, 'past', { words }).replace('{}', showValue(subject.output));
  const sentence = `Process ${subject.process} ${seen}, which contains ${shown} more than once; a set holds each element once.`;
  return { kind: 'duplicate', sentence, operations: [subject], subject };
}

interface Element {
  readonly value: Value;
  readonly adds: readonly Operation[];
  readonly removes: readonly Operation[];
  readonly failed: readonly Operation[];
  /** The operations that found the element in the set. */
  readonly present: readonly Operation[];
  /** The operations that found the element missing. */
  readonly absent: readonly Operation[];
  readonly isInitial: boolean;
}

function findUnexplained(
  { value, adds, failed, present, isInitial }: Element,
  words: Words,
  suspected: Suspected,
): DirectViolation | undefined {
  if (isInitial) return undefined;
  const subject = present.find(
    (one) => suspected(one) && !adds.some((add) => add !== one && add.called <= one.returned),
  );
  if (subject === undefined) return undefined;
  const [early] = adds.filter((add) => add !== subject);
  const idle = failed.find(({ called }) => called <= subject.returned);
  const why =
    early !== undefined
      ? `, ${describeGap(subject.completedAt, early.invokedAt, 'before')} ${nameWithProcess(early, words)} started`
      : idle !== undefined
        ? `, although ${nameWithProcess(idle, words)} definitely failed and nothing else ever added ${showValue(value)} there`
        : `, but nothing ${subject.f === 'add' ? 'else ' : ''}${describeNever('added', value, failed)}`;
  const sentence = `Process ${subject.process} ${phrase(subject, 'past', { words })}${why}.`;
  return {
    kind: classifyUnwritten(early, idle),
    sentence,
    operations: early === undefined ? [subject] : [subject, early],
    subject,
  };
}

/** Detects an element that went missing before any remove was called. */
function findMissing(
  { value, adds, removes, present, absent }: Element,
  words: Words,
  suspected: Suspected,
): DirectViolation | undefined {
  const added = firstReturned(adds.filter(isOk));
  const seen = firstReturned(present);
  for (const subject of absent.filter(suspected)) {
    if (removes.some(({ called }) => called <= subject.returned)) continue;
    const wasAdded = added !== undefined && added !== subject && added.returned < subject.called;
    const observer = wasAdded ? added : seen;
    if (observer === undefined || observer.returned >= subject.called) continue;
    const shown = showValue(value);
    const who = `Process ${subject.process} ${phrase(subject, 'past', { words })}${subject.f === 'read' ? ` without ${shown}` : ''}`;
    const later = describeGap(observer.completedAt, subject.invokedAt, 'after');
    const earlier = wasAdded
      ? `process ${observer.process}'s add of ${shown} was acknowledged`
      : `process ${observer.process} had seen ${shown} there`;
    const sentence = `${who}, ${later} ${earlier}, and no operation that could remove it had been invoked by then.`;
    const writers = wasAdded
      ? []
      : adds.filter((add) => add.called <= observer.returned && add !== subject && add !== observer);
    return { kind: 'stale-read', sentence, operations: [...writers.slice(0, 1), observer, subject], subject };
  }
  return undefined;
}
