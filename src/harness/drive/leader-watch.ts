/**
 * Inspects all nodes periodically, to detect when the cluster is ready, to record leader changes and periods with a
 * stable majority, and to collect the nodes' counters.
 */
import type { NodeId } from '../../core/ids.ts';
import { isLeading } from '../../core/inspection.ts';
import type { Inspection } from '../../core/inspection.ts';
import type { Faults } from '../../environments/faults.ts';
import { CounterTotals } from './counting.ts';
import type { Counters } from './counting.ts';

export interface Leader {
  readonly node: NodeId;
  readonly term: number | null;
}

export class LeaderWatch {
  readonly #nodes: readonly NodeId[];
  readonly #faults: Faults;
  readonly #onLeader: (leader: Leader) => void;
  readonly #onInspected: (node: NodeId, leads: boolean) => void;
  readonly #inFlight = new Set<NodeId>();
  readonly #inspections = new Map<NodeId, Inspection>();
  readonly #totals = new CounterTotals();
  /**
   * The nodes that claimed leadership in their last response. Without terms, a deposed leader may do so for a long
   * time.
   */
  readonly #leading = new Set<NodeId>();
  #leader: Leader | null = null;
  #round = 0;

  /**
   * Calls `onLeader` for each leader with a higher term than any before, or, without terms, whenever another node
   * becomes leader. Calls `onInspected` after every inspection, including failed ones.
   */
  constructor(
    nodes: readonly NodeId[],
    faults: Faults,
    onLeader: (leader: Leader) => void,
    onInspected: (node: NodeId, leads: boolean) => void = () => {},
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
      const round = this.#round;
      this.#faults.inspect(node, (answer) => {
        this.#inFlight.delete(node);
        if (round !== this.#round) return;
        if (answer.ok) this.#observe(node, answer.value);
        else this.#inspections.delete(node);
        this.#onInspected(node, answer.ok && isLeading(answer.value));
      });
    }
  }

  /** The summed counters as of the last inspection. Null if no node reports counters. */
  get counters(): Counters | null {
    return this.#totals.sums;
  }

  /** Discards all responses so far, including those of inspections that are still in flight. */
  reset(): void {
    this.#round++;
    this.#inspections.clear();
  }

  /**
   * Reports whether the cluster is ready, or why not. Every node must have responded. With terms, all nodes must be in
   * the same term, and that term must have a leader. Without terms, there must be at most one leader, and exactly one
   * if the cluster has ever had one.
   */
  ready(): { readonly ready: true } | { readonly ready: false; readonly why: string } {
    const silent = this.#nodes.filter((node) => !this.#inspections.has(node));
    if (silent.length > 0) return { ready: false, why: `${silent.join(', ')} did not answer` };
    const terms = [...this.#inspections.values()].map(({ term }) => term).filter((term) => term !== undefined);
    if (terms.length === 0) {
      const leaders = [...this.#inspections].flatMap(([node, one]) => (isLeading(one) ? [node] : []));
      if (leaders.length === 0 && this.#leader !== null) return { ready: false, why: 'there is no leader' };
      return leaders.length < 2
        ? { ready: true }
        : { ready: false, why: `${leaders.join(' and ')} each claim to be the leader` };
    }
    const highest = Math.max(...terms);
    if (![...this.#inspections.values()].some((one) => isLeading(one) && one.term === highest))
      return { ready: false, why: `term ${highest} has no leader` };
    if (terms.some((term) => term !== highest))
      return { ready: false, why: `not all nodes have reached term ${highest}` };
    return { ready: true };
  }

  #observe(node: NodeId, inspection: Inspection): void {
    this.#inspections.set(node, inspection);
    this.#totals.observe(node, inspection);
    const led = this.#leading.has(node);
    if (!isLeading(inspection)) {
      this.#leading.delete(node);
      return;
    }
    this.#leading.add(node);
    const term = inspection.term ?? null;
    const known = this.#leader;
    const isNew = known === null || (term === null ? !led && known.node !== node : term > (known.term ?? -1));
    if (!isNew) return;
    this.#leader = { node, term };
    this.#onLeader(this.#leader);
  }
}
