/** Who led, for stores whose logs only say when a node went up or down. */
import type { RoleChange } from '../../../report/incident.ts';
import type { MarkEvent } from '../../store/marks.ts';

/** Adds the leaders that regular inspections have seen, unless the logs name leaders themselves. `roles`: by time. */
export function withLeaders(roles: readonly RoleChange[], marks: readonly MarkEvent[]): readonly RoleChange[] {
  if (roles.some(({ leads }) => leads)) return roles;
  const seen = marks.flatMap(({ at, mark }): RoleChange[] =>
    mark.mark === 'leader' ? [{ at, node: mark.node, role: 'leader', term: mark.term, leads: true }] : [],
  );
  const latest = new Map<string, RoleChange>();
  const all: RoleChange[] = [];
  const add = (change: RoleChange): void => {
    latest.set(change.node, change);
    all.push(change);
  };
  for (const change of [...roles, ...seen].toSorted((one, other) => one.at - other.at)) {
    const { at, node, leads } = change;
    // The answer of an inspection may arrive after the node has gone down.
    if (leads && latest.get(node)?.role === '') continue;
    const former = leads ? [...latest.values()].find((one) => one.leads && one.node !== node) : undefined;
    if (former !== undefined) add({ at, node: former.node, role: 'former leader', term: null, leads: false });
    add(change);
  }
  return all;
}
