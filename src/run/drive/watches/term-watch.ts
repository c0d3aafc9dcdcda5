/**
 * Detects two leaders in one term, and terms that go back after a restart. Inspections are not proof, so these are only
 * warnings, unless `--fail-on status` is given. To avoid false positives, only stable states count:
 *
 * - A store may read its role and its term at different moments, so a leader must report the same term twice in a row.
 * - A follower may report a term before it is durable, or an old term while it replays its log, so it must keep the
 *   term for two seconds.
 * - Terms below 1 usually mean that the node does not know its term yet.
 *
 * Fast failovers leave few stable states, so a store's brief leaderships count too. Terms only grow while a node runs.
 * The term in which it has led therefore lies between those of the reports just before and just after, even if the role
 * and the term were read at different moments.
 */
import { type DurableTerm, type NodeWarning, NodeWarnings } from '../../../core/observed/node-warnings.ts';
import { type SystemCapabilities, capabilitiesOf } from '../../../protocol/system-capabilities.ts';
import type { NodeId } from '../../../core/ids.ts';
import { type Inspection, isLeading } from '../../../core/inspection.ts';
import { type Instant, seconds } from '../../../core/time.ts';
import type { Fault } from '../../../environments/faults.ts';
import type { System } from '../../../protocol/system.ts';
import type { Mark } from '../../history/marks.ts';

const minFollowerTime = seconds(2);

/** The state of one node in one group. */
interface Replica {
  /** The term and role that the node currently reports. It has reported them continuously from the time `since`. */
  current: { readonly term: number; readonly leads: boolean; readonly since: Instant; isStable: boolean } | null;
  stable: DurableTerm | null;
  /** The highest leadership so far: the term that the node reported with it, and the lowest term that it can have had. */
  led: { readonly term: number; readonly atLeast: number } | null;
  /** Whether the node has restarted since it reported `stable`. */
  hasRestarted: boolean;
  /** The first term that the node reported after that restart. */
  first: { readonly at: Instant; readonly term: number } | null;
}

/** Undefined in a cluster without groups. */
type Group = string | undefined;

export class TermWatch {
  readonly #system: SystemCapabilities;
  readonly #nodes = new Map<NodeId, { last: Inspection | null; readonly replicas: Map<Group, Replica> }>();
  readonly #faults = new Map<number, Fault>();
  /** The removed nodes that are being added again. Such a node may lead a cluster of its own. */
  readonly #removed = new Set<NodeId>();
  readonly #warnings: NodeWarnings;
  /** The time of the last inspection before the first fault. */
  #faultFreeUntil = -Infinity;

  constructor(kind: System['kind'], honest: readonly NodeId[], termName?: string) {
    this.#warnings = new NodeWarnings(termName);
    this.#system = capabilitiesOf({ kind });
    if (this.#system.reportsRoles)
      for (const node of honest) this.#nodes.set(node, { last: null, replicas: new Map() });
  }

  get warnings(): readonly NodeWarning[] {
    return this.#warnings.all.map((warning) => ({ ...warning, isFromStatus: true }));
  }

  /** Must be called with every mark, to learn of restarts. */
  marked(mark: Mark): void {
    if (mark.mark === 'begin') this.#faults.set(mark.id, mark.fault);
    const fault = mark.mark === 'end' ? this.#faults.get(mark.id) : undefined;
    // Forget the terms of a removed node, because it rejoins with an empty data folder.
    if (fault?.kind === 'membership') {
      this.#nodes.get(fault.node)?.replicas.clear();
      this.#removed.add(fault.node);
    }
    const healed = mark.mark === 'ended' && mark.held ? this.#faults.get(mark.id) : undefined;
    if (healed?.kind === 'membership') this.#removed.delete(healed.node);
    // Forget the terms of a corrupted node, because it may have lost them.
    if (fault?.kind === 'corrupt') for (const node of fault.nodes) this.#nodes.get(node)?.replicas.clear();
    if (fault?.kind !== 'kill') return;
    for (const node of fault.nodes) {
      for (const replica of this.#nodes.get(node)?.replicas.values() ?? []) {
        replica.current = null;
        replica.hasRestarted = true;
        replica.first = null;
      }
    }
  }

  /** Must be called after every inspection, with null if the node did not respond. */
  inspected(now: Instant, node: NodeId, inspection: Inspection | null): void {
    if (this.#faults.size === 0) this.#faultFreeUntil = now;
    const state = this.#nodes.get(node);
    // Skip a response that was already seen. A simulated store returns the same cached object until it is next polled.
    if (state === undefined || state.last === inspection) return;
    state.last = inspection;
    const { replicas } = state;
    if (inspection === null) return replicas.forEach((replica) => (replica.current = null));
    const statuses = inspection.groups ?? [{ name: undefined, leads: isLeading(inspection), term: inspection.term }];
    for (const { name, leads, term = 0 } of statuses) {
      let replica = replicas.get(name);
      if (replica === undefined)
        replicas.set(name, (replica = { current: null, stable: null, led: null, first: null, hasRestarted: false }));
      const { current } = replica;
      if (term >= 0) replica.first ??= { at: now, term };
      if (current?.term !== term || current.leads !== leads)
        replica.current = { term, leads, since: now, isStable: false };
      else if (!current.isStable && term > 0 && (leads || now - current.since >= minFollowerTime)) {
        current.isStable = true;
        if (leads) this.#addLeader(current.since, node, name, term);
        if (leads || this.#system.persistsFollowerTerm || term >= (replica.stable?.term ?? 0))
          this.#setTerm(current.since, node, name, { term, by: leads ? 'leading' : 'following in' }, replica);
      }
      if (current !== null && this.#system.persistsFollowerTerm && !this.#removed.has(node))
        this.#checkLeadership({ node, group: name }, replica, current, { term, leads });
    }
  }

  /** Compares the leadership in one of two consecutive reports with the terms that the node must remember. */
  #checkLeadership(
    place: { readonly node: NodeId; readonly group: Group },
    replica: Replica,
    previous: NonNullable<Replica['current']>,
    next: { readonly term: number; readonly leads: boolean },
  ): void {
    const atLeast = Math.min(previous.term, next.term);
    const atMost = Math.max(previous.term, next.term);
    if (atLeast < 1) return;
    const forgotten = previous.leads ? findForgotten(replica, atMost) : null;
    if (forgotten !== null) {
      this.#warnings.addRegression({ ...place, at: previous.since, term: previous.term }, forgotten, false);
      replica.led = replica.stable = null;
    }
    if (next.leads && atLeast >= (replica.led?.atLeast ?? 0)) replica.led = { term: next.term, atLeast };
  }

  #addLeader(at: Instant, node: NodeId, group: Group, term: number): void {
    const mayHaveShards = group === undefined && at <= this.#faultFreeUntil;
    this.#warnings.addLeader({ at, node, term, group }, mayHaveShards ? this.#system.advice.groups : '');
  }

  #setTerm(at: Instant, node: NodeId, group: Group, next: DurableTerm, replica: Replica): void {
    const { stable, first, hasRestarted } = replica;
    const lowest = first !== null && first.term <= next.term ? first : { at, term: next.term };
    const forgotten = hasRestarted ? findForgotten(replica, next.term) : null;
    if (forgotten !== null) {
      this.#warnings.addRegression({ ...lowest, node, group }, forgotten, true);
      replica.led = null;
    }
    if (next.term !== stable?.term || next.by === 'leading') replica.stable = next;
    replica.hasRestarted = false;
  }
}

/** Returns a higher term that the node must have made durable, or null if `term` is possible. */
function findForgotten({ stable, led, hasRestarted }: Replica, term: number): DurableTerm | null {
  if (hasRestarted && stable !== null && term < stable.term) return stable;
  return led !== null && term < led.atLeast ? { term: led.term, by: 'leading' } : null;
}
