/** Reconstructs from a history which node was in which replication group, and which groups the faults reached. */
import type { Operation } from 'knossos-ts';
import { groupBy } from '../../core/group-by.ts';
import { type GroupStatus, compareGroups, roleInGroups } from '../../core/inspection.ts';
import type { RoleChange } from '../../report/incident.ts';
import type { GroupReport } from '../../report/run-report.ts';
import { type MarkEvent, mainPhaseStart } from '../history/marks.ts';
import type { LoggedFault } from './fault-log.ts';
import { valueId } from './value-id.ts';

interface Change {
  readonly at: number;
  readonly node: string;
  readonly groups: readonly GroupStatus[];
}

export class GroupHistory {
  readonly #marks: readonly MarkEvent[];
  readonly #changes: readonly Change[];

  constructor(marks: readonly MarkEvent[]) {
    this.#marks = marks;
    this.#changes = marks.flatMap(({ at, mark }) =>
      mark.mark === 'groups' ? [{ at, node: mark.node, groups: mark.groups }] : [],
    );
  }

  /**
   * Returns the groups that the node had last reported by time `at`. Empty reports are ignored, because a starting node
   * may name no group for a while.
   */
  groupsOf(node: string, at: number): readonly string[] {
    const last = this.#changes.findLast((one) => one.node === node && one.at <= at && one.groups.length > 0);
    return last?.groups.map(({ name }) => name) ?? [];
  }

  /** Returns the group of the nodes that acknowledged these operations, if there is exactly one. */
  groupServing(operations: readonly Operation[]): string | undefined {
    const served = operations.filter(({ type }) => type === 'ok');
    const [group, ...others] = new Set(
      served.flatMap(({ node = '', completedAt }) => this.groupsOf(node, completedAt)),
    );
    return others.length === 0 ? group : undefined;
  }

  /** Counts the operations that each group acknowledged. */
  countByGroup(operations: readonly Operation[]): readonly { readonly group: string; readonly count: number }[] {
    const groups = operations.flatMap((operation) => this.groupServing([operation]) ?? []);
    return [...new Set(groups)]
      .toSorted(compareGroups)
      .map((group) => ({ group, count: groups.filter((one) => one === group).length }));
  }

  /**
   * Divides the calls among the replication groups that serve their keys. Keys without a successful call are left out,
   * because a failed call may have reached the wrong group. The result is empty in two cases:
   * - Fewer than two groups served calls.
   * - A served key cannot be attributed to exactly one group, as happens behind a router.
   */
  divide(operations: readonly Operation[]): ReadonlyMap<string, readonly Operation[]> {
    if (new Set(this.#changes.flatMap(({ groups }) => groups.map(({ name }) => name))).size < 2) return new Map();
    const owners = new Map<Operation, string>();
    for (const own of groupBy(operations, ({ key }) => valueId(key)).values()) {
      const group = this.groupServing(own);
      if (group !== undefined) for (const one of own) owners.set(one, group);
      else if (own.some(({ type }) => type === 'ok')) return new Map();
    }
    const parts = [...groupBy(operations, (one) => owners.get(one))].flatMap(([group, own]) =>
      group === undefined ? [] : [[group, own] as const],
    );
    return new Map(parts.length < 2 ? [] : parts.toSorted(([one], [other]) => compareGroups(one, other)));
  }

  /** Returns the groups of the nodes that a fault hit. Undefined if it hit a node without a group, such as a router. */
  groupsHit({ begin, begunAt }: LoggedFault): readonly string[] | undefined {
    const groups = begin.nodes.map((node) => this.groupsOf(node, begunAt));
    return groups.some(({ length }) => length === 0) ? undefined : [...new Set(groups.flat())].toSorted(compareGroups);
  }

  /** Drops the faults that affected only other groups. */
  faultsAround(group: string | undefined, faults: readonly LoggedFault[]): readonly LoggedFault[] {
    return group === undefined ? faults : faults.filter((fault) => this.groupsHit(fault)?.includes(group) ?? true);
  }

  /**
   * Merges the per-group roles from the history with the role changes from the node logs, which show when a node was
   * down.
   */
  withGroups(logged: readonly RoleChange[]): readonly RoleChange[] {
    const grouped = new Set(this.#changes.flatMap(({ node, groups }) => (groups.length > 0 ? [node] : [])));
    if (grouped.size === 0) return logged;
    const reported = new Map<string, RoleChange>();
    const silent = new Set<string>();
    const changes = [...logged, ...this.#changes.filter(({ node }) => grouped.has(node)).map(toRoleChange)];
    return changes
      .toSorted((one, other) => one.at - other.at)
      .flatMap((change): RoleChange[] => {
        const { at, node, role, groups } = change;
        if (!grouped.has(node)) return [change];
        if (role === '' || role === 'up') {
          silent.add(node);
          return [{ ...change, groups: this.groupsOf(node, at).map((name) => ({ name, leads: false })) }];
        }
        const wasSilent = silent.delete(node);
        if (groups !== undefined) reported.set(node, change);
        // Reuse the node's last reported entry. The history gets no new entry if a node restarts in the same role.
        const last = reported.get(node);
        return last === change || (wasSilent && last?.role === role) ? [{ ...last, at }] : [];
      });
  }

  /** Describes the groups that existed after setup. */
  report(nodes: readonly string[], faults: readonly LoggedFault[]): readonly GroupReport[] {
    const start = mainPhaseStart(this.#marks) ?? Infinity;
    const memberships = nodes.flatMap((node) => {
      const later = this.#changes.filter((one) => one.node === node && one.at > start).flatMap(({ groups }) => groups);
      return [...new Set([...this.groupsOf(node, start), ...later.map(({ name }) => name)])].map((name) => ({
        node,
        name,
      }));
    });
    return [...new Set(memberships.map(({ name }) => name))].toSorted(compareGroups).map((name) => ({
      name,
      nodes: memberships.flatMap((one) => (one.name === name ? [one.node] : [])),
      faults: faults
        .filter(
          ({ proof, begin, begunAt }) =>
            proof.held && begin.nodes.some((node) => this.groupsOf(node, begunAt).includes(name)),
        )
        .map(({ begin }) => begin.id),
      leaderChanges: this.#marks.filter(({ mark }) => mark.mark === 'leader' && mark.group === name).slice(1).length,
    }));
  }
}

function toRoleChange({ at, node, groups }: Change): RoleChange {
  const leads = groups.some((group) => group.leads);
  const role = roleInGroups(groups);
  return { at, node, role, term: groups.length === 1 ? (groups[0]?.term ?? null) : null, leads, groups };
}
