/** What the shifts have last seen of each node. A paused node still believes what it did; a killed one believes nothing. */
import type { NodeId } from '../../core/ids.ts';
import { type Inspection, isLeading } from '../../core/inspection.ts';

export class ClusterView {
  readonly nodes: readonly NodeId[];
  readonly #inspections = new Map<NodeId, Inspection>();
  /** The roles in which nodes have answered reads. */
  readonly #readableRoles = new Set<string>();
  /** By term: the first node that has led it. */
  readonly #firstLeaders = new Map<number, NodeId>();
  /** The last node that has begun to lead. */
  #newestLeader: NodeId | null = null;

  constructor(nodes: readonly NodeId[]) {
    this.nodes = nodes;
  }

  get inspections(): ReadonlyMap<NodeId, Inspection> {
    return this.#inspections;
  }

  /** Whether any node has ever led. */
  get hasLeaders(): boolean {
    return this.#newestLeader !== null;
  }

  /** The nodes that believe that they lead. */
  get leaders(): readonly NodeId[] {
    return this.nodes.filter((node) => this.#leads(node));
  }

  /** Those of them that have a successor. */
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

  /** Whether another node has led the same term. That alone breaks no promise to clients. */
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
