/**
 * Read-only transactions (paper, 4.1.4 and 4.2.2). The node that receives one reads all its shards at the timestamp
 * TT.now().latest, in parallel and without locks.
 */
import { type Json, brief } from '../../src/core/json.ts';
import { type Instant, plus } from '../../src/core/time.ts';
import { codes } from '../../src/protocol/outcomes.ts';
import type { NodeContext, RequestId } from '../../src/protocol/protocol.ts';
import { type ResponseBody, errorBody } from '../../src/protocol/wire.ts';
import { type ReadReply, type ShardId, type Timestamp, formatTimestamp, keysOn, shardsOf } from './messages.ts';
import { type SpannerNode, trueTime } from './node.ts';

interface Query {
  readonly request: RequestId;
  readonly keys: readonly string[];
  readonly respond: (values: ReadonlyMap<string, Json>) => ResponseBody;
  readonly deadline: Instant;
}

/** One attempt to run a query, at a fixed timestamp. */
interface Attempt extends Query {
  readonly id: string;
  readonly timestamp: Timestamp;
  readonly pending: Set<ShardId>;
  readonly values: Map<string, Json>;
}

export class Reader {
  /** The timestamp of the last completed read. */
  lastFinished: Timestamp | null = null;
  readonly #node: SpannerNode;
  readonly #idPrefix: string;
  readonly #attempts = new Map<string, Attempt>();
  #attemptCount = 0;

  constructor(node: SpannerNode, { self, life }: NodeContext) {
    this.#node = node;
    this.#idPrefix = `${self}.${life}`;
  }

  get isBusy(): boolean {
    return this.#attempts.size > 0;
  }

  start(request: RequestId, keys: readonly string[], respond: Query['respond']): void {
    const { now, settings } = this.#node;
    const { earliest, latest } = trueTime(this.#node);
    const query = { request, keys, respond, deadline: plus(now.monotonic, settings.timeout) };
    this.#attempt(query, settings.bugs.has('read-at-earliest') ? earliest : latest);
  }

  onReply(reply: ReadReply): void {
    const attempt = this.#attempts.get(reply.id);
    if (attempt === undefined) return;
    if (reply.type === 'read-too-old') {
      this.#attempts.delete(attempt.id);
      return this.#attempt(attempt, Math.max(reply.mark, trueTime(this.#node).latest));
    }
    for (const [key, value] of reply.values) attempt.values.set(key, value);
    attempt.pending.delete(reply.shard);
    if (attempt.pending.size === 0) this.#finish(attempt);
  }

  /** Retransmits requests, and rejects the reads that have timed out. */
  onTick(): void {
    for (const attempt of this.#attempts.values()) {
      if (this.#node.now.monotonic < attempt.deadline) this.#transmit(attempt);
      else this.#reject(attempt);
    }
  }

  #attempt(query: Query, timestamp: Timestamp): void {
    const id = `${this.#idPrefix}.${++this.#attemptCount}`;
    const attempt: Attempt = { ...query, id, timestamp, pending: new Set(shardsOf(query.keys)), values: new Map() };
    if (attempt.pending.size === 0) return this.#finish(attempt);
    this.#attempts.set(id, attempt);
    this.#transmit(attempt);
  }

  #transmit({ id, timestamp, keys, pending }: Attempt): void {
    for (const shard of pending)
      this.#node.sendToLeader({ type: 'read-at', id, shard, timestamp, keys: keysOn(shard, keys) });
  }

  #finish({ id, request, keys, respond, timestamp, values }: Attempt): void {
    const { effects, counters } = this.#node;
    this.#attempts.delete(id);
    counters.readOnly++;
    this.lastFinished = timestamp;
    effects.log?.(
      `read at timestamp ${formatTimestamp(timestamp)}: ${keys.map((key) => `${key} = ${brief(values.get(key) ?? null)}`).join(', ')}`,
    );
    effects.reply(request, respond(values));
  }

  #reject({ id, request, pending: [shard] }: Attempt): void {
    this.#attempts.delete(id);
    this.#node.effects.reply(request, errorBody(codes.temporarilyUnavailable, `Timed out reading shard s${shard}`));
  }
}
