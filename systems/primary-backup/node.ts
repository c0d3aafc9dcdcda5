/** The state of one node, which replication.ts, view-change.ts and the failover mechanisms share. */
import type { NodeId } from '../../src/core/ids.ts';
import type { Now } from '../../src/core/time.ts';
import { codes } from '../../src/protocol/outcomes.ts';
import type { Effects, Input, NodeContext, RequestId } from '../../src/protocol/protocol.ts';
import { type ResponseBody, errorBody } from '../../src/protocol/wire.ts';
import type { Command, KeyValueMachine } from '../shared/key-value-machine.ts';
import { SnapshotReceiver } from '../shared/state-transfer.ts';
import type { Ack, Incarnations, LogRecord, Phase, PrimaryBackupTypes, Snapshot, View } from './messages.ts';
import { Replica } from './replica.ts';
import type { Settings } from './settings.ts';

/** What the primary knows about another node. */
export interface Backup {
  readonly id: NodeId;
  /** The node's latest reply in this view. */
  ack: Ack | null;
  /** The sequence number of the latest message to the node. */
  sent: number;
  /** Heartbeat intervals since the node last replied. */
  silence: number;
}

export interface PendingWrite {
  readonly request: RequestId;
  readonly command: Command;
  /** With `replicate=state`: the response, which is known before the entry commits. */
  readonly response?: ResponseBody;
}

/** The volatile state of a primary. A restarted primary needs a new view. */
export interface Leadership {
  readonly view: View;
  /**
   * The nodes whose logs may hold committed entries, and how many of them must be fenced, that is, promise to reject
   * earlier views.
   */
  readonly fence: { readonly nodes: readonly NodeId[]; readonly quorum: number };
  readonly incarnations: Incarnations | undefined;
  readonly backups: readonly Backup[];
  phase: Phase;
  /** The node whose log becomes the initial log of this view. */
  source: NodeId;
  sequence: number;
  /** The requests that wait for their entry to commit, by index. */
  readonly writes: Map<number, PendingWrite>;
  /**
   * The pending reads, oldest first. To confirm the view, each read waits for replies to messages with a sequence
   * number above its `sequence`.
   */
  readonly reads: { readonly request: RequestId; readonly key: string; readonly sequence: number }[];
  /** With `replicate=state`: the state after applying the whole log, including the uncommitted entries. */
  speculative: KeyValueMachine | null;
}

/** A failover mechanism, which decides when the view changes. It sees each input after the node has handled it. */
export interface Failover {
  step(now: Now, input: Input<PrimaryBackupTypes>): void;
}

export class ReplicaNode {
  readonly self: NodeId;
  readonly nodes: readonly NodeId[];
  readonly settings: Settings;
  readonly replica: Replica;
  readonly receiver: SnapshotReceiver<Snapshot['items'][number]> = new SnapshotReceiver();
  /** The effects of the current step. */
  effects: Effects<PrimaryBackupTypes>;
  /** Set while this node is the primary of its promised view, which is the highest view that it has seen. */
  leadership: Leadership | null = null;
  /** The primary of the promised view, if it has contacted this node. */
  primary: NodeId | null = null;
  /** Heartbeat intervals since a primary last contacted this node. */
  silence = 0;
  /** The sequence number of the primary's latest message. */
  lastSequence = 0;
  /** The snapshot that other nodes fetch. It stays the same between chunks. */
  outgoing: (Snapshot & { readonly length: number }) | null = null;

  constructor(
    { self, nodes }: NodeContext,
    settings: Settings,
    records: Iterable<LogRecord>,
    effects: Effects<PrimaryBackupTypes>,
  ) {
    this.self = self;
    this.nodes = nodes;
    this.settings = settings;
    this.effects = effects;
    this.replica = new Replica(settings, records, effects);
  }

  /** Promises to reject everything from views before this one. */
  enterView(view: number): void {
    this.stepDown(`moving to view ${view}`);
    this.replica.promise(view, this.effects);
    this.primary = this.outgoing = null;
    this.silence = this.lastSequence = 0;
    this.receiver.reset();
  }

  stepDown(reason: string): void {
    const { leadership } = this;
    if (leadership === null) return;
    this.leadership = null;
    this.effects.log?.(`ended view ${leadership.view.number}: ${reason}`);
    for (const { request } of leadership.writes.values())
      this.effects.reply(request, errorBody(codes.crash, 'The view has changed; the request may still take effect'));
    for (const { request } of leadership.reads) this.refuse(request, 'The view has changed');
  }

  acknowledge(to: NodeId, sequence: number): void {
    const { promised: view, installed, length } = this.replica;
    this.effects.send(to, { type: 'ack', view, sequence, installed, length });
  }

  /** Rejects a request with a definite error, and names the primary if it is responsive. */
  refuse(request: RequestId, text: string): void {
    const leader = this.silence > this.settings.maxSilence ? null : this.primary;
    this.effects.reply(request, errorBody(codes.temporarilyUnavailable, text, leader === null ? {} : { leader }));
  }

  /** Returns this node and the nodes that have replied to it within the failure timeout, in cluster order. */
  reachable({ backups }: Leadership): readonly NodeId[] {
    const isSilent = (id: NodeId): boolean =>
      backups.some((backup) => backup.id === id && backup.silence > this.settings.maxSilence);
    return this.nodes.filter((id) => !isSilent(id));
  }
}
