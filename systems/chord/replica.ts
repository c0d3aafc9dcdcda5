/**
 * A node's durable keys. The replicas of a key are its owner and the next two nodes, and the higher stamp wins.
 *
 * Versions move only between neighbors: counterclockwise from any node to the owner, and clockwise from there to the
 * last replica. The first direction is also the handover to a node that has joined.
 */
import type { NodeId } from '../../src/core/ids.ts';
import type { Json } from '../../src/core/json.ts';
import { type KeyStamp, type Version, formatStore, isNewer } from '../quorum/messages.ts';
import { CompactingLog, type LoggedState } from '../shared/compacting-log.ts';
import { isInArc, ringPosition } from '../shared/hash-ring.ts';
import { listLength } from './ideal-ring.ts';
import type { Step } from './messages.ts';
import type { Ring } from './ring.ts';
import type { Settings } from './settings.ts';

/** The maximum number of keys that a node transfers in one round. */
export const transferBatch = 200;

interface Entry {
  readonly version: Version;
  readonly position: number;
  /** The nodes that are known to have this version or a newer one. */
  readonly confirmed: Set<NodeId>;
}

export class Replica {
  readonly #ring: Ring;
  readonly #settings: Settings;
  readonly #entries = new Map<string, Entry>();
  /** The entries that a neighbor may lack, oldest first. */
  #pending = new Set<Entry>();
  /** The neighbors for which `#pending` was computed. It is rebuilt when they change. */
  #neighbors = '';
  readonly #log: CompactingLog<Version>;

  constructor(ring: Ring, settings: Settings, records: Iterable<Version>) {
    this.#ring = ring;
    this.#settings = settings;
    const state: LoggedState<Version> = {
      apply: (version) => this.#apply(version),
      checkpoint: () => [...this.#entries.values()].map(({ version }) => version),
      size: () => this.#entries.size,
    };
    this.#log = new CompactingLog(state, settings.compactEvery, records);
  }

  get(key: string): Version | null {
    return this.#entries.get(key)?.version ?? null;
  }

  /**
   * Returns the local value of a key that this node replicates or has yet to hand over. Returns undefined for any other
   * key.
   */
  peek(key: string): Json | undefined {
    const entry = this.#entries.get(key);
    if (this.#isInArcs(entry?.position ?? ringPosition(key), listLength)) return entry?.version.value ?? null;
    return entry !== undefined && this.#recipients(entry).length > 0 ? entry.version.value : undefined;
  }

  /** Stores the version if it is newer than the current one. */
  store(version: Version, { effects }: Step): void {
    const current = this.get(version.key);
    if (!isNewer(version, current)) return;
    effects.log?.(formatStore(version, current));
    this.#log.write(version, effects);
  }

  onTransfer(from: NodeId, versions: readonly Version[], step: Step): void {
    for (const version of versions) this.store(version, step);
    this.confirm(from, versions);
    step.send(from, { type: 'transferred', held: versions.map(({ key, stamp }) => ({ key, stamp })) });
  }

  /** Records that the node has these versions. */
  confirm(node: NodeId, held: readonly KeyStamp[]): void {
    for (const one of held) {
      const entry = this.#entries.get(one.key);
      if (entry !== undefined && !isNewer(entry.version, one)) entry.confirmed.add(node);
    }
  }

  /** Sends each neighbor the versions that it needs and has not confirmed. */
  tick(step: Step): void {
    const { successor, predecessors } = this.#ring;
    if (predecessors.length === 0) return;
    const neighbors = [successor, ...predecessors].join(' ');
    if (neighbors !== this.#neighbors && !this.#settings.bugs.has('replicas-not-repaired'))
      this.#pending = new Set(this.#entries.values());
    this.#neighbors = neighbors;
    const batches = new Map<NodeId, Version[]>();
    let count = 0;
    for (const entry of this.#pending) {
      const recipients = this.#recipients(entry);
      if (recipients.length === 0) this.#pending.delete(entry);
      else if (++count > transferBatch) break;
      for (const node of recipients) {
        if (!batches.has(node)) batches.set(node, []);
        batches.get(node)?.push(entry.version);
      }
    }
    for (const [node, versions] of batches) step.send(node, { type: 'transfer', versions });
  }

  #recipients({ position, confirmed }: Entry): readonly NodeId[] {
    const { self, successor, predecessors } = this.#ring;
    const handsOver = !this.#isInArcs(position, 1) && !this.#settings.bugs.has('no-handover');
    const recipients = handsOver ? predecessors.slice(0, 1) : [];
    if (this.#isInArcs(position, listLength - 1)) recipients.push(successor);
    return recipients.filter((node) => node !== self && !confirmed.has(node));
  }

  /**
   * Whether the ring position is owned by this node or by one of its `count` - 1 nearest predecessors. Only known
   * predecessors are considered.
   */
  #isInArcs(position: number, count: number): boolean {
    const ring = this.#ring;
    const start = ring.predecessors[count - 1] ?? ring.predecessors.at(-1) ?? ring.self;
    return isInArc(position, ring.position(start), ring.position(ring.self));
  }

  #apply(version: Version): void {
    const replaced = this.#entries.get(version.key);
    if (replaced !== undefined) this.#pending.delete(replaced);
    const entry: Entry = { version, position: replaced?.position ?? ringPosition(version.key), confirmed: new Set() };
    this.#entries.set(version.key, entry);
    this.#pending.add(entry);
  }
}
