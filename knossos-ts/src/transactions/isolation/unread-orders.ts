import { isAcyclic, type Rules, type Selection } from './topological-pass.ts';
import type { LevelVerdict } from './levels.ts';
import type { VersionGraph } from './version-graph.ts';

const mostTries = 1_000;

/**
 * Whether some order of the unread appends is acyclic. Snapshot isolation depends on this order although no read
 * reveals it, so the possible orders among the suspects are enumerated.
 */
export function hasUnreadOrder(graph: VersionGraph, rules: Rules, within: Selection): LevelVerdict {
  const groups = graph.versions.groups
    .map((members) => members.filter((member) => within.isInside[member] === 1))
    .filter((members) => members.length > 1);
  if (groups.length === 0) return true;
  let tries = 0;
  try {
    for (const orders of choices(groups)) {
      if (++tries > mostTries) return 'unknown';
      graph.extra = edgesOf(orders);
      if (isAcyclic(graph, rules, within)) return true;
    }
    return false;
  } finally {
    graph.extra = undefined;
  }
}

function* choices(groups: readonly (readonly number[])[]): Generator<readonly (readonly number[])[]> {
  const [first, ...others] = groups;
  if (first === undefined) yield [];
  else for (const order of permutations(first)) for (const rest of choices(others)) yield [order, ...rest];
}

function* permutations(members: readonly number[]): Generator<readonly number[]> {
  if (members.length < 2) yield members;
  else
    for (const first of members)
      for (const rest of permutations(members.filter((one) => one !== first))) yield [first, ...rest];
}

function edgesOf(orders: readonly (readonly number[])[]): ReadonlyMap<number, readonly number[]> {
  const edges = new Map<number, number[]>();
  for (const order of orders)
    for (const [place, one] of order.slice(0, -1).entries())
      edges.set(one, [...(edges.get(one) ?? []), order[place + 1]!]);
  return edges;
}
