/** Finds the values with which the replicas ended a history: in the peeks of harness, or in the final reads. */
import { attemptedValue } from '../../data-types/register-values.ts';
import { groupBy } from '../../grouping.ts';
import { readMark } from '../../history/markers.ts';
import type { HistoryEvent, Operation } from '../../history/operation.ts';
import { isList, isRecord, sameValue, showValue, valueKey, type ValueKey } from '../../history/value.ts';
import { FinalPhaseFinder, minQuietPeriod } from '../../invariants/final-phase.ts';
import { type LastReads, ReadCollector } from '../../invariants/last-reads.ts';
import { duration } from '../../wording.ts';
import { type ConvergenceOptions, defaultConvergenceTime, nameKey, nameReplica, type Peek } from './convergence.ts';
import { readPeekRounds } from './peek-rounds.ts';

export interface FinalValues extends Required<Pick<ConvergenceOptions, 'since' | 'replicas' | 'abstains' | 'excuse'>> {
  /** Sorted by time. */
  readonly peeks: readonly Peek[];
  /** The reason why agreement among these values does not prove that the replicas converged. */
  readonly gap: string | undefined;
  /** Whether some final read does not name its node, so that its process was taken as a replica. */
  readonly hasGuessedReplicas: boolean;
}

const describeDifference = (one: Peek, other: Peek): string =>
  `${nameReplica(one.replica)} and ${nameReplica(other.replica)} differ on ${nameKey(one.key)}`;

export const describeShortWait = (waited: number): string =>
  `only ${duration(waited)} had passed, and a correct store may need ${duration(defaultConvergenceTime)} to converge; if yours must be faster, use --final-reads`;

/** Returns undefined if the history has no peeks. With `areFinal`, the replicas are known to have had enough time. */
export function findPeekedValues(events: readonly HistoryEvent[], areFinal: boolean): FinalValues | undefined {
  const all = events.filter(({ process }) => process === 'nemesis');
  // A run that resumes its writes compares the replicas again.
  const marks = all.slice(all.findLastIndex((event) => readMark(event, 'phase')?.['phase'] === 'resume') + 1);
  const rounds = marks.flatMap((event) => {
    const { round, node, values = null } = readMark(event, 'peek') ?? {};
    const isPeek = typeof round === 'number' && typeof node === 'string' && isRecord(values);
    return isPeek ? { round, node, values, time: event.time } : [];
  });
  const since = rounds[0]?.time;
  if (since === undefined) return undefined;
  const { peeks, abstains, lastRound } = readPeekRounds(rounds);
  // A run that gave up records which nodes it compared, and the store's bound if it waited that long.
  const { nodes = null, bound = null } = marks.map((event) => readMark(event, 'unconverged')).find(Boolean) ?? {};
  const end = marks.map((event) => readMark(event, 'phase')).find((mark) => mark?.['phase'] === 'end');
  const holders = groupBy([...lastRound.values()].flatMap(Object.keys), (key) => key);
  const isCompared = [...holders.values()].some(({ length }) => length > 1);
  const uncompared = isCompared ? undefined : 'no key ended with more than one copy to compare';
  return {
    peeks,
    abstains,
    since,
    replicas: isList(nodes)
      ? nodes.filter((node) => typeof node === 'string')
      : [...new Set(rounds.map(({ node }) => node))],
    excuse: (one, other) =>
      areFinal || bound !== null || other.time - since >= defaultConvergenceTime
        ? undefined
        : `${describeDifference(one, other)}, but ${describeShortWait(other.time - since)}`,
    gap:
      end === undefined || end['interrupted'] === true
        ? 'the run ended before it had compared the replicas'
        : uncompared,
    hasGuessedReplicas: false,
  };
}

/** The final reads of one key, with its other operations. */
interface KeyReads {
  readonly operations: readonly Operation[];
  readonly last: LastReads;
  /** The nodes that served the key at any time, and the processes that made a final read without naming a node. */
  readonly replicas: ReadonlySet<string>;
}

const isUpdate = ({ f, type }: Operation): boolean => f !== 'read' && type !== 'fail';

/**
 * Returns the results of the final reads, or undefined if none succeeded. Reads are final by the same rules as for sets
 * and counters. With `areFinal`, all reads after a key's last update count as final, unless the history marks others.
 */
export function findReadValues(
  events: readonly HistoryEvent[],
  operations: readonly Operation[],
  areFinal: boolean,
): FinalValues | undefined {
  const finder = findFinalPhase(events);
  const phase = finder.select(finder.inferredStart, areFinal);
  const keys = new Map<ValueKey, KeyReads>();
  const reads = new Map<Peek, Operation>();
  for (const [name, own] of groupBy(operations, ({ key }) => valueKey(key))) {
    const collector = new ReadCollector();
    for (const one of own.toSorted((a, b) => a.completedAt - b.completedAt || 0))
      collector.add(one, finder.isFlagged(one));
    const last = collector.select(phase, 'declared');
    const replicas = new Set(own.flatMap(({ node, type }) => (type === 'ok' ? (node ?? []) : [])));
    for (const [replica, attempts] of last.attemptsByReader)
      for (const read of attempts.filter(({ type }) => type === 'ok')) {
        replicas.add(replica);
        reads.set({ replica, key: read.key, value: read.output, time: read.invokedAt }, read);
      }
    keys.set(name, { operations: own, last, replicas });
  }
  if (reads.size === 0) return undefined;
  // harness makes the final reads of a register without a pause, so they are no more certain than inferred ones.
  const needsLongWait = !areFinal && (finder.inferredStart !== undefined || finder.hasPhases);
  const peeks = [...reads.keys()].toSorted((one, other) => one.time - other.time);
  const firstAt = peeks[0]?.time ?? 0;
  const since = events.findLast(({ f, time }) => time <= firstAt && !isRead(f))?.time ?? firstAt;
  return {
    peeks,
    since,
    replicas: [...new Set([...keys.values()].flatMap(({ replicas }) => [...replicas]))],
    abstains: (replica, key) => keys.get(valueKey(key))?.replicas.has(replica) !== true,
    excuse(one, other) {
      const waited = Math.min(one.time, other.time) - since;
      const doubt =
        finder.describeFaultDuring(reads.get(one)!) ??
        finder.describeFaultDuring(reads.get(other)!) ??
        (needsLongWait && waited < defaultConvergenceTime
          ? `their reads are only inferred to be final; ${describeShortWait(waited)}`
          : doubtReads(keys.get(valueKey(one.key))!, reads.get(one)!, reads.get(other)!));
      return doubt && `${describeDifference(one, other)}, but ${doubt}`;
    },
    gap: [...keys.values()].map(findGap).find((gap) => gap !== undefined),
    hasGuessedReplicas: [...keys.values()].some(({ last }) => last.unplacedAttempts.length > 0),
  };
}

/** Whether the function is a read. Some tests give their final reads a name of their own. */
export const isRead = (f: string): boolean => f === 'read' || /^final[-_ ]?read$/i.test(f);

function findFinalPhase(events: readonly HistoryEvent[]): FinalPhaseFinder {
  const finder = new FinalPhaseFinder();
  const calls = new Map<number, number>();
  events.forEach((event, position) => {
    if (event.process === 'nemesis') return finder.addNemesis(event, position);
    if (event.type === 'invoke') calls.set(event.process, position);
    finder.add(event, calls.get(event.process) ?? position, isRead(event.f) ? 'read' : event.f);
  });
  return finder;
}

/** Explains why two final reads may differ although the replicas converge, or returns undefined. */
function doubtReads({ operations, last }: KeyReads, one: Operation, other: Operation): string | undefined {
  if (!last.provesLoss(one, false) || !last.provesLoss(other, false))
    return 'the writes had not ended, or a repeated final read failed, so the replicas may only need more time';
  // A write that is indeterminate or still in progress may take effect between two reads. The difference counts only if
  // the other replica lacked the written value well after some read had returned it.
  const firstCalled = Math.min(one.called, other.called);
  const unfinished = operations.filter((write) => isUpdate(write) && write.returned > firstCalled);
  const mayBeNew = ({ output }: Operation, stale: Operation): boolean => {
    const write = unfinished.findLast((late) => late.f === 'append' || sameValue(attemptedValue(late) ?? null, output));
    const isEarlier = (read: Operation): boolean =>
      read.type === 'ok' && sameValue(read.output, output) && read.completedAt + minQuietPeriod <= stale.invokedAt;
    return write !== undefined && ![...last.attemptsByReader.values()].flat().some(isEarlier);
  };
  const recent = mayBeNew(one, other) ? one : mayBeNew(other, one) ? other : undefined;
  return (
    recent &&
    `an unacknowledged write may only just have produced ${showValue(recent.output)}; repeat the final reads at least ${duration(minQuietPeriod)} later`
  );
}

function findGap({ operations, last, replicas }: KeyReads): string | undefined {
  const { unserved } = last.findUnserved();
  if (unserved !== undefined)
    return `process ${unserved.process}'s final read did not succeed, so its node was not compared`;
  const update = operations.findLast(isUpdate);
  if (update === undefined) return undefined;
  // Only the last read of a replica counts, so a process that visits several nodes would hide their differences.
  for (const attempts of last.unplacedAttempts) {
    const [first, ...later] = attempts.filter(({ type }) => type === 'ok');
    if (later.some(({ output }) => !sameValue(output, first?.output ?? null)))
      return `process ${first?.process}'s final reads of ${nameKey(update.key)} differ, and may come from different replicas; record the replica of each read in the field node`;
  }
  const readers = last.attemptsByReader;
  const unread = [...replicas].find((replica) => !readers.has(replica));
  if (unread !== undefined) return `${nameReplica(unread)} served ${nameKey(update.key)}, but has no final read of it`;
  if (last.finalReads.filter(({ called }) => called > update.called).length > 1) return undefined;
  const found = readers.size === 1 ? ` (only ${Array.from(readers.keys(), nameReplica).join()})` : '';
  return `${nameKey(update.key)} has final reads from fewer than two replicas${found}; end the test with a read of each key on every node`;
}
