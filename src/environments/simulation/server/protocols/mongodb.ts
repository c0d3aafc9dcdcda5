/**
 * MongoDB's wire protocol. A command is named by its collection and by the keys of its filter and its update. BSON is
 * read here, one level at a time, because the `bson` package rejects the truncated documents of very large messages.
 */
import type { MessageRole, ReplyKind } from '../../../../core/observed/messages.ts';
import {
  type Message,
  type Parser,
  type ParserContext,
  type WireProtocol,
  type Rules,
  Transaction,
  answer,
  joinWords,
  readCString,
  remember,
} from './protocol.ts';

const opCodes = { reply: 1, query: 2004, message: 2013 };
const types = { string: 2, document: 3, array: 4, binary: 5, null: 10, regex: 11 };

/** The sizes of the BSON types that do not start with their length. */
const fixedSizes: Readonly<Record<number, number>> = {
  1: 8,
  6: 0,
  7: 12,
  8: 1,
  9: 8,
  10: 0,
  16: 4,
  17: 8,
  18: 8,
  19: 16,
  127: 0,
  255: 0,
};

interface Value {
  readonly type: number;
  readonly bytes: Buffer;
}

type Fields = Map<string, Value>;

/** Returns the fields of a document or the items of an array, and nothing for any other value. */
function readFields(value: Value | undefined): Fields {
  const fields: Fields = new Map();
  if (value?.type !== types.document && value?.type !== types.array) return fields;
  const { bytes } = value;
  for (let at = 4, type; (type = bytes[at] ?? 0) !== 0;) {
    const key = readCString(bytes, at + 1);
    const start = at + key.length + 2;
    const size = fixedSizes[type];
    if (type === types.regex) at = bytes.indexOf(0, bytes.indexOf(0, start) + 1) + 1;
    else if (size !== undefined) at = start + size;
    else if (start + 4 > bytes.length) break;
    // Only documents, arrays and code with a scope (15) count the bytes of their length.
    else at = start + bytes.readUInt32LE(start) + ([3, 4, 15].includes(type) ? 0 : type === types.binary ? 5 : 4);
    if (at < start) break;
    fields.set(key, { type, bytes: bytes.subarray(start, at) });
  }
  return fields;
}

const isZero = (value: Value | undefined): boolean => value?.bytes.every((byte) => byte === 0) === true;

/** Returns the fields of the next message, or null if it is compressed. */
function* readMessage(): Parser<Fields | null> {
  const header = yield 16;
  const body = yield header.readInt32LE() - 16;
  const at = (start: number): Value => ({
    type: types.document,
    bytes: body.subarray(start, start + body.readUInt32LE(start)),
  });
  const opCode = header.readInt32LE(12);
  if (opCode === opCodes.reply) return readFields(at(20));
  if (opCode === opCodes.query) return readFields(at(body.indexOf(0, 4) + 9));
  if (opCode !== opCodes.message) return null;
  let fields: Fields = new Map();
  let batch: Value | undefined;
  // A section is either the command or a named batch of documents. A checksum of four bytes may follow the last one.
  for (let start = 5; start + 4 < body.length; start += body.readUInt32LE(start) + 1)
    if (body[start - 1] === 0) fields = readFields(at(start));
    else batch ??= at(body.indexOf(0, start + 4) + 1);
  const first = batch ?? readFields(fields.get('updates') ?? fields.get('deletes')).get('0');
  // The first statement stands for its batch.
  if (fields.has('update') || fields.has('delete'))
    for (const [key, value] of readFields(first)) if (/^[qu]$/.test(key)) fields.set(key, value);
  return fields;
}

/** Returns the keys of a filter, an update or a pipeline. If `isData` is set, only operators count. */
function describe(rules: Rules, value: Value | undefined, isData: boolean, depth = 0): string {
  const parts = [...readFields(depth < 6 ? value : undefined)].map(([key, inner]) => {
    if (value?.type === types.array) return describe(rules, inner, isData, depth + 1);
    if (isData && !key.startsWith('$')) return '';
    const nested = describe(rules, inner, !key.startsWith('$') || /^\$(?:eq|ne|n?in|all|each)$/.test(key), depth + 1);
    return rules.hideData(key, /[^.]+/g) + (nested && `: ${nested}`);
  });
  const distinct = [...new Set(parts)].filter(Boolean);
  return distinct.length === 0 || value?.type === types.array
    ? distinct.join(', ')
    : `{${distinct.toSorted().join(', ')}}`;
}

const handshakes = /^(?:hello|ismaster|ping|sasl\w+|authenticate|buildinfo|getparameter|endsessions|killcursors)$/i;
const reads = /^(?:find|getMore|count|distinct|aggregate|list\w+|\w+Stats)$/;

function readCommand(fields: Fields, { sessions, rules }: ParserContext): Message {
  const [command = ''] = fields.keys();
  const target = fields.get(command === 'getMore' ? 'collection' : command);
  const collection = target?.type === types.string ? rules.hideData(readCString(target.bytes, 4), /[^.]+/g) : '';
  if (handshakes.test(command)) return { name: command, role: 'handshake' };
  const filter = describe(
    rules,
    fields.get('filter') ?? fields.get('query') ?? fields.get('q') ?? fields.get('pipeline'),
    false,
  );
  // A replacement has no operators, and its keys are data.
  const update = describe(rules, fields.get('u') ?? fields.get('update'), true);
  const name = joinWords(command, collection, filter, update);
  const isRead = reads.test(command) && !/\$(?:out|merge)\b/.test(filter);
  if (!fields.has('autocommit')) return { name, role: isRead ? 'read' : 'durable' };
  // The statements of one transaction may use different connections of a pool.
  const session = fields.get('lsid')?.bytes.toString('latin1') ?? '';
  const transaction = fields.has('startTransaction')
    ? remember(sessions, session, new Transaction())
    : sessions.get(session);
  if (command === 'commitTransaction') return transaction?.commit(name) ?? { name, role: 'durable' };
  const role: MessageRole = isRead ? 'read' : 'in-transaction';
  return transaction?.add({ name, role }) ?? { name, role };
}

function classifyReply(fields: Fields): ReplyKind {
  if (isZero(fields.get('ok')) || fields.has('writeErrors') || fields.has('writeConcernError')) return 'error';
  const cursor = readFields(fields.get('cursor'));
  const batch = cursor.get('firstBatch') ?? cursor.get('nextBatch');
  return isZero(fields.get('n')) || fields.get('value')?.type === types.null || batch?.bytes[4] === 0
    ? 'empty'
    : 'plain';
}

export const mongodb: WireProtocol = {
  // The first request answers no other message.
  recognizes: (opening) =>
    opening.length >= 16 &&
    opening.readInt32LE(8) === 0 &&
    [opCodes.query, opCodes.message].includes(opening.readInt32LE(12)),
  open(context) {
    // Drivers do not pipeline requests. One request may have many replies, as when a driver monitors the server.
    let last: Message | undefined;
    return {
      *requests() {
        for (let fields; (fields = yield* readMessage()) !== null;) yield (last = readCommand(fields, context));
      },
      *replies() {
        for (let fields; (fields = yield* readMessage()) !== null;)
          if (last !== undefined) yield answer(last, classifyReply(fields));
      },
    };
  },
};
