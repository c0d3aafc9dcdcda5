/**
 * The replicated state of one shard: versioned values, prepared transactions and recent decisions.
 *
 * The high-water mark is the highest timestamp of any commit or read in the log, and a transaction prepares above it.
 * Timestamps therefore follow the order of conflicts, whatever the clocks show. The paper gets this monotonicity from
 * disjoint leader leases (4.1.1 and 4.1.2), which depend on TrueTime.
 */
import type { Json } from '../../src/core/json.ts';
import {
  type Command,
  type Commit,
  type Prepare,
  type ShardId,
  type Timestamp,
  type TransactionId,
  type Values,
  coordinatorOf,
  shardIds,
  shardOf,
  writtenKeysOf,
} from './messages.ts';

export interface PreparedTransaction extends Prepare {
  readonly timestamp: Timestamp;
}

interface OldVersion {
  readonly type: 'old-version';
  readonly key: string;
  /** The key's value in this version, or undefined if the key did not exist. */
  readonly value: Json | undefined;
  readonly overwrittenAt: Timestamp;
}

interface Bounds {
  readonly type: 'bounds';
  mark: Timestamp;
  /** The lowest timestamp for which all versions are retained. */
  oldestReadable: Timestamp;
  /** The highest ID among the transactions that this shard has coordinated. */
  lastId: TransactionId;
  /** The highest `Commit.finishedBelow` of each coordinator. */
  finishedBelow: readonly TransactionId[];
}

export type ShardItem =
  | Bounds
  | { readonly type: 'value'; readonly key: string; readonly value: Json }
  | OldVersion
  | PreparedTransaction
  | Commit;

/** The lowest possible timestamp. It is not 0, because wall-clock times may be negative. */
const minTimestamp: Timestamp = Number.MIN_SAFE_INTEGER;

export class Shard {
  readonly id: ShardId;
  readonly prepared: Map<TransactionId, PreparedTransaction> = new Map();
  /**
   * The recent commit decisions, by transaction. A new coordinator retransmits them, and a participant uses them to
   * detect duplicate requests.
   */
  readonly decisions: Map<TransactionId, Commit> = new Map();
  readonly #values = new Map<string, Json>();
  readonly #maxOldVersions: number;
  /** The overwritten versions in log order, which for each key is also timestamp order. */
  #oldVersions: OldVersion[] = [];
  #bounds: Bounds;

  constructor(id: ShardId, maxOldVersions: number) {
    this.id = id;
    this.#maxOldVersions = maxOldVersions;
    const finishedBelow = shardIds.map(() => 0);
    this.#bounds = { type: 'bounds', mark: minTimestamp, oldestReadable: minTimestamp, lastId: id, finishedBelow };
  }

  get bounds(): Readonly<Bounds> {
    return this.#bounds;
  }

  apply(command: Command): void {
    const bounds = this.#bounds;
    if (command.type === 'prepare') {
      this.prepared.set(command.id, { ...command, timestamp: bounds.mark + 1 });
      if (coordinatorOf(command.id) === this.id) bounds.lastId = Math.max(bounds.lastId, command.id);
      return;
    }
    bounds.mark = Math.max(bounds.mark, command.timestamp);
    if (command.type === 'commit') this.#commit(command);
  }

  hasCommitted(id: TransactionId): boolean {
    return this.decisions.has(id) || this.#isFinished(id);
  }

  /** Whether a prepared transaction may still write one of the keys at or below the timestamp (4.1.3 and 4.2.4). */
  hasPreparedWrite(keys: readonly string[], at: Timestamp): boolean {
    for (const { operation, timestamp } of this.prepared.values())
      if (timestamp <= at && writtenKeysOf(operation).some((key) => keys.includes(key))) return true;
    return false;
  }

  /** Returns the values as of a timestamp, which must be at least `oldestReadable`. Default: the latest values. */
  read(keys: readonly string[], at: Timestamp = Infinity): Values {
    return keys.flatMap((key) => {
      const old = this.#oldVersions.find((version) => version.overwrittenAt > at && version.key === key);
      const value = old === undefined ? this.#values.get(key) : old.value;
      return value === undefined ? [] : [[key, value] as const];
    });
  }

  peek(key: string): Json {
    return this.#values.get(key) ?? null;
  }

  items(): readonly ShardItem[] {
    const values = Array.from(this.#values, ([key, value]): ShardItem => ({ type: 'value', key, value }));
    const transactions = [...this.prepared.values(), ...this.decisions.values()];
    return [{ ...this.#bounds }, ...values, ...this.#oldVersions, ...transactions];
  }

  restore(items: readonly ShardItem[]): void {
    for (const map of [this.#values, this.prepared, this.decisions]) map.clear();
    this.#oldVersions = [];
    for (const item of items) {
      if (item.type === 'bounds') this.#bounds = { ...item };
      else if (item.type === 'value') this.#values.set(item.key, item.value);
      else if (item.type === 'old-version') this.#oldVersions.push(item);
      else if (item.type === 'prepare') this.prepared.set(item.id, item);
      else this.decisions.set(item.id, item);
    }
  }

  #commit(commit: Commit): void {
    for (const [key, value] of commit.writes) if (shardOf(key) === this.id) this.#write(key, value, commit.timestamp);
    this.prepared.delete(commit.id);
    // Only multi-shard decisions are kept. A single-shard transaction's messages never leave the node, so they are
    // neither lost nor duplicated.
    if (commit.participants.length > 0) this.decisions.set(commit.id, commit);
    if (this.#isFinished(commit.finishedBelow)) return;
    this.#bounds.finishedBelow = this.#bounds.finishedBelow.with(coordinatorOf(commit.id), commit.finishedBelow);
    for (const id of this.decisions.keys()) if (this.#isFinished(id)) this.decisions.delete(id);
  }

  #isFinished(id: TransactionId): boolean {
    return id < (this.#bounds.finishedBelow[coordinatorOf(id)] ?? 0);
  }

  #write(key: string, value: Json, at: Timestamp): void {
    this.#oldVersions.push({ type: 'old-version', key, value: this.#values.get(key), overwrittenAt: at });
    this.#values.set(key, value);
    if (this.#oldVersions.length <= this.#maxOldVersions) return;
    const { overwrittenAt } = this.#oldVersions.shift() as OldVersion;
    this.#bounds.oldestReadable = Math.max(this.#bounds.oldestReadable, overwrittenAt);
  }
}
