/**
 * Grudges: the sets of links that a partition cuts. Links are directed, so a grudge can have a shape that no real
 * switch would produce. The shapes are Jepsen's (jepsen.nemesis: complete-grudge, bridge, majorities-ring-perfect).
 */
import type { NodeId } from '../core/ids.ts';
import type { Link } from '../environments/faults.ts';

/** Cuts all links between nodes of different components, in both directions. */
export const between = (components: readonly (readonly NodeId[])[]): readonly Link[] =>
  components.flatMap((side) => components.flatMap((other) => (side === other ? [] : oneWay(side, other))));

/** Cuts the links from the first side to the second. The opposite direction stays open. */
export const oneWay = (from: readonly NodeId[], to: readonly NodeId[]): readonly Link[] =>
  from.flatMap((sender) => to.map((receiver): Link => [sender, receiver]));

/** Returns the nodes that are not in `some`. */
export const others = (nodes: readonly NodeId[], some: readonly NodeId[]): readonly NodeId[] =>
  nodes.filter((node) => !some.includes(node));

/** Splits the nodes in half. If their number is odd, the second half is larger. */
export const halves = (nodes: readonly NodeId[]): readonly [readonly NodeId[], readonly NodeId[]] => {
  const middle = Math.floor(nodes.length / 2);
  return [nodes.slice(0, middle), nodes.slice(middle)];
};

/** Cuts the links between two halves, leaving the middle node connected to every node. */
export const bridge = (nodes: readonly NodeId[]): readonly Link[] => {
  const middle = bridgeNode(nodes);
  return between(halves(nodes).map((side) => others(side, [middle])));
};

/** Returns the node of a bridge that can reach both halves. */
export const bridgeNode = (nodes: readonly NodeId[]): NodeId => nodes[Math.floor(nodes.length / 2)] as NodeId;

/**
 * Arranges the nodes in a ring, in the given order. Each node receives from just enough neighbors to form a majority
 * with them, so every node sees a majority and no two nodes see the same one. If the majority size is even (as with 3,
 * 6 or 7 nodes), a node sees one more predecessor than successors, and some links are cut in one direction only.
 */
export function majoritiesRing(ring: readonly NodeId[]): readonly Link[] {
  const majority = Math.floor(ring.length / 2) + 1;
  const before = Math.floor(majority / 2);
  return ring.flatMap((receiver, index) => {
    const heard = Array.from(
      { length: majority },
      (_, step) => ring[(index - before + step + ring.length) % ring.length],
    );
    return oneWay(
      ring.filter((sender) => !heard.includes(sender)),
      [receiver],
    );
  });
}

/**
 * Describes a partition with two sides: the links from every node in `from` to every node in `to`. If `isSymmetric` is
 * set, the reverse links are included.
 */
export interface Sides {
  readonly from: readonly NodeId[];
  readonly to: readonly NodeId[];
  readonly isSymmetric: boolean;
}

/**
 * Returns the two sides that the links connect. Returns null if the links form another shape, such as a ring or a
 * bridge.
 */
export function findSides(links: readonly Link[]): Sides | null {
  const [source, target] = links[0] ?? [];
  const from = [...new Set(links.flatMap(([one, other]) => (other === target ? [one] : [])))];
  const to = [...new Set(links.flatMap(([one, other]) => (one === source ? [other] : [])))];
  const names = new Set(links.map(String));
  const isExactly = (shape: readonly Link[]): boolean =>
    shape.length === names.size && shape.every((link) => names.has(String(link)));
  if (links.length > 0 && isExactly(oneWay(from, to))) return { from, to, isSymmetric: false };
  return links.length > 0 && isExactly(between([from, to])) ? { from, to, isSymmetric: true } : null;
}
