/**
 * Finds the anomalies of one log, after jepsen.tests.kafka. Acknowledged sends and polls reveal which message is at
 * which offset, and each reply is then compared with that log. Offsets may have gaps, a poll may return any number of
 * messages, and neither polls nor committed offsets have to be recent. Takes O(n log n) time for a correct log.
 */
import type { Operation } from 'knossos-ts';
import { findFirstIndex } from '../../../src/core/binary-search.ts';
import { groupBy } from '../../../src/core/group-by.ts';
import { type Json, brief, sameJson } from '../../../src/core/json.ts';
import { inSeconds, nanoseconds, seconds } from '../../../src/core/time.ts';
import type { PropertyViolation } from '../../../src/generators/workload.ts';
import { locate } from '../../remarks.ts';
import type { LogHistory, Poll } from './logs.ts';

interface LogAnalysis {
  readonly anomalies: readonly PropertyViolation[];
  /** The number of acknowledged sends. */
  readonly acknowledged: number;
  /** The number of acknowledged sends whose offset no poll returned. */
  readonly unpolled: number;
  /**
   * The maximum lag in nanoseconds. A lag is the time from when a message was known to exist until an empty poll that
   * missed it.
   */
  readonly maxLag: number;
  /** A poll showing that the nodes were still catching up toward the end of the final phase. */
  readonly lateDelivery: Operation | undefined;
}

export interface FinalPhase {
  /** The time of the first invocation in the final phase. */
  readonly startedAt: number;
  /** The nodes that answered polls in the final phase. */
  readonly nodes: ReadonlySet<string | undefined>;
}

/**
 * How long the final polls must have lasted for a message to count as unseen. Maelstrom's final polls last just under
 * 10 s.
 */
const minFinalWait = seconds(9);
/**
 * If a message is first delivered at least this long after the final phase started, the nodes are considered to have a
 * backlog.
 */
const lateAfter = seconds(10);

/** A message at an offset. */
interface Entry {
  readonly offset: number;
  readonly message: Json;
  /** The acknowledged send or the poll that first showed the message at this offset. */
  readonly source: Operation;
}

interface Log extends LogHistory {
  /** One entry for each known offset, sorted by offset. */
  readonly entries: readonly Entry[];
  /** The entries of the acknowledged sends, sorted by invocation. */
  readonly acknowledged: readonly Entry[];
  /** The first poll that returned each offset, including polls that are not judged. */
  readonly deliveries: ReadonlyMap<number, Operation>;
}

export function analyzeLog(history: LogHistory, final: FinalPhase | null): LogAnalysis {
  const isJudged = ({ type, returned }: Operation): boolean => type === 'ok' && returned < history.regularUntil;
  const polls = history.polls.filter(({ operation }) => isJudged(operation));
  const listings = history.listings.filter(({ operation }) => isJudged(operation));
  const acknowledged = [...history.sends].flatMap(([message, source]) =>
    isJudged(source) ? [{ offset: source.output as number, message, source }] : [],
  );
  const polled = polls.flatMap(({ operation: source, messages }) =>
    messages.map(([offset, message]) => ({ offset, message, source })),
  );
  const observations = [...acknowledged, ...polled].toSorted(
    (one, other) => one.source.returned - other.source.returned,
  );
  const byOffset = [...groupBy(observations, ({ offset }) => offset).values()];
  const entries = byOffset.map(([first]) => first).toSorted((one, other) => one.offset - other.offset);
  const log = { ...history, polls, listings, entries, acknowledged, deliveries: findDeliveries(history.polls) };
  const unpolled = acknowledged.filter(({ offset }) => !log.deliveries.has(offset));
  const anomalies = [
    ...[...groupBy(observations, ({ message }) => JSON.stringify(message)).values()].flatMap((same) =>
      checkMessage(log, same),
    ),
    ...byOffset.flatMap((same) => checkOffset(log, same)),
    ...findNonmonotonicSends(log),
    ...polls.flatMap((poll) => checkPollOrder(log, poll)),
    ...findSkips(log, final !== null),
    ...findUncommittedOffsets(log),
    ...(final === null ? [] : findUnseen(log, unpolled, final)),
  ];
  return {
    anomalies,
    acknowledged: acknowledged.length,
    unpolled: unpolled.length,
    maxLag: measureLag(log),
    lateDelivery: final === null ? undefined : findLateDelivery(log, final),
  };
}

function findDeliveries(polls: readonly Poll[]): ReadonlyMap<number, Operation> {
  const deliveries = new Map<number, Operation>();
  for (const { operation, messages } of polls)
    for (const [offset] of messages)
      if (operation.returned < (deliveries.get(offset)?.returned ?? Infinity)) deliveries.set(offset, operation);
  return deliveries;
}

/** Describes the source of an entry: `a poll on n1 at 2.50 s returned message 7 at offset 3`. */
const describe = ({ offset, message, source }: Entry): string =>
  source.f === 'send'
    ? `a send ${locate(source)} got offset ${offset} for message ${brief(message)}`
    : `a poll ${locate(source)} returned message ${brief(message)} at offset ${offset}`;

const anomaly = (
  { key }: Log,
  name: string,
  clause: string,
  [offending, ...others]: readonly [Operation, ...Operation[]],
): PropertyViolation => ({
  name,
  sentence: `In log ${brief(key)}, ${clause}.`,
  offending,
  others: others.filter((other) => other !== offending),
});

/**
 * Checks that a message comes from a send that did not definitely fail, and that the message appears at only one
 * offset.
 */
function checkMessage(log: Log, same: readonly [Entry, ...Entry[]]): readonly PropertyViolation[] {
  const [first] = same;
  const send = log.sends.get(first.message);
  if (send === undefined || send.called > first.source.returned) {
    const clause = `${describe(first)}, but no client had sent that message to this log`;
    return [anomaly(log, 'invented message', clause, [first.source])];
  }
  if (send.type === 'fail') {
    const clause = `${describe(first)}, but its send ${locate(send)} failed with a definite error`;
    return [anomaly(log, 'aborted read', clause, [first.source, send])];
  }
  const other = same.find(({ offset }) => offset !== first.offset);
  if (other === undefined) return [];
  const clause = `${describe(first)}, but ${describe(other)}`;
  return [anomaly(log, 'duplicate message', clause, [other.source, ...new Set([first.source, send])])];
}

function checkOffset(log: Log, [first, ...rest]: readonly [Entry, ...Entry[]]): readonly PropertyViolation[] {
  const other = rest.find(({ message }) => !sameJson(message, first.message));
  if (other === undefined) return [];
  const clause = `${describe(first)}, but ${describe(other)}`;
  return [anomaly(log, 'offset conflict', clause, [other.source, first.source])];
}

/** Finds sends that got a lower offset than the previous send of their process. */
const findNonmonotonicSends = (log: Log): readonly PropertyViolation[] =>
  [...groupBy(log.acknowledged, ({ source }) => source.process).values()].flatMap((own) =>
    own.flatMap((entry, index) => {
      const previous = own[index - 1];
      if (previous === undefined || previous.offset <= entry.offset) return [];
      const clause = `${describe(previous)}, but the same client's next send ${locate(entry.source)} got the lower offset ${entry.offset}`;
      return [anomaly(log, 'nonmonotonic send', clause, [entry.source, previous.source])];
    }),
  );

/** Returns the lowest offset that a poll may return. Clients request offset 0 for the start of the log. */
const lowerBound = ({ from }: Poll): number => (from === null || from === 0 ? -Infinity : from);

/** Checks that the offsets of a poll increase, starting from the requested one. */
function checkPollOrder(log: Log, poll: Poll): readonly PropertyViolation[] {
  const offsets = poll.messages.map(([offset]) => offset);
  const index = offsets.findIndex((offset, at) => offset <= (offsets[at - 1] ?? lowerBound(poll) - 1));
  if (index === -1) return [];
  const result =
    index === 0
      ? `requested offset ${poll.from} but returned offset ${offsets[0]}`
      : `returned offset ${offsets[index]} after offset ${offsets[index - 1]}`;
  return [anomaly(log, 'nonmonotonic poll', `a poll ${locate(poll.operation)} ${result}`, [poll.operation])];
}

/** Returns the index of the first entry at or after an offset. */
function seek({ entries }: Log, offset: number): number {
  return findFirstIndex(entries.length, (index) => (entries[index] as Entry).offset >= offset);
}

/** Returns the entries that a poll passed over, each with the next offset that the poll returned. */
function skippedBy(log: Log, poll: Poll): readonly (readonly [skipped: Entry, next: number])[] {
  const offsets = poll.messages.map(([offset]) => offset).toSorted((one, other) => one - other);
  return offsets.flatMap((next, index) => {
    if (index === 0 && poll.from === null) return [];
    const start = Math.max(lowerBound(poll), (offsets[index - 1] ?? -Infinity) + 1);
    // A program may delete consumed messages, so a poll from offset 0 may skip messages that an earlier poll has
    // returned.
    const mayBeDeleted = ({ offset }: Entry): boolean =>
      start === -Infinity && (log.deliveries.get(offset)?.returned ?? Infinity) < poll.operation.returned;
    const skipped = log.entries.slice(seek(log, start), seek(log, next));
    return skipped.filter((entry) => !mayBeDeleted(entry)).map((entry) => [entry, next] as const);
  });
}

/**
 * Reports each message that a poll skipped, once. The message counts as a lost write if no poll returned it, not even
 * in the final phase.
 */
function findSkips(log: Log, hasFinalPhase: boolean): readonly PropertyViolation[] {
  const skips = new Map<Entry, PropertyViolation>();
  for (const poll of log.polls)
    for (const [entry, next] of skippedBy(log, poll)) {
      if (skips.has(entry)) continue;
      const isLost = hasFinalPhase && !log.deliveries.has(entry.offset);
      const start = poll.from === null ? '' : ` requested offset ${poll.from},`;
      const skip = `a poll ${locate(poll.operation)}${start} skipped offset ${entry.offset} and returned offset ${next}`;
      const clause = `${describe(entry)}, but ${skip}${isLost ? '; no poll ever returned the message' : ''}`;
      skips.set(entry, anomaly(log, isLost ? 'lost write' : 'skipped message', clause, [poll.operation, entry.source]));
    }
  return [...skips.values()];
}

/**
 * Finds results of `list_committed_offsets` that would make a consumer skip an uncommitted message. Programs differ in
 * what they list: the last processed offset, the next offset, or a default such as 0. All of these are accepted.
 */
function findUncommittedOffsets(log: Log): readonly PropertyViolation[] {
  let [committed, count] = [-Infinity, 0];
  const listings = log.listings.toSorted((one, other) => one.operation.returned - other.operation.returned);
  return listings.flatMap(({ operation, offset }) => {
    for (let next; (next = log.commits[count]) !== undefined && next.operation.called < operation.returned; count++)
      committed = Math.max(committed, next.offset);
    const missed = log.entries[seek(log, Math.max(0, committed + 1))];
    if (missed === undefined || missed.offset >= offset) return [];
    const commits = committed === -Infinity ? 'any offset' : `an offset above ${committed}`;
    const clause = `list_committed_offsets ${locate(operation)} returned offset ${offset} although no client had committed ${commits}, so a consumer would miss message ${brief(missed.message)} at offset ${missed.offset}`;
    return [anomaly(log, 'uncommitted offset', clause, [operation, missed.source])];
  });
}

/** Finds acknowledged messages that no node had delivered by the end of the final phase. */
function findUnseen(log: Log, unpolled: readonly Entry[], final: FinalPhase): readonly PropertyViolation[] {
  const late = log.polls.filter(
    ({ operation, from, isEmpty }) => isEmpty && from !== null && operation.invokedAt >= final.startedAt + minFinalWait,
  );
  const lastByNode = [...new Map(late.map((poll) => [poll.operation.node, poll])).values()];
  const last = late.at(-1);
  if (last === undefined || lastByNode.length < final.nodes.size) return [];
  const waited = inSeconds(nanoseconds(last.operation.invokedAt - final.startedAt)).toPrecision(3);
  return unpolled
    .filter(({ offset }) => lastByNode.every((poll) => lowerBound(poll) <= offset))
    .map((entry) => {
      const clause = `${describe(entry)}, but no poll returned it: after ${waited} s of final polls, a poll ${locate(last.operation)} still found nothing from offset ${last.from} on`;
      return {
        ...anomaly(log, 'unseen write', clause, [last.operation, entry.source]),
        needsFinalPhase: true,
        isOverdue: true,
      };
    });
}

/**
 * Finds evidence of a backlog: a poll late in the final phase that was the first to deliver a message, which an earlier
 * final poll had missed.
 */
function findLateDelivery(log: Log, { startedAt }: FinalPhase): Operation | undefined {
  const empty = log.polls.filter(({ operation, isEmpty }) => isEmpty && operation.invokedAt >= startedAt);
  return [...log.deliveries].find(
    ([offset, { invokedAt, called }]) =>
      invokedAt >= startedAt + lateAfter &&
      empty.some(({ operation, from }) => operation.returned < called && from !== null && from <= offset),
  )?.[1];
}

const measureLag = (log: Log): number =>
  log.polls.reduce((max, { operation, from, isEmpty }) => {
    const missed = isEmpty && from !== null ? log.entries[seek(log, from)] : undefined;
    return missed === undefined ? max : Math.max(max, operation.invokedAt - missed.source.completedAt);
  }, 0);
