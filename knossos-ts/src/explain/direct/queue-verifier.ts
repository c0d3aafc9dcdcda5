/**
 * Verifies a proof of a queue violation that is too large for brute force. It shares no code with queue.ts, which finds
 * the proofs. It applies three rules, the last two only to values that were enqueued once:
 *
 * - A value cannot be dequeued more often than it has been enqueued.
 * - If value A was in the queue before the enqueue of value B started, A must leave first. So a dequeue that returned A
 *   must have started before B's dequeue returned. If no dequeue returned A, an indeterminate dequeue must have removed
 *   it, and each indeterminate dequeue removes at most one value.
 * - If a dequeue found the queue empty, the queue must have been empty at some moment during that call. A moment is
 *   ruled out if a value has definitely been enqueued and the dequeue that returned it has not started. A moment is
 *   also ruled out if the enqueued values that no dequeue returned outnumber the indeterminate dequeues that have
 *   started.
 *
 * The last rule needs to test only a few moments. A value is definitely in the queue only after its enqueue returns,
 * and may leave as soon as a dequeue is called. So the earliest moment at which the queue can be empty is the call of
 * the offending operation or of another dequeue.
 */
import type { Operation, Value } from '../../history/operation.ts';
import { valueKey, type ValueKey } from '../../history/value.ts';
import { queueWords } from '../../data-types/fifo-queue.ts';
import type { DataType } from '../../data-types/data-type.ts';
import { isOk, mayHaveHappened } from './violation.ts';

/** The history of one value in the proof. */
interface ValueHistory {
  /** The enqueues that may have taken effect. */
  readonly enqueues: Operation[];
  readonly dequeues: Operation[];
  /** How often the value occurs in the initial queue. */
  initially: number;
  /** The index of the value's first occurrence in the initial queue. */
  index: number;
}

/**
 * Whether the rules confirm the proof. False if they do not apply or the data type is not a queue. `history` holds all
 * operations, including those of the proof.
 */
export function isRefuted(
  dataType: DataType<unknown>,
  proof: readonly Operation[],
  subject: Operation,
  history: readonly Operation[],
): boolean {
  if (dataType.words !== queueWords || subject.f !== 'dequeue' || !isOk(subject)) return false;
  const all = new Set(history);
  if (!proof.includes(subject) || !proof.every((operation) => all.has(operation))) return false;
  const isOrdered = dataType.name === 'fifo-queue';
  const initial = (isOrdered ? dataType.init : (dataType.init as readonly Value[])[0]) as readonly Value[];
  const entries = collectValues(proof, initial, history);
  // Collect the indeterminate dequeues. Those called after the offending operation returned are irrelevant.
  const takers = history.filter(
    ({ f, type, called }) => f === 'dequeue' && type === 'info' && called <= subject.returned,
  );
  if (subject.output === null) return isNeverEmpty(subject, [...entries.values()], takers);
  const own = entries.get(valueKey(subject.output)) as ValueHistory;
  return isTooOften(own, subject) || (isOrdered && isOvertaking(own, subject, [...entries.values()], takers));
}

function collectValues(
  proof: readonly Operation[],
  initial: readonly Value[],
  history: readonly Operation[],
): ReadonlyMap<ValueKey, ValueHistory> {
  const entries = new Map<ValueKey, ValueHistory>();
  const track = (value: Value): ValueHistory => {
    const entry = entries.get(valueKey(value)) ?? { enqueues: [], dequeues: [], initially: 0, index: 0 };
    entries.set(valueKey(value), entry);
    return entry;
  };
  for (const [index, value] of initial.entries()) {
    const entry = track(value);
    if (entry.initially++ === 0) entry.index = index;
  }
  for (const operation of proof) {
    const value = transferredValue(operation);
    if (value !== null) track(value);
  }
  for (const operation of history) {
    const value = mayHaveHappened(operation) ? transferredValue(operation) : null;
    const entry = value === null ? undefined : entries.get(valueKey(value));
    (operation.f === 'enqueue' ? entry?.enqueues : entry?.dequeues)?.push(operation);
  }
  return entries;
}

/** The value that was enqueued or dequeued; null if there was none or it is unknown. */
const transferredValue = ({ f, type, input, output }: Operation): Value =>
  f === 'enqueue' ? input : f === 'dequeue' && type === 'ok' ? output : null;

function isTooOften({ enqueues, dequeues, initially }: ValueHistory, subject: Operation): boolean {
  const ins = enqueues.filter(({ called }) => called <= subject.returned).length + initially;
  return dequeues.filter(({ returned }) => returned <= subject.returned).length > ins;
}

const isOnce = ({ enqueues, dequeues, initially }: ValueHistory): boolean =>
  enqueues.length + initially === 1 && dequeues.length < 2;

/** Returns the position from which the value is definitely in the queue, judging by its enqueue alone. */
const inside = ({ enqueues: [enqueue] }: ValueHistory): number =>
  enqueue === undefined ? -Infinity : enqueue.returned;

function isOvertaking(
  own: ValueHistory,
  subject: Operation,
  entries: readonly ValueHistory[],
  takers: readonly Operation[],
): boolean {
  if (!isOnce(own)) return false;
  const [enqueue] = own.enqueues;
  const isBefore = (entry: ValueHistory): boolean =>
    enqueue === undefined ? entry.initially === 1 && entry.index < own.index : inside(entry) < enqueue.called;
  const ahead = entries.filter((entry) => entry !== own && isOnce(entry) && isBefore(entry));
  if (ahead.some(({ dequeues: [dequeue] }) => dequeue !== undefined && dequeue.called > subject.returned)) return true;
  return ahead.filter(({ dequeues }) => dequeues.length === 0).length > takers.length;
}

function isNeverEmpty(subject: Operation, entries: readonly ValueHistory[], takers: readonly Operation[]): boolean {
  const once = entries.filter(isOnce);
  const calls = takers.map(({ called }) => called).toSorted(ascending);
  const untaken = once
    .filter(({ dequeues }) => dequeues.length === 0)
    .map(inside)
    .toSorted(ascending);
  const stays = once
    .flatMap((entry) => entry.dequeues.map(({ called }) => ({ from: inside(entry), to: called })))
    .toSorted((one, other) => one.from - other.from);
  const moments = [subject.called, ...stays.map(({ to }) => to), ...calls]
    .filter((moment) => moment >= subject.called && moment <= subject.returned)
    .toSorted(ascending);
  let ins = 0;
  let outs = 0;
  let next = 0;
  let until = -Infinity;
  return moments.every((moment) => {
    for (; (untaken[ins] ?? Infinity) < moment; ins++);
    for (; (calls[outs] ?? Infinity) <= moment; outs++);
    for (; (stays[next]?.from ?? Infinity) < moment; next++) until = Math.max(until, stays[next]?.to ?? -Infinity);
    return ins > outs || until > moment;
  });
}

const ascending = (one: number, other: number): number => one - other;
