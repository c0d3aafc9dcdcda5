/**
 * The faults that have been injected and not yet healed. The desired state of a node or link depends only on this set,
 * so overlapping faults can be healed in any order.
 */
import type { NodeId } from '../core/ids.ts';
import { type Fault, type FaultId, type Link, type Result, affectedNodes, failure, success } from './faults.ts';

export class ActiveFaults {
  readonly #nodes: ReadonlyMap<NodeId, unknown>;
  readonly #faults = new Map<FaultId, Fault>();

  constructor(nodes: ReadonlyMap<NodeId, unknown>) {
    this.#nodes = nodes;
  }

  /** Fails if the fault names an unknown node, or if its id is in use. */
  add(id: FaultId, fault: Fault): Result<Fault> {
    const unknownNode = affectedNodes(fault).find((node) => !this.#nodes.has(node));
    if (unknownNode !== undefined) return failure(`no node ${unknownNode} in this cluster`);
    if (this.#faults.has(id)) return failure(`fault ${id} is already active`);
    this.#faults.set(id, fault);
    return success(fault);
  }

  find(id: FaultId): Result<Fault> {
    const fault = this.#faults.get(id);
    return fault === undefined ? failure(`fault ${id} is not active`) : success(fault);
  }

  remove(id: FaultId): Result<Fault> {
    const found = this.find(id);
    this.#faults.delete(id);
    return found;
  }

  get size(): number {
    return this.#faults.size;
  }

  clear(): void {
    this.#faults.clear();
  }

  /**
   * Returns the state that a node should have under the active kill and pause faults. A kill takes precedence over a
   * pause.
   */
  stateOf(node: NodeId): 'down' | 'stopped' | 'running' {
    const isUnder = (kind: 'kill' | 'corrupt' | 'pause'): boolean =>
      [...this.#faults.values()].some((fault) => fault.kind === kind && fault.nodes.includes(node));
    if (isUnder('kill') || isUnder('corrupt')) return 'down';
    return isUnder('pause') ? 'stopped' : 'running';
  }

  /** Whether every active kill of the node is graceful, and there is one. */
  stopsGracefully(node: NodeId): boolean {
    const kills = [...this.#faults.values()].filter((fault) => fault.kind === 'kill' && fault.nodes.includes(node));
    return kills.length > 0 && kills.every((fault) => 'graceful' in fault);
  }

  /** The links that the active partitions cut. A link appears once for each partition that cuts it. */
  get cuts(): readonly Link[] {
    return [...this.#faults.values()].flatMap((fault) => (fault.kind === 'partition' ? fault.cut : []));
  }
}
