/**
 * Computes the ids that earlier releases gave to sites, which are the kinds of message that a fault can target. Saved
 * scripts contain those ids. Some are hashes of payloads, so use them only for matching, and never print or store them.
 * The old schemes have known mistakes. Do not fix those, because the ids would change.
 *
 * There have been two earlier schemes. `first-ids.ts` implements the first. The second used today's protocol parsers with
 * the `rules` below, and named any other message by its first words. If you change how a parser names a message, add a
 * switch to `Rules` that keeps the old name here.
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

/** The protocols that the second id scheme could parse. Do not add a new protocol here, or the old ids would change. */
const earlierProtocols = [http, postgres, mysql, redis, mongodb, amqp, memcachedText, memcachedBinary];

const harmless = new RegExp(String.raw`^(?:${harmlessWords}|\w+_agg|jsonb?_\w+|to_\w+|current_\w+)$`, 'i');

const rules: Rules = { readsStreams: true, hideData: hidingBy(() => '*'), isHarmless: (word) => harmless.test(word) };

const maxWaitingIds = 1_000;

type Ids = readonly string[];

/**
 * Maps the ids of an older scheme to the messages of a newer one. The two may split the same bytes into different
 * messages.
 */
class Handover {
  /**
   * The old ids of the writes in which the newer scheme saw only part of a message. They are assigned once it is
   * complete.
   */
  readonly #waiting = { caller: new Map<string, Ids>(), server: new Map<string, Ids>() };

  /**
   * Handles one write, in which the newer scheme found `count` messages. `older` has the ids of each message that the
   * older scheme found. Returns the old ids for each of the newer messages.
   */
  assign(side: Side, older: readonly Ids[], count: number): readonly Ids[] {
    const waiting = this.#waiting[side];
    for (const ids of older) if (count > 0 || waiting.size < maxWaitingIds) waiting.set(ids.join(), ids);
    if (count === 0) return [];
    const all = [...waiting.values()];
    waiting.clear();
    // If the two schemes found different numbers of messages, they cannot be paired, so each new message gets all old
    // ids.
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

  /**
   * Must be called for each write. Returns the old ids of each of the `count` messages that today's parsers found in it.
   */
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
