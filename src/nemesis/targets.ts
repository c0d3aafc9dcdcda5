/**
 * Selects the targets of a fault: one node, the largest minority, the smallest majority, all nodes, the primary, or a
 * node with a given role.
 */
import type { NodeId } from '../core/ids.ts';
import { isLeading, splitByGroup } from '../core/inspection.ts';
import type { FaultKind } from '../environments/faults.ts';
import { affectedNodes } from '../environments/faults.ts';
import type { NamedTarget, NemesisVariant, NemesisView, PlannedFault } from './nemesis.ts';

export type TargetName = 'one' | 'minority' | 'majority' | 'all' | 'primary';

/** For each kind of target, the number of nodes to select in a cluster of `count` nodes. */
const sizes: { readonly [name in TargetName]: (count: number) => number } = {
  one: () => 1,
  primary: () => 1,
  minority: (count) => Math.floor((count - 1) / 2),
  majority: (count) => Math.floor(count / 2) + 1,
  all: (count) => count,
};

/** Returns the smallest cluster size for which `name` selects at least one node. */
export const minClusterSize = (name: TargetName): number => (name === 'minority' ? 3 : 1);

/**
 * Selects random nodes from `available` and returns them in cluster order. Returns null if too few are available,
 * because a smaller fault under the same name would make the coverage report wrong. Avoids the nodes in a claim's
 * `neverDown` assumption if there are enough other nodes.
 */
export function choose(name: TargetName, view: NemesisView, available: readonly NodeId[]): readonly NodeId[] | null {
  if (name === 'primary') {
    const node = anyPrimary(view) ?? (available.length === 0 ? null : view.random.pick(available));
    return node !== null && available.includes(node) ? [node] : null;
  }
  const size = sizes[name](view.nodes.length);
  if (size === 0 || size > available.length) return null;
  const preferred = available.filter((node) => mayGoDown(node, view));
  const chosen = new Set(view.random.shuffle(size <= preferred.length ? preferred : available).slice(0, size));
  return view.nodes.filter((node) => chosen.has(node));
}

export const mayGoDown = (node: NodeId, { assumes }: NemesisView): boolean =>
  assumes.neverDown?.includes(node) !== true;

type Inspected = Pick<NemesisView, 'nodes' | 'inspections' | 'group'>;

/**
 * Returns the self-declared leader with the highest term, or null if there is none. In a cluster with replication
 * groups, only the group that the view names is considered.
 */
export function primary(view: Inspected): NodeId | null {
  if (view.group !== undefined) return groupPrimaries(view).get(view.group) ?? null;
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

/** Returns the primary of each replication group that has one. */
export function groupPrimaries({ nodes, inspections: all }: Inspected): ReadonlyMap<string, NodeId> {
  const primaries = new Map<string, NodeId>();
  for (const [group, inspections] of splitByGroup(all)) {
    const node = primary({ nodes, inspections });
    if (node !== null) primaries.set(group, node);
  }
  return primaries;
}

/** Like `primary`, but picks a random group if the view names none. */
export function anyPrimary(view: NemesisView): NodeId | null {
  const primaries = view.group === undefined ? [...groupPrimaries(view).values()] : [];
  return primaries.length === 0 ? primary(view) : view.random.pick(primaries);
}

/**
 * Selects a random node with the given role, considering only the highest term in which that role is reported. Returns
 * null if no such node is available.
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

/**
 * Returns a nemesis variant that chooses the nodes of `target` and calls `plan` with them. Nodes with an active fault
 * of a `conflicting` kind are not chosen.
 */
export const targetVariant = (
  target: NamedTarget,
  conflicting: readonly FaultKind[],
  plan: (nodes: readonly NodeId[], view: NemesisView) => PlannedFault | null,
): NemesisVariant => ({
  name: target.name,
  summary: target.summary,
  minimumNodes: 1,
  byNameOnly: true,
  plan(view) {
    const nodes = target.choose(view, untouchedBy(conflicting, view));
    return nodes && plan(nodes, view);
  },
});

/** Returns the nodes that no active fault of these kinds affects. */
export function untouchedBy(kinds: readonly FaultKind[], view: NemesisView): readonly NodeId[] {
  const affected = new Set<NodeId>();
  for (const { fault } of view.active) {
    if (kinds.includes(fault.kind)) for (const node of affectedNodes(fault)) affected.add(node);
  }
  return view.nodes.filter((node) => !affected.has(node));
}

/**
 * Returns a random node. If an active fault affects fewer than half of the nodes, picks one of those nodes half of the
 * time, to find bugs that need two faults on the same node.
 */
export function anyNode(view: NemesisView): NodeId {
  const { nodes, active, random } = view;
  const few = active.filter((fault) => fault.nodes.length * 2 < nodes.length).flatMap((fault) => fault.nodes);
  return random.pick(few.length > 0 && random.chance(0.5) ? few : nodes);
}

/** Whether the smaller set is a nonempty minority of the `count` nodes and a subset of the larger one. */
export function overlap(one: readonly NodeId[], other: readonly NodeId[], count: number): boolean {
  const [few, more] = one.length < other.length ? [one, other] : [other, one];
  return few.length > 0 && few.length * 2 < count && few.every((node) => more.includes(node));
}

/**
 * Lists the nodes and marks the primaries: `n3 (primary) n4`, or `n3 (primary of shard2) n4`. The primary of a group is
 * marked only if the group has a node in `affected`.
 */
export function describeNodes(nodes: readonly NodeId[], view: Inspected, affected: readonly NodeId[] = nodes): string {
  const primaries = groupPrimaries(view);
  if (primaries.size === 0) {
    const leader = primary(view);
    return nodes.map((node) => (node === leader ? `${node} (primary)` : node)).join(' ');
  }
  const groups = new Set(affected.flatMap((node) => view.inspections.get(node)?.groups ?? []).map(({ name }) => name));
  const describeNode = (node: NodeId): string => {
    const led = [...groups].filter((group) => primaries.get(group) === node);
    // target-label.ts parses this label, so replace its delimiters in group names.
    const names = led.length > 2 ? `${led.length} groups` : led.join(' and ').replaceAll(/[()|\p{C}]/gu, '_');
    return led.length === 0 ? node : `${node} (primary of ${names})`;
  };
  return nodes.map(describeNode).join(' ');
}

/**
 * The name of `describeNodes` in version 0.1.0.
 * @public
 * @alias
 */
export const describe: typeof describeNodes = describeNodes;
