/**
 * Inspects all nodes periodically to detect readiness, leader changes and periods with a stable majority, and to
 * collect the nodes' counters.
 */
import type { NodeId } from '../../../core/ids.ts';
import { isLeading, splitByGroup, type Inspection } from '../../../core/inspection.ts';
import type { Duration, Instant } from '../../../core/time.ts';
import type { Faults } from '../../../environments/faults.ts';
import { largestConnectedGroup } from '../../../nemesis/bounds.ts';
import { joinNames } from '../../../core/format.ts';
import type { FaultRecord } from '../../schedule/fault-record.ts';
import type { Unsettled } from '../../../protocol/system.ts';
import { optionsWithByzantine } from '../../plan/byzantine.ts';
import type { Test } from '../../plan/plan.ts';
import type { Mark } from '../../history/marks.ts';
import type { GroupWatch } from './group-watch.ts';

export interface Leader {
  readonly node: NodeId;
  readonly term: number | null;
  readonly group?: string;
}

/** Why the cluster is not ready. `why` is a clause for use in a message, and `nodes` are the nodes that it is about. */
interface Unready {
  readonly why: string;
  readonly nodes?: readonly NodeId[];
  /** Set if `nodes` did not respond. */
  readonly isSilent?: true;
  /** The nodes that harness does not poll for their status. Set if no polled node leads the highest term. */
  readonly possibleLeaders?: readonly NodeId[];
}

export type Readiness =
  | { readonly ready: true }
  | ({ readonly ready: false; readonly unsettled?: Unsettled } & Unready);

export class LeaderWatch {
  /**
   * The groups that need no leader, because they have several writers. In a cluster without groups, the element
   * `undefined` stands for the whole cluster.
   */
  readonly leaderless: Set<string | undefined> = new Set();
  readonly #nodes: readonly NodeId[];
  readonly #faults: Faults;
  readonly #onLeader: (leader: Leader) => void;
  readonly #onInspected: (node: NodeId, inspection: Inspection | null) => void;
  readonly #inFlight = new Set<NodeId>();
  readonly #inspections = new Map<NodeId, Inspection>();
  readonly #totals = new CounterTotals();
  /**
   * The last response of each node, used to recognize a new claim to leadership. In a system without terms, a deposed
   * leader may keep claiming leadership for a long time.
   */
  readonly #previous = new Map<NodeId, Inspection>();
  /** The latest leader of each group. The key is undefined in a cluster without groups. */
  readonly #leaders = new Map<string | undefined, Leader>();
  #generation = 0;

  /**
   * Calls `onLeader` for each leader whose term is higher than any before. In a system without terms, calls it whenever
   * another node becomes leader. Calls `onInspected` after every inspection, with null if the inspection failed. Each
   * replication group has its own leaders and terms.
   */
  constructor(
    nodes: readonly NodeId[],
    faults: Faults,
    onLeader: (leader: Leader) => void,
    onInspected: (node: NodeId, inspection: Inspection | null) => void = () => {},
  ) {
    this.#onInspected = onInspected;
    this.#nodes = nodes;
    this.#faults = faults;
    this.#onLeader = onLeader;
  }

  /** Inspects every node that has no inspection in progress. */
  poll(): void {
    for (const node of this.#nodes) {
      if (this.#inFlight.has(node)) continue;
      this.#inFlight.add(node);
      const generation = this.#generation;
      this.#faults.inspect(node, (answer) => {
        this.#inFlight.delete(node);
        if (generation !== this.#generation) return;
        if (answer.ok) this.#observe(node, answer.value);
        else this.#inspections.delete(node);
        this.#onInspected(node, answer.ok ? answer.value : null);
      });
    }
  }

  /** The summed counters as of the last inspection. Null if no node reports counters. */
  get counters(): Counters | null {
    return this.#totals.sums;
  }

  /** Whether the cluster has had a leader, and has neither several replication groups nor several writers. */
  get hasSingleLeader(): boolean {
    return splitByGroup(this.#inspections).size <= 1 && this.#leaders.size === 1 && this.leaderless.size === 0;
  }

  /**
   * Finds the highest term among `nodes`, and returns that term's leader. Returns null in these cases:
   * - None of `nodes` leads that term, or several do.
   * - The cluster has several replication groups or several writers.
   */
  leaderAmong(nodes: readonly NodeId[]): NodeId | null {
    if (!this.hasSingleLeader) return null;
    const [group = this.#inspections] = splitByGroup(this.#inspections).values();
    const members = [...group].filter(([node]) => nodes.includes(node));
    const term = Math.max(...members.map(([, one]) => one.term ?? 0));
    const [first, second] = members.filter(([, one]) => isLeading(one) && (one.term ?? term) === term);
    return second === undefined ? (first?.[0] ?? null) : null;
  }

  /** Discards all responses so far, including those of inspections that are still in flight. */
  reset(): void {
    this.#generation++;
    this.#inspections.clear();
  }

  /**
   * Reports whether the cluster is ready, or why not. Every node must have responded, and leadership must be settled:
   * - With terms, all nodes must be in the same term, and that term must have a leader.
   * - Without terms, at most one node may lead. A leader is required if the cluster has had a leader before.
   * - Each replication group is checked separately, and needs a leader unless it is in `leaderless`.
   *
   * An `exempt` node need not recover, and is ignored unless it is a leader.
   */
  ready(exempt?: ReadonlySet<string>): Readiness {
    const leaders = new Set([...this.#inspections].flatMap(([node, seen]) => (isLeading(seen) ? [node] : [])));
    const nodes = this.#nodes.filter((node) => exempt?.has(node) !== true || leaders.has(node));
    const responded = this.#haveResponded(nodes);
    if (!responded.ready) return responded;
    const inspections = new Map(nodes.map((node) => [node, this.#inspections.get(node) as Inspection]));
    const unasked = nodes.filter((node) => inspections.get(node)?.unasked === true);
    const groups = splitByGroup(inspections);
    for (const [name, members] of groups) {
      const unready = explainUnready(members, !this.leaderless.has(name), unasked);
      if (unready !== null) return { ready: false, ...unready, why: `in group ${name}, ${unready.why}` };
    }
    const needsLeader = this.#leaders.size > 0 && this.leaderless.size === 0;
    const unready = groups.size > 0 ? null : explainUnready(inspections, needsLeader, unasked);
    return unready === null ? { ready: true } : { ready: false, ...unready };
  }

  /**
   * Like `ready`, but ignores Byzantine nodes. If the system defines `System.atRest`, that hook replaces the leader
   * check. Otherwise, a cluster with Byzantine nodes is ready once the honest nodes respond, because the leader may be
   * Byzantine.
   */
  atRest(test: Pick<Test, 'system' | 'plan'>, exempt?: ReadonlySet<string>): Readiness {
    const options = optionsWithByzantine(test);
    if (test.system.atRest === undefined && options.byzantine === undefined) return this.ready(exempt);
    const honest = this.#nodes.filter((node) => options.byzantine?.includes(node) !== true);
    const responded = this.#haveResponded(honest);
    if (!responded.ready) return responded;
    const inspections = new Map(honest.map((node) => [node, this.#inspections.get(node) as Inspection]));
    const unsettled = test.system.atRest?.(inspections, options) ?? null;
    return unsettled === null ? { ready: true } : { ready: false, why: unsettled.summary, unsettled };
  }

  /**
   * Whether several nodes claim to be leader without naming a replication group. Before the first fault, that suggests
   * that the cluster has shards but does not report them.
   */
  get hasUngroupedLeaders(): boolean {
    return [...this.#inspections.values()].filter((one) => one.groups === undefined && isLeading(one)).length > 1;
  }

  #haveResponded(nodes: readonly NodeId[]): Readiness {
    const silent = nodes.filter((node) => !this.#inspections.has(node));
    return silent.length === 0
      ? { ready: true }
      : { ready: false, why: `${silent.join(', ')} did not respond`, nodes: silent, isSilent: true };
  }

  #observe(node: NodeId, inspection: Inspection): void {
    const previous = this.#previous.get(node);
    this.#previous.set(node, inspection);
    this.#inspections.set(node, inspection);
    this.#totals.observe(node, inspection);
    if (inspection.groups === undefined && isLeading(inspection))
      this.#observeLeader({ node, term: inspection.term ?? null }, previous !== undefined && isLeading(previous));
    for (const { name: group, leads, term = null } of inspection.groups ?? []) {
      const led = previous?.groups?.some((one) => one.name === group && one.leads) === true;
      if (leads) this.#observeLeader({ node, term, group }, led);
    }
  }

  /** `led` is whether the node also claimed leadership in its previous response. */
  #observeLeader(leader: Leader, led: boolean): void {
    const { node, term, group } = leader;
    const known = this.#leaders.get(group);
    const isNew = known === undefined || (term === null ? !led && known.node !== node : term > (known.term ?? -1));
    if (!isNew) return;
    this.#leaders.set(group, leader);
    this.#onLeader(leader);
  }
}

/** Explains why the nodes of one group do not agree on a leader and a term. Returns null if they do. */
function explainUnready(
  members: ReadonlyMap<NodeId, Inspection>,
  needsLeader: boolean,
  unasked: readonly NodeId[],
): Unready | null {
  const terms = [...members.values()].flatMap(({ term }) => term ?? []);
  if (terms.length === 0) {
    const leaders = [...members].flatMap(([node, one]) => (isLeading(one) ? [node] : []));
    if (leaders.length === 0 && needsLeader) return { why: 'there is no leader' };
    return leaders.length < 2 ? null : { why: `${joinNames(leaders)} each claim to be the leader`, nodes: leaders };
  }
  const highest = Math.max(...terms);
  const current = [...members].filter(([, { term }]) => term === highest);
  if (current.some(([, one]) => isLeading(one)))
    return current.length === terms.length ? null : { why: `not all nodes have reached term ${highest}` };
  if (unasked.length > 0)
    return { why: `no node that reports its status leads term ${highest}`, possibleLeaders: unasked };
  if (current.some(([, { active }]) => active !== false)) return { why: `term ${highest} has no leader` };
  const roles = current.map(([node, { role }]) => `${node} is ${role}`);
  const why = `the configuration of term ${highest} is not active (${roles.join(', ')})`;
  return { why, nodes: current.map(([node]) => node) };
}

export type Counters = { readonly [name: string]: number };

/**
 * Sums the counters that nodes report in their inspections. Counters reset to zero on restart, so increments between
 * the last inspection and a restart are lost.
 */
export class CounterTotals {
  readonly #last = new Map<NodeId, Counters>();
  readonly #sums: { [name: string]: number } = {};

  observe(node: NodeId, { counters }: Inspection): void {
    if (counters === undefined) return;
    const last = this.#last.get(node) ?? {};
    this.#last.set(node, counters);
    // A counter that has decreased means that the node has restarted.
    const isSameIncarnation = Object.entries(last).every(([name, count]) => (counters[name] ?? 0) >= count);
    for (const [name, count] of Object.entries(counters))
      this.#sums[name] = (this.#sums[name] ?? 0) + count - (isSameIncarnation ? (last[name] ?? 0) : 0);
  }

  /** The totals over all nodes. Null if no node reports counters. */
  get sums(): Counters | null {
    return Object.keys(this.#sums).length === 0 ? null : { ...this.#sums };
  }
}

export interface MajorityWatchOptions {
  readonly nodes: readonly NodeId[];
  /** The nodes that clients connect to. */
  readonly servers: readonly NodeId[];
  readonly groups: GroupWatch;
  readonly operationTimeout: Duration;
  /** Returns the faults that have been injected and not yet healed. */
  readonly active: () => readonly FaultRecord[];
  readonly mark: (mark: Mark) => void;
}

/**
 * The number of operation timeouts that clients get to find a new leader: one for the operations that were in flight
 * when it took over, and one for the operations that follow.
 */
const timeoutsToFindLeader = 2;

/**
 * Detects periods in which faults leave a connected majority with a leader. Clients should be served in such a period,
 * so the coverage check then requires that some operation succeeds during faults. With replication groups, every group
 * needs such a majority, because an operation may depend on any of them.
 */
export class MajorityWatch {
  readonly #options: MajorityWatchOptions;
  /**
   * Tracks each node's current period as the leader of a connected majority. `faults` lists the faults that have been
   * active throughout the period.
   */
  readonly #periods = new Map<NodeId, { readonly since: Instant; readonly faults: readonly number[] }>();

  constructor(options: MajorityWatchOptions) {
    this.#options = options;
  }

  /** Must be called after every inspection. `leads` is false for a node that did not respond. */
  inspected(now: Instant, node: NodeId, leads: boolean): void {
    const inEffect = leads ? this.#faultsWhileInMajority(node) : [];
    const period = this.#periods.get(node);
    const faults = period?.faults.filter((id) => inEffect.includes(id)) ?? [];
    if (period === undefined || faults.length === 0) {
      this.#periods.set(node, { since: now, faults: inEffect });
    } else if (now - period.since < timeoutsToFindLeader * this.#options.operationTimeout) {
      this.#periods.set(node, { since: period.since, faults });
    } else {
      this.#options.mark({ mark: 'led-majority', node, since: period.since });
      this.#periods.set(node, { since: now, faults: inEffect });
    }
  }

  /** Returns the IDs of the active, confirmed faults. The list is empty if the node is not in a connected majority. */
  #faultsWhileInMajority(node: NodeId): readonly number[] {
    const { nodes, servers, groups } = this.#options;
    const active = this.#options.active();
    const confirmed = active.filter(({ confirmation, endAt }) => confirmation?.ok === true && endAt === null);
    if (confirmed.length === 0) return [];
    const connected = largestConnectedGroup(
      active.map(({ fault }) => fault),
      nodes,
    );
    const hasMajority =
      groups.names.length === 0 ? 2 * connected.length > nodes.length : groups.areLedWithin(connected);
    const canServe = hasMajority && connected.includes(node) && servers.some((one) => connected.includes(one));
    return canServe ? confirmed.map(({ id }) => id) : [];
  }
}
