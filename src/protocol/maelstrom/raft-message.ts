/**
 * Recognizes Raft's messages in the traffic of a node program. Types and fields are guessed from their usual names, in
 * any letter case, also inside a wrapper such as `args`.
 */
import { isObject, type Json } from '../../core/json.ts';
import type { SystemOptions } from '../protocol.ts';
import type { JsonObject } from './envelope.ts';

export interface RaftMessage {
  /** `append` includes heartbeats. The term of a `pre-vote` may not have started. */
  readonly kind: 'append' | 'vote' | 'pre-vote' | 'other';
  readonly isReply: boolean;
  /** The `msg_id` of a request, or the `in_reply_to` of a reply. */
  readonly id: Json | undefined;
  readonly term: number | null;
  /** Whether a reply grants a vote or acknowledges entries. */
  readonly accepts: boolean;
  /** Null unless the message is a request with a position in the log. */
  readonly log: LogPart | null;
  /** The end of a candidate's log. Set only for a vote request that has it. */
  readonly lastEntry?: LogPosition;
}

export interface LogPosition {
  readonly index: number;
  readonly term: number;
}

export interface LogPart {
  readonly previousIndex: number;
  /** The term of each entry, or null where it is unknown. */
  readonly terms: readonly (number | null)[];
  readonly commitIndex: number | null;
}

const appendType = /append.?entr|^(?:msg)?app(?:end)?(?:_?re\w+)?$|heartbeat|replicat|^log.?re[qs]/i;
const replyType = /(?:ok|res|resp|response|reply|result|ack)$/i;

const names = {
  type: ['method', 'rpc', 'type'],
  term: ['term', 'currentterm', 'leaderterm', 'candidateterm'],
  accepts: ['votegranted', 'granted', 'success', 'ok'],
  previousIndex: ['prevlogindex', 'prevlogidx', 'previndex', 'previdx', 'previouslogindex', 'prefixlen'],
  lastIndex: ['lastlogindex', 'lastlogidx', 'lastindex', 'loglength', 'index'],
  lastTerm: ['lastlogterm', 'lastterm', 'logterm'],
  entries: ['entries', 'logentries', 'logs', 'suffix'],
  commitIndex: ['leadercommit', 'leadercommitindex', 'commitindex', 'commit'],
};

/** A message's fields by their normalized names. */
type Fields = Map<string, Json | undefined>;

const normalize = (name: string): string => name.toLowerCase().replaceAll(/[_-]/g, '');
const pick = (fields: Fields, candidates: readonly string[]): Json | undefined =>
  fields.get(candidates.find((name) => fields.has(name)) ?? '');
const asNumber = (value: Json | undefined): number | null => (typeof value === 'number' ? value : null);

/** A larger object is the program's data, and not a wrapper. */
const maxFields = 32;
const maxDepth = 2;

/** Returns the fields of the outermost object that has a term, over those of the objects around it. */
function findFields(object: JsonObject, termNames: readonly string[], depth = 0): Fields | null {
  const keys = Object.keys(object);
  if (depth > 0 && keys.length > maxFields) return null;
  const fields: Fields = new Map(keys.map((key) => [normalize(key), object[key]]));
  if (typeof pick(fields, termNames) === 'number') return fields;
  for (const value of depth < maxDepth ? fields.values() : []) {
    const inner = isObject(value) ? findFields(value, termNames, depth + 1) : null;
    if (inner !== null) return new Map([...fields, ...inner]);
  }
  return null;
}

/** Returns null if the message has no term, and is not the user's `leader-message`. */
export function readRaftMessage(body: JsonObject, { values }: SystemOptions): RaftMessage | null {
  const { 'leader-message': leaderType, 'term-field': termField } = values;
  const termNames = termField === 'term' ? names.term : [normalize(String(termField))];
  const isNamed = leaderType !== '' && body['type'] === leaderType;
  const fields: Fields | null = findFields(body, termNames) ?? (isNamed ? new Map() : null);
  if (fields === null) return null;
  const types = [body['type'], pick(fields, names.type)].filter((type) => typeof type === 'string');
  const isReply = !isNamed && (Boolean(body['in_reply_to']) || types.some((type) => replyType.test(type)));
  const guess = guessKind(types, fields, isReply);
  const kind = isNamed ? 'append' : guess === 'append' && leaderType !== '' && !isReply ? 'other' : guess;
  return {
    kind,
    isReply,
    id: body[isReply ? 'in_reply_to' : 'msg_id'],
    term: asNumber(pick(fields, termNames)),
    accepts: isReply && (pick(fields, names.accepts) ?? fields.get('reject') === false) === true,
    log: kind === 'append' && !isReply ? readLog(fields) : null,
    ...(kind === 'vote' && !isReply ? readLastEntry(fields) : {}),
  };
}

function guessKind(types: readonly string[], fields: Fields, isReply: boolean): RaftMessage['kind'] {
  const has = (pattern: RegExp): boolean => types.some((type) => pattern.test(type));
  if (has(/pre.?(?:request.?)?vote/i)) return 'pre-vote';
  if (has(/vote/i)) {
    // A real request needs no flag, so any flag may mark a pre-vote.
    const isFlagged = [...fields].some(([name, value]) =>
      value === true ? !isReply || name.includes('pre') : typeof value === 'string' && /^pre/i.test(value),
    );
    return isFlagged ? 'pre-vote' : 'vote';
  }
  const entries = pick(fields, names.entries);
  const mayReplicate = has(/^ping$/i) || (Array.isArray(entries) && entries.length > 0);
  return has(appendType) || (mayReplicate && pick(fields, names.commitIndex) !== undefined) ? 'append' : 'other';
}

function readLastEntry(fields: Fields): Pick<RaftMessage, 'lastEntry'> {
  const index = pick(fields, names.lastIndex);
  const term = pick(fields, names.lastTerm);
  return typeof index === 'number' && typeof term === 'number' ? { lastEntry: { index, term } } : {};
}

function readLog(fields: Fields): LogPart | null {
  // etcd's library calls the previous entry `index` and `logTerm`.
  const previousIndex = pick(fields, names.previousIndex) ?? (fields.has('logterm') ? fields.get('index') : null);
  const entries = pick(fields, names.entries) ?? [];
  if (typeof previousIndex !== 'number' || !Array.isArray(entries)) return null;
  return {
    previousIndex,
    terms: entries.map((entry: Json) => (isObject(entry) ? asNumber(entry['term'] ?? entry['Term']) : null)),
    commitIndex: asNumber(pick(fields, names.commitIndex)),
  };
}
