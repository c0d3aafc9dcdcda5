/**
 * A node's durable state and its write-ahead log: the committed values, the prepared transactions with their locks, and
 * the decisions. The host holds back a step's messages until its records are durable ("log before you send").
 *
 * A transaction is first READY (voted commit; called WAIT at the coordinator), then COMMIT or ABORT, and finally
 * forgotten. The coordinator forgets a transaction when every participant has acknowledged the decision. A participant
 * forgets it when a PREPARE reports that the coordinator's oldest unfinished transaction is newer.
 */
import { pluralize } from '../../src/core/format.ts';
import type { NodeId } from '../../src/core/ids.ts';
import { CompactingLog, type Disk, type LoggedState } from '../shared/compacting-log.ts';
import {
  type Decision,
  type TwoPhaseRecord,
  compareIds,
  formatId,
  type Transaction,
  type TransactionId,
  type Write,
} from './messages.ts';
import type { Settings } from './settings.ts';

export interface Decided {
  readonly id: TransactionId;
  readonly decision: Decision;
}

export class Journal {
  readonly #settings: Settings;
  readonly #values = new Map<string, Write>();
  /** The id of the transaction that holds the lock on each key. */
  readonly #locks = new Map<string, string>();
  readonly #ready = new Map<string, Transaction>();
  /** Decisions by coordinator, then by transaction id. */
  readonly #decided = new Map<NodeId, Map<string, Decided>>();
  /** Each coordinator's oldest unfinished transaction, as far as this node knows. */
  readonly #oldest = new Map<NodeId, TransactionId>();
  readonly #log: CompactingLog<TwoPhaseRecord>;

  constructor(settings: Settings, records: Iterable<TwoPhaseRecord>) {
    this.#settings = settings;
    const state: LoggedState<TwoPhaseRecord> = {
      apply: (record) => this.#apply(record),
      checkpoint: () => this.#checkpoint(),
      size: () => this.#size(),
      minLength: () => 0,
    };
    const redone = settings.bugs.has('redo-first-write') ? Array.from(records, withFirstWrite) : records;
    this.#log = new CompactingLog(state, settings.compactEvery, redone);
  }

  valueOf(key: string): Write | null {
    return this.#values.get(key) ?? null;
  }

  get keyCount(): number {
    return this.#values.size;
  }

  /** Returns the committed values of the `count` keys that were added last. */
  latestAdded(count: number): readonly Write[] {
    return [...this.#values.values()].slice(-count);
  }

  isLocked(key: string): boolean {
    return this.#locks.has(key);
  }

  /** Returns the id of the transaction that holds the lock on `key`, or null. */
  lockOwner(key: string): string | null {
    return this.#locks.get(key) ?? null;
  }

  /** Returns the READY (in-doubt) transactions: this node has voted commit and does not know the decision. */
  ready(): readonly Transaction[] {
    return [...this.#ready.values()];
  }

  get readyCount(): number {
    return this.#ready.size;
  }

  isReady(id: TransactionId): boolean {
    return this.#ready.has(formatId(id));
  }

  /** Returns the decision, or null if the transaction is undecided or forgotten. */
  decisionOn(id: TransactionId): Decision | null {
    return this.#decided.get(id.coordinator)?.get(formatId(id))?.decision ?? null;
  }

  /**
   * Returns the decisions that this node remembers for the given coordinator's transactions, in the order in which they
   * were logged.
   */
  decisionsBy(coordinator: NodeId): readonly Decided[] {
    return [...(this.#decided.get(coordinator)?.values() ?? [])];
  }

  decidedCount(coordinator: NodeId): number {
    return this.#decided.get(coordinator)?.size ?? 0;
  }

  /** Whether the coordinator has reported that every participant acknowledged the transaction. */
  isFinished(id: TransactionId): boolean {
    const oldest = this.#oldest.get(id.coordinator);
    return oldest !== undefined && compareIds(id, oldest) < 0;
  }

  /**
   * Forgets the transactions of `oldest`'s coordinator that are older than `oldest`. An outdated `oldest`, from a
   * delayed message, is ignored.
   */
  forgetOlder(oldest: TransactionId): void {
    if (this.isFinished(oldest)) return;
    this.#oldest.set(oldest.coordinator, oldest);
    const decided = this.#decided.get(oldest.coordinator);
    for (const [name, { id }] of decided ?? []) if (this.isFinished(id)) decided?.delete(name);
  }

  /** Logs PREPARE and locks the keys, which must be unlocked. */
  prepare(transaction: Transaction, disk: Disk<TwoPhaseRecord>): void {
    this.#write({ kind: 'prepare', ...transaction }, disk);
  }

  /**
   * Logs PREPARE at a participant that is about to vote commit. The `vote-not-logged` bug postpones the record until
   * the decision.
   */
  voteCommit(transaction: Transaction, disk: Disk<TwoPhaseRecord>): void {
    if (this.#settings.bugs.has('vote-not-logged')) this.#apply({ kind: 'prepare', ...transaction });
    else this.prepare(transaction, disk);
  }

  /** Logs a decision that this participant has received, or its own vote to abort. */
  decide(id: TransactionId, decision: Decision, disk: Disk<TwoPhaseRecord>): void {
    disk.report?.({ kind: 'decide', subject: `transaction ${formatId(id)}`, value: decision });
    const transaction = this.#ready.get(formatId(id));
    if (transaction !== undefined && this.#settings.bugs.has('vote-not-logged')) this.prepare(transaction, disk);
    this.#write({ kind: decision, id }, disk);
  }

  /**
   * Logs the coordinator's decision. The `decision-not-logged` bug postpones the record until all participants have
   * acknowledged.
   */
  decideOwn(id: TransactionId, decision: Decision, disk: Disk<TwoPhaseRecord>): void {
    disk.report?.({ kind: 'decide', subject: `transaction ${formatId(id)}`, value: decision });
    if (this.#settings.bugs.has('decision-not-logged')) this.#apply({ kind: decision, id });
    else this.#write({ kind: decision, id }, disk);
  }

  /** Logs that every participant has acknowledged the decision, and forgets the transaction. */
  end(id: TransactionId, disk: Disk<TwoPhaseRecord>): void {
    const decision = this.decisionOn(id);
    if (decision !== null && this.#settings.bugs.has('decision-not-logged')) this.decide(id, decision, disk);
    this.#write({ kind: 'end', id }, disk);
  }

  #apply(record: TwoPhaseRecord): void {
    switch (record.kind) {
      case 'prepare': {
        const { id, keys, writes } = record;
        this.#ready.set(formatId(id), { id, keys, writes });
        if (!this.#settings.bugs.has('release-lock-on-prepare'))
          for (const key of keys) this.#locks.set(key, formatId(id));
        return;
      }
      case 'commit':
      case 'abort':
        return this.#applyDecision(record.id, record.kind);
      case 'end':
        return void this.#decided.get(record.id.coordinator)?.delete(formatId(record.id));
      case 'value': {
        const { key, value, version } = record;
        return void this.#values.set(key, { key, value, version });
      }
      case 'oldest':
        return void this.#oldest.set(record.coordinator, record.id);
    }
  }

  /** Applies the writes if the decision is commit, then releases the locks. */
  #applyDecision(id: TransactionId, decision: Decision): void {
    const name = formatId(id);
    const transaction = this.#ready.get(name);
    this.#ready.delete(name);
    if (decision === 'commit') for (const write of transaction?.writes ?? []) this.#values.set(write.key, write);
    for (const key of transaction?.keys ?? []) if (this.#locks.get(key) === name) this.#locks.delete(key);
    const decided = this.#decided.get(id.coordinator) ?? new Map<string, Decided>();
    this.#decided.set(id.coordinator, decided.set(name, { id, decision }));
  }

  #write(record: TwoPhaseRecord, disk: Disk<TwoPhaseRecord>): void {
    const checkpoint = this.#log.write(record, disk);
    if (checkpoint !== null) disk.log?.(formatCheckpoint(record, checkpoint));
  }

  #size(): number {
    const remembered = [...this.#decided.values()].reduce((sum, decided) => sum + decided.size, 0);
    return this.#values.size + this.#oldest.size + this.#ready.size + remembered;
  }

  #checkpoint(): TwoPhaseRecord[] {
    const decided = [...this.#decided.values()].flatMap((one) => [...one.values()]);
    return [
      ...[...this.#values.values()].map((write): TwoPhaseRecord => ({ kind: 'value', ...write })),
      ...[...this.#oldest].map(([coordinator, id]): TwoPhaseRecord => ({ kind: 'oldest', coordinator, id })),
      ...decided.map(({ id, decision }): TwoPhaseRecord => ({ kind: decision, id })),
      ...this.ready().map((transaction): TwoPhaseRecord => ({ kind: 'prepare', ...transaction })),
    ];
  }
}

const withFirstWrite = (record: TwoPhaseRecord): TwoPhaseRecord =>
  record.kind === 'prepare' ? { ...record, writes: record.writes.slice(0, 1) } : record;

/** Describes the records of a checkpoint, and the record that triggered it. */
function formatCheckpoint(trigger: TwoPhaseRecord, records: readonly TwoPhaseRecord[]): string {
  const count = (...kinds: readonly string[]): number => records.filter(({ kind }) => kinds.includes(kind)).length;
  const prepared = records.flatMap((record) => (record.kind === 'prepare' ? [formatId(record.id)] : []));
  const after = 'id' in trigger ? ` after the ${trigger.kind} record of ${formatId(trigger.id)}` : '';
  const content = `${pluralize(count('value'), 'value')}, ${pluralize(count('commit', 'abort'), 'decision')}`;
  return `wrote a checkpoint${after}: ${content}, prepared transactions: ${prepared.join(' ') || 'none'}`;
}
