/**
 * Detects direct violations on queues, following Henzinger, Sezgin & Vafeiadis, "Aspect-oriented linearizability
 * proofs" (2013): values that were never enqueued, dequeued too often or dequeued out of order, and dequeues that
 * wrongly found the queue empty. Values that indeterminate dequeues may have removed are handled by counting (see
 * queue-passages.ts).
 */
import { foundEmpty, queueWords, type Contents } from '../../data-types/fifo-queue.ts';
import { passagesOf, type Inflow, type Passage, type Passages, EmptyMoments } from '../../data-types/queue-passages.ts';
import { groupBy } from '../../grouping.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { sameValue, showValue, valueKey, type ValueKey } from '../../history/value.ts';
import { phrase } from '../../data-types/phrase.ts';
import { describeGap, describeNever, nameWithProcess } from '../phrases.ts';
import { count, formatTimes, listed, pluralize } from '../../wording.ts';
import { isOk, mayHaveHappened, type DirectViolation, type Suspected } from './violation.ts';
import { classifyUnwritten } from '../../evidence.ts';

interface Traffic {
  readonly value: Value;
  /** The enqueues that may have taken effect. */
  readonly enqueues: readonly Operation[];
  readonly dequeues: readonly Operation[];
  readonly failed: readonly Operation[];
  /** The number of occurrences in the initial queue. */
  readonly initially: number;
}

const isDequeue = (operation: Operation): boolean =>
  operation.f === 'dequeue' && isOk(operation) && !foundEmpty(operation);

export function findQueueViolation(
  history: readonly Operation[],
  initial: Contents,
  isOrdered: boolean,
  suspected: Suspected,
): DirectViolation | undefined {
  const certain = history.filter(mayHaveHappened);
  const traffic = [...groupByValue(history, initial).values()];
  for (const one of traffic) {
    const violation = findUnexplained(one, suspected) ?? findDuplicate(one, suspected);
    if (violation !== undefined) return violation;
  }
  const indeterminate = certain.filter(({ f, type }) => f === 'dequeue' && type === 'info');
  const passages = passagesOf(listInflows(traffic, initial), indeterminate);
  const empties = certain.filter((one) => foundEmpty(one) && suspected(one));
  const violation = (isOrdered ? findReordering(passages, suspected) : undefined) ?? findFalseEmpty(passages, empties);
  // The proof may need results that arrived after the offending operation returned. For example, only a later dequeue
  // that returns a value can show that no indeterminate dequeue removed that value.
  return violation && { ...violation, needsLaterResults: true };
}

/**
 * Returns the values that definitely entered the queue exactly once. A value definitely entered if its enqueue was
 * acknowledged, a dequeue returned it, or it is an initial value. Initial values come first, in queue order.
 */
function listInflows(traffic: readonly Traffic[], initial: Contents): readonly Inflow[] {
  const byName = new Map(traffic.map((one) => [valueKey(one.value), one]));
  const there = initial.flatMap((value): Inflow[] => {
    const known = byName.get(valueKey(value));
    const isOnce = initial.filter((one) => sameValue(one, value)).length === 1 && (known?.enqueues.length ?? 0) === 0;
    return isOnce ? [{ value, enqueue: undefined, dequeue: known?.dequeues[0] }] : [];
  });
  const enqueued = traffic.flatMap(({ value, enqueues, dequeues, initially }): Inflow[] => {
    const [enqueue] = enqueues;
    const [dequeue] = dequeues;
    const isOnce = enqueue !== undefined && enqueues.length === 1 && initially === 0;
    return isOnce && (enqueue.type === 'ok' || dequeue !== undefined) ? [{ value, enqueue, dequeue }] : [];
  });
  return [...there, ...enqueued];
}

function groupByValue(history: readonly Operation[], initial: Contents): Map<ValueKey, Traffic> {
  const enqueues = groupBy(history, ({ f, input }) => (f === 'enqueue' ? valueKey(input) : undefined));
  const dequeues = groupBy(history, (one) => (isDequeue(one) ? valueKey(one.output) : undefined));
  const names = new Set([...enqueues.keys(), ...dequeues.keys()]);
  return new Map(
    [...names].map((name) => {
      const all = enqueues.get(name) ?? [];
      const taken = dequeues.get(name) ?? [];
      const value = all[0]?.input ?? taken[0]?.output ?? null;
      const initially = initial.filter((one) => sameValue(one, value)).length;
      const failed = all.filter((one) => !mayHaveHappened(one));
      return [name, { value, enqueues: all.filter(mayHaveHappened), dequeues: taken, failed, initially }];
    }),
  );
}

function findUnexplained(
  { value, enqueues, dequeues, failed, initially }: Traffic,
  suspected: Suspected,
): DirectViolation | undefined {
  if (initially > 0) return undefined;
  const subject = dequeues.find(
    (dequeue) => suspected(dequeue) && !enqueues.some(({ called }) => called <= dequeue.returned),
  );
  if (subject === undefined) return undefined;
  const who = `Process ${subject.process} ${phrase(subject, 'past', { words: queueWords })}`;
  const [early] = enqueues;
  const idle = failed.find(({ called }) => called <= subject.returned);
  const why =
    early !== undefined
      ? `, ${describeGap(subject.completedAt, early.invokedAt, 'before')} ${nameWithProcess(early, queueWords)} started`
      : idle !== undefined
        ? `, although ${nameWithProcess(idle, queueWords)} definitely failed and nothing else ever enqueued ${showValue(value)} there`
        : `, but nothing ${describeNever('enqueued', value, failed)}`;
  return {
    kind: classifyUnwritten(early, idle),
    sentence: `${who}${why}.`,
    operations: early === undefined ? [subject] : [subject, early],
    subject,
  };
}

function findDuplicate(
  { value, enqueues, dequeues, initially }: Traffic,
  suspected: Suspected,
): DirectViolation | undefined {
  const times = enqueues.length + initially;
  if (dequeues.length <= times) return undefined;
  const taken = dequeues.toSorted((one, other) => one.returned - other.returned).slice(0, times + 1);
  const subject = taken.at(-1) as Operation;
  if (!suspected(subject)) return undefined;
  const shown = showValue(value);
  const processes = [...new Set(taken.map(({ process }) => process))];
  const who =
    processes.length === 1
      ? `Process ${processes[0]} dequeued ${shown} ${formatTimes(taken.length)}`
      : taken.length === 2
        ? `Processes ${listed(processes.map(String))} both dequeued ${shown}`
        : `${shown} was dequeued ${formatTimes(taken.length)}`;
  const sentence = `${who}, although it was in the queue only ${formatTimes(times)}.`;
  return { kind: 'duplicate', sentence, operations: [...enqueues, ...taken], subject };
}

/**
 * Detects a value that was dequeued before an older value. It is enough to compare each dequeued value with one older
 * value: the last to leave among those that were definitely enqueued earlier.
 */
function findReordering({ all, untaken }: Passages, suspected: Suspected): DirectViolation | undefined {
  const late = all.filter(({ rank }) => rank < 0).toSorted((one, other) => one.inCalled - other.inCalled);
  let next = 0;
  let slowest: Passage | undefined;
  for (const fast of late) {
    for (; (all[next]?.inReturned ?? Infinity) < fast.inCalled; next++) {
      if (slowest === undefined || (all[next] as Passage).outCalled > slowest.outCalled) slowest = all[next];
    }
    if (slowest === undefined || slowest.outCalled <= fast.outReturned || !suspected(fast.dequeue as Operation))
      continue;
    const slow =
      slowest.rank < 0 ? slowest : (untaken.find(({ outCalled }) => outCalled > fast.outReturned) ?? slowest);
    return describeReordering(slow, fast, untaken);
  }
  return undefined;
}

function describeReordering(slow: Passage, fast: Passage, untaken: readonly Passage[]): DirectViolation {
  const in2 = fast.enqueue;
  const subject = fast.dequeue as Operation;
  const one = showValue(slow.value);
  const other = showValue(fast.value);
  const opening = `Process ${subject.process} ${phrase(subject, 'past', { words: queueWords })} out of order: `;
  if (slow.rank > 0) {
    const takers = takersBefore(slow.rank, untaken);
    const values = showValues(untaken.slice(0, slow.rank + 1));
    const before =
      in2 === undefined
        ? `${values} were all ahead of ${other} in the initial queue`
        : `${values} were all in the queue before ${nameWithProcess(in2, queueWords)} started`;
    const sentence = `${opening}${before}, but no dequeue returned any of them, and ${describeTakers(takers)} can have removed one before ${other} was dequeued.`;
    const enqueues = untaken.slice(0, slow.rank + 1).flatMap(({ enqueue }) => enqueue ?? []);
    return { kind: 'reordered', sentence, operations: [...enqueues, ...takers, ...toList(in2), subject], subject };
  }
  const out = slow.rank < 0 ? slow.dequeue : undefined;
  const before =
    in2 === undefined
      ? `${one} was ahead of ${other} in the initial queue`
      : slow.enqueue === undefined
        ? `${one} was in the initial queue`
        : `${nameWithProcess(slow.enqueue, queueWords)} finished before ${nameWithProcess(in2, queueWords)} started`;
  const still = out === undefined ? `${one} ${describeAbsence(slow)}` : `${one} was dequeued only after ${other}`;
  return {
    kind: 'reordered',
    sentence: `${opening}${before}, but ${still}.`,
    operations: [...toList(slow.enqueue), ...toList(in2), subject, ...toList(out)],
    subject,
  };
}

/** Detects a dequeue that found the queue empty although the queue held a value throughout the call. */
function findFalseEmpty(passages: Passages, empties: readonly Operation[]): DirectViolation | undefined {
  const moments = new EmptyMoments(passages);
  for (const subject of empties.toSorted((one, other) => one.called - other.called)) {
    if (moments.from(subject.called) <= subject.returned) continue;
    return describeFalseEmpty(subject, findCover(subject, passages), passages.untaken);
  }
  return undefined;
}

/**
 * Returns values that together cover the operation's duration: at every moment, at least one of them is definitely in
 * the queue.
 */
function findCover({ called, returned }: Operation, { all, untaken }: Passages): readonly Passage[] {
  const cover: Passage[] = [];
  const enough = untaken.find(({ outCalled }) => outCalled > returned);
  let next = 0;
  let slowest: Passage | undefined;
  for (let moment = called; moment <= returned;) {
    for (; (all[next]?.inReturned ?? Infinity) < moment; next++) {
      if (slowest === undefined || (all[next] as Passage).outCalled > slowest.outCalled) slowest = all[next];
    }
    if (slowest === undefined) break;
    // Several values that were never dequeued may stay in the queue until the call ends. Pick the oldest, because it
    // has the shortest explanation.
    cover.push(slowest.rank >= 0 && slowest.outCalled > returned ? (enough ?? slowest) : slowest);
    moment = slowest.outCalled;
  }
  return cover;
}

function describeFalseEmpty(
  subject: Operation,
  cover: readonly Passage[],
  untaken: readonly Passage[],
): DirectViolation {
  const [inside] = cover as readonly [Passage];
  const rank = Math.max(...cover.map((passage) => passage.rank));
  const who = `Process ${subject.process} ${phrase(subject, 'past', { words: queueWords })}`;
  if (cover.length > 1 || rank > 0) {
    const last = untaken[rank];
    const takers = takersBefore(rank, untaken);
    const unseen = last === undefined ? [] : untaken.slice(0, rank + 1);
    const seen = cover.filter((passage) => passage.rank < 0);
    const values = [...seen, ...unseen];
    const also =
      last === undefined
        ? ''
        : `; no dequeue returned ${seen.length > 0 ? showValues(unseen) : unseen.length > 1 ? 'any of them' : 'it'}, and ${describeTakers(takers)} can have removed a value in time`;
    // Include each value's dequeue. It shows that the value cannot have left before another value had entered the
    // queue.
    const operations = [
      ...[...seen, ...unseen].flatMap(({ enqueue, dequeue }) => [...toList(enqueue), ...toList(dequeue)]),
      subject,
    ];
    // If an indeterminate dequeue could have removed one of these values, also show the later dequeue that returned it.
    const late = operations.some(({ type, called }) => type === 'info' && called <= subject.returned)
      ? seen.map(({ dequeue }) => dequeue)
      : [];
    return {
      kind: 'stale-read',
      sentence: `${who}, although the queue was never empty during that call: it contained ${showValues(values)}${also}.`,
      operations: [...new Set(operations)].filter((one) => one.called <= subject.returned || late.includes(one)),
      subject,
    };
  }
  const out = inside.rank < 0 ? inside.dequeue : undefined;
  const still = out === undefined ? describeAbsence(inside) : 'was dequeued only later';
  const value = showValue(inside.value);
  const since =
    inside.enqueue === undefined
      ? `although ${value} was in the initial queue and`
      : `${describeGap(inside.enqueue.completedAt, subject.invokedAt, 'after')} ${nameWithProcess(inside.enqueue, queueWords)} finished, although ${value}`;
  return {
    kind: 'stale-read',
    sentence: `${who}, ${since} ${still}.`,
    operations: [...toList(inside.enqueue), subject, ...toList(out)],
    subject,
  };
}

const toList = (operation: Operation | undefined): readonly Operation[] => (operation === undefined ? [] : [operation]);

/**
 * Returns the indeterminate dequeues that are assumed to have removed the first `rank` values in `untaken`. Those
 * values must leave the queue before `untaken[rank]` can leave.
 */
const takersBefore = (rank: number, untaken: readonly Passage[]): readonly Operation[] =>
  untaken.slice(0, rank).flatMap(({ dequeue }) => toList(dequeue));

const maxShownValues = 8;

const showValues = (values: readonly Passage[]): string =>
  values.length > maxShownValues
    ? `${count(values.length)} values`
    : listed(values.map(({ value }) => showValue(value)));

const describeTakers = ({ length }: readonly Operation[]): string =>
  length === 0 ? 'no indeterminate dequeue' : `at most ${pluralize(length, 'indeterminate dequeue')}`;

/** Explains why a value that no dequeue returned is still in the queue. */
const describeAbsence = ({ dequeue }: Passage): string =>
  dequeue === undefined ? 'was never dequeued' : 'cannot have been dequeued by then';
