/** To which cluster each node of a service belongs, and where it keeps its data. Both change if it is taken out and in again. */
import { posix } from 'node:path';
import type { NodeId } from '../../core/ids.ts';
import type { ServicePlace } from '../../protocol/service.ts';

export class Roster {
  readonly #nodes: readonly NodeId[];
  /** Those that came back without data. `times`: how often. */
  readonly #joined = new Map<NodeId, { readonly members: readonly NodeId[]; readonly times: number }>();
  /** Nodes whose folders have nothing in them yet. */
  readonly #fresh: Set<NodeId>;

  constructor(nodes: readonly NodeId[]) {
    this.#nodes = nodes;
    this.#fresh = new Set(nodes);
  }

  /** `folder`: what the node was given for its data. What it had before it was taken out stays there for people. */
  placement(self: NodeId, folder: string): Pick<ServicePlace, 'self' | 'nodes' | 'joins' | 'directory'> {
    const joined = this.#joined.get(self);
    if (joined === undefined) return { self, nodes: this.#nodes, joins: false, directory: folder };
    return { self, nodes: joined.members, joins: true, directory: posix.join(folder, `again-${joined.times}`) };
  }

  /** The node begins without data, and joins these members, of which it is one. */
  renew(node: NodeId, members: readonly NodeId[]): void {
    this.#joined.set(node, { members, times: (this.#joined.get(node)?.times ?? 0) + 1 });
    this.#fresh.add(node);
  }

  /** Whether the folder of the node has to be made. True once for each. */
  isFresh(node: NodeId): boolean {
    return this.#fresh.delete(node);
  }
}
