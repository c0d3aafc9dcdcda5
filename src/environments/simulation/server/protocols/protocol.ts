/** The interface between a TCP conversation and the parser of one wire protocol, and what the parsers share. */
import type { MessageRole, ReplyKind } from '../../../../core/observed/messages.ts';

export type Side = 'caller' | 'server';

export interface Message {
  /** The request without its data, so that all messages from one place in a program get the same name. */
  readonly name: string;
  readonly role: MessageRole;
  /** Set if the server sent the message. */
  readonly reply?: ReplyKind;
  /** Set if the name alone would merge the messages of different calls. The site then includes the message's cause. */
  readonly isNamedByCause?: true;
}

/** A parser yields this object for data that it skips, such as an event in a stream. The write is then named as unread. */
export const unreadWrite: Message = { name: 'unread', role: 'durable' };

/**
 * A parser yields this object for a part of a body whose length is open. The write is unread if it has another cause than
 * the head of its message. The body is then a stream that carries further messages, as a watch does.
 */
export const bodyPart: Message = { name: 'body', role: 'durable' };

export const isSkipped = (message: Message): boolean => message === unreadWrite || message === bodyPart;

/** Skips the rest of one direction of a connection, and yields `mark` for each write. */
export function* skipAll(mark: Message = unreadWrite): Parser {
  for (;;) {
    yield 'write';
    yield mark;
  }
}

export const listDistinct = (messages: readonly Message[]): readonly Message[] => [
  ...new Map(messages.map((one) => [`${one.role} ${one.reply} ${one.name}`, one])).values(),
];

/**
 * Parses one direction of a connection, however the bytes are split into writes. A parser yields a number to receive
 * that many bytes, `line` to receive the bytes up to and including a line feed, and `write` to receive the rest of the
 * current write. It receives only the start of a very large piece. It yields a message to give the current write a site.
 *
 * If a parser returns, or reads past the end of a piece, the rest of the connection is unread.
 */
export type Parser<Result = void> = Generator<number | 'line' | 'write' | Message, Result, Buffer>;

/** The two parsers of one connection. */
export interface Parsers {
  requests(): Parser;
  replies(): Parser;
}

export interface WireProtocol {
  /** Set if the server sends the first bytes of a connection. */
  readonly serverStarts?: true;
  /** Whether a connection that starts with these bytes speaks the protocol. */
  recognizes(opening: Buffer): boolean;
  open(context: ParserContext): Parsers;
}

export interface ParserContext {
  readonly sessions: Sessions;
  readonly rules: Rules;
}

/**
 * The settings that affect how the protocol parsers name network messages. Saved fault scripts identify messages by ids
 * derived from those names, so a change here affects them. `rules.ts` has the current settings.
 */
export interface Rules {
  /** Whether the parsers keep parsing after a connection turns into a replication stream or a tunnel. */
  readonly readsStreams: boolean;
  /**
   * Replaces the parts of a path or a key that are probably data: UUIDs, tokens, and parts with a digit or an at sign.
   * `part` matches one part.
   */
  readonly hideData: (name: string, part?: RegExp) => string;
  /** Whether a word before a parenthesis in an SQL query is a keyword, or a built-in function that changes nothing. */
  readonly isHarmless: (word: string, schema?: string) => boolean;
}

/** The transactions that may span several connections, by session id. All connections of a run share one map. */
export type Sessions = Map<string, Transaction>;

export const login: Message = { name: 'login', role: 'handshake' };

/** The limit on the entries that a parser keeps in one collection, such as its prepared statements. */
const maxEntries = 10_000;

/** Sets an entry, and evicts the oldest one if the map is full. */
export function remember<Key, Value>(map: Map<Key, Value>, key: Key, value: Value): Value {
  if (map.set(key, value).size > maxEntries) map.delete(map.keys().next().value as Key);
  return value;
}

/** Appends a request that awaits its reply. If the queue is full, that reply gets no site. */
export function enqueue<Entry>(queue: Entry[], entry: Entry): void {
  if (queue.length < maxEntries) queue.push(entry);
}

/** The requests that have had an empty reply. */
const unproductive = new WeakSet<Message>();

export function answer(request: Message, reply: ReplyKind): Message {
  if (reply === 'empty') unproductive.add(request);
  return { ...request, reply };
}

/**
 * The statements of one transaction, as far as they determine the name and the role of its commit.
 *
 * Faults target messages by name, but all commits look alike. The name of a commit therefore includes the last write or
 * lock, or else the last read, and whether its reply was empty. For example, a worker that polls a table for jobs
 * commits after every poll. The longer name lets a fault target the rare commit that follows real work.
 */
export class Transaction {
  #last: Message | undefined;

  /** Whether the transaction may have written or locked anything. */
  get hasChanged(): boolean {
    return this.#last !== undefined && this.#last.role !== 'read';
  }

  add(request: Message): Message {
    if (request.role !== 'handshake' && (request.role !== 'read' || !this.hasChanged)) this.#last = request;
    return request;
  }

  commit(name: string): Message {
    const last = this.#last;
    const after = last === undefined ? '' : ` after ${unproductive.has(last) ? 'an empty ' : ''}${last.name}`;
    return { name: name + after, role: this.hasChanged ? 'durable' : 'read' };
  }
}

/** Joins the words of a name, and leaves out the missing ones. */
export const joinWords = (...words: readonly (string | undefined)[]): string => words.filter(Boolean).join(' ');

/** Returns the text from `start` up to the next null byte. */
export function readCString(bytes: Buffer, start = 0): string {
  const end = bytes.indexOf(0, start);
  return bytes.toString('latin1', start, end < 0 ? bytes.length : end);
}

export function* readLine(): Parser<string> {
  return (yield 'line').toString('latin1').trimEnd();
}
