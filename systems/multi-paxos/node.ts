/** The state of a node, which is a proposer, an acceptor and a learner at once (paper, 2.5). */
import type { NodeId } from '../../src/core/ids.ts';
import { type Duration, type Instant, type Now, nanoseconds } from '../../src/core/time.ts';
import type { Effects, NodeContext, RequestId } from '../../src/protocol/protocol.ts';
import { CompactingLog, type LoggedState } from '../shared/compacting-log.ts';
import { KeyValueMachine, type SnapshotItem } from '../shared/key-value-machine.ts';
import { SnapshotReceiver } from '../shared/state-transfer.ts';
import type {
  Ballot,
  PaxosMessage,
  PaxosRecord,
  PaxosTypes,
  Proposal,
  RequestValue,
  Snapshot,
  Value,
} from './messages.ts';
import { type Settings, parseSettings } from './settings.ts';

/** A proposer in phase 1. */
export interface Candidate {
  readonly kind: 'candidate';
  readonly ballot: Ballot;
  /** The proposals that each acceptor has reported with its promise. */
  readonly promises: Map<NodeId, readonly Proposal[]>;
}

/** A proposer in phase 2. */
export interface Leader {
  readonly kind: 'leader';
  readonly ballot: Ballot;
  /** The proposals for the slots after the last applied one, without gaps. */
  readonly proposals: { readonly value: Value; readonly acceptors: Set<NodeId> }[];
  /** The last slot that was proposed before the previous heartbeat. Later slots are too recent to be retransmitted. */
  retransmitUpTo: number;
  /** When each acceptor last replied. */
  readonly heardAt: Map<NodeId, Instant>;
}

/** A client's request that this node has not answered. */
export interface PendingRequest {
  readonly request: RequestId;
  readonly value: RequestValue;
  readonly receivedAt: Instant;
  /** The latest ballot in which this node has proposed the value, or 0. */
  ballot: Ballot;
}

/** A partly received snapshot. */
interface Download {
  readonly source: NodeId;
  readonly slot: number;
  readonly offset: number;
  readonly heardAt: Instant;
}

/** Stable storage (paper, 2.5). The host holds back the messages of a step until its records are durable. */
class Storage implements LoggedState<PaxosRecord> {
  promised: Ballot = 0;
  /** The latest accepted proposal of each slot after the snapshot. */
  readonly accepted: Map<number, Proposal> = new Map();
  snapshot: Snapshot = { slot: 0, items: [] };

  apply(record: PaxosRecord): void {
    if (record.kind === 'promise') this.promised = record.ballot;
    else if (record.kind === 'accept') this.accepted.set(record.proposal.slot, record.proposal);
    else {
      this.snapshot = record.snapshot;
      for (const slot of this.accepted.keys()) if (slot <= record.snapshot.slot) this.accepted.delete(slot);
    }
  }

  checkpoint(): readonly PaxosRecord[] {
    return [
      { kind: 'snapshot', snapshot: this.snapshot },
      { kind: 'promise', ballot: this.promised },
      ...Array.from(this.accepted.values(), (proposal): PaxosRecord => ({ kind: 'accept', proposal })),
    ];
  }

  size(): number {
    return this.accepted.size + 2;
  }
}

export class PaxosNode {
  readonly context: NodeContext;
  readonly settings: Settings;
  readonly majority: number;
  /**
   * `ballots` counts the ballots that this node started, and `prepared` the ones that completed phase 1. `chosen`
   * counts the slots chosen under this node's leadership.
   */
  readonly counters: { ballots: number; prepared: number; chosen: number } = { ballots: 0, prepared: 0, chosen: 0 };
  /** Messages to this node itself. They are handled before the step ends. */
  readonly loopback: PaxosMessage[] = [];
  /** The monotonic time and the effects of the current step. */
  now: Instant;
  effects: Effects<PaxosTypes>;

  // Proposer
  role: { readonly kind: 'follower' } | Candidate | Leader = { kind: 'follower' };
  /** The highest ballot seen in a prepare or a rejection. */
  highestSeen: Ballot = 0;
  ballotStartedAt: number = -Infinity;
  electionTimeout: Duration = nanoseconds(0);
  /** The pending requests by value ID, oldest first. */
  readonly pending: Map<string, PendingRequest> = new Map();

  // Acceptor
  readonly storage: Storage = new Storage();
  /**
   * The current leader, which is the sender of the latest accept. Reset to null when this node promises a higher
   * ballot.
   */
  leader: { readonly id: NodeId; readonly ballot: Ballot; readonly heardAt: Instant } | null = null;

  // Learner
  readonly machine: KeyValueMachine;
  /** The applied values after the snapshot. They are not durable, so a restarted node learns them again. */
  log: Value[] = [];
  fetchedAt: number = -Infinity;
  download: Download | null = null;
  readonly receiver: SnapshotReceiver<SnapshotItem> = new SnapshotReceiver();
  /** The snapshot that each peer is downloading. It stays the same while this node applies further slots. */
  readonly uploads: Map<NodeId, Snapshot> = new Map();

  readonly #disk: CompactingLog<PaxosRecord>;

  constructor(now: Now, context: NodeContext, records: Iterable<PaxosRecord>, effects: Effects<PaxosTypes>) {
    this.context = context;
    this.settings = parseSettings(context.options);
    this.majority = Math.floor(context.nodes.length / 2) + 1;
    this.now = now.monotonic;
    this.effects = effects;
    this.#disk = new CompactingLog(this.storage, this.settings.snapshotEvery, records);
    this.machine = new KeyValueMachine(this.settings.maxSessions);
    this.machine.restore(this.storage.snapshot.items);
  }

  /** The last applied slot. */
  get applied(): number {
    return this.storage.snapshot.slot + this.log.length;
  }

  /** The leader, if it has sent an accept within the minimum election timeout. */
  get activeLeader(): NodeId | null {
    return this.leader !== null && this.isRecent(this.leader.heardAt) ? this.leader.id : null;
  }

  isRecent(at: Instant): boolean {
    return this.now - at < this.settings.electionMin;
  }

  persist(record: PaxosRecord): void {
    this.#disk.write(record, this.effects);
  }

  send(to: NodeId, message: PaxosMessage): void {
    if (to === this.context.self) this.loopback.push(message);
    else this.effects.send(to, message);
  }

  broadcast(message: PaxosMessage): void {
    for (const to of this.context.nodes) this.send(to, message);
  }

  /** Starts a new election timeout. Its length is random, so that one node usually campaigns first (paper, 2.4). */
  restartElectionTimer(): void {
    const { electionMin, electionMax } = this.settings;
    const jitter = Math.floor(this.context.random.unit() * (electionMax - electionMin));
    this.electionTimeout = nanoseconds(electionMin + jitter);
    this.effects.setTimer('election', this.electionTimeout);
  }
}
