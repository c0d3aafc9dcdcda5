import type { NodeId } from './ids.ts';
import type { Json } from './json.ts';

/**
 * A node's view of its own role. If several nodes consider themselves the leader, the one with the highest term is the
 * primary.
 */
export interface Inspection {
  /** The system's own name for the role, such as `leader` or `tail`. */
  readonly role: string;
  readonly term?: number;
  /** Whether the node considers itself the primary. Default: true if its role is `leader`. */
  readonly leads?: boolean;
  /**
   * False until the configuration for the node's current term has taken effect. Until then, the term counts as having
   * no leader.
   */
  readonly active?: boolean;
  /**
   * The replication groups that the node belongs to, such as shards. Each group has its own leader and terms, so the
   * node's own `term` field is absent. Empty for a node outside all groups, such as a router. Default: the whole
   * cluster is one group.
   */
  readonly groups?: readonly GroupStatus[];
  /** Set if harness answered in place of a node that gets only faults. The node's real role is unknown. */
  readonly unasked?: boolean;
  /** See `NodeStatus.id`. */
  readonly memberId?: string;
  /** Whether the node never writes to its disk. Disk faults skip such a node, because they could not take effect. */
  readonly diskless?: boolean;
  /** Set by the simulation if other nodes have been writing to their disks while this one has not. */
  readonly idleDisk?: boolean;
  /** Counters since the node last started. They never decrease within an incarnation. */
  readonly counters?: { readonly [name: string]: number };
  readonly [more: string]: Json | undefined;
}

/** A system's own words, for reports: `{ leader: 'primary', follower: 'backup', term: 'view' }`. Default: Raft's. */
export interface Vocabulary {
  readonly leader?: string;
  readonly follower?: string;
  readonly term?: string;
}

/** A node's view of its role in one replication group. */
export type GroupStatus = {
  readonly name: string;
  readonly leads: boolean;
  readonly term?: number;
  /** Whether the group has no leader because several of its nodes accept writes. Only the harness sets this field. */
  readonly leaderless?: true;
};

/**
 * Records that a node took a role at the time `at`, in nanoseconds. A leading node always has the role `leader` here,
 * whatever the system calls it.
 */
export interface RoleChange {
  readonly at: number;
  readonly node: NodeId;
  readonly role: string;
}

/** A node of a ring, and its view of its successor. */
export interface RingNode {
  readonly node: NodeId;
  /** The position on the ring, from 0 to 1. */
  readonly position: number;
  readonly successor: NodeId | null;
}

export const isLeading = ({ role, leads }: Inspection): boolean => leads ?? role === 'leader';

/** Whether the node belongs to a system that has leaders, even if there is none at the moment. */
export const hasLeadership = ({ role, term, leads }: Inspection): boolean =>
  term !== undefined || leads !== undefined || role === 'leader' || role === 'follower';

/**
 * Returns a node's overall role, given its status in each of its groups: `node` if all the groups are leaderless,
 * `leader` if the node leads any group, and `follower` otherwise.
 */
export const roleInGroups = (groups: readonly Omit<GroupStatus, 'name'>[]): string =>
  groups.every(({ leaderless }) => leaderless) ? 'node' : groups.some(({ leads }) => leads) ? 'leader' : 'follower';

/**
 * Returns a copy of the inspection in which the node is neither leader nor follower in the `leaderless` groups. If the
 * store has no groups, undefined in `leaderless` stands for the whole cluster.
 */
export function withoutLeaders(inspection: Inspection, leaderless: ReadonlySet<string | undefined>): Inspection {
  if (leaderless.size === 0) return inspection;
  if (inspection.groups === undefined) return leaderless.has(undefined) ? { ...inspection, role: 'node' } : inspection;
  const groups = inspection.groups.map((group) =>
    leaderless.has(group.name) ? { name: group.name, leads: false, leaderless: true as const } : group,
  );
  return { ...inspection, role: roleInGroups(groups), groups };
}

/**
 * Finds the groups in which several nodes claim to lead and no node reports a term. Maps the name of each such group to
 * its leaders, sorted by name. The key undefined stands for the nodes that report no groups.
 */
export function findRivalLeaders(all: ReadonlyMap<NodeId, Inspection>): ReadonlyMap<string | undefined, NodeId[]> {
  const ungrouped = [...all].filter(([, { groups }]) => groups === undefined);
  const rivals = new Map<string | undefined, NodeId[]>();
  for (const [group, [...members]] of [[undefined, ungrouped] as const, ...splitByGroup(all)]) {
    const leaders = members.flatMap(([node, one]) => (isLeading(one) ? [node] : []));
    if (leaders.length > 1 && members.every(([, { term }]) => term === undefined))
      rivals.set(group, leaders.toSorted(compareGroups));
  }
  return rivals;
}

/**
 * Splits inspections by replication group, so that each group looks like a cluster of its own. The result is sorted by
 * group name, and is empty if the system has no groups.
 */
export function splitByGroup(
  inspections: ReadonlyMap<NodeId, Inspection>,
): ReadonlyMap<string, ReadonlyMap<NodeId, Inspection>> {
  const groups = new Map<string, Map<NodeId, Inspection>>();
  for (const [node, inspection] of inspections) {
    for (const { name, ...status } of inspection.groups ?? []) {
      const members = groups.get(name) ?? new Map<NodeId, Inspection>();
      groups.set(name, members.set(node, { role: roleInGroups([status]), ...status }));
    }
  }
  return groups.size < 2 ? groups : new Map([...groups].toSorted(([one], [other]) => compareGroups(one, other)));
}

/** Orders group names so that `shard2` precedes `shard10`. */
export function compareGroups(one: string, other: string): number {
  const left = padNumbers(one);
  const right = padNumbers(other);
  return Number(left > right) - Number(left < right);
}

const padNumbers = (name: string): string => name.replaceAll(/\d+/g, (digits) => digits.padStart(16, '0'));
