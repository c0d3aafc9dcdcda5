/**
 * Inspects all nodes periodically, to detect when the cluster is ready, to record leader changes and periods with a
 * stable majority, and to collect the nodes' counters.
 */
import type { NodeId } from '../../core/ids.ts';
import { isLeading } from '../../core/inspection.ts';
import type { Inspection } from '../../core/inspection.ts';
import type { Faults } from '../../environments/faults.ts';
import { Counting } from './counting.ts';
import type { Counters } from './counting.ts';

export interface Leader {
  readonly node: NodeId;
  readonly term: number | null;
}

export class LeaderWatch {
  readonly #nodes: readonly NodeId[];
  readonly #faults: Faults;
  readonly #seen: (leader: Leader) => void;
  readonly #inspected: (node: NodeId, leads: boolean) => void;
  readonly #asked = new Set<NodeId>();
  readonly #answers = new Map<NodeId, Inspection>();
  readonly #counting = new Counting();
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
    seen: (leader: Leader) => void,
    inspected: (node: NodeId, leads: boolean) => void = () => {},
  ) {
    this.#inspected = inspected;
    this.#nodes = nodes;
    this.#faults = faults;
    this.#seen = seen;
  }

  /** Inspects every node that has no inspection in progress. */
  poll(): void {
    for (const node of this.#nodes) {
      if (this.#asked.has(node)) continue;
      this.#asked.add(node);
      const round = this.#round;
      this.#faults.inspect(node, (answer) => {
        this.#asked.delete(node);
        if (round !== this.#round) return;
        if (answer.ok) this.#hear(node, answer.value);
        else this.#answers.delete(node);
        this.#inspected(node, answer.ok && isLeading(answer.value));
      });
    }
  }

  /** The summed counters as of the last inspection. Null if no node reports counters. */
  get counters(): Counters | null {
    return this.#counting.sums;
  }

  /** Discards all responses so far, including those of inspections that are still in flight. */
  forget(): void {
    this.#round++;
    this.#answers.clear();
  }

  /**
   * Reports whether the cluster is ready, or why not. Every node must have responded. With terms, all nodes must be in
   * the same term, and that term must have a leader. Without terms, there must be at most one leader, and exactly one
   * if the cluster has ever had one.
   */
  ready(): { readonly ready: true } | { readonly ready: false; readonly why: string } {
    const silent = this.#nodes.filter((node) => !this.#answers.has(node));
    if (silent.length > 0) return { ready: false, why: `${silent.join(', ')} did not answer` };
    const terms = [...this.#answers.values()].map(({ term }) => term).filter((term) => term !== undefined);
    if (terms.length === 0) {
      const leaders = [...this.#answers].flatMap(([node, one]) => (isLeading(one) ? [node] : []));
      if (leaders.length === 0 && this.#leader !== null) return { ready: false, why: 'there is no leader' };
      return leaders.length < 2
        ? { ready: true }
        : { ready: false, why: `${leaders.join(' and ')} each claim to be the leader` };
    }
    const highest = Math.max(...terms);
    if (![...this.#answers.values()].some((one) => isLeading(one) && one.term === highest))
      return { ready: false, why: `term ${highest} has no leader` };
    if (terms.some((term) => term !== highest))
      return { ready: false, why: `not all nodes have reached term ${highest}` };
    return { ready: true };
  }

  #hear(node: NodeId, inspection: Inspection): void {
    this.#answers.set(node, inspection);
    this.#counting.hear(node, inspection);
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
    this.#seen(this.#leader);
  }
}
