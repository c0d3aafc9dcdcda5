/**
 * Names the requests and replies of one TCP connection without their data, so that all messages from one place in a
 * program get the same name. It knows HTTP/1, PostgreSQL and Redis. Other protocols are named by their first words.
 */
import { createHash } from 'node:crypto';
import type { ReplyKind } from '../../../core/messages.ts';
import { redact } from '../../../core/secrets.ts';

export interface MessageNames {
  /** Returns the names of the requests that start in these bytes. */
  requests(bytes: Buffer): readonly string[];
  /** Returns the kind of the reply in these bytes, or null if they only continue an earlier reply. */
  reply(bytes: Buffer): ReplyKind | null;
}

/** The name of every request that has no readable part. */
export const opaqueRequest = 'unreadable data';

/** Only the start of a large message is read. */
const maxBytes = 65_536;

const textOf = (bytes: Buffer): string => bytes.toString('latin1', 0, maxBytes);

/** Replaces the parts of a path or a key that contain a digit or an at sign, since those are usually data. */
const hideData = (name: string): string =>
  name.replaceAll(/[^/:]+/g, (part) => (/[\d@]/.test(part) && !/^v\d$/.test(part) ? '*' : part));

const requestLine = /^([A-Z]{3,7}) ([^\s?]+)\S* HTTP\/1/;

/** Captures the operation's name in an API that sends all requests to one path: AWS, GraphQL or JSON-RPC. */
const rpcName = /(?:^x-amz-target: ?\w+\.|"operationName": ?"|"jsonrpc": ?"2\.0",[^{]{0,60}"method": ?")([\w.]+)/im;

const http: MessageNames = {
  requests(bytes) {
    const text = textOf(bytes);
    const [, method, path = ''] = requestLine.exec(text) ?? [];
    return method === undefined ? [] : [`${method} ${hideData(path)} ${rpcName.exec(text)?.[1] ?? ''}`.trim()];
  },
  reply(bytes) {
    const status = /^HTTP\/1\.\d ([2-5])/i.exec(textOf(bytes))?.[1];
    return status === undefined ? null : Number(status) < 4 ? 'plain' : 'error';
  },
};

/**
 * Matches the parts of an SQL statement that are left out of its name: string literals, dollar-quoted strings,
 * comments, numbers, and parameters such as `$1`.
 */
const sqlData = /'(?:[^']|'')*'|\$([A-Za-z]*)\$.*?\$\1\$|--[^\n]*|\/\*.*?\*\/|(?<![\w"])\$?-?\d[\d.]*/gs;

const normalizeSql = (sql: string): string =>
  sql
    .replaceAll(sqlData, (part) => (/^(?:--|\/\*)/.test(part) ? ' ' : '?'))
    .replaceAll(/\s+/g, ' ')
    .replaceAll(/\?(?:, ?\?)+/g, '?')
    .replaceAll(/\b(savepoint|deallocate) [^ ;]+/gi, '$1 ?')
    // Remove the `SET LOCAL` statements of a batch. They come first, and would crowd the actual query out of the name.
    .replaceAll(/(?<=; ?)set local [^;]*; ?/gi, '')
    .replaceAll(/^ | ?;? ?$/g, '');

/** Splits bytes into the messages of PostgreSQL's protocol: a type, a length that includes itself, and a body. */
class Frames {
  /** The number of bytes of the last frame that have not been written yet. */
  #missing = 0;
  /** The first bytes of a frame's header, if the last write ended in the middle of that header. */
  #partial = Buffer.alloc(0);

  split(written: Buffer): readonly (readonly [type: string, fields: readonly string[]])[] {
    const frames: [string, string[]][] = [];
    const bytes = Buffer.concat([this.#partial, written]);
    let at = this.#missing;
    while (at + 5 <= bytes.length) {
      const end = at + 1 + Math.max(4, bytes.readInt32BE(at + 1));
      frames.push([bytes.toString('latin1', at, at + 1), textOf(bytes.subarray(at + 5, end)).split('\0', 2)]);
      at = end;
    }
    this.#missing = Math.max(0, at - bytes.length);
    this.#partial = bytes.subarray(at);
    return frames;
  }
}

class Postgres implements MessageNames {
  readonly #frames = { requests: new Frames(), replies: new Frames() };
  /** The prepared statements, by name. */
  readonly #statements = new Map<string, string>();
  #bound = '';
  #hasStarted = false;

  requests(bytes: Buffer): readonly string[] {
    // The first message of a connection is the startup message, which has no type byte, and is named `login`. An 8-byte
    // request for encryption may come before it, and gets no name.
    if (!this.#hasStarted) return ((this.#hasStarted = bytes.length > 8), this.#hasStarted ? ['login'] : []);
    return this.#frames.requests.split(bytes).flatMap(([type, [first = '', second = '']]) => {
      if (type === 'P') this.#statements.set(first, normalizeSql(second));
      if (type === 'B') this.#bound = this.#statements.get(second) ?? '';
      return type === 'Q' ? normalizeSql(first) || 'empty query' : type === 'E' ? this.#bound : [];
    });
  }

  reply(bytes: Buffer): ReplyKind | null {
    const frames = this.#hasStarted ? this.#frames.replies.split(bytes) : [];
    if (frames.some(([type]) => type === 'E')) return 'error';
    if (frames.some(([type, [tag = '']]) => type === 'C' && tag.endsWith(' 0'))) return 'empty';
    return frames.some(([type]) => 'CZA'.includes(type)) ? 'plain' : null;
  }
}

/** The Redis commands that are named without their first argument, because it is not a key and may be a password. */
const keyless = new Set(['AUTH', 'HELLO', 'ECHO', 'PING', 'SELECT']);

function nameCommand([first = '', ...args]: readonly string[]): string {
  const command = first.toUpperCase();
  const [key = '', keyCount, scriptKey = ''] = args;
  if (command !== 'EVAL' && command !== 'EVALSHA')
    return keyless.has(command) ? command : `${command} ${hideData(key)}`.trim();
  // Name a script by its SHA-1, so that EVAL and EVALSHA get the same name. Client libraries send a script's text once,
  // and only its hash from then on.
  const hash = command === 'EVAL' ? createHash('sha1').update(key, 'latin1').digest('hex') : key;
  return `EVAL ${hash.slice(0, 6)} ${keyCount === '0' ? '' : hideData(scriptKey)}`.trim();
}

const redis: MessageNames = {
  requests(bytes) {
    const [text, commands, header] = [textOf(bytes), [] as string[][], /([*$])(\d+)\r\n/y];
    for (let match; (match = header.exec(text)) !== null;) {
      const length = Number(match[2]);
      if (match[1] === '*') commands.push([]);
      else commands.at(-1)?.push(text.slice(header.lastIndex, (header.lastIndex += length + 2) - 2));
    }
    return commands.map(nameCommand).filter((name) => name !== 'MULTI');
  },
  reply(bytes) {
    const text = textOf(bytes);
    if (text.startsWith('-')) return 'error';
    return /^(?:[+,(=]|\$[1-9])/m.test(text) || /^:[1-9]/.test(text) ? 'plain' : 'empty';
  },
};

const maxWords = 4;

/**
 * Matches a readable word in a message of an unknown protocol. The pattern is strict, so that random bytes rarely
 * match.
 */
const word = /(?<![A-Za-z\d])(?:[a-z_]{4,}(?:[A-Z][a-z]+)*|[A-Z_]{3,}|[A-Z][a-z]{3,})(?![A-Za-z\d])/g;

/**
 * Matches a message that looks like a login. The message is then named `login`, because its words may include a
 * password.
 */
const loginSign = /\b(?:pass(?:word)?|auth_?token|(?:AMQ)?PLAIN|SASL)\b/i;

const words: MessageNames = {
  requests(bytes) {
    const text = redact(textOf(bytes));
    const found = loginSign.test(text) ? ['login'] : [...new Set(text.match(word))];
    return [found.slice(0, maxWords).join(' ') || opaqueRequest];
  },
  reply: () => 'plain',
};

export const opaque: MessageNames = { requests: () => [opaqueRequest], reply: () => 'plain' };

/**
 * The values in bytes 4 and 5 of a PostgreSQL client's first message: 3 is the protocol's major version in a startup
 * message, and 1234 marks a request for encryption.
 */
const postgresCodes = [3, 1234];

/** Whether a request starts a TLS handshake. */
export const startsTls = (bytes: Buffer): boolean => bytes[0] === 0x16 && bytes[1] === 3 && bytes[5] === 1;

/**
 * Whether a reply switches the connection from HTTP to another protocol. That is usually WebSocket, whose requests are
 * unreadable, because the client masks its frames.
 */
export const switchesProtocol = (bytes: Buffer): boolean => bytes.toString('latin1', 0, 12) === 'HTTP/1.1 101';

/**
 * Recognizes the protocol by the first request of a connection. TLS is treated as unreadable, and so is HTTP/2, because
 * its headers are compressed.
 */
export function recognize(first: Buffer): MessageNames {
  const text = textOf(first);
  if (startsTls(first) || text.startsWith('PRI * HTTP/2')) return opaque;
  if (requestLine.test(text)) return http;
  if (/^\*\d+\r\n\$/.test(text)) return redis;
  const isPostgres =
    first.length >= 8 && first.readInt32BE() === first.length && postgresCodes.includes(first.readInt16BE(4));
  return isPostgres ? new Postgres() : words;
}
