/**
 * Follows the requests and replies of one TCP connection, and gives each message its site. A site is a kind of message
 * that a fault can target, such as the `COMMIT` requests from the service `api` to the service `db`.
 */
import type { SeenSite } from '../../../core/observed/messages.ts';
import { redact } from '../../../core/secrets.ts';
import type { ConnectionAliases, SiteAliases } from '../../../core/observed/site-aliases.ts';
import { nameCause, nameUnreadRequest } from '../../../core/observed/unread-sites.ts';
import { hashSite, hashUnreadSite } from '../../site-id.ts';
import { type Chain, startTimerChain } from './causes.ts';
import { amqp } from './protocols/amqp.ts';
import { ConnectionParser } from './protocols/connection-parser.ts';
import { http, startsHttpReply } from './protocols/http.ts';
import { http2, http2FromServer } from './protocols/http2.ts';
import { memcachedBinary, memcachedText } from './protocols/memcached.ts';
import { mongodb } from './protocols/mongodb.ts';
import { mysql } from './protocols/mysql.ts';
import { postgres } from './protocols/postgres.ts';
import {
  type Message,
  type Sessions,
  type Side,
  bodyPart,
  isSkipped,
  listDistinct,
  skipAll,
  unreadWrite,
} from './protocols/protocol.ts';
import { redis } from './protocols/redis.ts';
import { namingRules } from './protocols/rules.ts';
import { abbreviateSql } from './protocols/sql.ts';
import { UnreadMessages } from './unread-messages.ts';

const protocols = [http2, http2FromServer, http, postgres, mysql, redis, mongodb, amqp, memcachedText, memcachedBinary];

/** A version number that is hashed into every message id. Saved scripts contain those ids, so it must not change. */
const idVersion = 3;

const maxNameLength = 70;

export class TcpConversation {
  readonly #names: Readonly<Record<Side, string>>;
  readonly #parser: ConnectionParser;
  readonly #unread: UnreadMessages;
  readonly #aliases: ConnectionAliases | undefined;
  /** The chains that have had a request or a reply on this connection. */
  readonly #readChains = new WeakSet<Chain>();

  /**
   * `caller` is the name of the service that opened the connection, and `server` the name of the service that accepted
   * it. `opener` is the chain of writes that has led to the connection.
   */
  constructor(caller: string, server: string, sessions: Sessions, opener?: Chain, aliases?: SiteAliases) {
    this.#names = { caller, server };
    const fallback = { requests: skipAll, replies: skipAll };
    this.#parser = new ConnectionParser(protocols, { sessions, rules: namingRules }, () => fallback);
    this.#unread = new UnreadMessages(this.#names, opener);
    this.#aliases = aliases?.followConnection(caller, server);
  }

  /** Records a write of the caller, and returns the sites of its requests. Pipelined requests give several sites. */
  request(bytes: Buffer, chain: Chain = startTimerChain()): readonly SeenSite[] {
    return this.#read('caller', bytes, chain);
  }

  /** Records that the caller's oldest write in flight has reached the server. Must be called for each write. */
  arrived(): void {
    this.#aliases?.arrived();
  }

  reply(bytes: Buffer, chain: Chain = startTimerChain()): readonly SeenSite[] {
    return this.#read('server', bytes, chain);
  }

  #read(side: Side, bytes: Buffer, chain: Chain): readonly SeenSite[] {
    const messages = this.#parser.read(side, bytes);
    const read = listDistinct(messages.filter((one) => !isSkipped(one)));
    if (read.some(({ role }) => role !== 'handshake')) this.#readChains.add(chain);
    const isUnread = messages.includes(unreadWrite) || (messages.includes(bodyPart) && !this.#readChains.has(chain));
    const sites = [
      ...read.map((message) => this.#toSite(side, message, bytes, chain)),
      ...(isUnread ? this.#toUnreadSite(side, bytes.length, chain) : []),
    ];
    this.#aliases?.read(side, bytes, sites);
    return sites;
  }

  #toSite(side: Side, { name, role, reply, isNamedByCause }: Message, bytes: Buffer, { cause }: Chain): SeenSite {
    const [from, to] = this.#direction(side);
    const fullName = isNamedByCause ? `${name} of ${nameCause(cause)}` : name;
    return {
      id: hashSite(idVersion, from, to, name, reply, isNamedByCause && cause),
      from,
      to,
      request: shorten(redact(fullName).replaceAll(/[^ -_a-~]/g, '')),
      ...(reply && { reply }),
      role,
      ...(reply === 'plain' && startsHttpReply(bytes) && { isHttpReply: true }),
    };
  }

  #toUnreadSite(side: Side, size: number, chain: Chain): readonly SeenSite[] {
    const unread = this.#unread.describe(side, chain, size);
    if (unread === null) return [];
    const [from, to] = this.#direction(side);
    const reply = side === 'caller' ? undefined : unread.replyNumber === undefined ? 'push' : 'plain';
    const id = hashUnreadSite({ from, to, reply }, unread);
    const request = nameUnreadRequest(unread);
    const role = chain.cause.kind === 'health-check' ? 'handshake' : 'durable';
    return [{ id, from, to, request, ...(reply && { reply }), unread, role }];
  }

  #direction(side: Side): readonly [from: string, to: string] {
    const { caller, server } = this.#names;
    return side === 'caller' ? [caller, server] : [server, caller];
  }
}

/** Keeps the end of a long name too, since it often tells statements apart, as `FOR UPDATE` does. */
function shorten(name: string): string {
  const short = name.length > maxNameLength && /\b(?:from|into|set) /i.test(name) ? abbreviateSql(name) : name;
  return short.length > maxNameLength ? `${short.slice(0, maxNameLength - 20)}...${short.slice(-17)}` : short;
}
