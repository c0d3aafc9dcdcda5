/** The state of a replica. Every vote is durable before it is sent, so a restarted replica never contradicts itself. */
import type { NodeId } from '../../src/core/ids.ts';
import type { Effects, NodeContext, RequestId } from '../../src/protocol/protocol.ts';
import { CompactingLog, type LoggedState } from '../shared/compacting-log.ts';
import type { SnapshotItem } from '../shared/key-value-machine.ts';
import type { SnapshotReceiver } from '../shared/state-transfer.ts';
import type {
  Certified,
  Checkpoint,
  NewView,
  PbftMessage,
  PbftRecord,
  PbftTypes,
  Phase,
  Proposal,
  Request,
  Signed,
  Snapshot,
  ViewChange,
  Vote,
} from './messages.ts';
import { Service } from './service.ts';
import { type Settings, maxFaulty, parseSettings, quorumSize } from './settings.ts';
import { Signer, digestOf, isSignedBy, statements } from './signatures.ts';

/** The number of obsolete records at which the log on disk is compacted. */
const compactEvery = 300;

/** The log entry of one sequence number. */
export interface Slot {
  readonly sequence: number;
  /** The latest pre-prepare that this replica has voted for. */
  accepted: Signed<Proposal> | null;
  prepared: Certified<Proposal> | null;
  committed: Certified<Proposal> | null;
  /** The last valid pre-prepare that has arrived, of any view. Not durable. */
  received: Signed<Proposal> | null;
  /** For each phase, the vote with the highest view from each replica. Not durable. */
  readonly votes: Record<Phase, Map<NodeId, Signed<Vote>>>;
}

/** A client's latest request, while it waits to be executed. */
interface PendingRequest {
  request: Signed<Request>;
  /** The client request to reply to, or null if the request has reached this replica only through another replica. */
  replyTo: RequestId | null;
  /** Whether the client was already waiting when the status timer last fired. */
  isOverdue: boolean;
}

class Log implements LoggedState<PbftRecord> {
  view = 0;
  /** The message that started `view`. */
  newView: Signed<NewView> | null = null;
  stable: Snapshot<Certified<Checkpoint>> = {
    checkpoint: { sequence: 0, digest: digestOf([]), size: 0, signatures: {} },
    items: [],
  };
  readonly slots: Map<number, Slot> = new Map();

  /** Returns the slot, which is created if necessary. */
  slot(sequence: number): Slot {
    let slot = this.slots.get(sequence);
    if (slot === undefined) {
      const votes = { prepare: new Map(), commit: new Map() };
      slot = { sequence, accepted: null, prepared: null, committed: null, received: null, votes };
      this.slots.set(sequence, slot);
    }
    return slot;
  }

  apply(record: PbftRecord): void {
    if (record.kind === 'view') {
      this.view = record.view;
      this.newView = record.newView;
    } else if (record.kind === 'stable') {
      this.stable = record.snapshot;
      for (const sequence of this.slots.keys())
        if (sequence <= record.snapshot.checkpoint.sequence) this.slots.delete(sequence);
    } else if (record.kind === 'accepted') this.slot(record.proposal.sequence).accepted = record.proposal;
    else this.slot(record.certificate.sequence)[record.kind] = record.certificate;
  }

  checkpoint(): readonly PbftRecord[] {
    const records: PbftRecord[] = [
      { kind: 'stable', snapshot: this.stable },
      { kind: 'view', view: this.view, newView: this.newView },
    ];
    for (const { accepted, prepared, committed } of this.slots.values()) {
      if (accepted !== null) records.push({ kind: 'accepted', proposal: accepted });
      if (prepared !== null) records.push({ kind: 'prepared', certificate: prepared });
      if (committed !== null) records.push({ kind: 'committed', certificate: committed });
    }
    return records;
  }

  /**
   * Returns an upper bound on the number of records that `checkpoint` would return. It is exact once every slot has
   * committed.
   */
  size(): number {
    return 2 + 3 * this.slots.size;
  }
}

export class Replica {
  readonly self: NodeId;
  readonly nodes: readonly NodeId[];
  readonly peers: readonly NodeId[];
  readonly settings: Settings;
  readonly quorum: number;
  readonly signer: Signer;
  readonly log: Log = new Log();
  readonly counters: Record<'batches' | 'batchedRequests' | 'newViews' | 'transfers' | 'rejected', number> = {
    batches: 0,
    batchedRequests: 0,
    newViews: 0,
    transfers: 0,
    rejected: 0,
  };
  /** The effects of the current step. */
  effects: Effects<PbftTypes>;

  // Ordering
  readonly service: Service = new Service();
  /** The last executed sequence number. */
  executed: number;
  /** The pending requests by client, oldest first. */
  readonly pending: Map<number, PendingRequest> = new Map();
  /** The votes of the current step, which are sent in one message per phase. */
  readonly unsentVotes: Record<Phase, Signed<Vote>[]> = { prepare: [], commit: [] };
  /** Whether the view or the watermarks have changed since all slots were last examined. */
  mustRescan = true;

  // Checkpoints
  /** This replica's checkpoints that are not yet stable, oldest first. */
  unstable: Snapshot[] = [];
  /** Each replica's latest checkpoint message. */
  readonly checkpoints: Map<NodeId, Signed<Checkpoint>> = new Map();
  /** The state transfers in progress, by source. */
  readonly downloads: Map<NodeId, SnapshotReceiver<SnapshotItem, number>> = new Map();

  // View changes
  /** Each replica's latest view-change message. */
  readonly viewChanges: Map<NodeId, Signed<ViewChange>> = new Map();
  /** The number of view changes since a view last made progress. */
  failedViews = 0;
  /**
   * What the view timer is waiting for: the execution of a request, or a new-view message. Null if the timer is
   * stopped.
   */
  awaited: PendingRequest | 'new-view' | null = null;

  readonly #disk: CompactingLog<PbftRecord>;

  constructor({ self, nodes, options }: NodeContext, records: Iterable<PbftRecord>, effects: Effects<PbftTypes>) {
    this.self = self;
    this.nodes = nodes;
    this.peers = nodes.filter((node) => node !== self);
    this.settings = parseSettings(options);
    this.quorum = this.settings.bugs.has('quorum-2f-plus-1')
      ? 2 * maxFaulty(nodes.length) + 1
      : quorumSize(nodes.length);
    this.signer = new Signer(self);
    this.effects = effects;
    this.#disk = new CompactingLog(this.log, compactEvery, records);
    this.service.restore(this.log.stable.items);
    this.executed = this.lowWatermark;
  }

  /** False during a view change, when the replica does not vote. */
  get isActive(): boolean {
    return this.log.view === 0 || this.log.newView !== null;
  }

  get isPrimary(): boolean {
    return this.isActive && this.primaryOf(this.log.view) === this.self;
  }

  /** The sequence number of the stable checkpoint. */
  get lowWatermark(): number {
    return this.log.stable.checkpoint.sequence;
  }

  primaryOf(view: number): NodeId {
    return this.nodes[view % this.nodes.length] as NodeId;
  }

  isBetweenWatermarks(sequence: number, low: number = this.lowWatermark): boolean {
    return sequence > low && sequence <= low + 2 * this.settings.checkpointEvery;
  }

  isValidProposal(proposal: Signed<Proposal>): boolean {
    const { view, digest, batch, signature } = proposal;
    return (
      digest === digestOf(batch) && isSignedBy(this.primaryOf(view), statements.vote('prepare', proposal), signature)
    );
  }

  isValidCertificate(phase: Phase, certificate: Certified<Proposal>): boolean {
    const { digest, batch } = certificate;
    return digest === digestOf(batch) && this.#hasQuorum(statements.vote(phase, certificate), certificate);
  }

  /** Whether the checkpoint has a valid certificate. The checkpoint of the initial state needs no signatures. */
  isValidCheckpoint(checkpoint: Certified<Checkpoint>): boolean {
    return checkpoint.sequence === 0 || this.#hasQuorum(statements.checkpoint(checkpoint), checkpoint);
  }

  /** Returns the signatures of the matching messages if a quorum has sent them, and otherwise null. */
  collectSignatures<T>(
    messages: ReadonlyMap<NodeId, Signed<T>>,
    matches: (message: T) => boolean,
  ): Record<string, number> | null {
    if (messages.size < this.quorum) return null;
    const signatures: Record<string, number> = {};
    let count = 0;
    for (const [node, message] of messages) {
      if (!matches(message)) continue;
      signatures[node] = message.signature;
      if (++count === this.quorum) return signatures;
    }
    return null;
  }

  /** Counts and logs a message that no correct replica would send. */
  reject(from: NodeId, type: PbftMessage['type']): void {
    this.counters.rejected++;
    this.effects.log?.(`rejected an invalid ${type} message from ${from}`);
  }

  persist(record: PbftRecord): void {
    this.#disk.write(record, this.effects);
  }

  broadcast(message: PbftMessage): void {
    for (const to of this.peers) this.effects.send(to, message);
  }

  #hasQuorum(statement: string, { signatures }: Certified<object>): boolean {
    return this.nodes.filter((node) => isSignedBy(node, statement, signatures[node])).length >= this.quorum;
  }
}
