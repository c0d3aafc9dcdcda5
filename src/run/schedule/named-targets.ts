/** Variants that name their target: a role (`kill:router`), a node (`kill:n1`) or a group (`kill:group=shard1`). */
import { UsageError } from '../../core/errors.ts';
import { type NodeId, nodeNames } from '../../core/ids.ts';
import { splitByGroup } from '../../core/inspection.ts';
import { unknownName } from '../../core/suggest.ts';
import type { Nemesis, NemesisVariant } from '../../nemesis/nemesis.ts';

const groupPrefix = 'group=';
const nodePattern = /^n\d+$/;

/** Whether a variant of the nemesis names an admin function, a node, a group or one of the fixed `roles`. */
export const isNamedTarget = ({ ofTarget, ofAdmin }: Nemesis, name: string, roles: readonly string[]): boolean =>
  ofAdmin !== undefined ||
  (ofTarget !== undefined && (nodePattern.test(name) || name.startsWith(groupPrefix) || roles.includes(name)));

/**
 * Returns the variant that targets a fixed role, which nodes keep for the whole run. It picks a random node with that
 * role.
 */
export function fixedRoleVariant(
  nemesis: Nemesis,
  role: string,
  roleOf: (node: NodeId) => string,
): NemesisVariant | undefined {
  return nemesis.ofTarget?.({
    name: role,
    summary: `One node with the role ${role}.`,
    choose({ random }, available) {
      const candidates = available.filter((node) => roleOf(node) === role);
      return candidates.length === 0 ? null : [random.pick(candidates)];
    },
  });
}

/** Returns the variant for a node or a group, or undefined if `name` is neither. */
export function parseTarget(
  { name: nemesis, ofTarget }: Nemesis,
  name: string,
  nodeCount: number,
): NemesisVariant | undefined {
  if (ofTarget === undefined) return undefined;
  if (nodePattern.test(name)) {
    const node = nodeNames(nodeCount).find((one) => one === name);
    if (node === undefined)
      throw new UsageError(
        `${nemesis}:${name} targets an unknown node. The nodes are: ${nodeNames(nodeCount).join(', ')}.`,
      );
    return ofTarget({
      name,
      summary: `The node ${node}.`,
      choose: (_, available) => (available.includes(node) ? [node] : null),
    });
  }
  if (name !== 'group' && !name.startsWith(groupPrefix)) return undefined;
  const group = name.slice(groupPrefix.length);
  if (group === '') throw new UsageError(`Name the group to target, as in ${nemesis}:${groupPrefix}shard1.`);
  return ofTarget({
    name,
    summary: `All nodes of the group ${group}.`,
    choose({ inspections }, available) {
      const members = splitByGroup(inspections).get(group);
      const nodes = available.filter((node) => members?.has(node) === true);
      return nodes.length === 0 ? null : nodes;
    },
  });
}

/** Throws a UsageError if a variant targets a group that the running cluster does not have. */
export function checkGroupTargets(variants: readonly NemesisVariant[], known: readonly string[]): void {
  for (const { name } of variants) {
    const group = name.slice(groupPrefix.length);
    if (!name.startsWith(groupPrefix) || known.includes(group)) continue;
    if (known.length > 0) throw unknownName('group', group, known);
    throw new UsageError(
      `Cannot target the group "${group}", because no node reports a group. Return group from the store's status, or target a role or a node.`,
    );
  }
}
