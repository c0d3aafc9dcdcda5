/**
 * The state of a CRAQ node. The message handlers are in protocol.ts, and the durable state is in store.ts. The lease,
 * the successor's progress and the `isReconciled` and `isCurrent` flags are volatile: every restart and new epoch
 * resets them.
 */
import type { NodeId } from '../../src/core/ids.ts';
import type { Inspection } from '../../src/core/inspection.ts';
import type { Instant, Now } from '../../src/core/time.ts';
import { codes } from '../../src/protocol/outcomes.ts';
import type { Effects, NodeContext, RequestId } from '../../src/protocol/protocol.ts';
import { errorBody } from '../../src/protocol/wire.ts';
import type { SnapshotReceiver } from '../shared/state-transfer.ts';
import { headOf, initialConfiguration, isMember, neighborOf, tailOf, type Configuration } from './configuration.ts';
import type { CraqDialect, CraqMessage, CraqRecord, Item } from './messages.ts';
import { parseSettings, type Settings } from './settings.ts';
import { Store } from './store.ts';

export class CraqNode {
  readonly self: NodeId;
  /** All nodes, including those outside the chain. */
  readonly nodes: readonly NodeId[];
  readonly incarnation: number;
  readonly settings: Settings;
  readonly store: Store;
  readonly lease: Lease;

  /** Whether this node's log is known to be a prefix of its predecessor's in this epoch. */
  isReconciled = false;
  /** Whether, in addition to being reconciled, this node is known to hold all entries committed in earlier epochs. */
  isCurrent = false;
  link: Link = newLink();
  /** Client requests waiting for their entry to commit, by sequence number. */
  readonly waiting: Map<number, RequestId[]> = new Map();
  /** Reads waiting for the tail's reply, by query number. */
  readonly reads: Map<number, PendingRead> = new Map();
  versionQueries = 0;
  readonly counts: ReadCounts = newCounts();
  /** Set while this node is catching up. */
  fetching: Fetching | null = null;
  /** The snapshots being sent to nodes that are catching up. */
  readonly copies: Map<NodeId, OutgoingSnapshot> = new Map();
  /** Whether to send the configuration manager a `renew` at the end of this step. */
  shouldRenew = false;

  /** The epoch in which this node could serve after the previous step, or null. Used only for logging. */
  #served: number | null = null;

  /** The time and effects of the current step. */
  now: Instant;
  effects: Effects<CraqDialect>;
  /** Messages that this node has sent to itself. They arise because the node may also be the configuration manager. */
  readonly toSelf: CraqMessage[] = [];

  constructor(now: Now, context: NodeContext, records: Iterable<CraqRecord>, effects: Effects<CraqDialect>) {
    const { self, nodes, members, life, options } = context;
    this.self = self;
    this.nodes = nodes;
    this.incarnation = life;
    this.settings = parseSettings(options);
    this.store = new Store(this.settings, initialConfiguration(members), records);
    this.lease = new Lease(this.settings);
    this.now = now.monotonic;
    this.effects = effects;
  }

  get configuration(): Configuration {
    return this.store.configuration;
  }

  get epoch(): number {
    return this.store.configuration.epoch;
  }

  get isMember(): boolean {
    return isMember(this.configuration, this.self);
  }

  get isHead(): boolean {
    return headOf(this.configuration) === this.self;
  }

  get isTail(): boolean {
    return tailOf(this.configuration) === this.self;
  }

  get predecessor(): NodeId | null {
    return neighborOf(this.configuration, this.self, -1);
  }

  get successor(): NodeId | null {
    return neighborOf(this.configuration, this.self, 1);
  }

  /** Whether this node may serve requests and commit entries. Valid only for the current step. */
  get mayServe(): boolean {
    return this.isMember && this.isCurrent && this.lease.holdsAt(this.now);
  }

  /** Sets the time and the effects for the current step. */
  startStep({ monotonic }: Now, effects: Effects<CraqDialect>): void {
    this.now = monotonic;
    this.effects = effects;
  }

  /** Logs when the node starts or stops serving. Called after each step. */
  logServingStatus(): void {
    const served = this.#served;
    this.#served = this.mayServe ? this.epoch : null;
    if (served === this.#served) return;
    const why = this.epoch === served ? 'lease expired' : 'the chain has changed';
    this.effects.log?.(
      this.#served === null ? `stopped serving: ${why}` : `serving with a lease for epoch ${this.epoch}`,
    );
  }

  send(to: NodeId, message: CraqMessage): void {
    if (to === this.self) this.toSelf.push(message);
    else this.effects.send(to, message);
  }

  /** Rejects a request with a definite error, and redirects the client to `instead` unless that is this node. */
  refuse(request: RequestId, text: string, instead: NodeId): void {
    const hint = instead === this.self ? {} : { leader: instead };
    this.effects.reply(request, errorBody(codes.temporarilyUnavailable, text, hint));
  }

  /** Reports the head of an active chain as the primary. The field `keeper` names the configuration manager. */
  inspect(manager: NodeId | null): Inspection {
    const { configuration, store } = this;
    const { epoch, chain, active } = configuration;
    const { last, committed } = store;
    const leads = this.isHead && active;
    const { counts } = this;
    return {
      role: this.#role(),
      term: epoch,
      leads,
      members: chain,
      active,
      last,
      committed,
      counters: { ...counts },
      keeper: manager,
    };
  }

  #role(): string {
    const { configuration, self } = this;
    if (!this.isMember) return configuration.excluded.includes(self) ? 'removed' : 'joining';
    if (this.isHead) return 'head';
    return this.isTail ? 'tail' : 'middle';
  }
}

/** The replication progress of the successor in the current epoch. */
export interface Link {
  /** The last entry that the successor acknowledged; null before its first acknowledgment. */
  acked: number | null;
  /** The next entry to send. Entries between `acked` and this one are in flight. */
  next: number;
  /** The value of `acked` at the previous heartbeat. */
  ackedBefore: number | null;
  /** The value of `acked` at the last retransmission that was triggered by a reported gap. */
  retransmittedAt: number | null;
  /** Heartbeats since the successor last replied. */
  silence: number;
}

export const newLink = (): Link => ({ acked: null, next: 0, ackedBefore: null, retransmittedAt: null, silence: 0 });

export interface PendingRead {
  readonly request: RequestId;
  readonly key: string;
  /** The number of heartbeats that the read has waited. */
  beats: number;
}

/**
 * Counts the reads that this incarnation served in each way: as the tail, from a clean version, and after a version
 * query.
 */
export interface ReadCounts {
  readsAtTail: number;
  readsClean: number;
  readsAsked: number;
}

const newCounts = (): ReadCounts => ({ readsAtTail: 0, readsClean: 0, readsAsked: 0 });

/** The progress of a node that is catching up. */
export interface Fetching {
  from: NodeId;
  /** Heartbeats since the source last replied. */
  silence: number;
  /** The snapshot chunks received so far. A snapshot is identified by its last entry. */
  readonly copy: SnapshotReceiver<Item, number>;
  /** Whether this node has at some point reached the source's commit point. */
  hasCaughtUp: boolean;
}

/** A snapshot that is being sent. It stays fixed for the whole transfer. */
export interface OutgoingSnapshot {
  readonly seq: number;
  readonly items: readonly Item[];
}

/**
 * A node's lease for the current epoch, on the monotonic clock. The lease counts from the time of the request. The
 * manager's wait for its expiry starts later and allows for clock drift (settings.ts), so the lease always ends first.
 * The lease is checked in the same step that serves a request, so a node that was paused notices if it has expired.
 */
export class Lease {
  readonly #settings: Settings;
  /** Send times by request number, oldest first. Requests older than one lease duration are dropped. */
  readonly #requestedAt = new Map<number, Instant>();
  #number = 0;
  #until: number = -Infinity;

  constructor(settings: Settings) {
    this.#settings = settings;
  }

  /** Records a lease request and returns its number. */
  request(now: Instant): number {
    for (const [number, requestedAt] of this.#requestedAt) {
      if (now < requestedAt + this.#settings.lease) break;
      this.#requestedAt.delete(number);
    }
    this.#number++;
    this.#requestedAt.set(this.#number, now);
    return this.#number;
  }

  /** Extends the lease after the manager has granted request `number` for the current epoch. */
  extend(number: number): void {
    const requestedAt = this.#requestedAt.get(number);
    if (requestedAt !== undefined) this.#until = Math.max(this.#until, requestedAt + this.#settings.lease);
  }

  /** Ends the lease because its epoch has ended. */
  end(): void {
    this.#until = -Infinity;
  }

  holdsAt(now: Instant): boolean {
    return now < this.#until || this.#settings.bugs.has('removed-node-serves');
  }
}
