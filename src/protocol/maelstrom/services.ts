/**
 * The services that node programs address like nodes (Maelstrom's doc/services.md): three key-value stores with
 * different consistency models, and a timestamp oracle. Keys and values are any JSON, and are compared structurally.
 */
import { brief, sameJson, type Json } from '../../core/json.ts';
import type { Random } from '../../core/random.ts';
import { errorBody, type RequestBody, type ResponseBody } from '../wire.ts';

export const serviceNames: readonly string[] = ['lin-kv', 'seq-kv', 'lww-kv', 'lin-tso'];

const services: ReadonlySet<string> = new Set(serviceNames);

export const isService = (name: string): boolean => services.has(name);

const codes = { nodeNotFound: 1, notSupported: 10, malformed: 12, keyMissing: 20, preconditionFailed: 22 } as const;

export class Services {
  readonly #stores: ReadonlyMap<string, Store>;
  #timestamp = 0;

  constructor(random: Random) {
    this.#stores = new Map<string, Store>([
      ['lin-kv', new LinearizableStore()],
      ['seq-kv', new SequentialStore(random.fork('seq-kv'))],
      ['lww-kv', new LastWriteWinsStore(random.fork('lww-kv'))],
    ]);
  }

  /** Executes a request and returns the reply, without `in_reply_to`. */
  handle(service: string, sender: string, body: RequestBody): ResponseBody {
    if (service === 'lin-tso')
      return body.type === 'ts' ? { type: 'ts_ok', ts: this.#timestamp++ } : unsupported(service, body, 'ts');
    const store = this.#stores.get(service);
    if (store === undefined)
      return errorBody(codes.nodeNotFound, `unknown service ${brief(service)}; use one of ${serviceNames.join(', ')}`);
    const fields = requestFields.get(body.type);
    if (fields === undefined) return unsupported(service, body, 'read, write or cas');
    return checkFields(body, fields) ?? store.handle(JSON.stringify(body['key'] ?? null, sortFields), body, sender);
  }
}

const unsupported = (service: string, body: RequestBody, types: string): ResponseBody =>
  errorBody(codes.notSupported, `${service} does not support the request type ${brief(body.type)}; use ${types}`);

const requestFields: ReadonlyMap<string, readonly string[]> = new Map([
  ['read', ['key']],
  ['write', ['key', 'value']],
  ['cas', ['key', 'from', 'to']],
]);
const commonFields: ReadonlySet<string> = new Set(['type', 'msg_id', 'in_reply_to', 'create_if_not_exists']);

/**
 * Returns an error if a field seems misnamed: one field is missing and an unknown one has a value. Otherwise a missing
 * field counts as null, as in Maelstrom, because serializers often omit empty values.
 */
function checkFields(body: RequestBody, fields: readonly string[]): ResponseBody | null {
  const missing = fields.find((name) => body[name] === undefined);
  if (missing === undefined) return null;
  const unknown = Object.keys(body).find((name) => !fields.includes(name) && !commonFields.has(name) && body[name]);
  if (unknown === undefined) return null;
  const text = `a ${body.type} request needs the field "${missing}", but has the unknown field ${brief(unknown)}`;
  return errorBody(codes.malformed, text);
}

/** A replacer for `JSON.stringify` that gives structurally equal values the same text. */
const sortFields = (_name: string, value: unknown): unknown =>
  typeof value !== 'object' || value === null || Array.isArray(value)
    ? value
    : Object.fromEntries(Object.entries(value).toSorted(([one], [other]) => (one < other ? -1 : 1)));

interface Store {
  handle(key: string, body: RequestBody, sender: string): ResponseBody;
}

interface Effect {
  readonly reply: ResponseBody;
  readonly written?: Json;
}

/** Applies a read, write or cas to a key's value, which is undefined if the key does not exist. */
function execute(body: RequestBody, current: Json | undefined): Effect {
  if (body.type === 'write') return { reply: { type: 'write_ok' }, written: body['value'] ?? null };
  if (current === undefined) {
    const creates = body.type === 'cas' && (body['create_if_not_exists'] ?? false) !== false;
    if (!creates) return { reply: errorBody(codes.keyMissing, 'key does not exist') };
  } else if (body.type === 'read') {
    return { reply: { type: 'read_ok', value: current } };
  } else if (!sameJson(current, body['from'] ?? null)) {
    const text = `current value ${brief(current)} is not ${brief(body['from'] ?? null)}`;
    return { reply: errorBody(codes.preconditionFailed, text) };
  }
  return { reply: { type: 'cas_ok' }, written: body['to'] ?? null };
}

class LinearizableStore implements Store {
  readonly #values = new Map<string, Json>();

  handle(key: string, body: RequestBody): ResponseBody {
    const { reply, written } = execute(body, this.#values.get(key));
    if (written !== undefined) this.#values.set(key, written);
    return reply;
  }
}

/** How many versions of the whole store, including the latest, a request to seq-kv can observe. */
const visibleVersions = 32;

/**
 * A sequentially consistent store. Each request runs on a random version of the store, between the last version that
 * its sender observed and the latest. If the request would modify the chosen version, it runs on the latest version
 * instead.
 */
class SequentialStore implements Store {
  readonly #random: Random;
  /** The writes to each key, oldest first. Only writes that a request can still observe are kept. */
  readonly #writes = new Map<string, { readonly version: number; readonly value: Json }[]>();
  readonly #observed = new Map<string, number>();
  #latest = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  handle(key: string, body: RequestBody, sender: string): ResponseBody {
    const oldest = Math.max(this.#observed.get(sender) ?? 0, this.#latest - visibleVersions + 1);
    const version = oldest + this.#random.below(this.#latest - oldest + 1);
    const writes = this.#writes.get(key) ?? [];
    const value = writes.findLast((write) => write.version <= version)?.value;
    const stale = execute(body, value);
    if (stale.written === undefined || (value !== undefined && sameJson(value, stale.written))) {
      this.#observed.set(sender, version);
      return stale.reply;
    }
    const { reply, written } = execute(body, writes.at(-1)?.value);
    this.#observed.set(sender, ++this.#latest);
    if (written !== undefined)
      this.#writes.set(key, [...writes.slice(1 - visibleVersions), { version: this.#latest, value: written }]);
    return reply;
  }
}

interface Write {
  readonly timestamp: number;
  readonly value: Json;
}

interface Replica {
  /** A Lamport clock. */
  clock: number;
  readonly writes: Map<string, Write>;
  /** The writes that have not been merged into the other replica. */
  readonly unmerged: Map<string, Write>;
}

const emptyReplica = (): Replica => ({ clock: 0, writes: new Map(), unmerged: new Map() });

/**
 * A last-write-wins store with two replicas. Each request first merges a random replica into a random replica, and then
 * runs on one of the two. Maelstrom discards the result of that merge; this store keeps it, so that it is eventually
 * consistent as documented.
 */
class LastWriteWinsStore implements Store {
  readonly #random: Random;
  readonly #replicas = [emptyReplica(), emptyReplica()];

  constructor(random: Random) {
    this.#random = random;
  }

  handle(key: string, body: RequestBody): ResponseBody {
    const source = this.#random.pick(this.#replicas);
    const target = this.#random.pick(this.#replicas);
    if (source !== target) merge(source, target);
    const replica = this.#random.pick(this.#replicas);
    // As in Maelstrom, a cas never creates a key in this store.
    const { reply, written } = execute({ ...body, create_if_not_exists: false }, replica.writes.get(key)?.value);
    if (written !== undefined) {
      const write = { timestamp: replica.clock++, value: written };
      replica.writes.set(key, write);
      replica.unmerged.set(key, write);
    }
    return reply;
  }
}

function merge(source: Replica, target: Replica): void {
  target.clock = Math.max(target.clock, source.clock);
  for (const [key, write] of source.unmerged) {
    if (write.timestamp < (target.writes.get(key)?.timestamp ?? 0)) continue;
    target.writes.set(key, write);
    target.unmerged.delete(key);
  }
  source.unmerged.clear();
}
