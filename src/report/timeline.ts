/**
 * The timeline of a run's nodes. It has two parts: the changes of each node's role, which include its downtime, and the
 * periods in which a fault kept a node down, paused or cut off. Every sentence, table and picture takes the state of a
 * node from here.
 */
import type { RoleChange } from './incident.ts';

/**
 * A period in which a fault kept one node down, paused or cut off. It can be much shorter than the fault: a graceful
 * stop takes time, and Kubernetes restarts a killed container by itself. Times are in nanoseconds.
 */
export interface Disruption {
  readonly node: string;
  /** A node is `cut off` if a partition separates it from the largest group of nodes. */
  readonly state: 'down' | 'paused' | 'cut off';
  readonly from: number;
  /** Null if the period lasted until the end of the run. */
  readonly to: number | null;
  /** The id of the fault. */
  readonly fault: number;
}

export interface Timeline {
  /**
   * The role changes of all nodes, sorted by time. The role is empty while the node is down, and `up` while it is
   * unknown.
   */
  readonly roles: readonly RoleChange[];
  /** Sorted by fault. */
  readonly disruptions: readonly Disruption[];
}

export const covers = ({ from, to }: Pick<Disruption, 'from' | 'to'>, at: number): boolean =>
  from <= at && at < (to ?? Infinity);

/** Returns a role change to a placeholder, such as `up`. The node stays a member of its groups. */
export const withoutRole = (at: number, node: string, role: string, last?: RoleChange): RoleChange => ({
  at,
  node,
  role,
  term: null,
  leads: false,
  ...(last?.groups && { groups: last.groups.map(({ name }) => ({ name, leads: false })) }),
});

/** Returns the roles to draw. A paused node cannot report its role, so it has the role `paused` until it resumes. */
export function visibleRoles({ roles = [], disruptions = [] }: Partial<Timeline>): readonly RoleChange[] {
  const pauses = disruptions.filter(({ state }) => state === 'paused');
  const edges = pauses.flatMap(({ node, from, to }) => [
    { node, at: from, pauses: 1 },
    ...(to === null ? [] : [{ node, at: to, pauses: -1 }]),
  ]);
  const nodes = new Map<string, { pauses: number; last?: RoleChange; shown?: RoleChange }>();
  return [...roles, ...edges]
    .toSorted((one, other) => one.at - other.at)
    .flatMap((event) => {
      const { at, node } = event;
      const state = nodes.get(node) ?? { pauses: 0 };
      nodes.set(node, state);
      if ('pauses' in event) state.pauses += event.pauses;
      else state.last = event;
      const { last = withoutRole(at, node, 'up'), shown } = state;
      const next = state.pauses > 0 && last.role !== '' ? withoutRole(at, node, 'paused', last) : { ...last, at };
      state.shown = next;
      return next.role === shown?.role && (next.role === '' || next.role === 'paused') ? [] : next;
    });
}

/**
 * Returns a function that gives the time at which a fault stopped affecting its last node, or undefined if that is
 * unknown.
 */
export function releaseTimes(disruptions: readonly Disruption[]): (fault: number) => number | undefined {
  const times = new Map<number, number>();
  for (const { fault, to } of disruptions) times.set(fault, Math.max(times.get(fault) ?? 0, to ?? Infinity));
  return (fault) => (times.get(fault) === Infinity ? undefined : times.get(fault));
}
