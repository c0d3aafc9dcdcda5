/**
 * `failover=service`: a Raft cluster on the same nodes stores the views, as the configuration master does in Vertical
 * Paxos. The Raft leader proposes a view when the primary fails or the members change, and activates it once the new
 * primary has installed its log. A false suspicion causes a needless view change, but loses no data.
 */
import type { NodeId } from '../../src/core/ids.ts';
import type { Now } from '../../src/core/time.ts';
import { codes } from '../../src/protocol/outcomes.ts';
import type { Input, NodeContext } from '../../src/protocol/protocol.ts';
import type { RequestBody } from '../../src/protocol/wire.ts';
import { RaftChild } from '../shared/raft-child.ts';
import type { PrimaryBackupTypes, Status, View, ViewRecord } from './messages.ts';
import type { Failover, ReplicaNode } from './node.ts';
import { majorityOf } from './settings.ts';
import { activate, startView } from './view-change.ts';

/** The volatile state of the Raft leader during one term. */
interface Manager {
  readonly term: number;
  /** A Raft session opened in this term. Once it is open, all entries of earlier terms have been applied. */
  session: number | null;
  sequence: number;
  /** Whether a request to Raft is pending. */
  isBusy: boolean;
  /** The number of heartbeat intervals in this term. */
  ticks: number;
  /** The latest status of each node, and the tick at which it arrived. */
  readonly statuses: Map<NodeId, Status & { readonly at: number }>;
}

const key = 'views';

export class ViewService implements Failover {
  readonly #node: ReplicaNode;
  readonly #raft: RaftChild;
  #manager: Manager | null = null;
  /**
   * The last view that this node has reported as installed. That report is sent once per view, without waiting for the
   * next heartbeat.
   */
  #reported = 0;

  constructor(now: Now, context: NodeContext, node: ReplicaNode) {
    this.#node = node;
    this.#raft = new RaftChild(now, key, { ...context, options: node.settings.serviceOptions }, node.effects);
  }

  step(now: Now, input: Input<PrimaryBackupTypes>): void {
    if (input.kind === 'scoped') this.#raft.step(now, input.input);
    const term = this.#raft.leaderTerm;
    if (term !== (this.#manager?.term ?? null))
      this.#manager =
        term === null ? null : { term, session: null, sequence: 0, isBusy: false, ticks: 0, statuses: new Map() };
    if (input.kind === 'timer') {
      if (this.#manager !== null) this.#manager.ticks++;
      this.#sendAppointment();
      this.#sendStatus(now);
    } else if (input.kind === 'message') {
      if (input.message.type === 'status') this.#onStatus(now, input.from, input.message);
      else if (input.message.type === 'appoint') this.#onAppoint(input.message);
    }
    const { leadership } = this.#node;
    if (leadership?.phase !== 'installed' || leadership.view.number === this.#reported) return;
    this.#reported = leadership.view.number;
    this.#sendStatus(now);
  }

  #sendStatus(now: Now): void {
    const node = this.#node;
    const { leadership } = node;
    const primary = leadership && { primary: { phase: leadership.phase, reachable: node.reachable(leadership) } };
    const status: Status = { type: 'status', view: node.replica.promised, ...primary };
    const { leader } = this.#raft;
    if (leader === node.self) this.#onStatus(now, leader, status);
    else if (leader !== null) node.effects.send(leader, status);
  }

  #onAppoint({ latest, active }: ViewRecord): void {
    const node = this.#node;
    const { leadership, replica, settings } = node;
    if (latest.number > replica.promised) {
      const nodes = active?.members ?? [];
      startView(node, latest, { nodes, quorum: active === null ? 0 : settings.fenceQuorum(nodes.length) });
    } else if (leadership?.phase === 'installed' && active?.number === leadership.view.number) {
      activate(node, leadership);
    }
  }

  // The remaining methods run on the Raft leader.

  get #record(): ViewRecord | null {
    return this.#raft.peek(key) as ViewRecord | null;
  }

  #sendAppointment(): void {
    const record = this.#record;
    if (this.#manager === null || record === null) return;
    if (record.latest.primary === this.#node.self) this.#onAppoint(record);
    else this.#node.effects.send(record.latest.primary, { type: 'appoint', ...record });
  }

  #onStatus(now: Now, from: NodeId, status: Status): void {
    const manager = this.#manager;
    if (manager === null) return;
    manager.statuses.set(from, { ...status, at: manager.ticks });
    if (manager.isBusy) return;
    if (manager.session === null) return this.#submit(now, manager, { type: 'open_session' });
    const record = this.#record;
    const next = this.#nextRecord(manager, record);
    if (next === null) return;
    const { session } = manager;
    const cas = { type: 'cas', key, from: record, to: next, create_if_not_exists: true };
    this.#submit(now, manager, { ...cas, session, sequence: ++manager.sequence });
  }

  #submit(now: Now, manager: Manager, body: RequestBody): void {
    manager.isBusy = true;
    this.#raft.request(now, body, ({ type, session, code }) => {
      manager.isBusy = false;
      if (typeof session === 'number') manager.session = session;
      if (code === codes.abort) manager.session = null;
      if (type === 'cas_ok') this.#sendAppointment();
    });
  }

  /** Returns the record that should replace the current one, or null if nothing has to change. */
  #nextRecord({ statuses, ticks }: Manager, record: ViewRecord | null): ViewRecord | null {
    const { nodes, settings, effects } = this.#node;
    if (record === null) return { latest: { number: 1, primary: nodes[0] as NodeId, members: nodes }, active: null };
    const { latest, active } = record;
    const propose = (primary: NodeId, responsive: readonly NodeId[], reason: string): ViewRecord => {
      const view: View = {
        number: latest.number + 1,
        primary,
        members: settings.copies === 'all' ? responsive : nodes,
      };
      effects.log?.(`proposed view ${view.number} with primary ${primary}: ${reason}`);
      return { latest: view, active };
    };
    const status = statuses.get(latest.primary);
    const problem = this.#findProblem(latest, status, ticks - (status?.at ?? 0));
    if (problem !== null) {
      // Count a node as responsive only if it reported within half the timeout. This excludes nodes that failed at
      // about the same time as the primary.
      const responsive = nodes.filter((id) => ticks - (statuses.get(id)?.at ?? -Infinity) <= settings.maxSilence / 2);
      if (responsive.length < majorityOf(nodes.length)) return null;
      const successor = responsive.find((id) => nodes.indexOf(id) > nodes.indexOf(latest.primary)) ?? responsive[0];
      return propose(successor as NodeId, responsive, `${latest.primary} ${problem}`);
    }
    if (status?.primary === undefined || status.view !== latest.number) return null;
    const { phase, reachable } = status.primary;
    if (phase === 'installed' && active?.number !== latest.number) return { latest, active: latest };
    if (settings.copies !== 'all' || reachable.join() === latest.members.join()) return null;
    return propose(latest.primary, reachable, `it reaches ${reachable.join(' ')}`);
  }

  /**
   * Returns why the primary must be replaced, or null. The primary must reach a majority: a view's members have to form
   * one, so that every other majority contains a member.
   */
  #findProblem(view: View, status: Status | undefined, silence: number): string | null {
    const { nodes, settings } = this.#node;
    if (silence > settings.maxSilence) return 'is silent';
    if (status?.view !== view.number) return null;
    if (status.primary === undefined) return 'has restarted';
    return status.primary.reachable.length < majorityOf(nodes.length) ? 'cannot reach a majority' : null;
  }
}
