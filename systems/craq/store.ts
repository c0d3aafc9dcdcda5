/**
 * A node's durable state: the log, the versions and sessions derived from it, and the latest known configuration.
 *
 * State is persisted in the step that changes it, and the host holds back that step's messages until it is durable. An
 * acknowledged entry is therefore always on disk. The commit point is persisted only with the next entries, so after a
 * restart some committed versions may appear dirty and cause version queries.
 */
import type { Json } from '../../src/core/json.ts';
import { assertion } from '../../src/protocol/assertion.ts';
import type { ResponseBody } from '../../src/protocol/wire.ts';
import type { Disk } from '../shared/compacting-log.ts';
import { SessionTable } from '../shared/sessions.ts';
import type { Configuration } from './configuration.ts';
import type { CraqRecord, Entry, Item } from './messages.ts';
import type { Settings } from './settings.ts';

/** The deduplication status of a client operation. */
export type OperationStatus =
  | { readonly kind: 'new' }
  | { readonly kind: 'done'; readonly seq: number; readonly response: ResponseBody }
  /** The session has moved on to a later operation. */
  | { readonly kind: 'passed' }
  | { readonly kind: 'no-session' };

export class Store {
  readonly #settings: Settings;
  readonly #entries = new Map<number, Entry>();
  readonly #versions = new Versions();
  /** The sessions as of the commit point, so that a new head has the same table as the old one. */
  readonly #sessions: SessionTable;
  /** Each session's latest uncommitted entry. */
  readonly #pending = new Map<number, Entry>();
  #configuration: Configuration;
  #base = 0;
  #last = 0;
  #committed = 0;
  /** The last entry covered by the snapshot on disk. */
  #compactedAt = 0;

  constructor(settings: Settings, initial: Configuration, records: Iterable<CraqRecord>) {
    this.#settings = settings;
    this.#sessions = new SessionTable(settings.maxSessions);
    this.#configuration = initial;
    for (const record of records) this.#recover(record);
    if (settings.bugs.has('forget-dirty-on-restart')) this.#truncate(this.#committed);
  }

  get configuration(): Configuration {
    return this.#configuration;
  }

  /** The last compacted entry. A node that lacks entries up to here needs a snapshot. */
  get base(): number {
    return this.#base;
  }

  get last(): number {
    return this.#last;
  }

  /** The commit point: the last entry known to have reached the tail. */
  get committed(): number {
    return this.#committed;
  }

  /** Stores a new configuration. */
  configure(configuration: Configuration, disk: Disk<CraqRecord>): void {
    this.#configuration = configuration;
    disk.persist({ kind: 'configuration', configuration });
  }

  entryAt(seq: number): Entry | null {
    return this.#entries.get(seq) ?? null;
  }

  /** Returns at most `limit` entries from `from` to `until`, inclusive. */
  slice(from: number, until: number, limit: number): readonly Entry[] {
    const entries: Entry[] = [];
    for (let seq = from; seq <= until && entries.length < limit; seq++) {
      const entry = this.#entries.get(seq);
      if (entry !== undefined) entries.push(entry);
    }
    return entries;
  }

  append(entries: readonly Entry[], disk: Disk<CraqRecord>): void {
    if (entries.length === 0) return;
    for (const entry of entries) this.#add(entry);
    disk.persist({ kind: 'entries', entries, committed: this.#committed });
  }

  /** Advances the commit point to `seq`, but not past the last entry. Returns the newly committed entries. */
  commitTo(seq: number, disk: Disk<CraqRecord>): readonly Entry[] {
    const from = this.#committed + 1;
    this.#commit(Math.min(seq, this.#last));
    this.#compactIfDue(disk);
    return this.slice(from, this.#committed, Infinity);
  }

  /** Removes the entries after `after`, which must not be committed. */
  truncate(after: number, disk: Disk<CraqRecord>): void {
    assertion(
      after >= this.#committed,
      () => `cannot truncate after entry ${after}: committed up to entry ${this.#committed}`,
    );
    if (this.#last <= after) return;
    disk.log?.(`truncated the log from entry ${this.#last} back to entry ${after}`);
    this.#truncate(after);
    disk.persist({ kind: 'cut', after });
  }

  /** Replaces the whole state with another node's snapshot. */
  install(seq: number, items: readonly Item[], disk: Disk<CraqRecord>): void {
    assertion(
      seq >= this.#last,
      () => `cannot install a snapshot up to entry ${seq}: the log already ends at entry ${this.#last}`,
    );
    disk.log?.(`installed a snapshot up to entry ${seq}`);
    this.#restore(seq, items);
    this.#compact(disk);
  }

  keys(): readonly string[] {
    return this.#versions.keys();
  }

  newest(key: string): Version | null {
    return this.#versions.newest(key);
  }

  asOf(key: string, seq: number): Version | null {
    return this.#versions.asOf(key, seq);
  }

  isDirty(key: string): boolean {
    return (this.#versions.newest(key)?.seq ?? 0) > this.#committed;
  }

  /** Returns a snapshot: each key's committed version, and the sessions. */
  items(): readonly Item[] {
    return [...this.#versions.items(this.#committed), ...this.#sessions.items()];
  }

  /** Looks up an operation in the session table and in the uncommitted entries. */
  lookUp(session: number, sequence: number): OperationStatus {
    const pending = this.#pending.get(session);
    if (pending !== undefined && pending.change.kind !== 'open-session' && pending.change.sequence >= sequence) {
      if (pending.change.sequence > sequence) return { kind: 'passed' };
      return { kind: 'done', seq: pending.seq, response: pending.change.response };
    }
    const known = this.#sessions.get(session);
    if (known === undefined) return pending === undefined ? { kind: 'no-session' } : { kind: 'new' };
    if (known.sequence < sequence) return { kind: 'new' };
    if (known.sequence > sequence || known.response === null) return { kind: 'passed' };
    return { kind: 'done', seq: 0, response: known.response };
  }

  #add(entry: Entry): void {
    const { seq, change } = entry;
    this.#entries.set(seq, entry);
    this.#last = seq;
    if (change.kind === 'version') this.#versions.add(change.key, { seq, value: change.value });
    this.#trackPending(entry);
  }

  #trackPending(entry: Entry): void {
    if (entry.change.kind !== 'open-session') this.#pending.set(entry.change.session, entry);
  }

  #commit(until: number): void {
    while (this.#committed < until) {
      this.#committed++;
      const entry = this.#entries.get(this.#committed);
      if (entry === undefined) continue;
      const { change } = entry;
      if (change.kind === 'open-session') {
        this.#sessions.use(entry.seq);
        continue;
      }
      this.#sessions.use(change.session, { sequence: change.sequence, response: change.response });
      if (this.#pending.get(change.session) === entry) this.#pending.delete(change.session);
      if (change.kind === 'version') this.#versions.discardOlder(change.key, entry.seq);
    }
  }

  #truncate(after: number): void {
    for (let seq = after + 1; seq <= this.#last; seq++) this.#entries.delete(seq);
    this.#versions.truncate(after);
    this.#last = Math.min(this.#last, after);
    this.#pending.clear();
    for (const entry of this.slice(this.#committed + 1, this.#last, Infinity)) this.#trackPending(entry);
  }

  #restore(seq: number, items: readonly Item[]): void {
    this.#entries.clear();
    this.#pending.clear();
    this.#versions.restore(items);
    this.#sessions.restore(items);
    this.#base = seq;
    this.#last = seq;
    this.#committed = seq;
    this.#compactedAt = seq;
  }

  #recover(record: CraqRecord): void {
    switch (record.kind) {
      case 'state':
        return this.#restore(record.seq, record.items);
      case 'configuration':
        this.#configuration = record.configuration;
        return;
      case 'cut':
        return this.#truncate(record.after);
      case 'entries':
        for (const entry of record.entries) this.#add(entry);
        return this.#commit(Math.min(record.committed, this.#last));
    }
  }

  /**
   * Compacts the log if compaction is due. The entries since the previous compaction stay in memory, so that a node
   * that lags slightly needs no snapshot.
   */
  #compactIfDue(disk: Disk<CraqRecord>): void {
    if (this.#committed - this.#compactedAt < this.#settings.compactEvery) return;
    for (let seq = this.#base + 1; seq <= this.#compactedAt; seq++) this.#entries.delete(seq);
    this.#base = this.#compactedAt;
    this.#compact(disk);
  }

  #compact(disk: Disk<CraqRecord>): void {
    this.#compactedAt = this.#committed;
    const entries = this.slice(this.#committed + 1, this.#last, Infinity);
    const items = this.items();
    disk.log?.(formatCompaction(this.#committed, this.#base, items));
    const records: CraqRecord[] = [
      { kind: 'configuration', configuration: this.#configuration },
      { kind: 'state', seq: this.#committed, items },
    ];
    if (entries.length > 0) records.push({ kind: 'entries', entries, committed: this.#committed });
    disk.compact(records);
  }
}

function formatCompaction(committed: number, base: number, items: readonly Item[]): string {
  const newest = items.reduce((max, item) => (item.kind === 'version' ? Math.max(max, item.seq) : max), 0);
  const versions = newest === 0 ? 'no versions' : `versions up to entry ${newest}`;
  return `wrote a snapshot at entry ${committed} with ${versions}; the log retains the entries after ${base}`;
}

// ---------------------------------------------------------------------------------------------------------------------
// Versions (Terrace & Freedman 2009, section 2.3)
//
// Each key keeps its newest committed version and all later ones. A key is clean if its newest version is committed,
// and dirty otherwise.

export interface Version {
  /** The sequence number of the entry that wrote this version. */
  readonly seq: number;
  readonly value: Json;
}

class Versions {
  /** The versions of each key, oldest first. */
  readonly #versions = new Map<string, Version[]>();

  keys(): readonly string[] {
    return [...this.#versions.keys()];
  }

  add(key: string, version: Version): void {
    const known = this.#versions.get(key);
    if (known === undefined) this.#versions.set(key, [version]);
    else known.push(version);
  }

  newest(key: string): Version | null {
    return this.#versions.get(key)?.at(-1) ?? null;
  }

  /** Returns the key's newest version at or before `seq`. */
  asOf(key: string, seq: number): Version | null {
    return this.#versions.get(key)?.findLast((version) => version.seq <= seq) ?? null;
  }

  /** Discards the key's versions that are older than the newly committed version `seq`. */
  discardOlder(key: string, seq: number): void {
    const known = this.#versions.get(key);
    const at = known?.findLastIndex((version) => version.seq <= seq) ?? -1;
    if (at > 0) known?.splice(0, at);
  }

  /** Discards all versions after `after`. */
  truncate(after: number): void {
    for (const [key, known] of this.#versions) {
      const kept = known.filter(({ seq }) => seq <= after);
      if (kept.length > 0) this.#versions.set(key, kept);
      else this.#versions.delete(key);
    }
  }

  /** Returns the committed version of each key that has one. */
  items(committed: number): readonly Item[] {
    return [...this.#versions.keys()].flatMap((key): Item[] => {
      const version = this.asOf(key, committed);
      return version === null ? [] : [{ kind: 'version', key, ...version }];
    });
  }

  /** Replaces all versions with those in a snapshot. */
  restore(items: readonly Item[]): void {
    this.#versions.clear();
    for (const item of items) if (item.kind === 'version') this.add(item.key, { seq: item.seq, value: item.value });
  }
}
