/** The ideal ring, in which every pointer is correct. A cluster starts in it, and must return to it after faults. */
import type { NodeId } from '../../src/core/ids.ts';
import type { Inspection } from '../../src/core/inspection.ts';
import type { Unsettled } from '../../src/protocol/system.ts';
import { ringPosition, ringSize } from '../shared/hash-ring.ts';

/** The length of a successor list, and the number of replicas of a key. */
export const listLength = 3;

export type RingView = {
  /**
   * A node of the initial ring is `starting` until it hears from its successor. A restarted node is `joining` until it
   * is a member again.
   */
  readonly role: 'starting' | 'joining' | 'member';
  readonly predecessor: NodeId | null;
  readonly successors: readonly NodeId[];
};

export const sortClockwise = (nodes: readonly NodeId[]): readonly NodeId[] =>
  nodes
    .map((node) => ({ node, position: ringPosition(node) }))
    .toSorted((one, other) => one.position - other.position)
    .map(({ node }) => node);

/** Returns the successor list of a node. `order` has all nodes, sorted clockwise. */
export function idealSuccessors(order: readonly NodeId[], node: NodeId): readonly NodeId[] {
  const index = order.indexOf(node);
  return [...order.slice(index + 1), ...order.slice(0, index)].slice(0, listLength);
}

/**
 * Returns the stable base: the nodes that must stay up. They are spaced so that every successor list contains one of
 * them.
 */
export const stableBase = (nodes: readonly NodeId[]): readonly NodeId[] =>
  sortClockwise(nodes).filter((_, index) => index % listLength === 0);

export const formatList = (nodes: readonly NodeId[]): string => (nodes.length === 0 ? 'none' : nodes.join(' '));

/** Returns null if the nodes form the ideal ring, and otherwise the most serious defect. */
export function checkRing(inspections: ReadonlyMap<NodeId, Inspection>): Unsettled | null {
  const order = sortClockwise([...inspections.keys()]);
  const views = new Map(order.map((node) => [node, inspections.get(node) as RingView]));
  const [summary] = listDefects(views);
  if (summary === undefined) return null;
  const ring = [...views].map(([node, { successors }]) => ({
    node,
    position: ringPosition(node) / ringSize,
    successor: successors[0] ?? null,
  }));
  return { summary, ring };
}

/** Yields the differences from the ideal ring, causes before their consequences. `views` must be sorted clockwise. */
function* listDefects(views: ReadonlyMap<NodeId, RingView>): Generator<string> {
  const order = [...views.keys()];
  const cycles = findCycles(views);
  if (cycles.length > 1) yield `the successors form ${cycles.length} rings (${cycles.map(formatList).join(' | ')})`;
  for (const [node, { role, successors }] of views) {
    if (role !== 'member') yield `${node} is still ${role}`;
    else if (successors.length === 0) yield `${node} has lost all its successors`;
  }
  for (const [node, { successors }] of views) {
    const [ideal] = idealSuccessors(order, node);
    if (successors[0] !== ideal) yield `the successor of ${node} is ${successors[0]} instead of ${ideal}`;
  }
  for (const [node, { predecessor, successors }] of views) {
    const previous = order.at(order.indexOf(node) - 1);
    if (predecessor !== previous)
      yield `the predecessor of ${node} is ${predecessor ?? 'unknown'} instead of ${previous}`;
    const [actual, ideal] = [successors, idealSuccessors(order, node)].map(formatList);
    if (actual !== ideal) yield `the successor list of ${node} is ${actual} instead of ${ideal}`;
  }
}

function findCycles(views: ReadonlyMap<NodeId, RingView>): readonly (readonly NodeId[])[] {
  const unvisited = new Set(views.keys());
  const cycles: NodeId[][] = [];
  for (const start of views.keys()) {
    const path: NodeId[] = [];
    let node: NodeId | undefined = start;
    for (; node !== undefined && unvisited.delete(node); node = views.get(node)?.successors[0]) path.push(node);
    if (node !== undefined && path.includes(node)) cycles.push(path.slice(path.indexOf(node)));
  }
  return cycles;
}
