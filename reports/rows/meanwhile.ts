/** What was going on when an incident became visible: faults and leaders, in one clause. */
import type { Incident, RoleChange } from '../../src/report/incident.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { faultsOf } from '../incidents.ts';
import { duration, faultName, moment } from '../wording.ts';

/** `partition n3 | n1 n2; n1 is the leader (since 6.50 s), n3 still acts as leader`; null if there was nothing of the kind. */
export function meanwhile(incident: Incident, run: Pick<RunReport, 'faults' | 'roles'>): string | null {
  const { to } = incident.window;
  const faults = faultsOf(incident, run)
    .slice(0, 2)
    .map((fault) => {
      const { endedAt } = fault;
      const isActive = endedAt === null || endedAt > to;
      return isActive ? faultName(fault) : `${faultName(fault)}, ended ${duration(to - endedAt)} earlier`;
    });
  const leaders = leadersAt(to, run.roles ?? []);
  const parts = [...faults, ...(leaders === '' ? [] : [leaders])];
  return parts.length === 0 ? null : parts.join('; ');
}

/** Every node that considers itself the primary, the newest one first. */
function leadersAt(at: number, roles: readonly RoleChange[]): string {
  const last = new Map<string, RoleChange>();
  for (const change of roles) if (change.at <= at) last.set(change.node, change);
  const [newest, ...others] = [...last.values()]
    .filter(({ leads }) => leads)
    .toSorted((one, other) => (other.term ?? 0) - (one.term ?? 0) || other.at - one.at);
  if (newest === undefined) return '';
  const since = newest.at === 0 ? '' : ` (since ${moment(newest.at, 2)})`;
  return [`${newest.node} is the leader${since}`, ...others.map(({ node }) => `${node} still acts as leader`)].join(
    ', ',
  );
}
