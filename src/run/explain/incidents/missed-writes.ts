/**
 * Finds all stale reads and lost writes of a history. A checker stops at the first violation of each key, which says
 * little about the extent of a failure. Both lists are lower bounds.
 */
import { type Operation, type Value, keyedOperations, operationsByKey } from 'knossos-ts';
import { findFirstIndex } from '../../../core/binary-search.ts';
import { groupBy } from '../../../core/group-by.ts';
import { crashOf } from '../../../environments/faults.ts';
import type { LoggedFault } from '../../judge/fault-log.ts';
import { hasWritten } from '../../judge/fault-reports.ts';
import { valueId } from '../../judge/value-id.ts';
import type { MarkEvent } from '../../results/marks.ts';
import { type KeyHistory, findLostWrites } from './anomalies.ts';
import type { LostWrite } from './losses.ts';
import {
  type MissedWrite,
  findLaggingNodes,
  findLastReads,
  findStaleReads,
  valueWritten,
  valuesRead,
} from './stale-reads.ts';

export interface MissedWrites {
  /** One entry per stale read, in order, with the latest write that it missed. */
  readonly stale: readonly MissedWrite[];
  /** Sorted by the first read that missed them. */
  readonly lost: readonly LostWrite[];
}

/**
 * Finds the stale reads and lost writes. `operations` must act on registers with unique values, on lists or on sets.
 */
export function findMissedWrites(
  operations: readonly Operation[],
  marks: readonly MarkEvent[],
  faults: readonly LoggedFault[],
): MissedWrites {
  const historyOf = keyHistories(marks, keyedOperations(operations));
  const [stale, lost]: [MissedWrite[], LostWrite[]] = [[], []];
  const writes = groupBy(operations.filter(hasWritten), ({ node }) => node);
  for (const own of operationsByKey(operations)) {
    const missed = findStaleReads(own);
    const key = missed[0]?.read.key;
    if (key === undefined) continue;
    for (const one of missed) stale.push(one);
    for (const one of findLosses(missed, historyOf(key), faults, writes)) lost.push(one);
  }
  return {
    stale: stale.toSorted((one, other) => one.read.called - other.read.called),
    lost: lost.toSorted((one, other) => one.read.called - other.read.called),
  };
}

/** The writes that each node acknowledged, on any key, in the order of their invocation. */
type WritesByNode = ReadonlyMap<string | undefined, readonly Operation[]>;

/** Returns the lost writes of one key, given its stale reads. */
function findLosses(
  stale: readonly MissedWrite[],
  history: KeyHistory,
  faults: readonly LoggedFault[],
  writes: WritesByNode,
): readonly LostWrite[] {
  const lastReads = findLastReads(history.operations);
  const lagging = findLaggingNodes(stale, lastReads);
  const finals = new Set(history.finalValues.map(valueId));
  const seenAt = (write: Operation): number =>
    Math.max(write.completedAt, lastReads.get(valueWritten(write))?.invokedAt ?? 0);
  // Among the stale reads that returned the same register value, check only the last, because it has missed the most
  // writes. For a list or a set, check only the very last stale read, because each read returns all elements.
  const byValue = groupBy(stale, ({ read }) => (Array.isArray(read.output) ? '' : valuesRead(read).join()));
  const witnesses = [...byValue].flatMap(([value, same]) => {
    const reads = same.map(({ read }) => read);
    return value === '' || finals.has(value) || !lagging.has(reads.at(-1)?.node) ? [reads] : [];
  });
  const successorReads = findSuccessorReads(history.operations, lastReads);
  const forgotten = stale.filter(
    (one) =>
      Math.max(seenAt(one.write), successorReads.get(valueWritten(one.write)) ?? 0) < one.read.invokedAt &&
      !finals.has(valueWritten(one.write)) &&
      !lagging.has(one.read.node) &&
      hasForgotten(one, faults, writes),
  );
  const evidence = indexEvidence(history.operations);
  const lost = [
    ...witnesses.flatMap((reads) => {
      const own = findLostWrites(reads.at(-1) as Operation, history);
      // The elements of a list or a set are lost one by one. A register's values are lost together, with the last one.
      return dateLosses(byValue.has('') ? own.map((write) => [write]) : [own], reads, evidence);
    }),
    ...(byValue.has('') ? [] : forgotten.flatMap(({ read, write }) => dateLosses([[write]], [read], evidence))),
  ];
  return Array.from(groupBy(lost, ({ write }) => write).values(), ([first]) => first);
}

/** Maps each value to the successful operations that wrote or read it. */
type Evidence = ReadonlyMap<string, readonly { readonly operation: Operation }[]>;

const indexEvidence = (operations: readonly Operation[]): Evidence =>
  groupBy(
    operations.flatMap((operation) => {
      const values = hasWritten(operation) ? [valueWritten(operation)] : valuesRead(operation);
      return operation.type === 'ok' ? values.map((value) => ({ value, operation })) : [];
    }),
    ({ value }) => value,
  );

const firstSince = (operations: readonly Operation[], time: number): number =>
  findFirstIndex(operations.length, (index) => (operations[index] as Operation).invokedAt >= time);

/**
 * Finds when each batch of writes disappeared. `misses` are the stale reads that lack them, and the last of these proves
 * the loss. A miss on another node than that read's counts only once no node shows the data, because the other node may
 * have been a deposed primary that never had it.
 */
function dateLosses(
  batches: readonly (readonly Operation[])[],
  misses: readonly Operation[],
  evidence: Evidence,
): readonly LostWrite[] {
  const proof = misses.at(-1) as Operation;
  const ownMisses = misses.filter(({ node }) => node === proof.node);
  return batches.flatMap((writes) => {
    const shown = [...new Set(writes.map(valueWritten))]
      .flatMap((value) => evidence.get(value)?.map(({ operation }) => operation) ?? [])
      .toSorted((one, other) => one.called - other.called);
    const [last, ownLast] = [shown.at(-1), shown.findLast(({ node }) => node === proof.node)];
    return writes.map((write) => {
      const next = (reads: readonly Operation[], after: Operation | undefined): Operation =>
        reads[firstSince(reads, Math.max(write.completedAt, after?.completedAt ?? 0))] ?? proof;
      const [anywhere, own] = [next(misses, last), next(ownMisses, ownLast)];
      const read = own.called < anywhere.called ? own : anywhere;
      const from = (shown[firstSince(shown, read.invokedAt) - 1] ?? write).invokedAt;
      return { read, write, from, to: read.completedAt };
    });
  });
}

/**
 * Maps each value to the time of the last read of one of its successors. A successor is a value that replaced it
 * through one or more cas operations: after cas(1, 2) and cas(2, 3), a read of 3 shows that 1 was not lost.
 */
function findSuccessorReads(
  operations: readonly Operation[],
  lastReads: ReadonlyMap<string, Operation>,
): ReadonlyMap<string, number> {
  const times = new Map<string, number>();
  for (const { f, input } of operations.toReversed()) {
    if (f !== 'cas' || !Array.isArray(input)) continue;
    const [from, to] = [valueId(input[0] ?? null), valueId(input[1] ?? null)];
    times.set(from, Math.max(times.get(from) ?? 0, times.get(to) ?? 0, lastReads.get(to)?.invokedAt ?? 0));
  }
  return times;
}

/**
 * Whether a restart has lost the write. This detects the loss even if a later write to the key hides it from the final
 * reads. Two conditions must hold:
 *
 * - The nodes that served the write and the read have both restarted between the two operations.
 * - The node that served the read had acknowledged a new write before the read. Until it does so, it may still be
 *   replaying its log.
 */
function hasForgotten({ read, write }: MissedWrite, faults: readonly LoggedFault[], writes: WritesByNode): boolean {
  const findCrash = (node = ''): LoggedFault | undefined =>
    faults.findLast(
      ({ begin, begunAt, endedAt }) =>
        begunAt <= read.completedAt &&
        (endedAt ?? Infinity) >= write.completedAt &&
        crashOf(begin.fault) !== null &&
        begin.nodes.includes(node),
    );
  const crash = findCrash(read.node);
  if (crash === undefined || findCrash(write.node) === undefined) return false;
  const own = writes.get(read.node) ?? [];
  const after = Math.max(crash.begunAt, write.completedAt);
  const next = own[findFirstIndex(own.length, (index) => (own[index] as Operation).invokedAt > after)];
  return next !== undefined && next.completedAt < read.invokedAt;
}

/** Returns a function that looks up the operations and the final values of a key. */
export function keyHistories(
  marks: readonly MarkEvent[],
  operationsOn: (key: Value) => readonly Operation[],
): (key: Value) => KeyHistory {
  const finalFrom = marks.find(({ mark }) => mark.mark === 'phase' && mark.phase === 'final')?.index ?? Infinity;
  const peeks = marks.flatMap(({ mark }) => (mark.mark === 'peek' ? [[mark.node, mark.values] as const] : []));
  const lastPeeks = [...new Map(peeks).values()];
  return (key) => {
    const operations = operationsOn(key);
    const name = typeof key === 'string' ? key : valueId(key);
    const held = lastPeeks.flatMap((values) => (Object.hasOwn(values, name) ? [values[name] ?? null] : []));
    const finalReads = operations.filter(({ type, called }) => type === 'ok' && called > finalFrom);
    const finalValues = [...held, ...finalReads.map(({ output }) => output)];
    return { operations, finalValues };
  };
}
