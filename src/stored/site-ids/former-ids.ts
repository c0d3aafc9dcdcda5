/**
 * Computes the ids that earlier releases of harness gave the sites of a connection, because saved scripts
 * contain them. Some of these ids are hashes of payloads, so they serve only for matching, and must never be
 * printed or stored. The former naming has known mistakes, which must not be corrected, since the ids would change.
 *
 * There have been two namings. `first-ids.ts` has the first. The second had today's parsers with the rules below, and
 * named all other messages by their first words. If a parser comes to name a message differently, the difference must
 * therefore become one of its `Rules`.
 */
import { hashSite } from '../../environments/site-id.ts';
import { amqp } from '../../environments/simulation/server/protocols/amqp.ts';
import { ConnectionParser } from '../../environments/simulation/server/protocols/connection-parser.ts';
import { http } from '../../environments/simulation/server/protocols/http.ts';
import { memcachedBinary, memcachedText } from '../../environments/simulation/server/protocols/memcached.ts';
import { mongodb } from '../../environments/simulation/server/protocols/mongodb.ts';
import { mysql } from '../../environments/simulation/server/protocols/mysql.ts';
import { postgres } from '../../environments/simulation/server/protocols/postgres.ts';
import {
  type Rules,
  type Sessions,
  type Side,
  isSkipped,
  listDistinct,
} from '../../environments/simulation/server/protocols/protocol.ts';
import { redis } from '../../environments/simulation/server/protocols/redis.ts';
import { harmlessWords, hidingBy } from '../../environments/simulation/server/protocols/rules.ts';
import { FirstIds } from './first-ids.ts';
import { openByWords } from './former-words.ts';

/** The protocols that the second naming read. A new protocol must not be added here, or former ids would change. */
const earlierProtocols = [http, postgres, mysql, redis, mongodb, amqp, memcachedText, memcachedBinary];

const harmless = new RegExp(String.raw`^(?:${harmlessWords}|\w+_agg|jsonb?_\w+|to_\w+|current_\w+)$`, 'i');

const rules: Rules = { readsStreams: true, hideData: hidingBy(() => '*'), isHarmless: (word) => harmless.test(word) };

const maxWaitingIds = 1_000;

type Ids = readonly string[];

/** Hands the ids of an older naming to the messages of a newer one, which may divide the writes differently. */
class Handover {
  /** The ids of writes that completed no message of the newer naming. They go to the write that completes it. */
  readonly #waiting = { caller: new Map<string, Ids>(), server: new Map<string, Ids>() };

  /** `older` has the ids of each message of the older naming. Returns the ids of each of the `count` newer messages. */
  assign(side: Side, older: readonly Ids[], count: number): readonly Ids[] {
    const waiting = this.#waiting[side];
    for (const ids of older) if (count > 0 || waiting.size < maxWaitingIds) waiting.set(ids.join(), ids);
    if (count === 0) return [];
    const all = [...waiting.values()];
    waiting.clear();
    // If the numbers of messages differ, any older message may stand for any newer one.
    return all.length === count ? all : Array.from({ length: count }, () => all.flat());
  }
}

export class FormerIds {
  readonly #names: readonly [caller: string, server: string];
  readonly #first: FirstIds;
  readonly #second: ConnectionParser;
  readonly #toSecond = new Handover();
  readonly #toCurrent = new Handover();

  constructor(caller: string, server: string, sessions: Sessions) {
    this.#names = [caller, server];
    this.#first = new FirstIds(caller, server);
    this.#second = new ConnectionParser(earlierProtocols, { sessions, rules }, openByWords);
  }

  arrived(): void {
    this.#first.arrived();
  }

  /** Must be called for each write. Returns the former ids of each of its `count` sites. */
  read(side: Side, bytes: Buffer, count: number): readonly Ids[] {
    const [from, to] = side === 'caller' ? this.#names : this.#names.toReversed();
    const messages = listDistinct(this.#second.read(side, bytes).filter((one) => !isSkipped(one)));
    const firstIds = this.#first[side === 'caller' ? 'request' : 'reply'](bytes).map((id) => [id]);
    const inherited = this.#toSecond.assign(side, firstIds, messages.length);
    const secondIds = messages.map(({ name, reply }, index) => [
      hashSite(2, from, to, name, reply),
      ...(inherited[index] ?? []),
    ]);
    return this.#toCurrent.assign(side, secondIds, count);
  }
}
