/**
 * A node's durable state: the highest view that it has promised, its log, and the state machine with the committed
 * entries applied.
 */
import type { ResponseBody } from '../../src/protocol/wire.ts';
import type { Disk } from '../shared/compacting-log.ts';
import { KeyValueMachine, type SnapshotItem } from '../shared/key-value-machine.ts';
import type { Entry, LogRecord, Snapshot } from './messages.ts';
import type { Settings } from './settings.ts';

export class Replica {
  /** The highest view that this node has seen. It accepts nothing from earlier views. */
  promised = 0;
  /** The view whose primary supplied the log. The log is a prefix of that primary's log. */
  installed = 0;
  /** The last entry that is known to be committed, and has been applied to `state`. */
  commit = 0;
  /** The index of the last entry that compaction has discarded. */
  base = 0;
  readonly state: KeyValueMachine;
  readonly #settings: Settings;
  #entries: Entry[] = [];
  /** The commit index of the snapshot on disk. */
  #saved = 0;

  constructor(settings: Settings, records: Iterable<LogRecord>, disk: Disk<LogRecord>) {
    this.#settings = settings;
    this.state = new KeyValueMachine(settings.maxSessions);
    for (const record of records) {
      if (record.kind === 'promise') this.promised = record.view;
      else if (record.kind === 'snapshot') this.#restore(record.installed, record);
      else {
        this.#entries.push(...record.entries);
        this.commitTo(record.commit);
      }
    }
    if (settings.bugs.has('truncate-to-commit-mark') && this.length > this.commit) {
      disk.log?.(`truncated the log from entry ${this.length} to its commit mark ${this.commit}`);
      this.#entries.length = this.commit - this.base;
      this.#save(disk);
    }
  }

  /** The index of the last entry. */
  get length(): number {
    return this.base + this.#entries.length;
  }

  /** Returns at most `count` entries that follow `index`, which must be at least `base`. */
  entriesAfter(index: number, count: number = Infinity): readonly Entry[] {
    return this.#entries.slice(index - this.base, index - this.base + count);
  }

  promise(view: number, disk: Disk<LogRecord>): void {
    this.promised = view;
    disk.persist({ kind: 'promise', view });
  }

  /**
   * Appends entries. The commit index is persisted only together with new entries, so it may be out of date after a
   * restart.
   */
  append(entries: readonly Entry[], disk: Disk<LogRecord>): void {
    this.#entries.push(...entries);
    if (this.commit - this.#saved < this.#settings.snapshotEvery)
      return disk.persist({ kind: 'entries', entries, commit: this.commit });
    // The entries since the previous snapshot stay in memory, for backups that lag slightly.
    this.#entries.splice(0, this.#saved - this.base);
    this.base = this.#saved;
    this.#save(disk);
  }

  /**
   * Commits and applies the entries up to `index`. For an entry that contains state instead of a command, `onApplied`
   * gets null as the response.
   */
  commitTo(index: number, onApplied?: (index: number, response: ResponseBody | null) => void): void {
    for (const entry of this.entriesAfter(this.commit, Math.max(0, index - this.commit))) {
      const response = applyEntry(this.state, entry);
      this.commit++;
      onApplied?.(this.commit, response);
    }
  }

  snapshot(): Snapshot {
    return { commit: this.commit, items: [...this.state.items(), ...this.entriesAfter(this.commit)] };
  }

  /**
   * Replaces the log and records its view in one atomic write. Otherwise a crash could leave the old log labeled with
   * the newer view, and a view change would rank that log too high.
   */
  install(view: number, snapshot: Snapshot, disk: Disk<LogRecord>): void {
    this.#restore(view, snapshot);
    this.#save(disk);
  }

  /** Returns a copy of the state machine that has also applied the uncommitted entries. */
  speculate(): KeyValueMachine {
    const state = new KeyValueMachine(this.#settings.maxSessions);
    state.restore(this.state.items());
    for (const entry of this.entriesAfter(this.commit)) applyEntry(state, entry);
    return state;
  }

  #restore(view: number, { commit, items }: Snapshot): void {
    this.installed = view;
    this.commit = this.base = this.#saved = commit;
    this.state.restore(items.filter(isState));
    this.#entries = items.filter((item): item is Entry => !isState(item));
  }

  #save(disk: Disk<LogRecord>): void {
    this.#saved = this.commit;
    disk.compact([
      { kind: 'promise', view: this.promised },
      { kind: 'snapshot', installed: this.installed, ...this.snapshot() },
    ]);
  }
}

const isState = (item: SnapshotItem | Entry): item is SnapshotItem => item.kind === 'value' || item.kind === 'session';

function applyEntry(state: KeyValueMachine, entry: Entry): ResponseBody | null {
  if (entry.kind !== 'state') return state.apply(entry.session, entry);
  state.merge(entry.items);
  return null;
}
