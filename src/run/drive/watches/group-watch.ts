/** Tracks the replication groups that the nodes report, and records every change in the history. */
import { isDeepStrictEqual } from 'node:util';
import type { NodeId } from '../../../core/ids.ts';
import { type Inspection, isLeading, splitByGroup } from '../../../core/inspection.ts';
import type { Mark } from '../../history/marks.ts';

export class GroupWatch {
  readonly #mark: (mark: Mark) => void;
  /**
   * For each node, the last inspection that named its groups. A node that is down or starting still counts as a member
   * of those groups.
   */
  readonly #inspections = new Map<NodeId, Inspection>();
  readonly #silent = new Set<NodeId>();
  #groups = splitByGroup(this.#inspections);

  constructor(mark: (mark: Mark) => void) {
    this.#mark = mark;
  }

  get names(): readonly string[] {
    return [...this.#groups.keys()];
  }

  /** Must be called after every inspection, with null if the node did not respond. */
  inspected(node: NodeId, inspection: Inspection | null): void {
    if (inspection?.groups === undefined) return void this.#silent.add(node);
    this.#silent.delete(node);
    const { groups } = inspection;
    if (isDeepStrictEqual(groups, this.#inspections.get(node)?.groups)) return;
    this.#groups = splitByGroup(this.#inspections.set(node, inspection));
    this.#mark({ mark: 'groups', node, groups });
  }

  /**
   * Whether both hold for every replication group:
   * - `nodes` includes a majority of the group's members.
   * - `nodes` includes a leader of the group, and that leader responds to inspections.
   */
  areLedWithin(nodes: readonly NodeId[]): boolean {
    return [...this.#groups.values()].every((members) => {
      const present = [...members].filter(([node]) => nodes.includes(node));
      const hasLeader = present.some(([node, one]) => isLeading(one) && !this.#silent.has(node));
      return hasLeader && 2 * present.length > members.size;
    });
  }
}
