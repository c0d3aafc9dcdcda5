/** PostgreSQL's frontend/backend protocol, version 3. */
import type { ReplyKind } from '../../../../core/observed/messages.ts';
import {
  type Message,
  type Parser,
  type Parsers,
  type WireProtocol,
  type Rules,
  answer,
  enqueue,
  login,
  readCString,
  remember,
} from './protocol.ts';
import { SqlSession, parseSql } from './sql.ts';

/** The upper half of the code in a connection's first message: the major version, or the mark of a special request. */
const codes = { startup: 3, special: 1234 };

export const postgres: WireProtocol = {
  recognizes: (opening) =>
    opening.length >= 8 &&
    opening.readInt32BE() === opening.length &&
    Object.values(codes).includes(opening.readInt16BE(4)),
  open: ({ rules }) => new Postgres(rules),
};

function* readBody(): Parser<Buffer> {
  return yield (yield 4).readInt32BE() - 4;
}

class Postgres implements Parsers {
  readonly #rules: Rules;
  readonly #session: SqlSession;
  /** The unanswered requests, each with the types of the frames that end its reply. `Z` is ReadyForQuery. */
  readonly #pending: { readonly request: Message; readonly ends: string }[] = [];
  #hasAskedForEncryption = false;

  constructor(rules: Rules) {
    this.#rules = rules;
    this.#session = new SqlSession(rules);
  }

  *requests(): Parser {
    // The first messages have no type byte.
    while ((yield* readBody()).readInt16BE() === codes.special) this.#hasAskedForEncryption = true;
    let last = yield* this.#send(login, 'Z');
    const statements = new Map<string, readonly string[]>();
    const portals = new Map<string, readonly string[]>();
    // A Parse or a Close gets a site only if it has a round trip of its own.
    let preparation: Message | null = null;
    for (let hasExecuted = false; ;) {
      const type = (yield 1).toString('latin1');
      const body = yield* readBody();
      const first = readCString(body);
      const second = readCString(body, first.length + 1);
      if (type === 'Q') last = yield* this.#send(this.#session.run(parseSql(first, 'postgres')), 'Z');
      else if (type === 'F') last = yield* this.#send({ name: 'function call', role: 'durable' }, 'Z');
      else if (type === 'P')
        preparation = {
          name: `PREPARE ${remember(statements, first, parseSql(second, 'postgres')).join('; ')}`,
          role: 'read',
        };
      else if (type === 'C' && !hasExecuted) preparation ??= { name: 'DEALLOCATE ?', role: 'handshake' };
      else if (type === 'B') remember(portals, first, statements.get(second) ?? ['EXECUTE ?']);
      else if (type === 'E') {
        last = yield* this.#send(this.#session.run(portals.get(first) ?? ['EXECUTE ?']), 'CIs');
        preparation = null;
        hasExecuted = true;
      } else if (type === 'H' || type === 'S') {
        if (preparation !== null) last = yield* this.#send(preparation, '13');
        if (type === 'S') enqueue(this.#pending, { request: last, ends: 'Z' });
        preparation = null;
        hasExecuted = type === 'H' && hasExecuted;
      }
    }
  }

  *#send(request: Message, ends: string): Parser<Message> {
    enqueue(this.#pending, { request, ends });
    yield request;
    return request;
  }

  *replies(): Parser {
    const pending = this.#pending;
    const { hideData, readsStreams } = this.#rules;
    for (let kind: ReplyKind = 'plain'; ;) {
      const type = (yield 1).toString('latin1');
      if (this.#hasAskedForEncryption) {
        if (type !== 'N') return;
        this.#hasAskedForEncryption = false;
        continue;
      }
      const body = yield* readBody();
      // CopyBothResponse starts a replication stream.
      if (type === 'W' && !readsStreams) return;
      if (type === 'A') yield { name: `NOTIFY ${hideData(readCString(body, 4))}`, role: 'durable', reply: 'push' };
      const [next] = pending;
      if (next === undefined) continue;
      // The server ignores the Sync that follows the Execute of a COPY FROM STDIN.
      if (type === 'G' && next.ends !== 'Z') pending.splice(1, 1);
      if (type === '1' || type === '2') kind = 'plain';
      const rows = type === 'C' ? / (\d+)$/.exec(readCString(body))?.[1] : undefined;
      if (rows !== undefined) kind = rows === '0' ? 'empty' : 'plain';
      if (type === 'E') {
        yield answer(next.request, (kind = 'error'));
        // After an error, the server skips all requests up to the next Sync.
        while (pending[0] !== undefined && pending[0].ends !== 'Z') pending.shift();
      }
      if (!next.ends.includes(type)) continue;
      pending.shift();
      yield answer(next.request, kind);
      if (type !== 'Z') continue;
      kind = 'plain';
      if (pending.length === 0) this.#session.synchronize(body.toString('latin1') !== 'I');
    }
  }
}
