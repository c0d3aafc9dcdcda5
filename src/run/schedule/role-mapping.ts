/**
 * Renames the nodes of scheduled faults, so that each fault hits the same roles as in the run that it came from. If a
 * fault cut off the leader n3 and the leader is now n1, then n1 and n3 swap names for this fault and the following ones.
 *
 * A swap is skipped if it would change an active fault. Overlapping faults therefore keep their relation to each other,
 * and together never take down more nodes than they did originally.
 */
import { readGroupPrimaries, replaceNodes, withoutRoles } from '../../nemesis/target-label.ts';
import type { NodeId } from '../../core/ids.ts';
import { type Fault, affectedNodes, renameFault } from '../../environments/faults.ts';
import type { NemesisView, PlannedFault } from '../../nemesis/nemesis.ts';
import { describeNodes, groupPrimaries, primary } from '../../nemesis/targets.ts';

export interface RecordedFault extends PlannedFault {
  /** A variant that targets a role has the name of that role, such as `tail`. */
  readonly variant: string;
  /** The leader when the fault was injected in the original run, if there was one. */
  readonly primary?: NodeId | undefined;
}

type View = Pick<NemesisView, 'nodes' | 'inspections' | 'active'>;
type Rename = (node: NodeId) => NodeId;

export class RoleMapping {
  /** Maps the nodes of the schedule to the nodes of this run. Always a permutation. */
  #names: ReadonlyMap<NodeId, NodeId> = new Map();

  /** Returns the fault to inject in place of `recorded`. Faults must be passed in the order in which they start. */
  apply(recorded: RecordedFault, view: View): PlannedFault {
    if (groupPrimaries(view).size > 0) return this.#applyToGroups(recorded, view);
    const holders = view.nodes.filter((node) => view.inspections.get(node)?.role === recorded.variant);
    const leader = primary(view);
    const [target, ...others] = recorded.nodes;
    if (holders.length > 0 && target !== undefined && others.length === 0) this.#align(target, holders, view);
    else if (recorded.primary !== undefined && leader !== null) this.#align(recorded.primary, [leader], view);
    const rename: Rename = (node) => this.#rename(node);
    const nodes = recorded.nodes.map(rename);
    const hasRole = nodes.every((node) => holders.includes(node));
    const bare = withoutRoles(
      recorded.targets,
      (role) => role === 'primary' || (role === recorded.variant && !hasRole),
    );
    const targets = replaceNodes(bare, (node) => (rename(node) === leader ? `${leader} (primary)` : rename(node)));
    return { fault: renameFault(recorded.fault, rename) ?? recorded.fault, targets, nodes };
  }

  /** Swaps each recorded primary with the current primary of its group. */
  #applyToGroups(recorded: RecordedFault, view: View): PlannedFault {
    const primaries = groupPrimaries(view);
    for (const [group, node] of readGroupPrimaries(recorded.targets)) {
      const leader = primaries.get(group);
      if (leader !== undefined) this.#align(node, [leader], view);
    }
    const rename: Rename = (node) => this.#rename(node);
    const nodes = recorded.nodes.map(rename);
    const bare = withoutRoles(recorded.targets, (role) => role.startsWith('primary'));
    const targets = replaceNodes(bare, (node) => describeNodes([rename(node)], view, nodes));
    return { fault: renameFault(recorded.fault, rename) ?? recorded.fault, targets, nodes };
  }

  #rename(node: NodeId): NodeId {
    return this.#names.get(node) ?? node;
  }

  /** Maps `node` to one of `wanted`, unless that would change an active fault. */
  #align(node: NodeId, wanted: readonly NodeId[], { nodes, active }: View): void {
    const current = this.#rename(node);
    // A schedule may come from a larger cluster, whose leader does not exist here.
    if (wanted.includes(current) || !nodes.includes(current)) return;
    const swap = wanted
      .map((other) => swapping(current, other))
      .find((one) => active.every(({ fault }) => targetsOf(renameFault(fault, one) ?? fault) === targetsOf(fault)));
    if (swap !== undefined) this.#names = new Map(nodes.map((name) => [name, swap(this.#rename(name))]));
  }
}

const swapping =
  (one: NodeId, other: NodeId): Rename =>
  (node) =>
    node === one ? other : node === other ? one : node;

/** Returns the links or nodes of a fault as text that does not depend on their order. */
function targetsOf(fault: Fault): string {
  const links = fault.kind === 'partition' ? fault.cut : fault.kind === 'packets' ? fault.links : null;
  const targets: readonly string[] = links?.map((link) => link.join('>')) ?? affectedNodes(fault);
  return targets.toSorted().join(' ');
}
