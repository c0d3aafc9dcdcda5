/** The client/server protocol of MySQL and MariaDB, version 4.1. */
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
  remember,
} from './protocol.ts';
import { maxPieceBytes } from './reader.ts';
import { SqlSession, parseSql } from './sql.ts';

export const mysql: WireProtocol = {
  serverStarts: true,
  // The greeting has the sequence number 0, the protocol version 10, and the server's version.
  recognizes: (opening) =>
    opening.length > 8 && opening.readUInt32BE(1) === 10 && /^\d+\./.test(opening.toString('latin1', 5, 9)),
  open: ({ rules }) => new Mysql(rules),
};

const capabilities = { compress: 1 << 5, tls: 1 << 11, noEof: 1 << 24, zstd: 1 << 26, queryAttributes: 1 << 27 };
const statuses = { inTransaction: 1, autocommit: 2, moreResults: 8, hasCursor: 64 };
const headers = { ok: 0, localFile: 0xfb, eof: 0xfe, error: 0xff };
const commands = {
  quit: 1,
  query: 3,
  changeUser: 17,
  prepare: 22,
  execute: 23,
  longData: 24,
  close: 25,
  fetch: 28,
  bulkExecute: 250,
};

/** COM_BINLOG_DUMP and COM_BINLOG_DUMP_GTID, which start a replication stream. */
const binlogDumps = new Set([18, 30]);

const deadlock = 1213;

/** The commands that only concern the session. */
const sessionCommands: Readonly<Record<number, string>> = {
  1: 'quit',
  2: 'USE ?',
  9: 'statistics',
  14: 'ping',
  17: login.name,
  24: 'send parameter',
  25: 'close statement',
  26: 'reset statement',
  27: 'set option',
  31: 'reset connection',
};

/** A packet of this length is continued by the next one. */
const maxPacketLength = 0xff_ff_ff;

function* readPacket(): Parser<{ readonly body: Buffer; readonly sequence: number }> {
  const header = yield 4;
  const body = yield header.readUIntLE(0, 3);
  for (let part = header; part.readUIntLE(0, 3) === maxPacketLength;) yield (part = yield 4).readUIntLE(0, 3);
  return { body, sequence: header.readUInt8(3) };
}

/** Returns a length-encoded integer, and the offset after it. */
function readInteger(bytes: Buffer, at: number): readonly [value: number, end: number] {
  const size = [2, 3, 8][bytes.readUInt8(at) - 0xfc];
  return size === undefined
    ? [bytes.readUInt8(at), at + 1]
    : [bytes.readUIntLE(at + 1, Math.min(size, 6)), at + 1 + size];
}

/** Returns the offset of the statement in a COM_QUERY that starts with query attributes. */
function skipAttributes(body: Buffer): number {
  const [count, afterCount] = readInteger(body, 1);
  if (count === 0) return afterCount + 1;
  const skipString = (start: number): number => readInteger(body, start).reduce((length, end) => length + end);
  const types: number[] = [];
  let at = afterCount + 2 + Math.ceil(count / 8);
  for (let index = 0; index < count; index++, at = skipString(at + 2))
    if ((body.readUInt8(afterCount + 1 + (index >> 3)) & (1 << (index % 8))) === 0) types.push(body.readUInt8(at));
  // Numbers have a fixed size, which depends on their type. All other values start with their length.
  const sizes = [undefined, 1, 2, 4, 4, 8, 0, undefined, 8];
  return types.reduce((start, type) => (sizes[type] === undefined ? skipString(start) : start + sizes[type]), at);
}

class Mysql implements Parsers {
  readonly #rules: Rules;
  readonly #session: SqlSession;
  readonly #pending: { readonly request: Message; readonly command: number; readonly sql?: readonly string[] }[] = [];
  readonly #statements = new Map<number, readonly string[]>();
  /** The capabilities that both sides have, and the same for MariaDB's extended capabilities. */
  #capabilities = 0;
  #extended = 0;

  constructor(rules: Rules) {
    this.#rules = rules;
    this.#session = new SqlSession(rules);
  }

  *requests(): Parser {
    const { body: response } = yield* readPacket();
    this.#capabilities &= response.readInt32LE();
    this.#extended &= response.readInt32LE(28);
    if (this.#has(capabilities.tls | capabilities.compress | capabilities.zstd)) return;
    enqueue(this.#pending, { request: login, command: commands.changeUser });
    yield login;
    for (;;) {
      const { body, sequence } = yield* readPacket();
      const ongoing = this.#pending[0]?.request;
      // A later packet of an exchange continues a login, or has the contents of a file.
      const isCommand = sequence === 0 && ongoing?.name.toUpperCase().startsWith('LOAD') !== true;
      if (isCommand && binlogDumps.has(body.readUInt8()) && !this.#rules.readsStreams) return;
      if (isCommand) yield this.#readCommand(body);
      else if (ongoing !== undefined) yield ongoing;
    }
  }

  #readCommand(body: Buffer): Message {
    const command = body.readUInt8();
    const parse = (start: number): readonly string[] => parseSql(body.toString('latin1', start), 'mysql');
    // MariaDB's clients may execute a statement before they know its id. The id -1 means the last prepared statement.
    const sql = command === commands.prepare ? remember(this.#statements, -1, parse(1)) : [];
    const request = ((): Message => {
      const name = sessionCommands[command];
      if (name !== undefined) return { name, role: 'handshake' };
      if (command === commands.prepare) return { name: `PREPARE ${sql.join('; ')}`, role: 'read' };
      if (command === commands.fetch) return { name: 'FETCH ?', role: 'read' };
      if (command === commands.query)
        return this.#session.run(parse(this.#has(capabilities.queryAttributes) ? skipAttributes(body) : 1));
      if (command !== commands.execute && command !== commands.bulkExecute)
        return { name: `command ${command}`, role: 'durable' };
      return this.#session.run(this.#statements.get(body.readInt32LE(1)) ?? ['EXECUTE ?']);
    })();
    if (![commands.quit, commands.longData, commands.close].includes(command))
      enqueue(this.#pending, { request, command, sql });
    return request;
  }

  *replies(): Parser {
    // The greeting gets no site, because a probe of the server's port receives it too.
    const { body: greeting } = yield* readPacket();
    const at = greeting.indexOf(0) + 14;
    this.#capabilities = greeting.readUInt16LE(at) | (greeting.readUInt16LE(at + 5) << 16);
    this.#extended = greeting.readInt32LE(at + 14);
    for (;;) {
      const { body } = yield* readPacket();
      const [next] = this.#pending;
      // MariaDB reports progress as an error with the code 65535.
      if (next === undefined || (body[0] === headers.error && body.readUInt16LE(1) === 0xff_ff)) continue;
      const { request, command, sql = [] } = next;
      let kind: ReplyKind = 'plain';
      let status: number | undefined;
      if (body[0] === headers.error) kind = 'error';
      else if (command === commands.prepare) {
        remember(this.#statements, body.readInt32LE(1), sql);
        for (const count of [body.readUInt16LE(5), body.readUInt16LE(7)])
          if (count > 0) yield* skipPackets(count + (this.#has(capabilities.noEof) ? 0 : 1));
      } else if (command === commands.fetch) [kind, status] = yield* this.#readRows(body);
      else if (body[0] === headers.ok) {
        status = readOkStatus(body);
        if (body[1] === 0 && /^(?:insert|update|delete|replace)/i.test(request.name)) kind = 'empty';
      } else if (command === commands.changeUser || body[0] === headers.localFile) {
        // The server asks for more credentials, or for a file.
        yield answer(request, kind);
        continue;
      } else if (sessionCommands[command] === undefined) [kind, status] = yield* this.#readResultSet(body);
      if (((status ?? 0) & statuses.moreResults) !== 0) continue;
      this.#pending.shift();
      if (status !== undefined && this.#pending.length === 0)
        this.#session.synchronize((status & statuses.inTransaction) !== 0, (status & statuses.autocommit) !== 0);
      // An error has no status flags, but a deadlock is known to roll the transaction back.
      else if (body[0] === headers.error && body.readUInt16LE(1) === deadlock) this.#session.run(['ROLLBACK']);
      yield answer(request, kind);
    }
  }

  *#readResultSet(first: Buffer): Parser<readonly [ReplyKind, number?]> {
    const [columns, end] = readInteger(first, 0);
    const cachesColumns = (this.#extended & 16) !== 0;
    if (!cachesColumns || first[end] !== 0) yield* skipPackets(columns);
    if (!this.#has(capabilities.noEof)) {
      const status = (yield* readPacket()).body.readUInt16LE(3);
      if ((status & statuses.hasCursor) !== 0) return ['plain', status];
    }
    return yield* this.#readRows((yield* readPacket()).body);
  }

  *#readRows(first: Buffer): Parser<readonly [ReplyKind, number?]> {
    for (let body = first; ; { body } = yield* readPacket()) {
      if (body[0] === headers.error) return ['error'];
      // A row starts with the same byte if its first value is 16 MB long.
      if (body[0] === headers.eof && body.length < maxPieceBytes)
        return [
          body === first ? 'empty' : 'plain',
          this.#has(capabilities.noEof) ? readOkStatus(body) : body.readUInt16LE(3),
        ];
    }
  }

  #has(capability: number): boolean {
    return (this.#capabilities & capability) !== 0;
  }
}

/** Returns the status flags of an OK packet, which follow the number of affected rows and the last inserted id. */
const readOkStatus = (body: Buffer): number => body.readUInt16LE(readInteger(body, readInteger(body, 1)[1])[1]);

function* skipPackets(count: number): Parser {
  for (let left = count; left > 0; left--) yield* readPacket();
}
