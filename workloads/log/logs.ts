/**
 * Splits a history into the operations on each log. A store's poll has a key, an offset as its input and a list of
 * messages as its output. A Kafka consumer's poll has no key, and maps keys to offsets and to lists.
 */
import { type Operation, valueKey } from 'knossos-ts';
import type { Json } from '../../src/core/json.ts';

export type Offsets = { readonly [key: string]: number };
export type OffsetMessage = readonly [offset: number, message: Json];
/** The result of a Kafka consumer's poll. */
export type Messages = { readonly [key: string]: readonly OffsetMessage[] };
/** Like `Messages`, but for a history file, in which the offset of a message may be missing. */
export type RecordedMessages = { readonly [key: string]: readonly (readonly [offset: number | null, message: Json])[] };

/** Identifies a message by its content. */
export type MessageId = ReturnType<typeof valueKey>;

/** A message in the reply to a send or a poll. */
export interface SeenMessage {
  readonly message: Json;
  readonly source: Operation;
}

/** The part of a successful poll that concerns one key. */
export interface Poll {
  readonly operation: Operation;
  /** The requested offset. Null if the key was not requested, or if the history does not show the offset. */
  readonly from: number | null;
  readonly messages: readonly OffsetMessage[];
  /** Whether the poll returned no message for any key. */
  readonly isEmpty: boolean;
}

interface OffsetOperation {
  readonly operation: Operation;
  readonly offset: number;
}

/** The operations on one log. All lists are sorted by invocation. */
export interface LogHistory {
  readonly key: string;
  /** The sends by message, whatever their outcome. */
  readonly sends: Map<MessageId, Operation>;
  /**
   * Maps each message that was sent again after a timeout to its first send. For such a message, `sends` holds the
   * acknowledged retry if there is one.
   */
  readonly retried: Map<MessageId, Operation>;
  readonly polls: Poll[];
  /** The messages of each poll whose result lacks at least one offset. `polls` omits those polls. */
  readonly withoutOffsets: SeenMessage[];
  /** The offset commits. Failed commits are included, because they may have been applied to some of their keys. */
  readonly commits: OffsetOperation[];
  /** The offsets that `list_committed_offsets` returned for this key. */
  readonly listings: OffsetOperation[];
  /**
   * The history index of the first request that a well-behaved consumer would not send, or Infinity if there is none.
   * Such requests come from edited scripts, which may poll or commit an offset that the client never reached, or send a
   * message twice. Programs need not handle them, so later replies are not checked.
   */
  regularUntil: number;
  /** Finds a send whose message is spelled almost like `message`, and whose key is missing or almost this log's. */
  readonly findLookalike: (message: Json) => Sent | undefined;
}

/**
 * Returns the operations on each log. `isRecorded` means that another tool recorded the history. Its clients may then
 * poll from offsets that they have not reached, and retry sends that timed out.
 */
export function splitIntoLogs(operations: readonly Operation[], isRecorded: boolean): readonly LogHistory[] {
  const logs = new Map<string, LogBuilder>();
  let sent: ReadonlyMap<string, Sent> | undefined;
  const findLookalike = (key: string, message: Json): Sent | undefined => {
    sent ??= new Map(
      [...logs].flatMap(([own, { history }]) =>
        Array.from(history.sends.values(), ({ input }) => [spell(own, input as Json), [own, input as Json]] as const),
      ),
    );
    return [key, ...unnamedLogs].map((name) => sent?.get(spell(name, message))).find(Boolean);
  };
  const logOf = (key: string): LogBuilder => {
    let log = logs.get(key);
    if (log === undefined)
      logs.set(key, (log = new LogBuilder(key, isRecorded, (message) => findLookalike(key, message))));
    return log;
  };
  for (const operation of operations) {
    const { f, key, input, output } = operation;
    if (f === 'send') logOf(key as string).addSend(operation);
    else if (f === 'commit_offsets')
      for (const [name, offset] of Object.entries(input as Offsets)) logOf(name).addCommit(operation, offset);
    else if (f === 'list_committed_offsets')
      for (const [name, offset] of Object.entries((output ?? {}) as Offsets))
        logOf(name).history.listings.push({ operation, offset });
    else if (typeof input === 'number') {
      const messages = output as readonly OffsetMessage[];
      if (operation.type === 'ok')
        logOf(key as string).history.polls.push({ operation, from: input, messages, isEmpty: messages.length === 0 });
    } else {
      const requested = new Map(Object.entries(input as { readonly [key: string]: number | null }));
      const returned = new Map(Object.entries((output ?? {}) as RecordedMessages));
      const isEmpty = [...returned.values()].every((messages) => messages.length === 0);
      for (const name of new Set([...requested.keys(), ...returned.keys()])) {
        const messages = returned.get(name) ?? [];
        if (messages.every((pair): pair is OffsetMessage => pair[0] !== null))
          logOf(name).addPoll({ operation, from: requested.get(name) ?? null, messages, isEmpty });
        else
          for (const [, message] of messages) logOf(name).history.withoutOffsets.push({ message, source: operation });
      }
    }
  }
  return [...logs.values()].map(({ history }) => history);
}

/** The logs to which a recorded send belongs if its key is missing or empty. */
export const unnamedLogs: readonly string[] = ['null', ''];

type Sent = readonly [key: string, message: Json];

/** Drops the differences that saving or typing a history can introduce: type, case, Unicode form and separators. */
const spell = (...sent: Sent): string =>
  sent
    .map((part) =>
      `${valueKey(part)}`
        .normalize('NFKC')
        .toLowerCase()
        .replaceAll(/[\s.,'"]/g, ''),
    )
    .join();

class LogBuilder {
  readonly history: LogHistory;
  /** The offsets that each process has received. */
  readonly #received = new Map<number, Set<number>>();
  readonly #isRecorded: boolean;

  constructor(key: string, isRecorded: boolean, findLookalike: LogHistory['findLookalike']) {
    const lists = { polls: [], withoutOffsets: [], commits: [], listings: [] };
    this.history = { key, sends: new Map(), retried: new Map(), ...lists, regularUntil: Infinity, findLookalike };
    this.#isRecorded = isRecorded;
  }

  /**
   * Records a send. A client is allowed to send a message again after a definite failure. In a history from another
   * tool, it is also allowed to do so after a timeout. Any other repeated send sets `regularUntil`, unless it fails.
   */
  addSend(operation: Operation): void {
    const id = valueKey(operation.input);
    const earlier = this.history.sends.get(id);
    if (earlier === undefined || earlier.type === 'fail') this.history.sends.set(id, operation);
    else if (earlier.type === 'info' && this.#isRecorded) {
      if (!this.history.retried.has(id)) this.history.retried.set(id, earlier);
      if (operation.type === 'ok') this.history.sends.set(id, operation);
    } else if (operation.type !== 'fail') this.#markIrregular(operation);
  }

  addCommit(operation: Operation, offset: number): void {
    if (this.#received.get(operation.process)?.has(offset) !== true) this.#markIrregular(operation);
    this.history.commits.push({ operation, offset });
  }

  addPoll(poll: Poll): void {
    const { operation, from, messages } = poll;
    const received = this.#received.get(operation.process) ?? new Set();
    const isReached = from === null || from === 0 || received.has(from - 1);
    if (!isReached && !this.#isRecorded) this.#markIrregular(operation);
    if (operation.type !== 'ok') return;
    for (const [offset] of messages) received.add(offset);
    this.#received.set(operation.process, received);
    this.history.polls.push(poll);
  }

  #markIrregular({ called }: Operation): void {
    this.history.regularUntil = Math.min(this.history.regularUntil, called);
  }
}
