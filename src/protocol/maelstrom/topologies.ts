/** The neighbors that the broadcast workload suggests to each node. They match Maelstrom's. */
import type { NodeId } from '../../core/ids.ts';

export const topologyNames = ['grid', 'line', 'total', 'tree', 'tree2', 'tree3', 'tree4'] as const;
export type TopologyName = (typeof topologyNames)[number];

/** Returns the indices of a node's neighbors. The result may include indices outside the cluster. */
type Neighbours = (index: number, count: number) => readonly number[];

/** A tree that is filled level by level. */
const tree =
  (fanOut: number): Neighbours =>
  (index) => [Math.floor((index - 1) / fanOut), ...Array.from({ length: fanOut }, (_, at) => fanOut * index + at + 1)];

const shapes: Readonly<Record<TopologyName, Neighbours>> = {
  grid: (index, count) => {
    const side = Math.ceil(Math.sqrt(count));
    const column = index % side;
    return [index + side, index - side, column + 1 < side ? index + 1 : -1, column > 0 ? index - 1 : -1];
  },
  line: (index) => [index - 1, index + 1],
  total: (index, count) => Array.from({ length: count }, (_, other) => (other === index ? -1 : other)),
  tree: tree(2),
  tree2: tree(2),
  tree3: tree(3),
  tree4: tree(4),
};

export const buildTopology = (name: TopologyName, nodes: readonly NodeId[]): { readonly [node: string]: NodeId[] } =>
  Object.fromEntries(
    nodes.map((node, index) => [node, shapes[name](index, nodes.length).flatMap((other) => nodes[other] ?? [])]),
  );
