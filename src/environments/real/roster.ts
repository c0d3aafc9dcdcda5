/**
 * Tracks the initial members and the data folder of each service node. Both change when a node is removed and added
 * back.
 */
import { posix } from 'node:path';
import type { NodeId } from '../../core/ids.ts';
import type { ServicePlace } from '../../protocol/service.ts';

export class Roster {
  readonly #nodes: readonly NodeId[];
  /** The nodes that rejoined without their data, and how many times each did. */
  readonly #joined = new Map<NodeId, { readonly members: readonly NodeId[]; readonly times: number }>();
  /** The nodes whose data folder has not been created yet. */
  readonly #fresh: Set<NodeId>;

  constructor(nodes: readonly NodeId[]) {
    this.#nodes = nodes;
    this.#fresh = new Set(nodes);
  }

  /**
   * `folder` is the node's data folder. A rejoined node gets a subfolder, so that its old data remains for inspection.
   */
  placement(self: NodeId, folder: string): Pick<ServicePlace, 'self' | 'nodes' | 'joins' | 'directory'> {
    const joined = this.#joined.get(self);
    if (joined === undefined) return { self, nodes: this.#nodes, joins: false, directory: folder };
    return { self, nodes: joined.members, joins: true, directory: posix.join(folder, `again-${joined.times}`) };
  }

  /** Records that the node restarts without data and joins these members, which include the node itself. */
  renew(node: NodeId, members: readonly NodeId[]): void {
    this.#joined.set(node, { members, times: (this.#joined.get(node)?.times ?? 0) + 1 });
    this.#fresh.add(node);
  }

  /** Reports whether the node's data folder must be created. Returns true only once per folder. */
  takeFresh(node: NodeId): boolean {
    return this.#fresh.delete(node);
  }
}
