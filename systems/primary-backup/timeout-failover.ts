/**
 * `failover=timeout`: there is no view service. The members of a view are all nodes that its primary does not presume
 * dead. It fences all of them, and activates the view itself once all have installed its log.
 *
 * This is safe if no live node is ever presumed dead, because every node that may take over is then a member of every
 * later view. A partition breaks that assumption: each side presumes the other dead and has a primary (split brain).
 * When the sides meet again, the log of the higher view replaces the other.
 */
import type { NodeId } from '../../src/core/ids.ts';
import type { Now } from '../../src/core/time.ts';
import type { Input, NodeContext } from '../../src/protocol/protocol.ts';
import { FailureDetector } from '../shared/failure-detector.ts';
import type { Append, PrimaryBackupTypes } from './messages.ts';
import type { Failover, ReplicaNode } from './node.ts';
import { activate, startView } from './view-change.ts';

/**
 * Staggers takeovers: a node waits this many extra heartbeat intervals for each member that precedes it in the list, so
 * that the first member usually takes over.
 */
const ticksPerRank = 2;

export class TimeoutFailover implements Failover {
  readonly #node: ReplicaNode;
  readonly #detector: FailureDetector;
  /**
   * Whether this incarnation has been a member of an active view. Until then, this node may lack committed entries, so
   * it may only start a view that includes all nodes. After all nodes have failed, the cluster therefore waits for
   * every one of them.
   */
  #hasCaughtUp = false;

  constructor(context: NodeContext, node: ReplicaNode) {
    const { heartbeat: interval, failureTimeout: timeout, maxSilence } = node.settings;
    this.#node = node;
    this.#detector = new FailureDetector(context, { interval, timeout }, node.effects);
    // A new cluster has no primary to wait for, so treat the failure timeout as already expired.
    if (node.replica.promised === 0) node.silence = maxSilence;
  }

  step(_now: Now, input: Input<PrimaryBackupTypes>): void {
    const node = this.#node;
    if (input.kind === 'timer') this.#onHeartbeat();
    else if (input.kind === 'message') {
      if (input.message.type === 'heartbeat') this.#detector.heard(input.from, input.message.life);
      else if (input.message.type === 'append') this.#onAppend(input.message);
    }
    if (node.leadership?.phase !== 'installed') return;
    this.#hasCaughtUp = true;
    activate(node, node.leadership);
  }

  #onAppend({ view, isActive, incarnations = {} }: Append): void {
    const { nodes, self, replica } = this.#node;
    // Monitor every member, even if its heartbeats have not arrived yet. If this node takes over as primary, it must
    // wait for all of them.
    for (const id of nodes) this.#detector.watch(id, incarnations[id] ?? 0);
    if (isActive && replica.installed === view && incarnations[self] === this.#detector.lifeOf(self))
      this.#hasCaughtUp = true;
  }

  #onHeartbeat(): void {
    const node = this.#node;
    const { nodes, self, leadership, replica, settings, effects } = node;
    const detector = this.#detector;
    detector.tick(effects);
    const members = nodes.filter((id) => detector.isAlive(id));
    const incarnations = Object.fromEntries(members.map((id) => [id, detector.lifeOf(id) ?? 0]));
    const needsView =
      leadership === null
        ? node.silence > settings.maxSilence + ticksPerRank * members.indexOf(self)
        : nodes.some((id) => incarnations[id] !== leadership.incarnations?.[id]);
    if (!needsView) return;
    if (!this.#hasCaughtUp && members.length < nodes.length) return node.stepDown('it has to wait for all nodes');
    // When taking over, skip the view numbers that the old primary could use up by dropping the other members one by
    // one. The new view then ranks higher than any of those views.
    const skipped = leadership === null && replica.promised > 0 ? nodes.length ** 2 : 0;
    const view = { number: nextViewNumber(replica.promised + skipped, nodes, self), primary: self, members };
    startView(node, view, { nodes: members, quorum: members.length }, incarnations);
  }
}

/**
 * Returns the lowest view number above `floor` that belongs to this node. With five nodes, n2 owns the numbers 2, 7, 12
 * and so on.
 */
function nextViewNumber(floor: number, nodes: readonly NodeId[], self: NodeId): number {
  const number = floor - (floor % nodes.length) + nodes.indexOf(self) + 1;
  return number > floor ? number : number + nodes.length;
}
