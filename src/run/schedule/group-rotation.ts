/** Spreads the faults of one nemesis over the replication groups. Random targets would often miss a group. */
import type { NodeId } from '../../core/ids.ts';
import { splitByGroup } from '../../core/inspection.ts';
import type { NemesisVariant, NemesisView, PlannedFault } from '../../nemesis/nemesis.ts';
import { primary } from '../../nemesis/targets.ts';

/** A group's name, or undefined for the nodes outside all groups, such as routers. */
type Turn = string | undefined;

/**
 * The number of attempts to plan a fault, per node. With this many, the chance that random choices never hit a given
 * node is below one in 20,000.
 */
const attemptsPerNode = 10;

export class GroupRotation {
  /**
   * The groups that have had a turn, least recent first. Faults on primaries rotate separately, so that every group
   * fails over.
   */
  readonly #turns = { primary: new Set<Turn>(), other: new Set<Turn>() };

  /** Plans a fault for the group that has waited longest. Skips groups that the variant cannot target now. */
  next(
    { targetsPrimary = false }: Pick<NemesisVariant, 'targetsPrimary'>,
    view: NemesisView,
    plan: (view: NemesisView) => PlannedFault | null,
  ): PlannedFault | null {
    const groups = splitByGroup(view.inspections);
    if (groups.size === 0) return plan(view);
    const past = this.#turns[targetsPrimary ? 'primary' : 'other'];
    const fresh = [...view.random.shuffle([...groups.keys()]), undefined].filter((turn) => !past.has(turn));
    for (const group of [...fresh, ...past]) {
      if (targetsPrimary && (group === undefined || primary({ ...view, group }) === null)) continue;
      const isMember = (node: NodeId): boolean =>
        group === undefined
          ? (view.inspections.get(node)?.groups ?? []).length === 0
          : groups.get(group)?.has(node) === true;
      if (!view.nodes.some(isMember)) continue;
      for (let attempt = 0; attempt < attemptsPerNode * view.nodes.length; attempt++) {
        const planned = plan({ ...view, group });
        if (planned?.nodes.some(isMember) !== true) continue;
        past.delete(group);
        past.add(group);
        return planned;
      }
    }
    return plan(view);
  }
}
