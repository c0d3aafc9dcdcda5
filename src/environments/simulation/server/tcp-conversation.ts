/**
 * Follows the requests and replies of one TCP connection, and gives each message its site. A site is a kind of message
 * that a fault can target, such as the `COMMIT` requests from the service `api` to the service `db`.
 */
import { createHash } from 'node:crypto';
import type { SeenSite } from '../../../core/messages.ts';
import { redact } from '../../../core/secrets.ts';
import { amqp } from './protocols/amqp.ts';
import { FormerIds } from './protocols/former-ids.ts';
import { http } from './protocols/http.ts';
import { memcachedBinary, memcachedText } from './protocols/memcached.ts';
import { mongodb } from './protocols/mongodb.ts';
import { mysql } from './protocols/mysql.ts';
import { postgres } from './protocols/postgres.ts';
import type { Message, Parsers, Sessions } from './protocols/protocol.ts';
import { Reader } from './protocols/reader.ts';
import { redis } from './protocols/redis.ts';
import { abbreviateSql } from './protocols/sql.ts';
import { opaqueRequest, openUnknown } from './protocols/unknown.ts';

const protocols = [http, postgres, mysql, redis, mongodb, amqp, memcachedText, memcachedBinary];

const maxNameLength = 70;
const maxOpeningBytes = 16_384;
const maxWaitingIds = 1_000;

type Side = 'caller' | 'server';

const openReaders = (parsers: Parsers): Record<Side, Reader> => ({
  caller: new Reader(parsers.requests()),
  server: new Reader(parsers.replies()),
});

export class TcpConversation {
  readonly #names: Readonly<Record<Side, string>>;
  readonly #sessions: Sessions;
  #readers = openReaders(openUnknown(true));
  /** The bytes of the side that has written first. Null once the protocol is known, or the other side has written. */
  #opening: { readonly side?: Side; readonly bytes: Buffer } | null = { bytes: Buffer.alloc(0) };
  readonly #former: FormerIds;
  /** The former ids of writes that completed no message. They go to the write that completes it. */
  readonly #waitingIds = { caller: new Set<string>(), server: new Set<string>() };

  /**
   * `caller` is the name of the service that opened the connection, and `server` the name of the service that accepted
   * it.
   */
  constructor(caller: string, server: string, sessions: Sessions) {
    this.#names = { caller, server };
    this.#sessions = sessions;
    this.#former = new FormerIds(caller, server);
  }

  /** Records a write of the caller, and returns the sites of its requests. Pipelined requests give several sites. */
  request(bytes: Buffer): readonly SeenSite[] {
    return this.#toSites('caller', this.#read('caller', bytes), this.#former.request(bytes));
  }

  /** Records that the caller's oldest write in flight has reached the server. Must be called for each write. */
  arrived(): void {
    this.#former.arrived();
  }

  reply(bytes: Buffer): readonly SeenSite[] {
    return this.#toSites('server', this.#read('server', bytes), this.#former.reply(bytes));
  }

  #read(side: Side, bytes: Buffer): readonly Message[] {
    const unread = this.#recognize(side, bytes) ?? bytes;
    const messages = this.#readers[side].read(unread);
    if (messages !== null) return messages;
    this.#readers = openReaders(openUnknown(false));
    return this.#readers[side].read(bytes) ?? [];
  }

  /** If this write reveals the protocol, switches to its parsers, and returns all bytes of the connection so far. */
  #recognize(side: Side, written: Buffer): Buffer | undefined {
    const opening = this.#opening;
    this.#opening = null;
    if (opening === null || (opening.side ?? side) !== side) return undefined;
    const bytes = Buffer.concat([opening.bytes, written]);
    const protocol = protocols.find(
      (one) => (one.serverStarts ? 'server' : 'caller') === side && one.recognizes(bytes),
    );
    if (protocol !== undefined) this.#readers = openReaders(protocol.open(this.#sessions));
    else if (bytes.length < maxOpeningBytes) this.#opening = { side, bytes };
    return protocol && bytes;
  }

  #toSites(side: Side, messages: readonly Message[], formerIds: readonly string[]): readonly SeenSite[] {
    const waiting = this.#waitingIds[side];
    if (messages.length === 0) {
      for (const id of formerIds) if (waiting.size < maxWaitingIds) waiting.add(id);
      return [];
    }
    const ids = [...new Set([...waiting, ...formerIds])];
    waiting.clear();
    const distinct = [...new Map(messages.map((one) => [`${one.role} ${one.reply} ${one.name}`, one])).values()];
    const [from, to] = [this.#names[side], this.#names[side === 'caller' ? 'server' : 'caller']];
    // If the former naming has divided the write differently, any of its ids may stand for any of the messages.
    return distinct.map((one, index) =>
      toSite(from, to, one, ids.length === distinct.length ? ids.slice(index, index + 1) : ids),
    );
  }
}

function toSite(from: string, to: string, { name, role, reply }: Message, formerIds: readonly string[]): SeenSite {
  // The version keeps current ids apart from former ones, because one message's name may be another's former name.
  const version = 2;
  const id = createHash('sha256')
    .update(JSON.stringify([version, from, to, name, reply]))
    .digest('hex')
    .slice(0, 6);
  const request = shorten(redact(name).replaceAll(/[^ -_a-~]/g, ''));
  return {
    id,
    from,
    to,
    request,
    ...(reply && { reply }),
    ...(name === opaqueRequest && { isOpaque: true }),
    role,
    formerIds,
  };
}

/** Keeps the end of a long name too, since it often tells statements apart, as `FOR UPDATE` does. */
function shorten(name: string): string {
  const short = name.length > maxNameLength && /\b(?:from|into|set) /i.test(name) ? abbreviateSql(name) : name;
  return short.length > maxNameLength ? `${short.slice(0, maxNameLength - 20)}...${short.slice(-17)}` : short;
}
