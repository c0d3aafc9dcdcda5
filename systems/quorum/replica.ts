/**
 * What a node holds: of each key the newest version that it has heard of, and hints for the replicas that may have
 * missed one. Both survive a crash: they are persisted in the step that changes them, and the host releases nothing
 * that the step says before that is durable.
 *
 * That is also why a coordinator may count its own replica at once: whoever learns of the quorum learns of it when this
 * node's part is on disk; and if the crash comes first, nobody ever heard of it.
 *
 * A version is only ever replaced by a newer one. So it does not matter how late, how often or in which order stores
 * arrive, nor who sends them: retries, hand-off, anti-entropy and read repair can all say the same thing twice.
 */
import type { NodeId } from '../../src/core/ids.ts';
import type { Effects } from '../../src/protocol/protocol.ts';
import type { Held, QuorumDialect, QuorumRecord, Version } from './dialect.ts';
import { replacement, stampText } from './events.ts';
import type { Settings } from './settings.ts';
import { SortedKeys } from './sorted-keys.ts';
import { compare, isNewer } from './stamps.ts';

type Disk = Pick<Effects<QuorumDialect>, 'persist' | 'compact' | 'log'>;

const manyKeys = 1_000;

export class Replica {
  readonly #settings: Settings;
  readonly #versions = new Map<string, Version>();
  readonly #keys: SortedKeys;
  /** By the node that they are for, then by key. */
  readonly #hints = new Map<NodeId, Map<string, Held>>();
  /** How many records the log holds. */
  #records = 0;

  constructor(settings: Settings, records: Iterable<QuorumRecord>) {
    this.#settings = settings;
    for (const record of records) {
      this.#records++;
      if (record.kind === 'hint') this.#hintsFor(record.to).set(record.key, record);
      else if (record.kind === 'handed-off') this.#hints.get(record.to)?.delete(record.key);
      else if (!settings.bugs.has('forget-on-restart')) {
        const { key, stamp, value } = record;
        this.#versions.set(key, { key, stamp, value });
      }
    }
    this.#keys = new SortedKeys(this.#versions.keys());
  }

  versionOf(key: string): Version | null {
    return this.#versions.get(key) ?? null;
  }

  get keyCount(): number {
    return this.#versions.size;
  }

  /** See `SortedKeys.between`. Default: all. */
  keys(after: string | null = null, until: string | null = null, most: number = Infinity): readonly string[] {
    return this.#keys.between(after, until, most);
  }

  get hintCount(): number {
    let count = 0;
    for (const hints of this.#hints.values()) count += hints.size;
    return count;
  }

  /** Takes the version in unless it has a newer one, or just this. */
  take(version: Version, disk: Disk): void {
    if (isNewer(version, this.versionOf(version.key))) this.#replace(version, disk);
  }

  /** The same for what read repair and anti-entropy bring. */
  takeRepair(version: Version, disk: Disk): void {
    if (this.#settings.bugs.has('repair-with-older')) this.#replace(version, disk);
    else this.take(version, disk);
  }

  /** Remembers that the node may lack this version of the key; of several the newest is enough. */
  hint(to: NodeId, { key, stamp }: Held, disk: Disk): void {
    const hints = this.#hintsFor(to);
    if (!isNewer({ stamp }, hints.get(key) ?? null)) return;
    disk.log?.(`keeps a hint that ${to} may lack ${key}, ${stampText(stamp)}`);
    hints.set(key, { key, stamp });
    this.#write({ kind: 'hint', to, key, stamp }, disk);
  }

  /** The node holds this version or a newer one. A hint for a still newer one stays. */
  settleHint(to: NodeId, { key, stamp }: Held, disk: Disk): void {
    const hints = this.#hints.get(to);
    const hint = hints?.get(key);
    if (hints === undefined || hint === undefined || compare(hint.stamp, stamp) > 0) return;
    disk.log?.(`drops the hint that ${to} may lack ${key}, ${stampText(hint.stamp)}`);
    hints.delete(key);
    this.#write({ kind: 'handed-off', to, key }, disk);
  }

  /**
   * Some of the versions that the node may lack. Every node is a replica of every key, so that the holder of a hint
   * holds the version, too, or a newer one, which will do as well.
   */
  owedTo(to: NodeId, most: number): readonly Version[] {
    const keys = [...(this.#hints.get(to)?.keys() ?? [])].slice(0, most);
    return keys.flatMap((key) => this.versionOf(key) ?? []);
  }

  #replace(version: Version, disk: Disk): void {
    if (!this.#versions.has(version.key)) this.#keys.add(version.key);
    disk.log?.(replacement(version, this.versionOf(version.key)));
    this.#versions.set(version.key, version);
    this.#write({ kind: 'version', ...version }, disk);
  }

  #hintsFor(to: NodeId): Map<string, Held> {
    const hints = this.#hints.get(to) ?? new Map<string, Held>();
    this.#hints.set(to, hints);
    return hints;
  }

  /** Compacts the log when it has grown by `compactEvery` records beyond those that count. */
  #write(record: QuorumRecord, disk: Disk): void {
    disk.persist(record);
    this.#records++;
    if (this.#records < this.keyCount + this.hintCount + this.#settings.compactEvery) return;
    // A large log has to double first, or a long run would mostly rewrite it.
    if (this.#records < 2 * this.keyCount - manyKeys) return;
    const versions = [...this.#versions.values()].map((version): QuorumRecord => ({ kind: 'version', ...version }));
    const hints = [...this.#hints].flatMap(([to, held]) =>
      [...held.values()].map(({ key, stamp }): QuorumRecord => ({ kind: 'hint', to, key, stamp })),
    );
    disk.compact([...versions, ...hints]);
    this.#records = versions.length + hints.length;
  }
}
