/**
 * A node's durable state: the newest known version of each key, and hints for replicas that may have missed a version.
 * Both are persisted in the step that changes them, and the host holds back the step's messages until its records are
 * durable.
 *
 * A coordinator may therefore count its own replica toward a quorum immediately: if it crashes before the record is on
 * disk, no message from that step has been sent.
 *
 * A version is only ever replaced by a newer one, so stores are idempotent and commutative. Retries, handoff,
 * anti-entropy and read repair may deliver the same version late, repeatedly and in any order.
 */
import { pluralize } from '../../src/core/format.ts';
import type { NodeId } from '../../src/core/ids.ts';
import { CompactingLog, type Disk, type LoggedState, doubledLength } from '../shared/compacting-log.ts';
import {
  type KeyStamp,
  type QuorumRecord,
  type Version,
  formatStore,
  formatStamp,
  formatVersion,
  compareStamps,
  isNewer,
} from './messages.ts';
import type { Settings } from './settings.ts';

export class Replica {
  readonly #settings: Settings;
  readonly #versions = new Map<string, Version>();
  readonly #keys: SortedKeys;
  /** Hints by target node, then by key. */
  readonly #hints = new Map<NodeId, Map<string, KeyStamp>>();
  readonly #log: CompactingLog<QuorumRecord>;

  constructor(settings: Settings, records: Iterable<QuorumRecord>) {
    this.#settings = settings;
    const state: LoggedState<QuorumRecord> = {
      apply: (record) => this.#apply(record),
      checkpoint: () => this.#checkpoint(),
      size: () => this.keyCount + this.hintCount,
      minLength: () => doubledLength(this.keyCount),
    };
    this.#log = new CompactingLog(state, settings.compactEvery, records);
    if (settings.bugs.has('forget-on-restart')) this.#versions.clear();
    this.#keys = new SortedKeys(this.#versions.keys());
  }

  get(key: string): Version | null {
    return this.#versions.get(key) ?? null;
  }

  get keyCount(): number {
    return this.#versions.size;
  }

  /** Returns the versions of the `count` keys that were added last. */
  latestAdded(count: number): readonly Version[] {
    return [...this.#versions.values()].slice(-count);
  }

  /** Returns up to `limit` keys k with after < k <= until, in sorted order. By default, it returns all keys. */
  keys(after: string | null = null, until: string | null = null, limit: number = Infinity): readonly string[] {
    return this.#keys.between(after, until, limit);
  }

  get hintCount(): number {
    let count = 0;
    for (const hints of this.#hints.values()) count += hints.size;
    return count;
  }

  /** Stores the version if it is newer than the current one. */
  store(version: Version, disk: Disk<QuorumRecord>): void {
    if (disk.log !== undefined && isNewer(this.get(version.key), version))
      disk.log(`received the outdated version ${formatVersion(version)}`);
    if (isNewer(version, this.get(version.key))) this.#replace(version, disk);
  }

  /** Like `store`, for versions that arrive through read repair or anti-entropy. */
  storeRepair(version: Version, disk: Disk<QuorumRecord>): void {
    if (this.#settings.bugs.has('repair-with-older')) this.#replace(version, disk);
    else this.store(version, disk);
  }

  /** Records that node `to` may lack this version. Only the newest hint per node and key is kept. */
  addHint(to: NodeId, { key, stamp }: KeyStamp, disk: Disk<QuorumRecord>): void {
    if (!isNewer({ stamp }, this.#hintsFor(to).get(key) ?? null)) return;
    disk.log?.(`recorded a hint that ${to} may lack ${key}, ${formatStamp(stamp)}`);
    this.#write({ kind: 'hint', to, key, stamp }, disk);
  }

  /** Drops the hint once node `to` has acknowledged this stamp. A hint for a newer version is kept. */
  dropHint(to: NodeId, { key, stamp }: KeyStamp, disk: Disk<QuorumRecord>): void {
    const hint = this.#hints.get(to)?.get(key);
    if (hint === undefined || compareStamps(hint.stamp, stamp) > 0) return;
    disk.log?.(`dropped the hint that ${to} may lack ${key}, ${formatStamp(hint.stamp)}`);
    this.#write({ kind: 'handed-off', to, key }, disk);
  }

  /**
   * Returns up to `limit` versions to hand off to node `to`. Every node replicates every key, so this node always has
   * the hinted version or a newer one. Either satisfies the hint.
   */
  hintedVersions(to: NodeId, limit: number): readonly Version[] {
    const keys = [...(this.#hints.get(to)?.keys() ?? [])].slice(0, limit);
    return keys.flatMap((key) => this.get(key) ?? []);
  }

  #replace(version: Version, disk: Disk<QuorumRecord>): void {
    if (!this.#versions.has(version.key)) this.#keys.add(version.key);
    disk.log?.(formatStore(version, this.get(version.key)));
    const record = { kind: 'version', ...version } as const;
    if (version.value === null && this.#settings.bugs.has('lost-tombstone')) this.#apply(record);
    else this.#write(record, disk);
  }

  #hintsFor(to: NodeId): Map<string, KeyStamp> {
    const hints = this.#hints.get(to) ?? new Map<string, KeyStamp>();
    this.#hints.set(to, hints);
    return hints;
  }

  #apply(record: QuorumRecord): void {
    const { key } = record;
    if (record.kind === 'hint') this.#hintsFor(record.to).set(key, { key, stamp: record.stamp });
    else if (record.kind === 'handed-off') this.#hints.get(record.to)?.delete(key);
    else this.#versions.set(key, { key, stamp: record.stamp, value: record.value });
  }

  #write(record: QuorumRecord, disk: Disk<QuorumRecord>): void {
    const checkpoint = this.#log.write(record, disk);
    if (checkpoint !== null) disk.log?.(formatCompaction(checkpoint, record.key));
  }

  #checkpoint(): readonly QuorumRecord[] {
    const versions = [...this.#versions.values()].map((version): QuorumRecord => ({ kind: 'version', ...version }));
    const hints = [...this.#hints].flatMap(([to, held]) =>
      [...held.values()].map(({ key, stamp }): QuorumRecord => ({ kind: 'hint', to, key, stamp })),
    );
    return [...versions, ...hints];
  }
}

/**
 * Formats the log line for a compaction. It includes the retained version of `key`, the key whose record triggered the
 * compaction.
 */
function formatCompaction(records: readonly QuorumRecord[], key: string): string {
  const versions = records.filter((record) => record.kind === 'version');
  const kept = versions.find((record) => record.key === key);
  const content = kept === undefined ? `without ${key}` : `with ${formatVersion(kept)}`;
  const hints = pluralize(records.length - versions.length, 'hint');
  return `compacted the log to ${pluralize(versions.length, 'version')} and ${hints}, ${content}`;
}

/** A replica's keys in sorted order, so that anti-entropy can compare replicas range by range. */
export class SortedKeys {
  readonly #keys: string[];

  constructor(keys: Iterable<string>) {
    this.#keys = [...keys].toSorted();
  }

  /** Adds a key, which must not be present yet. */
  add(key: string): void {
    this.#keys.splice(this.#countUpTo(key), 0, key);
  }

  /** Returns the first `limit` keys k with after < k <= until. A null bound is open. */
  between(after: string | null, until: string | null, limit: number = Infinity): readonly string[] {
    const from = after === null ? 0 : this.#countUpTo(after);
    return this.#keys.slice(from, Math.min(from + limit, until === null ? Infinity : this.#countUpTo(until)));
  }

  #countUpTo(key: string): number {
    let low = 0;
    let high = this.#keys.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#keys[middle] as string) <= key) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
