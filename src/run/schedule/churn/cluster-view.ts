/**
 * The last observed state of each node during quorum churn. A paused node keeps its last state, while a killed node's
 * state is discarded.
 */
import type { NodeId } from '../../../core/ids.ts';
import { type Inspection, isLeading } from '../../../core/inspection.ts';

export class ClusterView {
  readonly nodes: readonly NodeId[];
  readonly #inspections = new Map<NodeId, Inspection>();
  /** The roles in which nodes have served reads. */
  readonly #readableRoles = new Set<string>();
  /** The first leader of each term. */
  readonly #firstLeaders = new Map<number, NodeId>();
  /** The node that most recently became leader. */
  #newestLeader: NodeId | null = null;

  constructor(nodes: readonly NodeId[]) {
    this.nodes = nodes;
  }

  get inspections(): ReadonlyMap<NodeId, Inspection> {
    return this.#inspections;
  }

  /** Whether any node has ever been leader. */
  get hasLeaders(): boolean {
    return this.#newestLeader !== null;
  }

  /** The nodes that consider themselves leader. */
  get leaders(): readonly NodeId[] {
    return this.nodes.filter((node) => this.#leads(node));
  }

  /** The nodes that still consider themselves leader although a newer leader exists. */
  get deposed(): readonly NodeId[] {
    return this.leaders.filter((node) => node !== this.#newestLeader);
  }

  servesReads(node: NodeId): boolean {
    const inspection = this.#inspections.get(node);
    return inspection !== undefined && this.#readableRoles.has(inspection.role);
  }

  observe(node: NodeId, inspection: Inspection): void {
    if (isLeading(inspection) && !this.#leads(node)) this.#newestLeader = node;
    this.#inspections.set(node, inspection);
    const { term } = inspection;
    if (isLeading(inspection) && term !== undefined && !this.#firstLeaders.has(term))
      this.#firstLeaders.set(term, node);
  }

  /**
   * Whether another node was already leader in this node's term. By itself, that does not violate any client-visible
   * guarantee.
   */
  isSecondLeader(node: NodeId): boolean {
    const term = this.#inspections.get(node)?.term;
    return term !== undefined && (this.#firstLeaders.get(term) ?? node) !== node;
  }

  forget(node: NodeId): void {
    this.#inspections.delete(node);
  }

  recordRead(node: NodeId): void {
    const inspection = this.#inspections.get(node);
    if (inspection !== undefined) this.#readableRoles.add(inspection.role);
  }

  #leads(node: NodeId): boolean {
    const inspection = this.#inspections.get(node);
    return inspection !== undefined && isLeading(inspection);
  }
}
