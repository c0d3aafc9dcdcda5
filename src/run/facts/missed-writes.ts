/**
 * Finds all stale reads and lost writes of a history. A checker stops at the first violation of each key, which says
 * little about the extent of a failure. Both lists are lower bounds.
 */
import { type Operation, type Value, keyedOperations, operationsByKey } from 'knossos-ts';
import { findFirstIndex } from '../../core/binary-search.ts';
import { groupBy } from '../../core/group-by.ts';
import { crashOf } from '../../environments/faults.ts';
import type { LoggedFault } from './fault-log.ts';
import { hasWritten } from './writes.ts';
import { valueId } from './value-id.ts';
import { type MarkEvent, findFinalPhase, sinceLastResume } from '../history/marks.ts';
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
  const stale: MissedWrite[] = [];
  const lost: LostWrite[] = [];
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
  // Choose the stale reads to check for lost writes:
  // - For a register, take the last stale read of each value. That read has missed the most writes.
  // - For a list or a set, take only the last stale read, because each read returns all elements.
  const byValue = groupBy(stale, ({ read }) => (Array.isArray(read.output) ? '' : valuesRead(read).join()));
  const witnesses = [...byValue].flatMap(([value, same]) => {
    const last = same.at(-1) as MissedWrite;
    return value === '' || finals.has(value) || !lagging.has(last.read.node) ? last.read : [];
  });
  const successorReads = findSuccessorReads(history.operations, lastReads);
  const forgotten = stale.filter(
    (one) =>
      Math.max(seenAt(one.write), successorReads.get(valueWritten(one.write)) ?? 0) < one.read.invokedAt &&
      !finals.has(valueWritten(one.write)) &&
      !lagging.has(one.read.node) &&
      hasForgotten(one, faults, writes),
  );
  const missesOf = groupBy(stale, ({ write }) => write);
  const proofs = [
    ...witnesses.flatMap((read) => {
      const own = findLostWrites(read, history);
      // Date each lost element of a list or a set separately. Date a register's lost writes as one batch, because they
      // are all lost when the last value is lost.
      return (byValue.has('') ? own.map((write) => [write]) : [own]).map((batch) => ({ read, batch, misses: stale }));
    }),
    ...Array.from(
      groupBy(byValue.has('') ? [] : forgotten, ({ write }) => write),
      ([write, misses]) => ({
        read: (misses.at(-1) as MissedWrite).read,
        batch: [write],
        misses: missesOf.get(write) ?? misses,
      }),
    ),
  ];
  const evidence = indexEvidence(
    history.operations,
    proofs.flatMap(({ batch }) => batch),
  );
  const lost = proofs.flatMap((proof) => dateLosses(proof, evidence)).toSorted((one, other) => one.to - other.to);
  return Array.from(groupBy(lost, ({ write }) => write).values(), ([first]) => first);
}

/** Maps the value of each lost write to the successful operations that wrote or read it. */
type OperationsByValue = ReadonlyMap<string, readonly Operation[]>;

function indexEvidence(operations: readonly Operation[], lost: readonly Operation[]): OperationsByValue {
  const evidence = new Map(lost.map((write): [string, Operation[]] => [valueWritten(write), []]));
  for (const one of lost.length === 0 ? [] : operations.filter(({ type }) => type === 'ok'))
    for (const value of hasWritten(one) ? [valueWritten(one)] : valuesRead(one)) evidence.get(value)?.push(one);
  return evidence;
}

/** `read` proves that the writes in `batch` were lost. The stale reads in `misses` may show the loss earlier. */
interface Proof {
  readonly read: Operation;
  readonly batch: readonly Operation[];
  readonly misses: readonly MissedWrite[];
}

/**
 * Finds the interval in which each write of `batch` was lost. The interval ends at a stale read that shows the loss.
 * Whether a stale read shows the loss depends on its node:
 * - If the node served the write or the proof's `read`, that node must never return the value again.
 * - Otherwise, no node may return the value again. This rule is stricter because the node may be a deposed primary that
 *   never received the write.
 */
function dateLosses({ read: proof, batch, misses }: Proof, evidence: OperationsByValue): readonly LostWrite[] {
  const shown = [...new Set(batch.map(valueWritten))]
    .flatMap((value) => evidence.get(value) ?? [])
    .toSorted((one, other) => one.called - other.called);
  const lastAt = shown.at(-1)?.completedAt ?? 0;
  const lastOn = new Map(shown.map(({ node, completedAt }) => [node, completedAt]));
  const readAt = (index: number): Operation => misses[index]?.read ?? proof;
  return batch.map((write) => {
    const countsFrom = (node: string | undefined): number =>
      node === proof.node || node === write.node ? (lastOn.get(node) ?? 0) : lastAt;
    const since = Math.max(write.completedAt, Math.min(countsFrom(proof.node), countsFrom(write.node)));
    let index = findFirstIndex(misses.length, (at) => readAt(at).invokedAt >= since);
    while (index < misses.length && readAt(index).invokedAt < countsFrom(readAt(index).node)) index++;
    const counted = readAt(index).called < proof.called ? readAt(index) : proof;
    const next = findFirstIndex(shown.length, (at) => (shown[at] as Operation).called > counted.called);
    const seen = shown[next - 1] ?? write;
    // No node returned the value between `seen` and `counted`, so date the loss by the first stale read in that period.
    const earliest = readAt(
      findFirstIndex(misses.length, (at) => readAt(at).called > Math.max(seen.returned, write.returned)),
    );
    const read = earliest.called < counted.called ? earliest : counted;
    return { read, write, from: seen.invokedAt, to: read.completedAt };
  });
}

/**
 * For each value, finds the last time that any of its successors was read. A successor replaces a value through one or
 * more cas operations. For example, after cas(1, 2) and cas(2, 3), a read of 3 shows that 1 was not lost.
 */
function findSuccessorReads(
  operations: readonly Operation[],
  lastReads: ReadonlyMap<string, Operation>,
): ReadonlyMap<string, number> {
  const times = new Map<string, number>();
  for (const { f, input } of operations.toReversed()) {
    if (f !== 'cas' || !Array.isArray(input)) continue;
    const from = valueId(input[0] ?? null);
    const to = valueId(input[1] ?? null);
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

/**
 * Returns the followers that still differed from their leader at the deadline. A deposed leader may keep a write in its own
 * state although the cluster has dropped it. If the final reads lack that write too, it is lost.
 */
function findDivergedFollowers(marks: readonly MarkEvent[]): readonly string[] {
  const leader = marks.flatMap(({ mark }) => (mark.mark === 'leader' ? mark.node : [])).at(-1);
  const diverged = marks.flatMap(({ mark }) =>
    mark.mark === 'finding' && mark.kind === 'divergence' ? (mark.nodes ?? []) : [],
  );
  return leader === undefined || diverged.includes(leader) ? [] : diverged;
}

/** Returns a function that looks up the operations and the final values of a key. */
export function keyHistories(
  marks: readonly MarkEvent[],
  operationsOn: (key: Value) => readonly Operation[],
): (key: Value) => KeyHistory {
  const finalFrom = findFinalPhase(marks)?.index ?? Infinity;
  const peeks = sinceLastResume(marks).flatMap(({ mark }) =>
    mark.mark === 'peek' ? [[mark.node, mark.values] as const] : [],
  );
  const lastPeeks = [...new Map(peeks)];
  const diverged = findDivergedFollowers(marks);
  return (key) => {
    const operations = operationsOn(key);
    const name = typeof key === 'string' ? key : valueId(key);
    const finalReads = operations.filter(({ type, called }) => type === 'ok' && called > finalFrom);
    const held = lastPeeks
      .filter(([node, values]) => Object.hasOwn(values, name) && (finalReads.length === 0 || !diverged.includes(node)))
      .map(([, values]) => values[name] ?? null);
    const finalValues = [...held, ...finalReads.map(({ output }) => output)];
    return { operations, finalValues };
  };
}
