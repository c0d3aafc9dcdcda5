/**
 * The leader of a shard, for one Raft term. It holds the lock table, logs prepares and commits (paper, 4.2.1), and
 * serves reads at a timestamp (4.1.3). Its replies are based only on committed entries and stay valid forever, so even
 * a deposed leader's replies are correct.
 */
import type { NodeId } from '../../src/core/ids.ts';
import { type Instant, plus } from '../../src/core/time.ts';
import { keysOf } from '../shared/key-value-machine.ts';
import {
  type Command,
  type Commit,
  type Prepare,
  type ReadAt,
  type ShardRequest,
  type Timestamp,
  type TransactionId,
  keysOn,
  writtenKeysOf,
} from './messages.ts';
import type { SpannerNode } from './node.ts';
import type { PreparedTransaction, Shard } from './shard.ts';

/** The locks of one transaction on this shard, which are granted together. */
interface LockRequest {
  readonly prepare: Prepare;
  readonly keys: readonly string[];
  /** The subset of `keys` with write locks. */
  readonly exclusive: readonly string[];
  status: 'waiting' | 'granted' | 'committing';
  /** The node that sent the transaction's latest request, or null if no request has arrived in this term. */
  coordinator: NodeId | null;
}

interface WaitingRead extends ReadAt {
  readonly from: NodeId;
  readonly deadline: Instant;
}

export class Participant {
  readonly #node: SpannerNode;
  readonly #shard: Shard;
  /** The granted and waiting lock requests by transaction, in order of arrival. */
  readonly #locks = new Map<TransactionId, LockRequest>();
  readonly #reads = new Map<string, WaitingRead>();
  #proposedMark: Timestamp = -Infinity;

  /** The shard must have applied all entries of earlier terms. */
  constructor(node: SpannerNode, shard: Shard) {
    this.#node = node;
    this.#shard = shard;
    const lost = node.settings.bugs.has('locks-lost-on-failover') && { keys: [], exclusive: [] };
    for (const prepare of shard.prepared.values())
      this.#locks.set(prepare.id, { ...this.#createLockRequest(prepare), status: 'granted', ...lost });
  }

  onRequest(from: NodeId, request: ShardRequest): void {
    if (request.type === 'prepare') this.#onPrepare(from, request);
    else if (request.type === 'commit') this.#onCommit(from, request);
    else this.#onRead(from, request);
  }

  /** Handles a command of this term after the shard has applied it. */
  onApplied(command: Command): void {
    if (command.type === 'mark') return this.#serveReads();
    const { id } = command;
    const coordinator = this.#locks.get(id)?.coordinator as NodeId;
    if (command.type === 'prepare') return this.#sendPrepared(coordinator, id);
    this.#node.send(coordinator, { type: 'committed', id, shard: this.#shard.id });
    this.#serveReads();
    this.release(id);
  }

  /** Whether the transaction is still waiting for its locks. If so, its prepare has not been logged yet. */
  isWaiting(id: TransactionId): boolean {
    return this.#locks.get(id)?.status === 'waiting';
  }

  /** Removes a waiting or committed transaction from the lock table. */
  release(id: TransactionId): void {
    this.#locks.delete(id);
    this.#grantLocks();
  }

  #onPrepare(from: NodeId, prepare: Prepare): void {
    const { id } = prepare;
    if (this.#shard.hasCommitted(id)) return;
    const known = this.#locks.get(id);
    if (known === undefined) {
      this.#locks.set(id, { ...this.#createLockRequest(prepare), coordinator: from });
      return this.#grantLocks();
    }
    known.coordinator = from;
    if (this.#shard.prepared.has(id)) this.#sendPrepared(from, id);
  }

  #createLockRequest(prepare: Prepare): LockRequest {
    const exclusive = keysOn(this.#shard.id, writtenKeysOf(prepare.operation));
    const skipsReads = this.#node.settings.bugs.has('read-locks-skipped');
    const keys = skipsReads ? exclusive : keysOn(this.#shard.id, keysOf(prepare.operation));
    return { prepare, keys, exclusive, status: 'waiting', coordinator: null };
  }

  /**
   * Grants locks to waiting transactions and prepares them. To prevent starvation, a transaction keeps waiting if it
   * conflicts with any earlier transaction, even one that is itself still waiting.
   */
  #grantLocks(): void {
    const used = new Set<string>();
    const written = new Set<string>();
    for (const request of this.#locks.values()) {
      const { keys, exclusive, status } = request;
      if (status === 'waiting' && !keys.some((key) => written.has(key)) && !exclusive.some((key) => used.has(key))) {
        request.status = 'granted';
        this.#node.propose(this.#shard.id, request.prepare);
      }
      for (const key of keys) used.add(key);
      for (const key of exclusive) written.add(key);
    }
  }

  #sendPrepared(to: NodeId, id: TransactionId): void {
    const shard = this.#shard;
    const { operation, timestamp } = shard.prepared.get(id) as PreparedTransaction;
    const values = shard.read(keysOn(shard.id, keysOf(operation)));
    this.#node.send(to, { type: 'prepared', id, shard: shard.id, timestamp, values });
  }

  #onCommit(from: NodeId, commit: Commit): void {
    const { id } = commit;
    if (this.#shard.hasCommitted(id)) return this.#node.send(from, { type: 'committed', id, shard: this.#shard.id });
    const request = this.#locks.get(id);
    // Ignore a commit for a transaction that is not prepared here. That can happen only if this node is a deposed
    // leader and has missed the prepare.
    if (request === undefined || !this.#shard.prepared.has(id)) return;
    request.coordinator = from;
    if (request.status === 'committing') return;
    request.status = 'committing';
    this.#node.propose(this.#shard.id, commit);
  }

  #onRead(from: NodeId, read: ReadAt): void {
    const { now, settings } = this.#node;
    const { timestamp } = read;
    this.#reads.set(read.id, { ...read, from, deadline: plus(now.monotonic, settings.timeout) });
    if (this.#needsMark(timestamp) && timestamp > this.#proposedMark) {
      this.#proposedMark = timestamp;
      this.#node.propose(this.#shard.id, { type: 'mark', timestamp });
    }
    this.#serveReads();
  }

  #needsMark(timestamp: Timestamp): boolean {
    return timestamp > this.#shard.bounds.mark && !this.#node.settings.bugs.has('read-mark-skipped');
  }

  /** Whether the read is safe to serve: no transaction can still write its keys at or below its timestamp. */
  #isSafe({ keys, timestamp }: ReadAt): boolean {
    if (this.#needsMark(timestamp)) return false;
    return !this.#shard.hasPreparedWrite(keys, timestamp) || this.#node.settings.bugs.has('read-ignores-prepared');
  }

  /** Replies to the reads that need not wait any longer, and drops those that the requesting node has abandoned. */
  #serveReads(): void {
    const node = this.#node;
    const shard = this.#shard;
    const { mark, oldestReadable } = shard.bounds;
    for (const read of this.#reads.values()) {
      const { id, from, keys, timestamp } = read;
      if (timestamp < oldestReadable) node.send(from, { type: 'read-too-old', id, mark });
      else if (this.#isSafe(read))
        node.send(from, { type: 'read-result', id, shard: shard.id, values: shard.read(keys, timestamp) });
      else if (node.now.monotonic < read.deadline) continue;
      this.#reads.delete(id);
    }
  }
}
