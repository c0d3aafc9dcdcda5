/** Computes the ids that the first release of harness gave the messages on a connection. See `former-ids.ts`. */
import { createHash } from 'node:crypto';
import type { ReplyKind } from '../../core/observed/messages.ts';
import { hashSite } from '../../environments/site-id.ts';
import { nameByWords, startsHttp2, startsTls } from './former-words.ts';
import { opaqueRequest } from './opaque-sites.ts';

interface MessageNames {
  requests(bytes: Buffer): readonly string[];
  reply(bytes: Buffer): ReplyKind | null;
}

const maxBytes = 65_536;

const textOf = (bytes: Buffer): string => bytes.toString('latin1', 0, maxBytes);

const hideData = (name: string): string =>
  name.replaceAll(/[^/:]+/g, (part) => (/[\d@]/.test(part) && !/^v\d$/.test(part) ? '*' : part));

const requestLine = /^([A-Z]{3,7}) ([^\s?]+)(?:\?\S*)? HTTP\/1/;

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

const sqlData = /'(?:[^']|'')*'|\$([A-Za-z]*)\$.*?\$\1\$|--[^\n]*|\/\*.*?\*\/|(?<![\w"])\$?-?\d[\d.]*/gs;

const normalizeSql = (sql: string): string =>
  sql
    .replaceAll(sqlData, (part) => (/^(?:--|\/\*)/.test(part) ? ' ' : '?'))
    .replaceAll(/\s+/g, ' ')
    .replaceAll(/\?(?:, ?\?)+/g, '?')
    .replaceAll(/\b(savepoint|deallocate) [^ ;]+/gi, '$1 ?')
    .replaceAll(/(?<=; ?)set local [^;]*; ?/gi, '')
    .replaceAll(/^ | ?;? ?$/g, '');

class Frames {
  #missing = 0;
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
  readonly #statements = new Map<string, string>();
  #bound = '';
  #hasStarted = false;

  requests(bytes: Buffer): readonly string[] {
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

const keyless = new Set(['AUTH', 'HELLO', 'ECHO', 'PING', 'SELECT']);

function nameCommand([first = '', ...args]: readonly string[]): string {
  const command = first.toUpperCase();
  const [key = '', keyCount, scriptKey = ''] = args;
  if (command !== 'EVAL' && command !== 'EVALSHA')
    return keyless.has(command) ? command : `${command} ${hideData(key)}`.trim();
  const hash = command === 'EVAL' ? createHash('sha1').update(key, 'latin1').digest('hex') : key;
  return `EVAL ${hash.slice(0, 6)} ${keyCount === '0' ? '' : hideData(scriptKey)}`.trim();
}

const redis: MessageNames = {
  requests(bytes) {
    const text = textOf(bytes);
    const commands = [] as string[][];
    const header = /([*$])(\d+)\r\n/y;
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

const words: MessageNames = { requests: (bytes) => [nameByWords(bytes)], reply: () => 'plain' };
const opaque: MessageNames = { requests: () => [opaqueRequest], reply: () => 'plain' };

function recognize(first: Buffer): MessageNames {
  const text = textOf(first);
  if (startsTls(first) || startsHttp2(first)) return opaque;
  if (requestLine.test(text)) return http;
  if (/^\*\d+\r\n\$/.test(text)) return redis;
  const isPostgres =
    first.length >= 8 && first.readInt32BE() === first.length && [3, 1234].includes(first.readInt16BE(4));
  return isPostgres ? new Postgres() : words;
}

export class FirstIds {
  readonly #caller: string;
  readonly #server: string;
  #names: MessageNames | undefined;
  #previous = '';
  #wasEmpty = false;
  /** The requests of each write that has not reached the server yet. */
  readonly #inFlight: (readonly string[])[] = [];
  /** The requests that the server is assumed to be answering. */
  readonly #asked = new Set<string>();
  #isAnswered = false;

  constructor(caller: string, server: string) {
    this.#caller = caller;
    this.#server = server;
  }

  request(bytes: Buffer): readonly string[] {
    if (this.#names === undefined || startsTls(bytes)) this.#names = recognize(bytes);
    const requests = this.#names.requests(bytes).map((name) => {
      const previous = `${this.#wasEmpty ? 'an empty ' : ''}${this.#previous}`;
      this.#previous = name;
      this.#wasEmpty = false;
      return /^(?:commit|end|exec)$/i.test(name) && previous !== '' ? `${name} after ${previous}` : name;
    });
    this.#inFlight.push(requests);
    return [...new Set(requests)].map((name) => hashSite(this.#caller, this.#server, name, undefined));
  }

  arrived(): void {
    const requests = this.#inFlight.shift() ?? [];
    if (requests.length === 0) return;
    if (this.#isAnswered) this.#asked.clear();
    for (const name of requests) this.#asked.add(name);
    this.#isAnswered = false;
  }

  reply(bytes: Buffer): readonly string[] {
    if (bytes.toString('latin1', 0, 12) === 'HTTP/1.1 101') this.#names = opaque;
    const kind = this.#names?.reply(bytes) ?? null;
    if (kind === null) return [];
    this.#isAnswered = true;
    if (kind === 'empty' && this.#inFlight.length === 0 && this.#asked.size === 1) this.#wasEmpty = true;
    return [...this.#asked].map((name) => hashSite(this.#server, this.#caller, name, kind));
  }
}
