/**
 * Checks the history files of logs. A Kafka consumer's poll does not show where it started, so the position of each
 * consumer is reconstructed. The operations then have the form of Maelstrom's kafka workload.
 */
import { type Operation, valueKey } from 'knossos-ts';
import { pluralize } from '../../src/core/format.ts';
import { type Json, brief } from '../../src/core/json.ts';
import type { ProgramWorkload, PropertyResult } from '../../src/generators/workload.ts';
import { type LogRules, minFinalWait } from './anomalies.ts';
import { checkLogs, logProperty } from './checker.ts';
import type { RecordedMessages } from './logs.ts';
import { OffsetScale, isStreamId } from './offsets.ts';
import {
  LogConverter,
  type Batch,
  type Part,
  type Positions,
  type Send,
  forms,
  hasParts,
  hasSend,
  isRewind,
} from './recorded-forms.ts';

/** The offset at which a consumer starts a newly assigned log. Null means the committed offset, which is unknown. */
type Start = 0 | null;

/** Maps each log to a start offset, as a number from `OffsetScale`. Null is an unknown offset. */
type Starts = { readonly [log: string]: number | null };

/** Follows the positions of one consumer. */
class Consumer {
  /**
   * The consumer's position in each assigned log. Undefined unless the consumer has assigned the logs itself, because a
   * consumer group may change the positions of a subscriber at any time.
   */
  #positions: Map<string, number | null> | undefined;

  get positions(): Starts {
    return Object.fromEntries(this.#positions ?? []);
  }

  /** Applies a subscribe, an assign or a seek. A log that stays assigned keeps its position. */
  move(f: string, targets: Starts, start: Start): void {
    const before = this.#positions;
    const entries = Object.entries(targets);
    if (f === 'subscribe') this.#positions = undefined;
    else if (f === 'seek') this.#positions = before && new Map([...before, ...entries]);
    else if (f === 'assign-and-seek') this.#positions = new Map(entries);
    else this.#positions = new Map(entries.map(([log]) => [log, before?.has(log) ? (before.get(log) ?? null) : start]));
  }

  advance(log: string, last: number | null): void {
    this.#positions?.set(log, last === null ? null : last + 1);
  }

  /** Forgets the positions after a poll without a result, which may have moved them forward or back. */
  forget(): void {
    for (const log of this.#positions?.keys() ?? []) this.advance(log, null);
  }
}

const partsOf = ({ f, type, input, output }: Operation): readonly Part[] =>
  hasParts(f) ? ((type === 'ok' ? output : input) as readonly Part[]) : [];

interface Contents {
  readonly sends: readonly Send[];
  readonly batches: readonly Batch[];
  /** The topics whose partitions the history names. */
  readonly topics: ReadonlySet<string>;
  readonly scale: OffsetScale;
}

function collectContents(operations: readonly Operation[]): Contents {
  const sends = [] as Send[];
  const batches = [] as Batch[];
  const topics = new Set<string>();
  const positions: Positions[] = [];
  for (const operation of operations) {
    if (!hasParts(operation.f)) positions.push(operation.input as Positions);
    for (const part of partsOf(operation))
      if ('log' in part) sends.push(part);
      else {
        positions.push(part.from);
        for (const batch of part.batches ?? []) batches.push(batch);
      }
  }
  for (const list of [sends, batches]) for (const { topic } of list) if (topic !== null) topics.add(topic);
  const scale = new OffsetScale((visit) => {
    for (const one of positions) for (const log in one) visit(one[log] ?? null);
    for (const { offset } of sends) visit(offset);
    for (const { records } of batches) for (const record of records) visit(record[0]);
  });
  return { sends, batches, topics, scale };
}

/**
 * Returns a function that finds the partition of a send that names only its topic, such as a send that timed out. The
 * function returns one copy of the send for each partition in which polls found the message. If `mayRepeat` is false
 * and the message was sent only once, the function returns a copy for only the first of those partitions.
 */
function findPartitions(contents: Contents): (send: Send, mayRepeat: boolean) => readonly Send[] {
  const { topics } = contents;
  const unplaced = new Map<unknown, { readonly logs: Set<string>; readonly isUnique: boolean }>();
  for (const { log, message } of contents.sends.filter((send) => topics.has(send.log))) {
    const id = valueKey([log, message]);
    unplaced.set(id, { logs: new Set(), isUnique: !unplaced.has(id) });
  }
  for (const { log, topic, records } of unplaced.size === 0 ? [] : contents.batches)
    for (const [, message] of records) unplaced.get(valueKey([topic, message]))?.logs.add(log);
  return (send, mayRepeat) => {
    const found = topics.has(send.log) ? unplaced.get(valueKey([send.log, send.message])) : undefined;
    if (found === undefined) return [send];
    // An offset means nothing without its partition.
    const logs =
      found.logs.size === 0 ? [send.log] : [...found.logs].slice(0, mayRepeat || !found.isUnique ? undefined : 1);
    return logs.map((log) => ({ ...send, log, offset: found.logs.size === 1 && found.isUnique ? send.offset : null }));
  };
}

/**
 * Returns one operation for each send and each poll with a result. The parts of an operation share its id and times.
 */
function splitOperations(
  operations: readonly Operation[],
  contents: Contents,
  start: Start,
  { allowsDuplicates }: LogRules,
): readonly Operation[] {
  const { sends, scale } = contents;
  const consumers = new Map<number, Consumer>();
  const split = [] as Operation[];
  const place = findPartitions(contents);
  const hasOffsets = sends.some(({ offset, mayBeInput }) => offset !== null && mayBeInput !== true);
  const toStarts = (positions: Positions, batches: readonly Batch[]): Starts =>
    scale.isIdentity
      ? (positions as Starts)
      : Object.fromEntries(
          Object.entries(positions).map(([log, from]) => [
            log,
            scale.toStart(from, batches.find((batch) => batch.log === log)?.records[0]?.[0]),
          ]),
        );
  // The history does not show whether a seek to a stream id is before or after that id.
  const toSeeks = (positions: Positions): Starts =>
    Object.fromEntries(
      Object.entries(positions).map(([log, to]) => [log, isStreamId(to) ? null : scale.toStart(to, to)]),
    );
  for (const operation of operations) {
    const { f, process, type } = operation;
    const consumer = consumers.get(process) ?? new Consumer();
    consumers.set(process, consumer);
    if (!hasParts(f) && type === 'ok') consumer.move(f, toSeeks(operation.input as Positions), start);
    for (const part of partsOf(operation))
      if ('log' in part)
        for (const { log, message, offset } of place(part, allowsDuplicates === true || type !== 'ok'))
          split.push({
            ...operation,
            f: 'send',
            key: log,
            input: message,
            output: hasOffsets ? scale.toNumber(offset) : null,
          });
      else if (part.batches === null) consumer.forget();
      else {
        const input = Object.keys(part.from).length > 0 ? toStarts(part.from, part.batches) : consumer.positions;
        const output: RecordedMessages = Object.fromEntries(
          part.batches.map(({ log, records }) => [log, scale.toRecords(records)]),
        );
        for (const { log } of part.batches) consumer.advance(log, output[log]?.at(-1)?.[0] ?? null);
        split.push({ ...operation, f: 'poll', input, output });
      }
  }
  return split;
}

const kindOf = (value: Json): string => (Array.isArray(value) ? 'list' : typeof value);

/** Whether the value looks like Base64, in which Go's JSON encoder writes the bytes of a message. */
const mayBeBase64 = (value: Json): boolean =>
  typeof value === 'string' && value.length % 4 === 0 && /^[a-z\d+/]+={0,2}$/i.test(value);

/**
 * Detects polls that name their logs or encode their messages differently from the sends, so that the two cannot be
 * compared. Returns a description of the mismatch, or undefined if there is none.
 */
function findMismatch({ sends, batches, topics }: Contents): string | undefined {
  if (batches.length === 0) return undefined;
  if (batches.some(({ log }) => topics.has(log)))
    return 'a poll does not name the partition of its messages; record it in the field "partition"';
  const polled = new Set<string>();
  for (const { log, topic } of batches) polled.add(log).add(topic ?? log);
  const send = sends.find(({ log }) => polled.has(log));
  if (send === undefined) return 'no send names a log that a poll returned; record both with the same keys';
  if (sends.some(({ message }) => message === batches[0]?.records[0]?.[1])) return undefined;
  const kinds = new Set(sends.map(({ message }) => kindOf(message)));
  const sent = new Set(sends.map(({ message }) => message));
  const isComparable = (message: Json): boolean =>
    sent.has(message) || (kinds.has(kindOf(message)) && !mayBeBase64(message));
  if (batches.some(({ records }) => records.some(([, message]) => isComparable(message)))) return undefined;
  const [shown, returned] = [send.message, batches[0]?.records[0]?.[1] ?? null].map(
    (message) => `${typeof message === 'number' ? 'the number ' : ''}${brief(message)}`,
  );
  return `sends have messages such as ${shown}, but polls return them in another form, such as ${returned}; record both in the same form`;
}

const lacksResult = (operation: Operation): boolean =>
  operation.type === 'ok' && partsOf(operation).some((part) => 'from' in part && part.batches === null);

/**
 * Whether the final polls have no recorded results, but ended before their time limit. Maelstrom omits the results of
 * its final polls, and ends those polls early only when they have reached the end of every log.
 */
function endsWithoutResults(operations: readonly Operation[], finalFrom: number | null): boolean {
  const final = operations.filter(({ called }) => called > (finalFrom ?? Infinity));
  const polls = final.filter(({ f }) => f === 'poll');
  const duration = (polls.at(-1)?.completedAt ?? Infinity) - (final[0]?.invokedAt ?? 0);
  return (
    duration < minFinalWait && polls.some(lacksResult) && polls.every((one) => one.type !== 'ok' || lacksResult(one))
  );
}

function check(
  operations: readonly Operation[],
  finalFrom: number | null,
  rules: LogRules,
  start: Start,
): PropertyResult {
  const contents = collectContents(operations);
  const mismatch = findMismatch(contents);
  if (mismatch !== undefined) return { valid: 'unknown', summary: mismatch };
  const hasMessages = contents.batches.length > 0;
  // Without a final phase, `checkLogs` does not require that messages were delivered.
  const end = hasMessages && endsWithoutResults(operations, finalFrom) ? null : (finalFrom ?? Number.MAX_SAFE_INTEGER);
  return checkLogs(splitOperations(operations, contents, start, rules), end, {
    ...rules,
    formatOffset: contents.scale.format,
  });
}

/** Whether the part is a send, or a poll that names an integer offset for each log that it returned. */
const isPlaced = (part: Part): boolean =>
  'log' in part ||
  (part.batches ?? []).every(({ log, records }) => typeof part.from[log] === 'number' && !isStreamId(records[0]?.[0]));

/** Counts the polls that returned messages from an unknown start. */
function countUnplaced(operations: readonly Operation[], start: Start): number {
  // Following the consumers takes long, and is needless if every poll names its start.
  if (operations.every((operation) => partsOf(operation).every(isPlaced))) return 0;
  return splitOperations(operations, collectContents(operations), start, {}).filter(
    ({ f, input, output }) =>
      f === 'poll' && Object.keys(output as object).some((log) => ((input as Starts)[log] ?? null) === null),
  ).length;
}

function listUnchecked(operations: readonly Operation[], start: Start): readonly string[] {
  const count = (matches: (operation: Operation) => boolean): number => operations.filter(matches).length;
  const transactions = count((one) => partsOf(one).length > 1);
  const unrecorded = count(lacksResult);
  const unplaced = countUnplaced(operations, start);
  return [
    unrecorded > 0 &&
      `The history does not show the messages of ${pluralize(unrecorded, 'poll')}, as is usual for Maelstrom's final polls, so a loss at the end of a log could not be seen there.`,
    transactions > 0 &&
      `Transactions are not checked for isolation or for reads of their own sends; each send and poll is checked by itself (${pluralize(transactions, 'operation')} with several parts).`,
    unplaced > 0 &&
      `Consumer groups and committed offsets are not checked, so a poll may start anywhere unless it continues an assigned log (${pluralize(unplaced, 'such poll')}).`,
  ].filter((remark) => remark !== false);
}

export const recordedLog = (rules: LogRules, start: Start): ProgramWorkload['recorded'] => ({
  // No particular function has to succeed, because sends and polls may also be parts of `send-and-poll` operations. The
  // log's property checks for successful sends and polls itself.
  functions: [],
  classify: (invocation) => (hasSend(invocation) ? 'update' : isRewind(invocation) ? 'start' : undefined),
  converter: (report) => new LogConverter(report),
  forms,
  overrides: {
    functions: () => ['send', 'poll'],
    property: logProperty({ ...rules, isRecorded: true }, (operations, finalFrom, own) =>
      check(operations, finalFrom, own, start),
    ),
    remarks: (operations) => listUnchecked(operations, start),
    api: {
      claim: { model: 'log-integrity', operations: ['send', 'poll'], assumes: {}, live: () => [] },
      request: ({ f }) => ({ type: f }),
      isReadOnly: ({ f }) => f === 'poll',
      checkReply: () => null,
      result: (_call, { value = null }): Json => value,
    },
  },
});
