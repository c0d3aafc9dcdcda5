/**
 * Selects the nodes that a fault hits: one node, the largest minority, the smallest majority, all nodes, the primary,
 * or a node with a certain role.
 */
import type { NodeId } from '../core/ids.ts';
import { isLeading } from '../core/inspection.ts';
import type { FaultKind } from '../environments/faults.ts';
import { affectedNodes } from '../environments/faults.ts';
import type { NemesisView } from './nemesis.ts';

export type TargetName = 'one' | 'minority' | 'majority' | 'all' | 'primary';

/** The number of targets among `count` nodes. */
const sizes: { readonly [name in TargetName]: (count: number) => number } = {
  one: () => 1,
  primary: () => 1,
  minority: (count) => Math.floor((count - 1) / 2),
  majority: (count) => Math.floor(count / 2) + 1,
  all: (count) => count,
};

/** The minimum size of a cluster in which the name selects any node. */
export const minClusterSize = (name: TargetName): number => (name === 'minority' ? 3 : 1);

/**
 * Selects random nodes from `available`, in the order of the cluster. Null if too few are available: a smaller fault
 * under the same name would make the coverage report wrong.
 */
export function choose(name: TargetName, view: NemesisView, available: readonly NodeId[]): readonly NodeId[] | null {
  if (name === 'primary') {
    const node = primary(view) ?? (available.length === 0 ? null : view.random.pick(available));
    return node !== null && available.includes(node) ? [node] : null;
  }
  const size = sizes[name](view.nodes.length);
  if (size === 0 || size > available.length) return null;
  const chosen = new Set(view.random.shuffle(available).slice(0, size));
  return view.nodes.filter((node) => chosen.has(node));
}

/** The node with the highest term among those that claim to lead, or null if none does. */
export function primary(view: NemesisView): NodeId | null {
  let highest: NodeId | null = null;
  let term = -Infinity;
  for (const node of view.nodes) {
    const inspection = view.inspections.get(node);
    if (inspection === undefined || !isLeading(inspection) || (inspection.term ?? 0) <= term) continue;
    highest = node;
    term = inspection.term ?? 0;
  }
  return highest;
}

/**
 * A random node among those that report the role in the highest term that any of them knows. Null if no node reports
 * it, or none of them is available.
 */
export function chooseByRole(role: string, view: NemesisView, available: readonly NodeId[]): readonly NodeId[] | null {
  const candidates = view.nodes.flatMap((node) => {
    const inspection = view.inspections.get(node);
    return inspection?.role === role ? [{ node, term: inspection.term ?? 0 }] : [];
  });
  const latest = Math.max(...candidates.map(({ term }) => term));
  const free = candidates.filter(({ node, term }) => term === latest && available.includes(node));
  return free.length === 0 ? null : [view.random.pick(free).node];
}

/** The nodes that are not affected by an active fault of these kinds. */
export function untouchedBy(kinds: readonly FaultKind[], view: NemesisView): readonly NodeId[] {
  const affected = new Set<NodeId>();
  for (const { fault } of view.active) {
    if (kinds.includes(fault.kind)) for (const node of affectedNodes(fault)) affected.add(node);
  }
  return view.nodes.filter((node) => !affected.has(node));
}

/**
 * A random node. If active faults affect fewer than half of the nodes, it is one of the affected nodes half of the
 * time, to find bugs that need two faults on the same node.
 */
export function anyNode(view: NemesisView): NodeId {
  const { nodes, active, random } = view;
  const few = active.filter((fault) => fault.nodes.length * 2 < nodes.length).flatMap((fault) => fault.nodes);
  return random.pick(few.length > 0 && random.chance(0.5) ? few : nodes);
}

/** Whether one of two faults hits fewer than half of the nodes, and the other one hits all of these, too. */
export function overlap(one: readonly NodeId[], other: readonly NodeId[], count: number): boolean {
  const [few, more] = one.length < other.length ? [one, other] : [other, one];
  return few.length > 0 && few.length * 2 < count && few.every((node) => more.includes(node));
}

/** Lists the nodes and marks the primary: `n3 (primary) n4`. */
export function describeNodes(nodes: readonly NodeId[], view: NemesisView): string {
  const leader = primary(view);
  return nodes.map((node) => (node === leader ? `${node} (primary)` : node)).join(' ');
}

/**
 * The name in version 0.1.0.
 * @public
 * @alias
 */
export const describe: typeof describeNodes = describeNodes;
