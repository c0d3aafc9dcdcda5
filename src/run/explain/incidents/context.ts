/**
 * Finds the context of a failure: faults that were active or had just ended, and deposed leaders that kept serving.
 * None of these is known to be a cause.
 */
import type { Operation } from 'knossos-ts';
import { type NodeWarning, warningKinds } from '../../../core/observed/node-warnings.ts';
import { affectedNodes } from '../../../environments/faults.ts';
import type { Incident, Interval, Deposed, RoleChange } from '../../../report/incident.ts';
import { startOf } from '../../../report/outages.ts';
import { type LoggedFault, isActiveIn } from '../../facts/fault-log.ts';
import { unknownRoles } from '../../facts/timeline.ts';

/**
 * How far to look back for a fault that has already ended, in nanoseconds. The distances are tried in this order. A
 * fault's effects can outlast it: elections and data transfers take time, and some stores replace or demote a primary
 * only seconds later.
 */
const lookbacks = [0, 2e9, 10e9] as const;

/** Extends a window back to the start of every fault that is active when the window starts. */
export function withActiveFaults(window: Interval, faults: readonly LoggedFault[]): Interval {
  const since = faults.filter((fault) => isActiveIn(fault, { from: window.from, to: window.from }));
  return { from: Math.min(window.from, ...since.map(({ begunAt }) => begunAt)), to: window.to };
}

/**
 * Returns the faults that were active in the window or, if there are none, those that had just ended. Faults on the
 * failed nodes come before others, and later faults before earlier ones.
 */
export function findNearbyFaults(
  window: Interval,
  nodes: readonly string[],
  faults: readonly LoggedFault[],
): readonly LoggedFault[] {
  const near =
    lookbacks
      .map((after) => faults.filter((fault) => isActiveIn(fault, { from: window.from - after, to: window.to })))
      .find((found) => found.length > 0) ?? [];
  const rank = (fault: LoggedFault): number => Number(affectsAny(nodes, fault));
  return near.toSorted((one, other) => rank(other) - rank(one) || other.begunAt - one.begunAt);
}

/**
 * Returns the faults at the start of a stall, whose window starts with the last success. These are the first that exist
 * of: the faults that were active by the onset, those that started just after it, and those that had just ended. A fault
 * that ended earlier is left out, because the cluster kept serving after it.
 */
export function findStallFaults(
  { window, onset, nodes }: Pick<Incident, 'window' | 'nodes'> & { readonly onset: number },
  faults: readonly LoggedFault[],
): readonly LoggedFault[] {
  const { from } = window;
  const periods = [
    { from, to: onset },
    { from, to: startOf(window) },
    { from: from - lookbacks[1], to: from },
  ];
  const found = periods.map((period) => faults.filter((fault) => isActiveIn(fault, period)));
  return findNearbyFaults(window, nodes, found.find((some) => some.length > 0) ?? []);
}

/** Whether the fault affects any of the nodes. */
export const affectsAny = (nodes: readonly string[], { begin }: LoggedFault): boolean =>
  affectedNodes(begin.fault).some((node) => nodes.includes(node));

/**
 * Finds a node that served one of the operations as leader, although another node had taken over before the operation
 * was invoked. `roles` must be sorted by time.
 */
export function findDeposed(served: readonly Operation[], roles: readonly RoleChange[]): Deposed | undefined {
  /** For each node, when its leadership started and whether it currently reports being the leader. */
  const tenures = new Map<string, { readonly since: RoleChange; readonly leads: boolean }>();
  let latest: RoleChange | undefined;
  let next = 0;
  /** A node may serve as leader before an inspection sees it in that role. */
  const willLead = (node: string): boolean => roles.slice(next).find((change) => change.node === node)?.leads === true;
  const apply = (change: RoleChange): void => {
    const since = tenures.get(change.node)?.since;
    if (change.leads) {
      const isNew = since === undefined || since.term !== change.term;
      // Compare terms, because inspections may report the old leader after the new one.
      if (isNew && (change.term ?? 0) >= (latest?.term ?? 0)) latest = change;
      tenures.set(change.node, { since: isNew ? change : since, leads: true });
    } else if (since !== undefined && unknownRoles.has(change.role)) tenures.set(change.node, { since, leads: false });
    else tenures.delete(change.node);
  };
  for (const { node, invokedAt } of served.toSorted((one, other) => one.invokedAt - other.invokedAt)) {
    for (; (roles[next]?.at ?? Infinity) <= invokedAt; next++) apply(roles[next] as RoleChange);
    if (node === undefined || latest === undefined || latest.node === node) continue;
    const own = tenures.get(node);
    const leads = own !== undefined && (own.leads || (own.since.term === null && willLead(node)));
    if (leads && tenures.get(latest.node)?.leads === true) return { node, successor: latest.node, since: latest.at };
  }
  return undefined;
}

/** How long it may take until an inspection detects a new leader, in nanoseconds. */
export const detectionDelay = 1e9;

/** Whether leadership moved from one node to another during the interval. */
export function hasTakeover({ from, to }: Interval, roles: readonly RoleChange[]): boolean {
  const leaders = roles.filter(({ leads }) => leads);
  return leaders.some(
    ({ at, node }, index) => at >= from && at <= to + detectionDelay && (leaders[index - 1]?.node ?? node) !== node,
  );
}

export const warningAdvice: { readonly [kind in NodeWarning['kind']]: string } = {
  'multiple-leaders':
    "Leaders of the same term can overwrite each other's writes. Check how votes are stored and counted.",
  'term-regression':
    'A node that forgets its term can vote twice or follow a deposed leader. Check that the term and the vote are durable.',
  'double-vote': 'Check that a vote is durable, and is cleared only in a new term.',
  'minority-election': 'Check that a candidate counts only the votes of its current term, and each voter once.',
  'lost-entry':
    'Check that a follower truncates its log only at a conflict, and that each change is durable before it replies.',
  'outdated-candidate':
    'Check that a voter compares the last terms first, then the lengths, and that it keeps acknowledged entries.',
  'minority-commit': 'Check how the leader counts acknowledgments, especially late ones.',
  'replaced-commit':
    'Check the commit rule, the comparison of logs in elections, and that acknowledged entries are kept.',
  'early-decision': 'Check how a follower advances its commit index.',
  'outdated-leader': 'Either the log was chosen wrongly, or a node had lost or misreported its entries before.',
  'discarded-commit': 'Either the entry was committed too early, or the node that replaced it should have had it.',
  'conflicting-decision': 'Either decision may be the wrong one.',
  'exit-after-stall': 'If a bug made the node exit, the same race may have caused this failure.',
  'dead-thread': 'The node kept running without the thread.',
};

/**
 * Suggests a warning before time `at` as the cause of a failure: the last one of the most fundamental kind. Ignores
 * warnings about other groups.
 */
export function suggestWarning(
  warnings: readonly NodeWarning[],
  at: number,
  group: string | undefined,
): NodeWarning | undefined {
  const earlier = warnings.filter(
    (one) => one.at <= at + detectionDelay && (group === undefined || one.group === group),
  );
  return warningKinds.flatMap((kind) => earlier.findLast((one) => one.kind === kind) ?? [])[0];
}
