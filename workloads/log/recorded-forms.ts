/**
 * Reads the operations of a recorded log. An operation is either a list of sends and polls, as in jepsen.tests.kafka,
 * or one send or poll with a key, as in the histories of harness. Both become a list of parts.
 */
import { type Value, errorIn, parseFieldName, valueKey } from 'knossos-ts';
import { noKey } from '../../src/core/ids.ts';
import { type Json, isObject, sameJson } from '../../src/core/json.ts';
import type { RecordedConverter, RecordedEvent } from '../../src/generators/workload.ts';
import { type Offset, isStreamId, readOffset } from './offsets.ts';

/** Offsets by log. Null is an unknown offset. */
export type Positions = { readonly [log: string]: Offset | null };

export type Send = {
  readonly log: string;
  /** The topic of which the log is a partition. Null if the history names no partition. */
  readonly topic: string | null;
  readonly message: Json;
  /** The offset that the log assigned to the message. Null if the history does not show it. */
  readonly offset: Offset | null;
  /**
   * Set if the send's result is a number that equals its message. That result may be an echo of the input rather than
   * an offset.
   */
  readonly mayBeInput?: true;
};

/** The messages that a poll returned from one log. */
export type Batch = Pick<Send, 'log' | 'topic'> & {
  readonly records: readonly (readonly [offset: Offset | null, message: Json])[];
};

export type RecordedPoll = {
  /** The start offsets that the poll names. If it names none, it continues at the positions of its consumer. */
  readonly from: Positions;
  /** The returned messages, with one non-empty batch per log. Null if the history does not show the poll's result. */
  readonly batches: readonly Batch[] | null;
};

export type Part = Send | RecordedPoll;

/** Describes the accepted forms of operations, for the error about a history that has another form. */
export const forms =
  'a send returns an offset, which is an integer or a stream id; a poll starts from one, and returns a list of [offset, message]; the operations of a queue are enqueue and dequeue';

/** The name that replaces `txn` of jepsen.tests.kafka, because in harness `txn` means a transaction on keys. */
const mixed = 'send-and-poll';

export const hasParts = (f: string): boolean => f === 'send' || f === 'poll' || f === mixed;

type Fields = RecordedEvent['fields'];
type Recorded = Omit<RecordedEvent, 'process'>;

const isList = (value: Json | undefined): value is readonly Json[] => Array.isArray(value);
const isPair = (value: Json | undefined): value is readonly [Json, Json] => isList(value) && value.length === 2;

/**
 * Maps each role that a field can have to the field names with that role, in lower case and without punctuation. The
 * names come from kafkajs, librdkafka, the Java client, franz-go and Redis' clients. Fields with the role `metadata`
 * cannot affect a verdict.
 */
const names = {
  key: 'key',
  topic: 'topic topicname stream',
  partition: 'partition partitionid shard shardid',
  offset: 'offset baseoffset',
  id: 'id',
  from: 'from fromoffset fromid startoffset startid fetchoffset position',
  message: 'value message msg values payload',
  records: 'records messages',
  error: 'error err errorcode',
  metadata:
    'timestamp timestamptype logappendtime logstartoffset highwatermark headers size serializedkeysize serializedvaluesize attributes attrs magicbyte leaderepoch producerid producerepoch batchcontext context opaque',
} as const;

type Role = keyof typeof names;
type Roles = { [role in Role]?: Json };

/**
 * Maps a field name to its role, or to null if it has none. It starts with the entries of `names`, and `roleOf` caches
 * other spellings in it, such as `baseOffset`.
 */
const roles = new Map<string, Role | null>(
  Object.entries(names).flatMap(([role, all]) => all.split(' ').map((name) => [name, role as Role] as const)),
);

/** The maximum size of `roles`. A file that uses data as field names could otherwise fill the memory. */
const maxSpellings = 1_000;

function roleOf(name: string): Role | undefined {
  let role = roles.get(name);
  if (role === undefined) {
    role = roles.get(name.toLowerCase().replaceAll(/[-_ ?]/g, '')) ?? null;
    if (roles.size < maxSpellings) roles.set(name, role);
  }
  return role ?? undefined;
}

const hasRole = (record: Json | undefined, role: Role): record is Fields =>
  isObject(record) && Object.keys(record).some((name) => roleOf(name) === role);

const holdsError = ({ error = null }: Roles): boolean => errorIn({ error }) !== undefined;

/** Identifies a log, either by a key alone or by a topic and a partition. In the second case, `key` is the topic. */
interface Place {
  readonly key: Json;
  readonly partition: Json;
}

const placeOf = (key: Json): Place => ({ key, partition: null });

/**
 * Returns `place`, updated with the topic and the partition that a record names. A negative partition is ignored,
 * because it only means that the producer chooses the partition.
 */
function narrow(place: Place, { topic = null, partition = null }: Roles): Place {
  const number = readOffset(partition);
  return {
    key: topic === '' ? place.key : (topic ?? place.key),
    partition: number === undefined ? partition : (number ?? place.partition),
  };
}

function nameLog({ key, partition }: Place): Pick<Send, 'log' | 'topic'> {
  const name = logName(key);
  return partition === null ? { log: name, topic: null } : { log: logName([name, partition]), topic: name };
}

/** Returns the results of `read`, or null if it rejects an item. */
function readAll<T, U>(items: readonly T[], read: (item: T, index: number) => U | null): readonly U[] | null {
  const results = items.map(read);
  return results.includes(null) ? null : (results as U[]);
}

/**
 * Returns the name of the log with this key. A key may appear as a value in a send, and as a field name in the result
 * of a poll. Both forms get the same name.
 */
function logName(key: Json): string {
  const value = typeof key === 'string' ? parseFieldName(key) : key;
  if (typeof value !== 'object' || value === null) return `${value}`.replace(/^:|^harness\/number:/, '');
  const { '#symbol': symbol, topic, partition, ...others } = value as { readonly [name: string]: Value };
  if (topic !== undefined && partition !== undefined && Object.keys(others).length === 0)
    return logName([topic, partition] as Json);
  return typeof symbol === 'string' ? symbol : `${valueKey(value)}`.replaceAll('\\"', '');
}

const functionOf = (part: Json): string =>
  isList(part) && typeof part[0] === 'string' ? part[0].replace(/^:/, '') : '';

type PartList = readonly (readonly Json[])[];

const isPartList = (value: Json): value is PartList =>
  isList(value) && value.length > 0 && value.every((part) => ['send', 'poll'].includes(functionOf(part)));

/** Whether an event has the form of jepsen.tests.kafka, in which each part names its own log. */
const hasPartList = ({ value, fields }: Omit<Recorded, 'f'>): boolean =>
  isPartList(value) && (fields['key'] ?? null) === null;

/** Whether the operation seeks to the beginning of its logs. Jepsen's final polls start with that. */
export const isRewind = ({ f, fields }: Recorded): boolean =>
  rewind.test(f) || Object.keys(fields).some((name) => fields[name] === true && rewind.test(name));

const rewind = /^seek.?to.?beginning/i;

export const hasSend = ({ f, value }: Recorded): boolean =>
  isPartList(value) ? value.some((part) => functionOf(part) === 'send') : f.toLowerCase() === 'send';

/** The functions that say nothing about messages or positions. */
const ignored = /^(crash|debug-topic-partitions|commit([_-]offsets)?|list[_-]committed[_-]offsets)$/;

/**
 * Matches the names of fields which show that an assign may also have done a seek. The field `abridged?` counts too. It
 * marks an event from a format that omits extra fields, such as history.txt, so a seek cannot be ruled out.
 */
const seeks = /seek|offset|^abridged\?$/i;

/**
 * The roles of the fields that are used in each kind of record. Next to a message, `key` is not the name of the log,
 * but the message key from which Kafka chooses a partition.
 */
const usedRoles = {
  send: ['key', 'topic', 'partition', 'offset'],
  poll: ['key', 'topic', 'partition', 'offset', 'from'],
  message: ['key', 'topic', 'partition', 'message'],
  record: ['key', 'topic', 'partition', 'offset', 'id', 'message', 'error'],
  batch: ['key', 'topic', 'partition', 'records', 'error'],
} as const;

/** An invocation that names one log. */
interface Request {
  readonly place: Place;
  readonly input: Json;
  readonly start: Json;
}

/** The outcome of reading an operation's result: a `T`, `error` if it holds an error, or null for an unknown form. */
type Completed<T> = T | 'error' | null;

/**
 * Converts the events of a log's history file to calls. The value of a `send`, `poll` or `send-and-poll` call is a list
 * of `Part`. The value of a `subscribe`, `assign`, `assign-and-seek` or `seek` call is `Positions`.
 */
export class LogConverter implements RecordedConverter {
  readonly knowsField = (name: string): boolean => roleOf(name) !== undefined || /seek|^topic.?partition$/i.test(name);
  readonly #report: (field: string) => void;
  /** The last invocation of each process. */
  readonly #requests = new Map<number, Request>();

  constructor(report: (field: string) => void) {
    this.#report = report;
  }

  call(invocation: RecordedEvent): ReturnType<RecordedConverter['call']> {
    const written = invocation.f.toLowerCase();
    if (ignored.test(written)) return 'skip';
    const f = written === 'txn' ? mixed : written;
    if (!hasParts(f) && !['assign', 'subscribe', 'seek'].includes(f) && !isRewind(invocation)) return null;
    const request = this.#readRequest(f, invocation);
    this.#requests.set(invocation.process, request);
    if (!hasParts(f)) return this.#readMove(f, invocation, request);
    const value = this.#readParts(f, invocation, request);
    return value && { f: value.some((part) => 'log' in part) && f === 'poll' ? mixed : f, key: noKey, value };
  }

  reply(
    completion: RecordedEvent,
    { f, value }: { readonly f: string; readonly value: Json },
  ): Completed<{ readonly value: Json }> {
    if (!hasParts(f)) return { value: null };
    const parts = this.#completeParts(value as readonly Part[], completion);
    return parts === null ? null : parts.includes('error') ? 'error' : { value: parts };
  }

  /** Returns the fields of a record by role, and reports the unused ones under their names with `prefix`. */
  #read(record: Fields, prefix: string, used: readonly Role[]): Roles {
    const found: Roles = {};
    for (const name in record) {
      const role = roleOf(name);
      const value = record[name] ?? null;
      if (role !== undefined && used.includes(role) && (found[role] ?? value) === value) found[role] = value;
      else if (role !== undefined && (role === 'metadata' || !value)) continue;
      else if (isObject(value) && /^topic.?partition$/i.test(name))
        Object.assign(found, this.#read(value, prefix, used));
      else if (value !== null && !(value === false && name === 'isControlRecord')) this.#report(prefix + name);
    }
    return found;
  }

  /**
   * Reads the log, the input and the start offset of an invocation. The log's key comes from a field of the event or
   * from the first half of a `[key value]` pair. The key can also be missing.
   */
  #readRequest(f: string, { value, fields }: Recorded): Request {
    const unread = hasParts(f)
      ? fields
      : Object.fromEntries(Object.entries(fields).filter(([name]) => !/seek/i.test(name)));
    const found = this.#read(
      unread,
      '',
      hasPartList({ value, fields }) ? [] : f === 'send' ? usedRoles.send : usedRoles.poll,
    );
    const { key = null, topic = null, partition = null, from = null, offset = null } = found;
    // With a topic but no partition, `key` could be the partition or the message's key, so report it as ignored.
    if (key !== null && topic !== null && partition === null && !sameJson(key, topic)) this.#report('key');
    const isPaired =
      key === null && topic === null && isPair(value) && !isPartList(value) && (hasParts(f) || f === 'seek');
    const [named, input] = isPaired ? value : [key, value];
    if (f !== 'send' && offset !== null && (from ?? input ?? offset) !== offset) this.#report('offset');
    return { place: narrow(placeOf(named), found), input, start: from ?? input ?? offset };
  }

  #readParts(f: string, { value, fields }: Recorded, { place, input, start }: Request): readonly Part[] | null {
    if (hasPartList({ value, fields }))
      return readAll(value as PartList, (part): Part | null => {
        if (functionOf(part) === 'poll') return { from: {}, batches: null };
        return part.length === 3
          ? { log: logName(part[1] as Json), topic: null, message: part[2] as Json, offset: null }
          : null;
      });
    if (f === 'poll') {
      const from = this.#readPositions(place, start);
      return from && [{ from, batches: null }];
    }
    if (f !== 'send' || !('value' in fields)) return null;
    // A producer's record names its own log. Any other value is the message as a whole.
    const isRecord = place.key === null && hasRole(input, 'topic') && hasRole(input, 'message');
    const found = isRecord ? this.#read(input, 'value.', usedRoles.message) : { message: input };
    const { log, topic } = nameLog(narrow(place, found));
    return [{ log, topic, message: found.message ?? null, offset: null }];
  }

  /**
   * Reads positions in any of these forms:
   * - a single offset, which belongs to the log at `place`
   * - a record such as `{topic, partition, offset}`
   * - a map of keys to offsets
   */
  #readPositions(place: Place, value: Json): Positions | null {
    if (value === null) return {};
    const isRecord =
      isObject(value) && Object.entries(value).some(([name, part]) => isPositionField(name, part, place));
    const found = isRecord ? this.#read(value, 'value.', usedRoles.poll) : { from: value };
    const entries: readonly (readonly [Place, Json])[] =
      isObject(value) && !isRecord
        ? Object.entries(value).map(([key, offset]) => [{ ...place, key }, offset])
        : [[narrow(place, found), found.from ?? found.offset ?? null]];
    const read = readAll(entries, ([one, given]) => {
      const offset = readOffset(given);
      return offset === undefined ? null : ([nameLog(one).log, offset] as const);
    });
    return read && Object.fromEntries(read);
  }

  /**
   * Reads an operation that moves a consumer: an assign, a subscribe or a seek. An assign that may also have seeked
   * becomes `assign-and-seek`, whose target offsets may be unknown.
   */
  #readMove(f: string, invocation: Recorded, { place, input, start }: Request): ReturnType<RecordedConverter['call']> {
    if (f === 'seek') {
      const value = this.#readPositions(place, start);
      return value && { f, key: noKey, value };
    }
    const places =
      place.key !== null
        ? [place]
        : isList(input)
          ? input.map((one) => this.#readTarget({ ...place, key: one }))
          : null;
    if (places === null) return null;
    const value = Object.fromEntries(places.map((one) => [nameLog(one).log, isRewind(invocation) ? 0 : null]));
    const maySeek = [invocation.fields, ...(isList(input) ? input.filter((one) => hasRole(one, 'topic')) : [])].some(
      (record) =>
        Object.entries(record).some(
          ([name, part]) => (seeks.test(name) || roleOf(name) === 'from') && part !== false && part !== null,
        ),
    );
    const name = f === 'subscribe' ? f : f !== 'assign' ? 'seek' : maySeek ? 'assign-and-seek' : f;
    return { f: name, key: noKey, value };
  }

  #readTarget(place: Place): Place {
    return hasRole(place.key, 'topic') ? narrow(place, this.#read(place.key, 'value.', usedRoles.poll)) : place;
  }

  #completeParts(parts: readonly Part[], completion: RecordedEvent): readonly (Part | 'error')[] | null {
    const { fields, value: written, process } = completion;
    const [first, ...others] = parts;
    const used = first !== undefined && 'log' in first ? usedRoles.send : usedRoles.poll;
    const found = this.#read(fields, '', hasPartList(completion) ? [] : used);
    if (hasPartList(completion))
      return (written as PartList).length !== parts.length
        ? null
        : readAll(parts, (part, index) => {
            const result = (written as PartList)[index] as readonly Json[];
            if (functionOf(result) !== ('log' in part ? 'send' : 'poll')) return null;
            if ('log' in part) return this.#completeSend(part, result[2] ?? null, false);
            return result.length === 1 ? part : this.#completePoll(part, placeOf(null), result[1] as Json);
          });
    if (first === undefined || others.length > 0) return null;
    const request = this.#requests.get(process) as Request;
    if (request.place.key === null) found.topic ??= found.key ?? null;
    const hasKey = (fields['key'] ?? null) === null && isPair(written) && sameJson(written[0], request.place.key);
    const result = hasKey && request.place.key !== null ? written[1] : written;
    if (!('log' in first)) {
      const place = narrow(request.place, found);
      const from = request.start === null ? this.#readPositions(place, found.from ?? null) : first.from;
      if (request.start === null && (found.offset ?? null) !== null) this.#report('offset');
      const poll = from && this.#completePoll({ ...first, from }, place, result);
      return poll && [poll];
    }
    const offset = readOffset(found.offset ?? null);
    const returned = fields['result'] ?? null;
    const isBare = returned !== null && typeof returned !== 'object';
    const send = this.#completeSend(
      relocate(first, found),
      isBare && offset === null ? { offset: returned } : result,
      true,
    );
    if (offset === null || send === 'error') return send && [send];
    const { mayBeInput: _, ...known } = send ?? relocate(first, found);
    return offset === undefined ? null : [{ ...known, offset }];
  }

  /**
   * Reads the result of a send, which has one of these forms:
   * - an `[offset message]` pair
   * - the message itself
   * - a record
   * - a bare offset, if `isBare` is set
   */
  #completeSend(send: Send, result: Json, isBare: boolean): Completed<Send> {
    const isInput = sameJson(result, send.message);
    if (isInput && !(isBare && typeof result === 'number')) return send;
    if (isInput) return { ...send, offset: readOffset(result) ?? null, mayBeInput: true };
    // kafkajs returns a list with one record for each partition.
    const record = isList(result) && result.length === 1 ? result[0] : result;
    if (isObject(record)) {
      const found = this.#read(record, 'result.', usedRoles.record);
      const offset = readOffset(this.#offsetIn(found) ?? null);
      return holdsError(found) ? 'error' : offset === undefined ? null : { ...relocate(send, found), offset };
    }
    const given = isPair(result) && sameJson(result[1], send.message) ? result[0] : isBare ? result : undefined;
    const offset = given === undefined ? undefined : readOffset(given);
    return offset === undefined ? null : { ...send, offset };
  }

  #offsetIn({ offset, id = null }: Roles): Json | undefined {
    if (offset === undefined && isStreamId(id)) return id;
    if (id !== null) this.#report('result.id');
    return offset;
  }

  #completePoll({ from }: RecordedPoll, place: Place, result: Json): Completed<RecordedPoll> {
    const batches = new Map<string, Batch & { readonly records: (readonly [Offset | null, Json])[] }>();
    let last: { readonly place: Place; readonly records: (readonly [Offset | null, Json])[] } | undefined;
    const problem = this.#readRecords(place, result, (own, offset, message) => {
      if (last?.place !== own) {
        const { log, topic } = nameLog(own);
        const batch = batches.get(log) ?? { log, topic, records: [] };
        batches.set(log, batch);
        last = { place: own, records: batch.records };
      }
      last.records.push([offset, message]);
    });
    return problem === undefined ? { from, batches: [...batches.values()] } : problem;
  }

  /**
   * Passes each record of a poll's result to `add`, and returns undefined on success. The poll's result is a record, a
   * batch of records, a list of records or batches, or a map of keys to lists.
   */
  #readRecords(place: Place, result: Json, add: AddRecord): Completed<undefined> {
    if (result === null) return undefined;
    if (isList(result)) return findProblem(result, (item) => this.#readItem(place, item, add));
    if (!isObject(result)) return null;
    const isBatch = place.key !== null && hasRole(result, 'records');
    if (isBatch || !Object.values(result).every((part) => part === null || isList(part)))
      return this.#readItem(place, result, add);
    return findProblem(Object.entries(result), ([key, records]) => {
      const isOwn = place.key === null || logName(key) === logName(place.key);
      return this.#readRecords(isOwn ? { ...place, key } : placeOf(key), records, add);
    });
  }

  /**
   * Reads one item of a poll's result, which has one of these forms:
   * - an `[offset message]` pair
   * - a `[stream entries]` pair, as Redis's XREAD returns it
   * - a record with an offset and a message
   * - a batch of records
   */
  #readItem(place: Place, item: Json, add: AddRecord): Completed<undefined> {
    if (isPair(item)) {
      const offset = readOffset(item[0]);
      if (offset !== undefined) return add(place, offset, item[1]);
      return typeof item[0] === 'string' && isList(item[1]) ? this.#readRecords(placeOf(item[0]), item[1], add) : null;
    }
    if (!isObject(item)) return null;
    const found = this.#read(item, 'result.', hasRole(item, 'records') ? usedRoles.batch : usedRoles.record);
    if (holdsError(found)) return 'error';
    const own = narrow(place.key === null ? { ...place, key: found.key ?? null } : place, found);
    if (found.records !== undefined) return this.#readRecords(own, found.records, add);
    const given = this.#offsetIn(found);
    const { message } = found;
    // kafkajs passes a message with its offset inside a record that names the partition.
    if (given === undefined) return hasRole(message, 'offset') ? this.#readItem(own, message, add) : null;
    const offset = readOffset(given);
    return offset === undefined || message === undefined ? null : add(own, offset, message);
  }
}

type AddRecord = (place: Place, offset: Offset | null, message: Json) => undefined;

function findProblem<T>(items: readonly T[], read: (item: T) => Completed<undefined>): Completed<undefined> {
  for (const item of items) {
    const problem = read(item);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

/**
 * Whether the field shows that its object describes one position, like `{topic: "a", offset: 3}`. The field's name
 * alone does not show that: the object could be a map from logs to offsets, with a log called `topic` or `offset`.
 */
function isPositionField(name: string, value: Json, { key }: Place): boolean {
  const role = roleOf(name);
  return role === 'topic' ? readOffset(value) === undefined : key !== null && (role === 'from' || role === 'offset');
}

/** Moves a send to the topic and the partition that its result names. */
function relocate(send: Send, found: Roles): Send {
  const place = narrow(placeOf(send.topic ?? send.log), found);
  if (place.partition === null && (send.topic !== null || place.key === send.log)) return send;
  return { ...send, ...nameLog(place) };
}
