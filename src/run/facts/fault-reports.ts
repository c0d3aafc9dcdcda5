/**
 * Builds the report of each fault: which nodes it hit, whether it was confirmed, and how client operations fared during
 * it.
 */
import { type Operation, effectsOf } from 'knossos-ts';
import { findFirstIndex } from '../../core/binary-search.ts';
import type { Link } from '../../environments/faults.ts';
import type { FaultReport } from '../../report/run-report.ts';
import { affectsCall, type LoggedFault, isWithin, overlapsAnyFault } from './fault-log.ts';
import type { Span } from './spans.ts';

export function faultReports(
  faults: readonly LoggedFault[],
  operations: readonly Operation[],
  all: readonly string[],
): readonly FaultReport[] {
  if (faults.length === 0) return [];
  const around = new OperationIndex(
    operations,
    faults.map(({ healConfirmed }) => healConfirmed),
  );
  const servedIn = countServed(faults, operations, around);
  return faults.map((logged) => {
    const during = { ok: 0, fail: 0, info: 0 };
    const writes = { ok: 0, all: 0 };
    for (const operation of around.calledBetween(logged.confirmed, logged.healRequested)) {
      during[operation.type]++;
      if (isWithin(logged, operation) && hasWritten(operation)) writes.ok++;
      if (isIncrement(operation) || effectsOf(operation).attempts.length > 0) writes.all++;
    }
    const { id, nemesis, variant, targets, nodes, fault } = logged.begin;
    const { begunAt, endedAt, proof, healed, effects } = logged;
    return {
      id,
      nemesis,
      variant,
      kind: fault.kind,
      targets,
      nodes,
      ...(fault.kind === 'partition' ? { sides: partitionSides(fault.cut, all) } : {}),
      begunAt,
      endedAt,
      proof,
      healed,
      ...(effects.length > 0 && { effects }),
      ...(affectsCall(logged) && { affectsCall: true }),
      during,
      served: servedIn(logged.active),
      writes: { ...writes, againAfter: timeToNextWrite(logged, around) },
    };
  });
}

/** Returns a function that applies `servedDuring` to any interval of the run. */
export function countServed(
  faults: readonly LoggedFault[],
  operations: readonly Operation[],
  around: OperationIndex = new OperationIndex(operations, []),
): (span: Span) => NonNullable<FaultReport['served']> {
  let end = 0;
  for (const { invokedAt, completedAt } of operations)
    end = Math.max(end, completedAt === Infinity ? invokedAt : completedAt);
  const normal = normalLatencies(faults, operations);
  return ({ from, to }) => {
    const until = Math.min(to, end + 1);
    return servedDuring({ from, to: until }, around.near(from, until), normal);
  };
}

/**
 * Returns the time from healing until the next successful write completed. The write may have been invoked before the
 * healing.
 */
function timeToNextWrite({ healConfirmed, endedAt }: LoggedFault, around: OperationIndex): number | null {
  const written = around.writtenAfter(healConfirmed);
  return endedAt === null || written === null ? null : written - endedAt;
}

/** A latency in nanoseconds for each kind of operation. */
type Latencies = Record<'reads' | 'writes', number>;

const kindOf = (operation: Operation): keyof Latencies => (isUpdate(operation) ? 'writes' : 'reads');

/** Returns the longest latency that counts as normal: three times the median of the successes outside all faults. */
function normalLatencies(faults: readonly LoggedFault[], operations: readonly Operation[]): Latencies {
  const overlapsFault = overlapsAnyFault(faults);
  const all = { reads: [] as number[], writes: [] as number[] };
  for (const operation of operations) {
    if (operation.type === 'ok' && !overlapsFault(operation))
      all[kindOf(operation)].push(operation.completedAt - operation.invokedAt);
  }
  return { reads: 3 * median(all.reads), writes: 3 * median(all.writes) };
}

/** Returns 0 if there are no values. */
const median = (values: readonly number[]): number => Float64Array.from(values).toSorted()[values.length >> 1] ?? 0;

/**
 * Counts the operations that overlapped a fault, and sums the time that clients waited. `to` must be finite: either the
 * time of the request to heal the fault, or the end of the run.
 *
 * An operation that succeeded after `to` is usually not counted, because it was merely in flight. It counts as unserved
 * if both hold:
 * - It took longer than `normal`.
 * - It took longer than every operation of its kind that started and succeeded during the fault.
 */
export function servedDuring(
  { from, to }: { readonly from: number; readonly to: number },
  operations: Iterable<Operation>,
  normal: Readonly<Latencies>,
): NonNullable<FaultReport['served']> {
  const served = { reads: { ok: 0, all: 0 }, writes: { ok: 0, all: 0 }, waited: 0 };
  if (from >= to) return served;
  const slowest = { ...normal };
  const late: Operation[] = [];
  for (const operation of operations) {
    const { type, invokedAt, completedAt } = operation;
    if (invokedAt >= to || completedAt <= from) continue;
    served.waited += Math.min(completedAt, to) - Math.max(invokedAt, from);
    const kind = kindOf(operation);
    if (type !== 'ok') served[kind].all++;
    else if (completedAt >= to) late.push(operation);
    else {
      served[kind].all++;
      served[kind].ok++;
      if (invokedAt >= from) slowest[kind] = Math.max(slowest[kind], completedAt - invokedAt);
    }
  }
  for (const operation of late) {
    const kind = kindOf(operation);
    if (operation.completedAt - operation.invokedAt > slowest[kind]) served[kind].all++;
  }
  return served;
}

/**
 * Returns the groups of nodes that are connected, directly or indirectly, by links that work in both directions. The
 * result follows the order of `nodes`.
 */
export function partitionSides(cut: readonly Link[], nodes: readonly string[]): readonly (readonly string[])[] {
  const isCut = (one: string, other: string): boolean =>
    cut.some(([from, to]) => (from === one && to === other) || (from === other && to === one));
  const sides: string[][] = [];
  const left = new Set(nodes);
  for (const first of nodes) {
    if (!left.delete(first)) continue;
    const side = [first];
    for (const node of side) {
      for (const other of left) {
        if (isCut(node, other)) continue;
        left.delete(other);
        side.push(other);
      }
    }
    sides.push(nodes.filter((node) => side.includes(node)));
  }
  return sides;
}

/** Finds the operations around a fault without a full scan, since a long run has many operations and many faults. */
export class OperationIndex {
  readonly #operations: readonly Operation[];
  readonly #neverEnded: readonly Operation[];
  /** The duration of the longest completed operation, in nanoseconds. */
  readonly #longest: number;
  /** Maps a history index to the completion time of the first successful write after that index. */
  readonly #written: ReadonlyMap<number, number>;

  /**
   * `operations` must be sorted by invocation. `positions` lists the history indexes that will be passed to
   * `writtenAfter`.
   */
  constructor(operations: readonly Operation[], positions: readonly number[]) {
    const neverEnded: Operation[] = [];
    const sorted = [...new Set(positions)].toSorted((one, other) => one - other);
    const written = sorted.map(() => Infinity);
    let longest = 0;
    for (const operation of operations) {
      const { invokedAt, completedAt, returned } = operation;
      if (completedAt === Infinity) neverEnded.push(operation);
      else longest = Math.max(longest, completedAt - invokedAt);
      if (!hasWritten(operation)) continue;
      const last = findFirstIndex(sorted.length, (index) => (sorted[index] as number) >= returned) - 1;
      if (last >= 0) written[last] = Math.min(written[last] as number, completedAt);
    }
    // Propagate the times backward, because a write after one position is also after every earlier position.
    for (let index = written.length - 2; index >= 0; index--)
      written[index] = Math.min(written[index] as number, written[index + 1] as number);
    this.#operations = operations;
    this.#neverEnded = neverEnded;
    this.#longest = longest;
    this.#written = new Map(sorted.map((position, index) => [position, written[index] as number]));
  }

  /** Yields the operations invoked between two history indexes. */
  *calledBetween(after: number, before: number): Generator<Operation> {
    const operations = this.#operations;
    const first = findFirstIndex(operations.length, (index) => (operations[index] as Operation).called > after);
    for (let index = first; index < operations.length; index++) {
      const operation = operations[index] as Operation;
      if (operation.called >= before) return;
      yield operation;
    }
  }

  /** Yields every operation that was in progress between two times. May also yield operations outside that interval. */
  *near(from: number, to: number): Generator<Operation> {
    const operations = this.#operations;
    const since = from - this.#longest;
    const first = findFirstIndex(operations.length, (index) => (operations[index] as Operation).invokedAt > since);
    for (let index = first; index < operations.length; index++) {
      const operation = operations[index] as Operation;
      if (operation.invokedAt >= to) break;
      if (operation.completedAt !== Infinity) yield operation;
    }
    for (const operation of this.#neverEnded) yield operation;
  }

  /** Returns the completion time of the first successful write after a history index, or null if there is none. */
  writtenAfter(position: number): number | null {
    const at = this.#written.get(position) ?? Infinity;
    return at === Infinity ? null : at;
  }
}

/** Whether the operation succeeded and wrote a value. A rejected operation writes nothing. */
export const hasWritten = (operation: Operation): boolean =>
  operation.type === 'ok' && (isIncrement(operation) || effectsOf(operation).writes.length > 0);

/**
 * Whether the operation increments a counter. That counts as a write, although it has no value that a read could return.
 */
const isIncrement = ({ f }: Operation): boolean => f === 'increment';

/** Whether the operation tried to change data. A rejected cas has only read the value. */
export const isUpdate = (operation: Operation): boolean =>
  !effectsOf(operation).readOnly && !(operation.type === 'ok' && effectsOf(operation).refused);
