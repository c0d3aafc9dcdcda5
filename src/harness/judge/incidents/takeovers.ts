/** Changes of the leader that belong to an incident, and leaders that went on serving after they were replaced. */
import type { Operation } from 'knossos-ts';
import type { Deposed, RoleChange, Stretch } from '../../../report/incident.ts';

/** The roles of a service while nobody knows them. It may come back as the leader that it was. */
const unknown: ReadonlySet<string> = new Set(['', 'up']);

/**
 * The node that served one of these operations as a leader, although another one had taken over before it was called.
 * `roles`: by time.
 */
export function deposedIn(served: readonly Operation[], roles: readonly RoleChange[]): Deposed | undefined {
  /** By node: the beginning of its time as a leader, and whether it says so at the moment. */
  const tenures = new Map<string, { readonly since: RoleChange; readonly leads: boolean }>();
  let latest: RoleChange | undefined;
  let next = 0;
  /** An inspection may see the role only after the node has served in it. */
  const willLead = (node: string): boolean => roles.slice(next).find((change) => change.node === node)?.leads === true;
  const take = (change: RoleChange): void => {
    const since = tenures.get(change.node)?.since;
    if (change.leads) {
      const isNew = since === undefined || since.term !== change.term;
      // Inspections may find the old leader after the new one.
      if (isNew && (change.term ?? 0) >= (latest?.term ?? 0)) latest = change;
      tenures.set(change.node, { since: isNew ? change : since, leads: true });
    } else if (since !== undefined && unknown.has(change.role)) tenures.set(change.node, { since, leads: false });
    else tenures.delete(change.node);
  };
  for (const { node, invokedAt } of served.toSorted((one, other) => one.invokedAt - other.invokedAt)) {
    for (; (roles[next]?.at ?? Infinity) <= invokedAt; next++) take(roles[next] as RoleChange);
    if (node === undefined || latest === undefined || latest.node === node) continue;
    const own = tenures.get(node);
    const leads = own !== undefined && (own.leads || (own.since.term === null && willLead(node)));
    if (leads && tenures.get(latest.node)?.leads === true) return { node, successor: latest.node, since: latest.at };
  }
  return undefined;
}

/** A new leader is noticed at the next inspection, in nanoseconds. */
const noticedWithin = 1e9;

/** Whether a node began to lead in this time after another one had led. */
export function hasTakeover({ from, to }: Stretch, roles: readonly RoleChange[]): boolean {
  const leaders = roles.filter(({ leads }) => leads);
  return leaders.some(
    ({ at, node }, place) => at >= from && at <= to + noticedWithin && (leaders[place - 1]?.node ?? node) !== node,
  );
}
