/**
 * Read-write transactions: two-phase commit across shards (paper, 4.2.1). The leader of a transaction's lowest shard
 * coordinates it, for one Raft term.
 *
 * 1. It prepares the shards one at a time in ascending order, which rules out deadlock.
 * 2. It executes the transaction on the locked values, chooses the commit timestamp, and waits until that has passed.
 * 3. It commits on its own shard, which is the decision. It then replies, and commits on the other shards.
 *
 * A transaction never aborts once its first shard has prepared it. A new leader finds it in the log and completes it.
 */
import type { Json } from '../../src/core/json.ts';
import { type Instant, plus } from '../../src/core/time.ts';
import { codes } from '../../src/protocol/outcomes.ts';
import type { RequestId } from '../../src/protocol/protocol.ts';
import { type ResponseBody, errorBody } from '../../src/protocol/wire.ts';
import { type Operation, executeOperation, formatOperation, keysOf } from '../shared/key-value-machine.ts';
import type { CommitWaits } from './commit-wait.ts';
import {
  type Commit,
  type Committed,
  type Prepared,
  type ShardId,
  type Timestamp,
  type TransactionId,
  coordinatorOf,
  formatTimestamp,
  shardIds,
  shardsOf,
} from './messages.ts';
import { type SpannerNode, trueTime } from './node.ts';
import type { Participant } from './participant.ts';
import type { Shard } from './shard.ts';

interface Preparing {
  readonly kind: 'preparing';
  readonly operation: Operation;
  /** The shards that have not prepared yet, in ascending order. */
  readonly pending: ShardId[];
  readonly values: Map<string, Json>;
  /**
   * The lower bound for the commit timestamp: the maximum of the prepare timestamps so far, and of TT.now().latest at
   * the time the request arrived.
   */
  timestamp: Timestamp;
}

type Phase =
  | Preparing
  /** The phase `deciding` covers the commit wait and the subsequent replication of the decision. */
  | { readonly kind: 'deciding'; readonly commit: Commit; readonly answer: ResponseBody }
  | { readonly kind: 'decided'; readonly commit: Commit; readonly pending: Set<ShardId> };

export class Coordinator {
  readonly #node: SpannerNode;
  readonly #shard: ShardId;
  readonly #participant: Participant;
  readonly #waits: CommitWaits;
  readonly #transactions = new Map<TransactionId, Phase>();
  /**
   * The unanswered client requests, by transaction. A transaction that was taken over from an earlier term has no
   * entry.
   */
  readonly #clients = new Map<TransactionId, { readonly request: RequestId; readonly deadline: Instant }>();
  /**
   * The last transaction ID issued. A later leader may safely reuse an ID that never reached the log, because no other
   * node has seen it.
   */
  #lastId: TransactionId;

  /** The shard must have applied all entries of earlier terms. */
  constructor(node: SpannerNode, shard: Shard, participant: Participant, waits: CommitWaits) {
    this.#node = node;
    this.#shard = shard.id;
    this.#participant = participant;
    this.#waits = waits;
    this.#lastId = shard.bounds.lastId;
    for (const commit of shard.decisions.values()) if (coordinatorOf(commit.id) === shard.id) this.#announce(commit);
    for (const { id, operation } of shard.prepared.values()) {
      if (coordinatorOf(id) !== shard.id) continue;
      node.effects.log?.(`resuming ${formatOperation(operation)}, which an earlier leader of s${shard.id} prepared`);
      this.#prepare(id, operation);
    }
  }

  get isBusy(): boolean {
    return this.#transactions.size > 0;
  }

  start(request: RequestId, operation: Operation): void {
    const { now, settings } = this.#node;
    this.#lastId += shardIds.length;
    this.#clients.set(this.#lastId, { request, deadline: plus(now.monotonic, settings.timeout) });
    this.#prepare(this.#lastId, operation);
  }

  onPrepared({ id, shard, timestamp, values }: Prepared): void {
    const phase = this.#transactions.get(id);
    if (phase?.kind !== 'preparing' || phase.pending[0] !== shard) return;
    phase.pending.shift();
    phase.timestamp = Math.max(phase.timestamp, timestamp);
    for (const [key, value] of values) phase.values.set(key, value);
    if (phase.pending.length > 0) this.#transmit(id, phase);
    else this.#decide(id, phase);
  }

  onCommitted({ id, shard }: Committed): void {
    const phase = this.#transactions.get(id);
    if (phase?.kind === 'decided') {
      phase.pending.delete(shard);
      if (phase.pending.size === 0) this.#transactions.delete(id);
    }
    if (phase?.kind !== 'deciding' || shard !== this.#shard) return;
    const { counters, settings } = this.#node;
    const { commit, answer } = phase;
    counters.readWrite++;
    if (commit.participants.length > 0) counters.crossShard++;
    if (settings.bugs.has('visible-before-wait')) this.#waits.start(commit.timestamp, () => this.#reply(id, answer));
    else this.#reply(id, answer);
    this.#announce(commit);
  }

  /** Rejects the transactions that have waited too long for their first locks, and retransmits requests. */
  onTick(): void {
    for (const [id, { deadline }] of this.#clients) {
      if (this.#node.now.monotonic < deadline || !this.#participant.isWaiting(id)) continue;
      this.#reply(id, errorBody(codes.transactionConflict, `Timed out waiting for locks on shard s${this.#shard}`));
      this.#transactions.delete(id);
      this.#participant.release(id);
    }
    for (const [id, phase] of this.#transactions) this.#transmit(id, phase);
  }

  /** Answers all clients. The error is indefinite if the next leader may find the transaction in the log. */
  stepDown(): void {
    for (const id of this.#clients.keys()) {
      const code = this.#participant.isWaiting(id) ? codes.temporarilyUnavailable : codes.crash;
      this.#reply(id, errorBody(code, `The leader of shard s${this.#shard} stepped down`));
    }
    this.#transactions.clear();
  }

  #prepare(id: TransactionId, operation: Operation): void {
    const pending = shardsOf(keysOf(operation));
    const timestamp = trueTime(this.#node).latest;
    this.#enter(id, { kind: 'preparing', operation, pending, values: new Map(), timestamp });
  }

  #decide(id: TransactionId, { operation, values, timestamp }: Preparing): void {
    const node = this.#node;
    const { changed, answer } = executeOperation(operation, values);
    const participants = shardsOf(keysOf(operation)).slice(1);
    const finishedBelow = Math.min(...this.#transactions.keys());
    const commit: Commit = { type: 'commit', id, timestamp, writes: [...changed], participants, finishedBelow };
    this.#transactions.set(id, { kind: 'deciding', commit, answer });
    const logDecision = (): void => {
      // This node may have stepped down during the wait.
      if (!this.#transactions.has(id)) return;
      node.effects.log?.(
        `committing at timestamp ${formatTimestamp(timestamp)}: ${formatOperation(operation)}; clock reads ${formatTimestamp(node.now.wall)}`,
      );
      node.sendToLeader({ ...commit, shard: this.#shard });
    };
    if (node.settings.bugs.has('visible-before-wait')) logDecision();
    else this.#waits.start(timestamp, logDecision);
  }

  #announce(commit: Commit): void {
    if (commit.participants.length === 0) this.#transactions.delete(commit.id);
    else this.#enter(commit.id, { kind: 'decided', commit, pending: new Set(commit.participants) });
  }

  #enter(id: TransactionId, phase: Phase): void {
    this.#transactions.set(id, phase);
    this.#transmit(id, phase);
  }

  #transmit(id: TransactionId, phase: Phase): void {
    if (phase.kind === 'preparing')
      this.#node.sendToLeader({ type: 'prepare', id, operation: phase.operation, shard: phase.pending[0] as ShardId });
    else if (phase.kind === 'decided')
      for (const shard of phase.pending) this.#node.sendToLeader({ ...phase.commit, shard });
  }

  #reply(id: TransactionId, response: ResponseBody): void {
    const client = this.#clients.get(id);
    if (client !== undefined) this.#node.effects.reply(client.request, response);
    this.#clients.delete(id);
  }
}
