/**
 * Checks the histories of jepsen.tests.kafka. An operation there is a list of sends and polls, and a poll does not show
 * where it started. Both are converted to the operations of Maelstrom's kafka workload.
 */
import type { Operation } from 'knossos-ts';
import { pluralize } from '../../src/core/format.ts';
import { noKey } from '../../src/core/ids.ts';
import { type Json, brief, isObject } from '../../src/core/json.ts';
import type { ProgramWorkload, RecordedConverter } from '../../src/generators/workload.ts';
import { checkLogs, logProperty } from './checker.ts';
import { log } from './log.ts';
import type { Messages } from './logs.ts';

/** A completed send has `[offset, message]` as its value, if the offset is known. */
type Part =
  | readonly [f: ':send', key: number | string, value: Json]
  | readonly [f: ':poll', messages?: Messages | null];

/** The name of Jepsen's `txn` here, where `txn` means a transaction on keys. */
const mixed = 'send-and-poll';
/** The name of an `assign` that seeks to the start of its logs. The first one starts the final polls. */
const rewind = 'seek-to-beginning';

const isList = (value: Json | undefined): value is readonly Json[] => Array.isArray(value);
const isPair = (pair: Json): boolean => isList(pair) && pair.length === 2 && Number.isSafeInteger(pair[0]);

function isPart(part: Json): boolean {
  if (!isList(part)) return false;
  if (part[0] === ':send') return part.length === 3;
  const messages = part[1] ?? {};
  return (
    part[0] === ':poll' &&
    isObject(messages) &&
    Object.values(messages).every((all) => isList(all) && all.every(isPair))
  );
}

const hasParts = (f: string): boolean => ['send', 'poll', mixed].includes(f);
const isValid = (f: string, value: Json | undefined): boolean => isList(value) && (!hasParts(f) || value.every(isPart));

const converter: RecordedConverter = {
  call({ f: recorded, value, fields }) {
    if (recorded === 'crash' || recorded === 'debug-topic-partitions') return 'skip';
    if (!['send', 'poll', 'txn', 'assign', 'subscribe'].includes(recorded)) return null;
    const f = recorded === 'txn' ? mixed : fields['seek-to-beginning?'] === true ? rewind : recorded;
    return isValid(f, value) ? { f, key: noKey, value } : null;
  },
  reply: ({ value }) => ({ value }),
};

/** Returns a key as it appears in a poll's result, where a keyword has no colon. */
const keyName = (key: number | string): string => `${key}`.replace(/^:/, '');

/** Returns one operation for each send and each poll. The parts of an operation share its id and its times. */
function splitOperations(operations: readonly Operation[]): readonly Operation[] {
  /** The known positions of each process that chose its logs itself. A consumer group may move a position at any time. */
  const consumers = new Map<number, Map<string, number>>();
  return operations.flatMap((operation): readonly Operation[] => {
    const { f, process, type, input, output } = operation;
    if (!hasParts(f)) {
      const starts = f === rewind ? (input as readonly string[]).map((key) => [keyName(key), 0] as const) : [];
      if (f === 'subscribe' || type !== 'ok') consumers.delete(process);
      else consumers.set(process, new Map(starts));
      return [];
    }
    const positions = consumers.get(process);
    // A failed operation may have moved the positions forward or back.
    if (type !== 'ok') positions?.clear();
    return ((type === 'ok' ? output : input) as readonly Part[]).flatMap((part): readonly Operation[] => {
      if (part[0] === ':send') {
        const [offset = null, message = null] = isList(part[2]) ? part[2] : [null, part[2]];
        const outcome = type === 'ok' && !Number.isSafeInteger(offset) ? 'info' : type;
        return [{ ...operation, f: 'send', key: keyName(part[1]), type: outcome, input: message, output: offset }];
      }
      if (type !== 'ok') return [];
      const poll = { ...operation, f: 'poll', input: Object.fromEntries(positions ?? []), output: part[1] ?? {} };
      for (const [key, messages] of Object.entries(poll.output))
        for (const [offset] of messages.slice(-1)) positions?.set(key, offset + 1);
      return [poll];
    });
  });
}

function listUnchecked(operations: readonly Operation[]): readonly string[] {
  const transactions = operations.filter(({ f, input }) => hasParts(f) && (input as readonly Part[]).length > 1).length;
  const subscriptions = operations.filter(({ f }) => f === 'subscribe').length;
  return [
    `Transactions are not checked for isolation or for reads of their own sends; each send and poll is checked by itself (${pluralize(transactions, 'operation')} with several parts).`,
    `Consumer groups and committed offsets are not checked, so a poll after a subscribe may start anywhere (${pluralize(subscriptions, 'subscription')}).`,
  ];
}

export const jepsenKafka: ProgramWorkload = {
  ...log,
  property: logProperty({}, (operations, _finalFrom, rules) => {
    const finalFrom = operations.find(({ f }) => f === rewind)?.called ?? Number.MAX_SAFE_INTEGER;
    return checkLogs(splitOperations(operations), finalFrom, rules);
  }),
  remarks: listUnchecked,
  recorded: { converter: () => converter },
  api: {
    claim: { model: 'log-integrity', operations: ['send', 'poll'], assumes: {}, live: () => [] },
    request: ({ f }) => ({ type: f }),
    isReadOnly: ({ f }) => f === 'poll',
    checkReply: ({ type }, { value = null }) => (isValid(type, value) ? null : `its value is ${brief(value)}`),
    result: (_call, { value = null }) => value,
  },
};
