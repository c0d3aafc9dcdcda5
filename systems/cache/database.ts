/**
 * The database, which holds the only durable copy. It commits each write once, and then sends a delete to the key's
 * cache until the cache confirms it. Like mcsqueal (section 4.1), it derives the deletes from its log, so they survive a
 * crash. Unlike the paper, it acknowledges the write only after the confirmation, which rules out stale reads.
 */
import { groupBy } from '../../src/core/group-by.ts';
import type { NodeId } from '../../src/core/ids.ts';
import type { Json } from '../../src/core/json.ts';
import type { Effects } from '../../src/protocol/protocol.ts';
import { CompactingLog, type LoggedState } from '../shared/compacting-log.ts';
import {
  type CacheTypes,
  type KeyVersion,
  type LogRecord,
  type Row,
  type Step,
  type ToDatabase,
  type Update,
  type Writer,
  cacheOf,
} from './messages.ts';
import type { Settings } from './settings.ts';

/** The maximum number of keys in a delete message. */
export const deleteBatch = 100;

class Tables implements LoggedState<LogRecord> {
  readonly rows = new Map<string, Row>();
  /** The rows whose latest delete the cache has not confirmed. */
  readonly unconfirmed = new Map<string, Row>();
  readonly writers = new Map<NodeId, Writer>();

  apply({ row, writer }: LogRecord): void {
    if (writer !== undefined) this.writers.set(writer.node, writer);
    if (row === undefined) return;
    this.rows.set(row.key, row);
    if (row.invalidated < row.version) this.unconfirmed.set(row.key, row);
    else this.unconfirmed.delete(row.key);
  }

  checkpoint(): readonly LogRecord[] {
    const writers = Array.from(this.writers.values(), (writer) => ({ writer }));
    return [...Array.from(this.rows.values(), (row) => ({ row })), ...writers];
  }

  size(): number {
    return this.rows.size + this.writers.size;
  }
}

export class Database {
  readonly #nodes: readonly NodeId[];
  readonly #settings: Settings;
  readonly #tables = new Tables();
  readonly #log: CompactingLog<LogRecord>;
  /**
   * Used only by the bug `delete-before-write`: the writes that are deferred until the cache confirms their delete, by
   * key.
   */
  readonly #deferred = new Map<string, { readonly from: NodeId; readonly update: Update }>();
  #isTimerSet = false;

  constructor(
    nodes: readonly NodeId[],
    settings: Settings,
    records: Iterable<LogRecord>,
    effects: Effects<CacheTypes>,
  ) {
    this.#nodes = nodes;
    this.#settings = settings;
    this.#log = new CompactingLog(this.#tables, settings.compactEvery, records);
    if (settings.bugs.has('deletes-lost-on-restart'))
      for (const row of this.#tables.rows.values()) this.#tables.apply({ row: { ...row, invalidated: row.version } });
    this.#scheduleDeletes(effects);
  }

  peek(key: string): Json {
    return this.#tables.rows.get(key)?.value ?? null;
  }

  onMessage(from: NodeId, message: ToDatabase, step: Step): void {
    if (message.type === 'update') return this.#onUpdate(from, message, step);
    if (message.type === 'deleted') return message.keys.forEach((key) => this.#onDeleted(key, step));
    const row = this.#tables.rows.get(message.key);
    step.effects.log?.(`returned ${message.key}=${JSON.stringify(row?.value ?? null)} to ${from}`);
    step.send(from, {
      type: 'selected',
      ticket: message.ticket,
      content: row === undefined ? {} : { value: row.value },
    });
  }

  /** Retransmits the oldest unconfirmed deletes of each cache. */
  onTimer(step: Step): void {
    for (const [cache, rows] of groupBy(this.#tables.unconfirmed.values(), ({ key }) => cacheOf(key, this.#nodes)))
      step.send(cache, {
        type: 'delete',
        keys: rows.slice(0, deleteBatch).map(({ key, version }) => ({ key, version })),
      });
    this.#isTimerSet = false;
    this.#scheduleDeletes(step.effects);
  }

  /**
   * Commits an update. Retransmissions are deduplicated, because a write that was committed twice could overwrite a
   * later write.
   */
  #onUpdate(from: NodeId, update: Update, step: Step, isDeleted = false): void {
    const { ticket, key, value } = update;
    const writer = this.#writerOf(from, update);
    const committed = writer.writes.find(({ id }) => id === ticket.id);
    if (!this.#settings.bugs.has('update-not-deduplicated')) {
      if (writer.incarnation > ticket.incarnation || writer.oldest > ticket.id) return;
      if (committed !== undefined) return this.#acknowledge(writer, committed, step);
    }
    const previous = this.#tables.rows.get(key);
    const version = (previous?.version ?? 0) + 1;
    const sendDelete = (): void => step.send(cacheOf(key, this.#nodes), { type: 'delete', keys: [{ key, version }] });
    if (this.#settings.bugs.has('delete-before-write') && !isDeleted) {
      this.#deferred.set(key, { from, update });
      return sendDelete();
    }
    const write = { id: ticket.id, key, version };
    const row = { key, value, version, invalidated: isDeleted ? version : (previous?.invalidated ?? 0) };
    this.#log.write({ row, writer: { ...writer, writes: [...writer.writes, write] } }, step.effects);
    step.effects.log?.(`committed ${key}=${JSON.stringify(value)} as version ${version}`);
    // The host holds the delete until the commit is durable.
    if (!isDeleted) sendDelete();
    this.#scheduleDeletes(step.effects);
    this.#acknowledge(writer, write, step);
  }

  /**
   * Returns the sender's deduplication state. Drops the writes before `oldest`, because the sender no longer waits for
   * them.
   */
  #writerOf(node: NodeId, { ticket: { incarnation }, oldest }: Update): Writer {
    const known = this.#tables.writers.get(node);
    if (known === undefined || known.incarnation < incarnation) return { node, incarnation, oldest, writes: [] };
    if (known.incarnation > incarnation || known.oldest >= oldest) return known;
    return { ...known, oldest, writes: known.writes.filter(({ id }) => id >= oldest) };
  }

  /**
   * Handles the cache's confirmation of a delete, which also covers earlier versions of the key. The confirmation is
   * not logged, because repeating a delete is harmless.
   */
  #onDeleted({ key, version }: KeyVersion, step: Step): void {
    const deferred = this.#deferred.get(key);
    if (this.#deferred.delete(key) && deferred !== undefined)
      return this.#onUpdate(deferred.from, deferred.update, step, true);
    const row = this.#tables.unconfirmed.get(key);
    if (row === undefined || version <= row.invalidated) return;
    this.#tables.apply({ row: { ...row, invalidated: version } });
    if (!this.#waitsForDeletes) return;
    for (const writer of this.#tables.writers.values())
      for (const write of writer.writes)
        if (write.key === key && write.version > row.invalidated) this.#acknowledge(writer, write, step);
  }

  /** Acknowledges a committed write, unless the cache has yet to confirm the write's delete. */
  #acknowledge({ node, incarnation }: Writer, { id, key, version }: Writer['writes'][number], step: Step): void {
    const isConfirmed = version <= (this.#tables.rows.get(key)?.invalidated ?? 0);
    if (!isConfirmed && this.#waitsForDeletes) return;
    if (!isConfirmed)
      step.effects.log?.(`acknowledged version ${version} of ${key} before the cache confirmed its delete`);
    step.send(node, { type: 'updated', ticket: { incarnation, id } });
  }

  get #waitsForDeletes(): boolean {
    return this.#settings.invalidate === 'first' && !this.#settings.bugs.has('ack-before-delete');
  }

  #scheduleDeletes(effects: Effects<CacheTypes>): void {
    if (this.#isTimerSet || this.#tables.unconfirmed.size === 0) return;
    this.#isTimerSet = true;
    effects.setTimer('invalidate', this.#settings.resend);
  }
}
