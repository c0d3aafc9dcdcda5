/**
 * Finds the anomalies of one log, after jepsen.tests.kafka. Acknowledged sends and polls reveal which message is at
 * which offset, and each reply is then compared with that log. Offsets may have gaps, a poll may return any number of
 * messages, and neither polls nor committed offsets have to be recent. Takes O(n log n) time for a correct log.
 */
import { type Operation, printable, valueKey } from 'knossos-ts';
import { findFirstIndex } from '../../src/core/binary-search.ts';
import { groupBy } from '../../src/core/group-by.ts';
import { type Json, brief, sameJson } from '../../src/core/json.ts';
import { type Duration, inSeconds, nanoseconds, seconds } from '../../src/core/time.ts';
import type { PropertyViolation } from '../../src/generators/workload.ts';
import { locate } from '../remarks.ts';
import {
  type LogHistory,
  type MessageId,
  type SeenMessage,
  type OffsetMessage,
  type Poll,
  unnamedLogs,
} from './logs.ts';

export interface LogRules {
  /** Whether a message may appear at several offsets. */
  readonly allowsDuplicates?: true;
  /** Whether every node must still return every message in the final phase. Otherwise, one delivery is enough. */
  readonly retainsMessages?: true;
  /** Whether the store may have settings that delete messages, such as retention and compaction. */
  readonly isConfigurable?: true;
  /** Whether another tool recorded the history. Its consumers may then start at any offset. */
  readonly isRecorded?: true;
  /** Formats an offset as the history file wrote it. Needed if large offsets were replaced by small numbers. */
  readonly formatOffset?: (offset: number) => string;
}

interface LogAnalysis {
  readonly anomalies: readonly PropertyViolation[];
  /** The number of acknowledged sends. */
  readonly acknowledged: number;
  /** The number of acknowledged sends that were not delivered. */
  readonly unpolled: number;
  /** Whether the final polls found the log empty, although earlier polls had returned messages from it. */
  readonly isEmptied: boolean;
  /** Whether an undelivered message is followed by a delivered one. */
  readonly hasHole: boolean;
  /** The number of messages that were delivered once, but were missing from the last poll from the start of the log. */
  readonly deleted: number;
  /** The number of delivered messages whose place in the log is unknown, because a poll lacked offsets. */
  readonly unordered: number;
  /** Whether a client stopped its final polls before the end of a log that retains its messages. */
  readonly isPartlyRead: boolean;
  /**
   * The maximum lag in nanoseconds. A lag is the time from when a message was known to exist until an empty poll that
   * missed it.
   */
  readonly maxLag: number;
  /** A poll showing that the nodes were still catching up toward the end of the final phase. */
  readonly lateDelivery: Operation | undefined;
}

export interface FinalPhase {
  /** The history index of the first invocation in the final phase. */
  readonly index: number;
  /** The time of that invocation. */
  readonly startedAt: number;
  /** The nodes that answered polls in the final phase. */
  readonly nodes: ReadonlySet<string | undefined>;
}

/**
 * How long the final polls must have lasted for a message to count as unseen. Maelstrom's final polls last just under
 * 10 s.
 */
export const minFinalWait: Duration = seconds(9);
/** How long a node has to catch up with a log that retains its messages. */
export const catchUpTime: Duration = seconds(25);
/**
 * If a message is first delivered at least this long after the final phase started, the nodes are considered to have a
 * backlog.
 */
const lateAfter = seconds(10);

/** A message at an offset. `source` is the first acknowledged send or poll that showed the message at this offset. */
interface Entry extends SeenMessage {
  readonly offset: number;
}

interface Log extends LogHistory, LogRules {
  /** One entry for each known offset, sorted by offset. */
  readonly entries: readonly Entry[];
  /** The entries of the acknowledged sends, sorted by invocation. Omits retries and sends with an unknown offset. */
  readonly acknowledged: readonly Entry[];
  /**
   * The first poll that returned each offset, including polls that are not judged. If the log retains its messages, only
   * final polls count.
   */
  readonly deliveries: ReadonlyMap<number, Operation>;
}

/** Returns the entry of a send, if its offset is known. */
const toEntry = (source: Operation, offset: unknown): readonly Entry[] =>
  typeof offset === 'number' ? [{ offset, message: source.input as Json, source }] : [];

export function analyzeLog(history: LogHistory, final: FinalPhase | null, rules: LogRules): LogAnalysis {
  const isJudged = ({ type, returned }: Operation): boolean => type === 'ok' && returned < history.regularUntil;
  const polls = history.polls.filter(({ operation }) => isJudged(operation));
  const listings = history.listings.filter(({ operation }) => isJudged(operation));
  const sent = [...history.sends.values()].filter(isJudged).toSorted((one, other) => one.called - other.called);
  const reported = sent.flatMap((send) => toEntry(send, send.output));
  const { entries, firsts, moved, conflicts } = collectEntries(reported, polls);
  // If the reply to a send has no offset, use the offset at which a poll returned the message. That is unsafe if the
  // log allows duplicates, because the poll may have returned another copy.
  const polledAt = ({ input }: Operation) => (rules.allowsDuplicates ? null : firsts.get(valueKey(input))?.offset);
  const acknowledged = sent
    .filter(({ input }) => !history.retried.has(valueKey(input)))
    .flatMap((send) => toEntry(send, send.output ?? polledAt(send)));
  const withoutOffsets = history.withoutOffsets.filter(({ source }) => isJudged(source));
  const finalPolls = rules.retainsMessages && final && polls.filter(({ operation }) => operation.called >= final.index);
  const deliveries = findDeliveries(finalPolls ?? history.polls);
  const log = { ...history, polls, listings, entries, acknowledged, deliveries, ...rules };
  let polled: ReadonlySet<MessageId> | undefined;
  /** Whether some poll returned the message, at whichever offset. */
  const isPolled = (message: Json): boolean =>
    (polled ??= new Set([
      ...(finalPolls ?? history.polls).flatMap(({ messages }) => messages.map((pair) => valueKey(pair[1]))),
      ...history.withoutOffsets.map((one) => valueKey(one.message)),
    ])).has(valueKey(message));
  const unpolled = sent.filter(({ input, output }) => !deliveries.has(output as number) && !isPolled(input as Json));
  const lastDelivered = entries.findLast(({ offset }) => deliveries.has(offset))?.offset ?? -Infinity;
  const behind = finalPolls ? findPollsBehind(log, finalPolls, final) : [];
  const anomalies = [
    ...[...firsts.values()].flatMap((first) => checkMessage(log, first, moved.get(first))),
    ...withoutOffsets.flatMap((one) => checkMessage(log, one, undefined)),
    ...[...conflicts].map(([first, other]) =>
      anomaly(log, 'offset conflict', `${describe(log, first)}, but ${describe(log, other)}`, [
        other.source,
        first.source,
      ]),
    ),
    ...findNonmonotonicSends(log),
    ...polls.flatMap((poll) => checkPollOrder(log, poll)),
    ...findSkips(log, final !== null, isPolled),
    ...findUncommittedOffsets(log),
    ...(final === null ? [] : finalPolls ? findMissing(log, behind, final) : findUnseen(log, unpolled, final)),
    ...(final === null || !rules.isRecorded ? [] : findTruncated(log, final)),
  ];
  return {
    anomalies,
    acknowledged: sent.length,
    unpolled: unpolled.length,
    isEmptied: rules.isRecorded === true && final !== null && isEmptied(log, final),
    hasHole: unpolled.some(({ output }) => typeof output === 'number' && output < lastDelivered),
    unordered: withoutOffsets.length,
    deleted: rules.isRecorded ? countDeleted(log) : 0,
    isPartlyRead: behind.length > 0,
    maxLag: measureLag(log),
    lateDelivery: final !== null && anomalies.length > 0 ? findLateDelivery(log, final) : undefined,
  };
}

interface Collected extends Pick<Log, 'entries'> {
  /** The first entry of each message. */
  readonly firsts: ReadonlyMap<MessageId, Entry>;
  /** Maps the first entry of a message to the next one with another offset. */
  readonly moved: ReadonlyMap<Entry, Entry>;
  /** Maps the first entry of an offset to the next one with another message. */
  readonly conflicts: ReadonlyMap<Entry, Entry>;
}

/** Reconstructs the log from the replies, in the order of their arrival. */
function collectEntries(acknowledged: readonly Entry[], polls: readonly Poll[]): Collected {
  const byOffset = new Map<number, Entry>();
  const byMessage = new Map<MessageId, Entry>();
  const moved = new Map<Entry, Entry>();
  const conflicts = new Map<Entry, Entry>();
  const observe = (offset: number, message: Json, source: Operation): void => {
    const known = byOffset.get(offset);
    if (known?.message === message) return;
    const entry = { offset, message, source };
    if (known === undefined) byOffset.set(offset, entry);
    else if (!conflicts.has(known) && !sameJson(known.message, message)) conflicts.set(known, entry);
    const id = valueKey(message);
    const first = byMessage.get(id);
    if (first === undefined) byMessage.set(id, entry);
    else if (first.offset !== offset && !moved.has(first)) moved.set(first, entry);
  };
  const arrival = (reply: Entry | Poll): number => ('source' in reply ? reply.source : reply.operation).returned;
  for (const reply of [...acknowledged, ...polls].toSorted((one, other) => arrival(one) - arrival(other)))
    if ('source' in reply) observe(reply.offset, reply.message, reply.source);
    else for (const pair of reply.messages) observe(pair[0], pair[1], reply.operation);
  const entries = [...byOffset.values()].toSorted((one, other) => one.offset - other.offset);
  return { entries, firsts: byMessage, moved, conflicts };
}

function findDeliveries(polls: readonly Poll[]): ReadonlyMap<number, Operation> {
  const deliveries = new Map<number, Operation>();
  for (const { operation, messages } of polls)
    for (const [offset] of messages)
      if (operation.returned < (deliveries.get(offset)?.returned ?? Infinity)) deliveries.set(offset, operation);
  return deliveries;
}

/** Formats an offset with its noun: `offset 3`. */
const showOffset = ({ formatOffset = String }: Log, offset: number | null): string =>
  `offset ${offset === null ? offset : formatOffset(offset)}`;

/** Describes the source of an entry: `a poll on n1 at 2.50 s returned message 7 at offset 3`. */
function describe(log: Log, { offset, message, source }: SeenMessage & { readonly offset?: number | null }): string {
  const subject = `a ${source.f} ${locate(source)}`;
  const shown = `message ${brief(message)}`;
  if (source.f !== 'send')
    return `${subject} returned ${shown}${offset === undefined ? '' : ` at ${showOffset(log, offset)}`}`;
  if (source.output !== null) return `${subject} got ${showOffset(log, offset ?? null)} for ${shown}`;
  return `${subject} was acknowledged for ${shown}${offset === null ? ' without an offset' : `, which was polled at ${showOffset(log, offset ?? null)}`}`;
}

const anomaly = (
  { key }: Log,
  name: string,
  clause: string,
  [offending, ...others]: readonly [Operation, ...Operation[]],
): PropertyViolation => ({
  name,
  sentence: `In log ${/^[\d[{]/.test(key) ? printable(key.slice(0, 60)) : brief(key)}, ${clause}.`,
  offending,
  others: others.filter((other) => other !== offending),
});

/**
 * Checks that a message comes from a send that did not definitely fail. `other` is the same message at another offset.
 */
function checkMessage(log: Log, first: SeenMessage, other: Entry | undefined): readonly PropertyViolation[] {
  const id = valueKey(first.message);
  const send = log.retried.get(id) ?? log.sends.get(id);
  // Events with equal timestamps are concurrent.
  if (send === undefined || (send.called > first.source.returned && send.invokedAt !== first.source.completedAt)) {
    const clause = `${describe(log, first)}, but no client had sent that message to this log${send === undefined ? '' : ' yet'}`;
    return [{ ...anomaly(log, 'invented message', clause, [first.source]), ...explainSpelling(log, first.message) }];
  }
  if (send.type === 'fail') {
    const clause = `${describe(log, first)}, but its send ${locate(send)} failed with a definite error`;
    return [anomaly(log, 'aborted read', clause, [first.source, send])];
  }
  if (other === undefined || log.allowsDuplicates || log.retried.has(id)) return [];
  const clause = `${describe(log, first)}, but ${describe(log, other)}`;
  const hint =
    'A retried send would explain the duplicate. If the log may hold duplicates, use --claim at-least-once-log.';
  return [{ ...anomaly(log, 'duplicate message', clause, [other.source, ...new Set([first.source, send])]), hint }];
}

/** Returns a hint if a message that no client sent differs from a send only in spelling, such as "7" and 7. */
function explainSpelling({ key, findLookalike }: Log, message: Json): Pick<PropertyViolation, 'hint'> {
  const [sentTo = key, sent = message] = findLookalike(message) ?? [];
  if (sentTo === key && sameJson(sent, message)) return {};
  if (sentTo !== key && unnamedLogs.includes(sentTo))
    return { hint: 'A client sent it without a key. Record the key of every send.' };
  const difference =
    sentTo === key
      ? `${brief(sent)}, but ${brief(sent)} and ${brief(message)} are different messages`
      : `it to ${brief(sentTo)}, but ${brief(sentTo)} and ${brief(key)} are different logs`;
  return { hint: `A client sent ${difference}. Record both in the same form.` };
}

/** Finds sends that got a lower offset than the previous send of their process. */
const findNonmonotonicSends = (log: Log): readonly PropertyViolation[] =>
  [...groupBy(log.acknowledged, ({ source }) => source.process).values()].flatMap((own) =>
    own.flatMap((entry, index) => {
      const previous = own[index - 1];
      if (previous === undefined || previous.offset <= entry.offset) return [];
      const clause = `${describe(log, previous)}, but the same client's next send ${locate(entry.source)} ${entry.source.output === null ? 'was polled at' : 'got'} the lower ${showOffset(log, entry.offset)}`;
      return [anomaly(log, 'nonmonotonic send', clause, [entry.source, previous.source])];
    }),
  );

/** Returns the lowest offset that a poll may return. Clients request offset 0 for the start of the log. */
const lowerBound = ({ from }: Poll): number => (from === null || from === 0 ? -Infinity : from);

const offsetAt = ({ messages }: Poll, index: number): number => (messages.at(index) as OffsetMessage)[0];

/** Checks that the offsets of a poll increase, starting from the requested one. */
function checkPollOrder(log: Log, poll: Poll): readonly PropertyViolation[] {
  const { messages } = poll;
  const index = messages.findIndex((pair, at) => pair[0] <= (at > 0 ? offsetAt(poll, at - 1) : lowerBound(poll) - 1));
  if (index === -1) return [];
  const result =
    index === 0
      ? `from ${showOffset(log, poll.from)} returned ${showOffset(log, offsetAt(poll, 0))}`
      : `returned ${showOffset(log, offsetAt(poll, index))} after ${showOffset(log, offsetAt(poll, index - 1))}`;
  return [anomaly(log, 'nonmonotonic poll', `a poll ${locate(poll.operation)} ${result}`, [poll.operation])];
}

/** Returns the index of the first entry at or after an offset. */
function seek({ entries }: Log, offset: number): number {
  return findFirstIndex(entries.length, (index) => (entries[index] as Entry).offset >= offset);
}

/** Returns the entries that a poll passed over, each with the next offset that the poll returned. */
function skippedBy(log: Log, poll: Poll): readonly (readonly [skipped: Entry, next: number])[] {
  const first = seek(log, lowerBound(poll));
  if (poll.messages.every((pair, index) => pair[0] === log.entries[first + index]?.offset)) return [];
  const offsets = poll.messages.map(([offset]) => offset).toSorted((one, other) => one - other);
  return offsets.flatMap((next, index) => {
    if (index === 0 && poll.from === null) return [];
    const start = Math.max(lowerBound(poll), (offsets[index - 1] ?? -Infinity) + 1);
    // A program may delete consumed messages, so a poll from offset 0 may skip messages that an earlier poll has
    // returned.
    const mayBeDeleted = ({ offset }: Entry): boolean =>
      !log.retainsMessages &&
      start === -Infinity &&
      (log.deliveries.get(offset)?.returned ?? Infinity) < poll.operation.returned;
    const skipped = log.entries.slice(seek(log, start), seek(log, next));
    return skipped.filter((entry) => !mayBeDeleted(entry)).map((entry) => [entry, next] as const);
  });
}

const noClaim = 'No claim allows that, so turn it off for the test.';
const retention = `Retention or compaction would explain this, because the oldest messages are missing. ${noClaim}`;
const compaction = `Compaction would explain this, because no later poll returned the message. ${noClaim}`;

/**
 * Reports each message that a poll skipped, once. The message counts as a lost write if no poll returned it, not even
 * in the final phase.
 */
function findSkips(
  log: Log,
  hasFinalPhase: boolean,
  isPolled: (message: Json) => boolean,
): readonly PropertyViolation[] {
  let lastPolls: ReadonlyMap<number, Operation> | undefined;
  const skips = new Map<Entry, PropertyViolation>();
  for (const poll of log.polls)
    for (const [entry, next] of skippedBy(log, poll)) {
      if (skips.has(entry)) continue;
      const isLost = hasFinalPhase && !log.deliveries.has(entry.offset) && !isPolled(entry.message);
      const start = poll.from === null ? '' : ` from ${showOffset(log, poll.from)}`;
      const skip = `a poll ${locate(poll.operation)}${start} skipped ${showOffset(log, entry.offset)} and returned ${showOffset(log, next)}`;
      const clause = `${describe(log, entry)}, but ${skip}${isLost ? `; no ${log.retainsMessages ? 'final poll' : 'poll ever'} returned the message` : ''}`;
      const found = anomaly(log, isLost ? 'lost write' : 'skipped message', clause, [poll.operation, entry.source]);
      lastPolls ??= new Map(
        log.polls.flatMap(({ operation, messages }) => messages.map(([offset]) => [offset, operation])),
      );
      const isGone = (offset: number): boolean => (lastPolls?.get(offset)?.called ?? -1) < poll.operation.called;
      const hint = isGone(log.entries[0]?.offset ?? 0) && offsetAt(poll, 0) === next ? retention : compaction;
      skips.set(entry, log.isConfigurable && isGone(entry.offset) ? { ...found, hint } : found);
    }
  return [...skips.values()];
}

/**
 * Finds results of `list_committed_offsets` that would make a consumer skip an uncommitted message. Programs differ in
 * what they list: the last processed offset, the next offset, or a default such as 0. All of these are accepted.
 */
function findUncommittedOffsets(log: Log): readonly PropertyViolation[] {
  let committed = -Infinity;
  let count = 0;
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

/**
 * Returns each node's last empty poll, in history order. Only polls that started at least `minFinalWait` into the final
 * phase count. The result is empty unless every node has such a poll.
 */
function findLastEmptyPolls({ polls }: Log, final: FinalPhase): readonly Poll[] {
  const late = polls.filter(
    ({ operation, from, isEmpty }) => isEmpty && from !== null && operation.invokedAt >= final.startedAt + minFinalWait,
  );
  const lastByNode = new Set(new Map(late.map((poll) => [poll.operation.node, poll])).values());
  return lastByNode.size < final.nodes.size ? [] : late.filter((poll) => lastByNode.has(poll));
}

/**
 * Finds delivered messages that the final polls no longer return, although those polls return older messages. Retention
 * cannot explain such a loss, because it deletes the oldest messages first.
 */
function findTruncated(log: Log, final: FinalPhase): readonly PropertyViolation[] {
  const lastByNode = findLastEmptyPolls(log, final);
  const last = lastByNode.at(-1);
  const polls = log.polls.filter(({ operation, messages }) => operation.called >= final.index && messages.length > 0);
  if (last === undefined || polls.length === 0) return [];
  const end = [...polls.map((poll) => offsetAt(poll, -1) + 1), ...lastByNode.map(lowerBound)].reduce((one, other) =>
    Math.max(one, other),
  );
  return log.entries
    .slice(seek(log, end))
    .filter(({ offset }) => (log.deliveries.get(offset)?.returned ?? Infinity) < final.index)
    .map((entry) => overdue(log, 'lost write', last, entry, final));
}

/** Finds acknowledged messages that no node had delivered by the end of the final phase. */
function findUnseen(log: Log, unpolled: readonly Operation[], final: FinalPhase): readonly PropertyViolation[] {
  const lastByNode = findLastEmptyPolls(log, final);
  const last = lastByNode.at(-1);
  if (last === undefined || unpolled.length === 0) return [];
  // `covered` is the end of the range that polls have read without a gap, starting from offset 0. An unpolled message
  // cannot be in that range, so `covered` is the lowest possible offset of a message whose offset is unknown.
  let covered = 0;
  for (const poll of log.polls.toSorted((one, other) => (one.from ?? 0) - (other.from ?? 0)))
    if (poll.from !== null && poll.from <= covered && poll.messages.length > 0)
      covered = Math.max(covered, offsetAt(poll, -1) + 1);
  return unpolled
    .filter(({ completedAt }) => last.operation.invokedAt >= completedAt + minFinalWait)
    .map((source) => ({ offset: source.output as number | null, message: source.input as Json, source }))
    .filter(({ offset }) => lastByNode.every((poll) => lowerBound(poll) <= (offset ?? covered)))
    .map((entry) => overdue(log, 'unseen write', last, entry, final));
}

/** Returns each client's last final poll, if it left messages unread that were known before the final phase. */
function findPollsBehind(log: Log, polls: readonly Poll[], final: FinalPhase): readonly Poll[] {
  const end = log.entries.findLast(({ source }) => source.returned < final.index)?.offset ?? -Infinity;
  const lastPolls = new Map(polls.map((poll) => [poll.operation.process, poll]));
  return [...lastPolls.values()].filter((poll) => (poll.isEmpty ? (poll.from ?? 0) : offsetAt(poll, -1) + 1) <= end);
}

/** Reports each message, once, that a node still lacked after it had time to catch up. */
function findMissing(log: Log, behind: readonly Poll[], final: FinalPhase): readonly PropertyViolation[] {
  const missing = new Map<Entry, PropertyViolation>();
  for (const poll of behind) {
    if (!poll.isEmpty || poll.operation.invokedAt < final.startedAt + catchUpTime) continue;
    for (const entry of log.entries.slice(seek(log, lowerBound(poll)))) {
      if (entry.source.returned > final.index || missing.has(entry)) continue;
      const name = log.deliveries.has(entry.offset) ? 'unreplicated write' : 'lost write';
      missing.set(entry, overdue(log, name, poll, entry, final));
    }
  }
  return [...missing.values()];
}

/** Describes a message that is beyond the last, empty poll of the final phase. */
function overdue(log: Log, name: string, last: Poll, entry: SeenMessage, final: FinalPhase): PropertyViolation {
  const waited = inSeconds(nanoseconds(last.operation.invokedAt - final.startedAt)).toPrecision(3);
  const clause = `${describe(log, entry)}, but ${name === 'unseen write' ? 'no poll returned it: ' : ''}after ${waited} s of final polls, a poll ${locate(last.operation)} still found nothing from ${showOffset(log, last.from)} on`;
  const found = anomaly(log, name, clause, [last.operation, entry.source]);
  const hasExpired = log.isConfigurable && last.from === 0 && name !== 'unreplicated write';
  return { ...found, needsFinalPhase: true, isOverdue: true, ...(hasExpired && { hint: retention }) };
}

/**
 * Finds evidence of a backlog: a poll late in the final phase that was the first to deliver a message, which an earlier
 * final poll had missed.
 */
function findLateDelivery(log: Log, { startedAt }: FinalPhase): Operation | undefined {
  const empty = log.polls.filter(({ operation, isEmpty }) => isEmpty && operation.invokedAt >= startedAt);
  // If every node must catch up, a later delivery of the same message is progress too.
  const deliveries = log.retainsMessages
    ? log.polls.flatMap((poll) => (poll.isEmpty ? [] : [[offsetAt(poll, 0), poll.operation] as const]))
    : [...log.deliveries];
  return deliveries.find(
    ([offset, { invokedAt, called }]) =>
      invokedAt >= startedAt + lateAfter &&
      empty.some(({ operation, from }) => operation.returned < called && from !== null && from <= offset),
  )?.[1];
}

function isEmptied(log: Log, final: FinalPhase): boolean {
  const hasMessages = log.polls.some(
    ({ operation, messages }) => operation.called >= final.index && messages.length > 0,
  );
  return log.deliveries.size > 0 && !hasMessages && findLastEmptyPolls(log, final).some(({ from }) => from === 0);
}

function countDeleted({ polls, deliveries }: Log): number {
  const last = polls.findLast(({ from, isEmpty }) => from === 0 && !isEmpty);
  const first = last?.messages[0]?.[0] ?? -Infinity;
  return [...deliveries].filter(([offset, { returned }]) => offset < first && returned < (last?.operation.called ?? 0))
    .length;
}

const measureLag = (log: Log): number =>
  log.polls.reduce((max, { operation, from, isEmpty }) => {
    const missed = isEmpty && from !== null ? log.entries[seek(log, from)] : undefined;
    return missed === undefined ? max : Math.max(max, operation.invokedAt - missed.source.completedAt);
  }, 0);
