/**
 * Guesses a legal order for a queue in which each value is enqueued once. Engines verify the guess against the data
 * type, so a wrong guess never causes a wrong verdict.
 *
 * Each dequeue that found the queue empty is placed at the earliest moment when the queue can be empty. These moments
 * divide the history into segments. Each value is assigned to the first segment in which it can be dequeued.
 *
 * Within a segment, value a must precede value b if a's enqueue returned before b's enqueue was called, or if the same
 * holds for their dequeues. The guess repeatedly picks a value that has no remaining predecessor. This succeeds unless
 * two values must each precede the other (Henzinger, Sezgin & Vafeiadis, "Aspect-oriented linearizability proofs",
 * 2013).
 */
import { findFirstIndex } from '../binary-search.ts';
import type { Operation, Value } from '../history/operation.ts';
import { valueKey, type ValueKey } from '../history/value.ts';
import { EmptyMoments, passagesOf, type Inflow, type Passage, type Passages } from './queue-passages.ts';

/**
 * Returns the guessed order. `isOrdered` is true for a FIFO queue. Returns undefined if a value repeats, if a dequeued
 * value was never enqueued, or if the constraints on the order contradict each other.
 */
export function queueOrder(
  operations: readonly Operation[],
  initial: readonly Value[],
  isOrdered: boolean,
): readonly Operation[] | undefined {
  const inflows = inflowsOf(operations, initial);
  if (inflows === undefined) return undefined;
  const takers = operations.filter(({ f, type }) => f === 'dequeue' && type !== 'ok');
  const passages = passagesOf(inflows, takers);
  const empties = operations.filter(({ f, type, output }) => f === 'dequeue' && type === 'ok' && output === null);
  const schedule = new Schedule(isOrdered);
  for (const { passing, from, found } of splitIntoSegments(passages, empties)) {
    if (from === Infinity) return undefined;
    const sequence = isOrdered ? orderPassages(passing) : passing;
    if (sequence === undefined) return undefined;
    schedule.add(found, sequence, from);
  }
  return schedule.inOrder();
}

/**
 * Replays an order in linear time, whereas `step` copies the queue for every operation. Returns true only if the order
 * is legal. If a value repeats, it may return false for a legal order.
 */
export function isQueueOrder(order: readonly Operation[], initial: readonly Value[], isOrdered: boolean): boolean {
  const returned = new Set(order.filter(({ f }) => f === 'dequeue').map(({ output }) => valueKey(output)));
  const queued = new Set<ValueKey>();
  // The enqueued values, oldest first. An indeterminate dequeue is assumed to take `line[first]`. For an unordered
  // queue, the list holds only the values that no dequeue in the history returned.
  const line: ValueKey[] = [];
  let first = 0;
  const enqueue = (value: Value): boolean => {
    const name = valueKey(value);
    if (queued.has(name)) return false;
    queued.add(name);
    if (isOrdered || !returned.has(name)) line.push(name);
    return true;
  };
  const apply = ({ f, type, input, output }: Operation): boolean => {
    if (f === 'enqueue') return enqueue(input);
    if (type !== 'ok') return queued.size === 0 || (first < line.length && queued.delete(line[first++] as ValueKey));
    if (output === null) return queued.size === 0;
    return (!isOrdered || line[first++] === valueKey(output)) && queued.delete(valueKey(output));
  };
  return initial.every(enqueue) && order.every(apply);
}

function inflowsOf(operations: readonly Operation[], initial: readonly Value[]): readonly Inflow[] | undefined {
  const dequeues = new Map<ValueKey, Operation>();
  for (const operation of operations) {
    if (operation.f !== 'dequeue' || operation.type !== 'ok' || operation.output === null) continue;
    const name = valueKey(operation.output);
    if (dequeues.has(name)) return undefined;
    dequeues.set(name, operation);
  }
  const known = new Set<ValueKey>();
  const inflow = (value: Value, enqueue: Operation | undefined): Inflow => {
    known.add(valueKey(value));
    return { value, enqueue, dequeue: dequeues.get(valueKey(value)) };
  };
  const inflows = [
    ...initial.map((value) => inflow(value, undefined)),
    ...operations.filter(({ f }) => f === 'enqueue').map((enqueue) => inflow(enqueue.input, enqueue)),
  ];
  const isOnce = known.size === inflows.length && [...dequeues.keys()].every((name) => known.has(name));
  return isOnce ? inflows : undefined;
}

interface Segment {
  /** The history position at which the segment starts. The queue is empty at this position. */
  readonly from: number;
  /** The dequeues that found the queue empty at `from`. */
  readonly found: Operation[];
  /** The values that are enqueued and dequeued within the segment. */
  readonly passing: Passage[];
}

function splitIntoSegments(passages: Passages, empties: readonly Operation[]): readonly Segment[] {
  const segments: Segment[] = [{ from: -Infinity, found: [], passing: [] }];
  const moments = new EmptyMoments(passages);
  for (const empty of empties.toSorted((one, other) => one.called - other.called)) {
    const from = moments.from(empty.called);
    const last = segments.at(-1) as Segment;
    if (last.from === from) last.found.push(empty);
    else segments.push({ from, found: [empty], passing: [] });
  }
  let segment = 0;
  for (const passage of passages.all.toSorted((one, other) => one.outCalled - other.outCalled)) {
    while ((segments[segment + 1]?.from ?? Infinity) < passage.outCalled) segment++;
    (segments[segment] as Segment).passing.push(passage);
  }
  return segments;
}

const inReturned = (passage: Passage): number => Math.min(passage.inReturned, passage.outReturned);

function orderPassages(passages: readonly Passage[]): readonly Passage[] | undefined {
  const byCall = passages.toSorted((one, other) => one.inCalled - other.inCalled);
  const ins = passages.toSorted((one, other) => inReturned(one) - inReturned(other));
  const outs = passages.toSorted((one, other) => one.outReturned - other.outReturned);
  const taken = new Set<Passage>();
  /** The values that can be enqueued next, sorted so that the value whose dequeue was called first is at the end. */
  const open: Passage[] = [];
  const sequence: Passage[] = [];
  let called = 0;
  let firstIn = 0;
  let firstOut = 0;
  while (sequence.length < passages.length) {
    while (taken.has(ins[firstIn] as Passage)) firstIn++;
    while (taken.has(outs[firstOut] as Passage)) firstOut++;
    const until = inReturned(ins[firstIn] as Passage);
    for (; called < byCall.length && (byCall[called] as Passage).inCalled <= until; called++) {
      insert(open, byCall[called] as Passage);
    }
    const next = open.pop();
    if (next === undefined || next.outCalled > (outs[firstOut] as Passage).outReturned) return undefined;
    taken.add(next);
    sequence.push(next);
  }
  return sequence;
}

/** Inserts a passage into `open`, which is sorted by `outCalled` in descending order. */
function insert(open: Passage[], passage: Passage): void {
  const index = findFirstIndex(open.length, (at) => (open[at] as Passage).outCalled <= passage.outCalled);
  open.splice(index, 0, passage);
}

/** Places each operation as early as its call and its predecessors allow. */
class Schedule {
  readonly #isOrdered: boolean;
  readonly #entries: { readonly operation: Operation; readonly at: number; readonly rank: number }[] = [];
  #rank = 0;

  constructor(isOrdered: boolean) {
    this.#isOrdered = isOrdered;
  }

  /**
   * Adds a segment that starts with an empty queue at position `from`. `found` holds the dequeues that found the queue
   * empty there. `sequence` holds the values that were then enqueued and dequeued.
   */
  add(found: readonly Operation[], sequence: readonly Passage[], from: number): void {
    for (const empty of found) this.#put(empty, from);
    let lastIn = from;
    let lastOut = from;
    for (const { enqueue, dequeue, inCalled, outCalled } of sequence) {
      lastIn = Math.max(this.#isOrdered ? lastIn : from, inCalled);
      if (enqueue !== undefined) this.#put(enqueue, lastIn);
      if (dequeue === undefined) continue;
      lastOut = Math.max(this.#isOrdered ? lastOut : from, outCalled, lastIn);
      this.#put(dequeue, lastOut);
    }
  }

  inOrder(): readonly Operation[] {
    return this.#entries
      .toSorted((one, other) => one.at - other.at || one.rank - other.rank)
      .map(({ operation }) => operation);
  }

  #put(operation: Operation, at: number): void {
    this.#entries.push({ operation, at, rank: this.#rank++ });
  }
}
