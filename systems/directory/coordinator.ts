/**
 * Runs recursive queries at the directory, one round per key at a time. A write round logs a value and stores it on all
 * replicas, so a read round can ask any one of them. A logged write stays open until all replicas have it, even across
 * moves and restarts.
 *
 * A round serves all waiting requests of one type, so a hot key builds no backlog. Waiting writes are concurrent, and
 * only the last needs to be stored.
 */
import type { NodeId } from '../../src/core/ids.ts';
import type { Json } from '../../src/core/json.ts';
import { type Instant, plus } from '../../src/core/time.ts';
import { codes } from '../../src/protocol/outcomes.ts';
import type { NodeContext, RequestId } from '../../src/protocol/protocol.ts';
import { errorBody } from '../../src/protocol/wire.ts';
import type { LoggedState } from '../shared/compacting-log.ts';
import { readResponse } from '../shared/register.ts';
import type { RegisterRequest } from '../shared/requests.ts';
import type { Item, LogRecord, Query, QueryReply, RoundTimer, Step } from './messages.ts';
import type { Settings } from './settings.ts';
import type { Table } from './table.ts';

interface Waiter {
  readonly id: RequestId;
  readonly request: RegisterRequest;
  readonly deadline: Instant;
}

/** The requests for one key. */
interface Queue {
  readonly key: string;
  /** The item that the current round writes, or null in a read round. */
  readonly item: Item | null;
  /** The requests that the current round will answer. */
  served: readonly Waiter[];
  waiting: Waiter[];
}

interface Round {
  readonly queue: Queue;
  readonly query: Query;
  readonly timer: RoundTimer;
  /** The replicas that have not replied. */
  readonly missing: Set<NodeId>;
}

export class Coordinator implements LoggedState<LogRecord> {
  readonly #context: NodeContext;
  readonly #settings: Settings;
  readonly #table: Table;
  readonly #openWrites = new Map<string, Item>();
  /** The current round of each queue. */
  readonly #rounds = new Map<string, Round>();
  readonly #queueNames = new Map<RoundTimer, string>();
  #version = 0;
  #roundCount = 0;

  constructor(context: NodeContext, settings: Settings, table: Table) {
    this.#context = context;
    this.#settings = settings;
    this.#table = table;
  }

  /** Finishes the writes that were logged before the restart, but not yet stored on all replicas. */
  resume(step: Step): void {
    if (this.#settings.bugs.has('open-write-forgotten')) return;
    for (const [key, item] of this.#openWrites) {
      step.effects.log?.(`resuming the write of ${key}, version ${item.version}`);
      this.#startRound(this.#queueName(key, false), { key, item, served: [], waiting: [] }, step);
    }
  }

  onRequest(id: RequestId, request: RegisterRequest, step: Step): void {
    const name = this.#queueName(request.key, request.type === 'read');
    const waiter = { id, request, deadline: plus(step.now.monotonic, this.#settings.timeout) };
    const round = this.#rounds.get(name);
    if (round === undefined) this.#serveNext(name, [waiter], step);
    else round.queue.waiting.push(waiter);
  }

  onReply(from: NodeId, { type, id, key, value }: QueryReply, step: Step): void {
    const name = this.#queueName(key, type === 'fetched');
    const round = this.#rounds.get(name);
    if (round?.query.id !== id) return;
    if (type === 'stored') {
      round.missing.delete(from);
      if (round.missing.size > 0) return;
      step.write({ kind: 'close', key });
    }
    const response = type === 'stored' ? { type: 'write_ok' } : readResponse(key, value);
    for (const waiter of round.queue.served) step.effects.reply(waiter.id, response);
    this.#serveNext(name, round.queue.waiting, step);
  }

  /** Rejects the requests that have waited too long, and retransmits the query. */
  onTimer(timer: RoundTimer, step: Step): void {
    const name = this.#queueNames.get(timer) as string;
    const round = this.#rounds.get(name) as Round;
    const { queue, query, missing } = round;
    queue.waiting = rejectExpired(queue.waiting, round, step);
    if (queue.item === null) {
      queue.served = rejectExpired(queue.served, round, step);
      if (queue.served.length === 0) return this.#serveNext(name, queue.waiting, step);
    }
    // Restart the round if the slot has moved. Earlier replies no longer count, because the installed copy may lack the
    // open write.
    if (this.#table.lookUp(queue.key).epoch !== query.epoch) return this.#startRound(name, queue, step);
    for (const node of missing) step.send(node, query);
    step.effects.setTimer(timer, this.#settings.resend);
  }

  apply(record: LogRecord): void {
    if (record.kind === 'open') {
      this.#openWrites.set(record.item.key, record.item);
      this.#version = record.item.version;
    }
    if (record.kind === 'close') this.#openWrites.delete(record.key);
    if (record.kind === 'version') this.#version = record.version;
  }

  checkpoint(): readonly LogRecord[] {
    const open = Array.from(this.#openWrites.values(), (item) => ({ kind: 'open', item }) as const);
    return [...open, { kind: 'version', version: this.#version }];
  }

  size(): number {
    return this.#openWrites.size + 1;
  }

  /**
   * Starts a round for the oldest waiting request, together with all other waiting requests of the same type (read or
   * write).
   */
  #serveNext(name: string, waiters: readonly Waiter[], step: Step): void {
    const type = waiters[0]?.request.type;
    const served = waiters.filter(({ request }) => request.type === type);
    const last = served.at(-1)?.request;
    if (last === undefined) return this.#endRound(name, step);
    const item = last.type === 'write' ? this.#openWrite(last.key, last.value, step) : null;
    const waiting = waiters.filter(({ request }) => request.type !== type);
    this.#startRound(name, { key: last.key, item, served, waiting }, step);
  }

  #openWrite(key: string, value: Json, step: Step): Item {
    const item = { key, value, version: this.#version + 1 };
    step.write({ kind: 'open', item });
    return item;
  }

  #startRound(name: string, queue: Queue, step: Step): void {
    const { key, item } = queue;
    const { epoch, replicas } = this.#table.lookUp(key);
    const id = `${this.#context.life}.${++this.#roundCount}`;
    const query: Query = item === null ? { type: 'fetch', id, epoch, key } : { type: 'store', id, epoch, ...item };
    const timer: RoundTimer = `round ${this.#roundCount}`;
    this.#endRound(name, step);
    this.#queueNames.set(timer, name);
    this.#rounds.set(name, { queue, query, timer, missing: new Set(replicas) });
    // A read goes to one random replica, to spread the load. Only its retransmissions go to all replicas.
    for (const node of item === null ? [this.#context.random.pick(replicas)] : replicas) step.send(node, query);
    step.effects.setTimer(timer, this.#settings.resend);
  }

  #endRound(name: string, step: Step): void {
    const round = this.#rounds.get(name);
    if (round === undefined) return;
    this.#rounds.delete(name);
    this.#queueNames.delete(round.timer);
    step.effects.clearTimer(round.timer);
  }

  #queueName(key: string, isRead: boolean): string {
    return isRead && this.#settings.bugs.has('read-during-write') ? `reads ${key}` : key;
  }
}

/**
 * Answers expired requests with a definite error, and returns the rest. `waiters` must not include a logged write,
 * which may still take effect.
 */
function rejectExpired(waiters: readonly Waiter[], { queue, missing }: Round, { now, effects }: Step): Waiter[] {
  const error = errorBody(codes.temporarilyUnavailable, `Key ${queue.key} is waiting for ${[...missing].join(', ')}`);
  for (const { id, deadline } of waiters) if (deadline <= now.monotonic) effects.reply(id, error);
  return waiters.filter(({ deadline }) => deadline > now.monotonic);
}
