/**
 * Counts the operations that were served during faults. The table of faults, the availability of a run and its row in
 * the index all take their figures from here.
 *
 * An operation is served during a fault if it succeeded and `isWithin` the fault, which is also the rule of the
 * coverage check. It is unserved if it overlapped that time, and failed, timed out or was blocked until the healing.
 * Any other operation was merely in flight at the fault's start or end, and is not counted.
 */
import type { Operation } from 'knossos-ts';
import { findFirstIndex } from '../../core/binary-search.ts';
import type { ServedOperations } from '../../report/run-report.ts';
import { type LoggedFault, isWithin, overlapsAnyFault } from './fault-log.ts';
import type { Span } from './spans.ts';
import { isWrite } from './writes.ts';

export interface ServedInRun {
  /** The counts of each fault, in the order of the faults. */
  readonly byFault: readonly ServedOperations[];
  /**
   * The counts of all faults. An operation counts once even if faults overlap, and as served if it was in any of them.
   */
  readonly total: ServedOperations;
}

/** `operations` must be sorted by invocation. */
export function countServed(faults: readonly LoggedFault[], operations: readonly Operation[]): ServedInRun {
  const all = new Map<Operation, boolean>();
  if (faults.length === 0) return { byFault: [], total: tally(all) };
  const overlapping = indexByTime(operations);
  const normal = normalLatencies(faults, operations);
  const byFault = faults.map((fault) => {
    const outcomes = classify(fault, fault.proof.held ? overlapping(fault.active) : [], normal);
    for (const [operation, isServed] of outcomes) all.set(operation, isServed || all.get(operation) === true);
    return tally(outcomes);
  });
  return { byFault, total: tally(all) };
}

/** A latency in nanoseconds for each kind of operation. */
type Latencies = Record<keyof ServedOperations, number>;

const kindOf = (operation: Operation): keyof ServedOperations => (isWrite(operation) ? 'writes' : 'reads');

const latencyOf = ({ invokedAt, completedAt }: Operation): number => completedAt - invokedAt;

function tally(outcomes: ReadonlyMap<Operation, boolean>): ServedOperations {
  const counts = { reads: { ok: 0, all: 0 }, writes: { ok: 0, all: 0 } };
  for (const [operation, isServed] of outcomes) {
    const own = counts[kindOf(operation)];
    own.all++;
    if (isServed) own.ok++;
  }
  return counts;
}

/**
 * Maps each operation that counts for the fault to whether it was served. An operation that succeeded after the healing
 * was blocked if it took longer than `normal`, and longer than every operation of its kind that was served.
 */
function classify(
  fault: LoggedFault,
  operations: readonly Operation[],
  normal: Readonly<Latencies>,
): ReadonlyMap<Operation, boolean> {
  const outcomes = new Map<Operation, boolean>();
  const slowest = { ...normal };
  const late: Operation[] = [];
  for (const operation of operations) {
    const { type, called, returned } = operation;
    if (called > fault.healRequested || returned < fault.confirmed) continue;
    if (type !== 'ok') outcomes.set(operation, false);
    else if (returned > fault.healRequested) late.push(operation);
    else if (isWithin(fault, operation)) {
      const kind = kindOf(operation);
      outcomes.set(operation, true);
      slowest[kind] = Math.max(slowest[kind], latencyOf(operation));
    }
  }
  for (const operation of late) if (latencyOf(operation) > slowest[kindOf(operation)]) outcomes.set(operation, false);
  return outcomes;
}

/** Returns the longest latency that counts as normal: three times the median of the successes outside all faults. */
function normalLatencies(faults: readonly LoggedFault[], operations: readonly Operation[]): Latencies {
  const overlapsFault = overlapsAnyFault(faults);
  const all = { reads: [] as number[], writes: [] as number[] };
  for (const operation of operations)
    if (operation.type === 'ok' && !overlapsFault(operation)) all[kindOf(operation)].push(latencyOf(operation));
  return { reads: 3 * median(all.reads), writes: 3 * median(all.writes) };
}

/** Returns 0 if there are no values. */
const median = (values: readonly number[]): number => Float64Array.from(values).toSorted()[values.length >> 1] ?? 0;

/**
 * Returns a function that lists the operations that were in progress in a period. It avoids a full scan, because a long
 * run has many operations and many faults.
 */
function indexByTime(operations: readonly Operation[]): (period: Span) => readonly Operation[] {
  const neverEnded = operations.filter(({ completedAt }) => completedAt === Infinity);
  const ended = operations.filter(({ completedAt }) => completedAt < Infinity);
  const longest = ended.reduce((max, one) => Math.max(max, latencyOf(one)), 0);
  const firstWhere = (test: (invokedAt: number) => boolean): number =>
    findFirstIndex(ended.length, (index) => test((ended[index] as Operation).invokedAt));
  return ({ from, to }) =>
    ended
      .slice(
        firstWhere((at) => at >= from - longest),
        firstWhere((at) => at > to),
      )
      .concat(neverEnded)
      .filter(({ invokedAt, completedAt }) => invokedAt <= to && completedAt >= from);
}
