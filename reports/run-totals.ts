/** The sentences about the whole run that a summary gives besides its first incident. None is escaped. */
import { formatCount, pluralize } from '../src/core/format.ts';
import { formatElapsed } from '../src/core/time-format.ts';
import type { Incident, Interval } from '../src/report/incident.ts';
import type { FaultReport, RunReport } from '../src/report/run-report.ts';
import { describeFailure, quoteFaults } from './failure-summary.ts';
import { formatGroupCounts } from './groups.ts';
import { getIncidents, incidentTime, withObservedEnds } from './incidents.ts';

/** Counts the lost writes of the run: `at least 684 acknowledged writes in the whole run, 678 of them in this incident`. */
export function describeTotalLoss(run: RunReport): string | undefined {
  const [{ losses, convergence }, incidents] = [run, getIncidents(run)];
  // Older reports have no total. The comparison of the final values finds its own lower bound, which may be higher.
  const listed = losses?.count ?? incidents.reduce((sum, { lostWrites }) => sum + (lostWrites?.count ?? 0), 0);
  const { count, byGroup } =
    (convergence?.lost ?? 0) > listed
      ? { count: convergence?.lost ?? 0, byGroup: convergence?.lostByGroup }
      : { count: listed, byGroup: losses?.byGroup };
  if (count === 0) return undefined;
  const own = run.outcome.exitCode === 1 && incidents.length > 1 ? (incidents[0]?.lostWrites?.count ?? 0) : count;
  const share =
    own === count ? '' : ` in the whole run${own === 0 ? '' : `, ${formatCount(own)} of them in this incident`}`;
  return `at least ${pluralize(count, 'acknowledged write')}${share}${formatGroupCounts(byGroup)}`;
}

/**
 * The shortest outage that a summary mentions, in nanoseconds. The faults of a protocol or a program are meant to take
 * away its majority now and then, so its short outages are no news.
 */
const minOutage = { store: 1e9, other: 20e9 };

const lengthOf = ({ from, to }: Interval): number => to - from;

/** Describes the longest outage: how long it lasted, whether it ended, and which faults were active at its start. */
export function describeOutage(run: RunReport): string | undefined {
  const { all, writes = all } = run.outages ?? {};
  if (all === undefined || writes === undefined || run.shrunk !== undefined) return undefined;
  // Prefer the outage of all operations if it is about as long.
  const outage = lengthOf(all) >= 0.8 * lengthOf(writes) ? all : writes;
  if (lengthOf(outage) < (run.versions.store === undefined ? minOutage.other : minOutage.store)) return undefined;
  const { from, to, hasEnded, error } = outage;
  const faults = withObservedEnds(run.faults, run).filter(({ begunAt }) => begunAt <= to);
  // The last success may precede the fault by a moment.
  const start = from + Math.min(1e9, lengthOf(outage) / 4);
  const active = faults.filter(({ begunAt, endedAt }) => begunAt <= start && (endedAt ?? Infinity) > from);
  const during = active.length === 0 ? 'while no fault was active' : `during ${quoteFaults(active)}`;
  const subject = outage === all ? 'operation' : 'write';
  const length = formatElapsed(to - from);
  const isPartial = outage !== all && lengthOf(all) >= minOutage.store;
  return [
    hasEnded
      ? `The longest outage lasted ${length}: no ${subject} succeeded from ${formatElapsed(from)} to ${formatElapsed(to)}.`
      : `No ${subject} succeeded for ${length}, from ${formatElapsed(from)} until ${describeOpenEnd(subject, to, faults)}.`,
    `${hasEnded ? 'It' : 'This'} started ${during}.`,
    ...(isPartial
      ? [`No operation at all succeeded from ${formatElapsed(all.from)} to ${formatElapsed(all.to)}.`]
      : []),
    ...(hasEnded || error === undefined ? [] : [`Most frequent error: ${error}`]),
  ].join(' ');
}

function describeOpenEnd(subject: 'operation' | 'write', to: number, faults: readonly FaultReport[]): string {
  const end = subject === 'write' ? 'the clients stopped writing' : 'the run ended';
  if (faults.length === 0) return end;
  const healedFor = to - Math.max(...faults.map(({ endedAt }) => endedAt ?? Infinity));
  return healedFor > 0
    ? `${end}, ${formatElapsed(healedFor)} after the last fault`
    : `${end}, with a fault still active`;
}

const maxListed = 3;

/** If the run has both a violation and a finding, such as a crash, returns the worst of the kind that is not first. */
function findOtherKind([first, ...others]: readonly Incident[]): Incident | undefined {
  return others.find(({ promised, models }) => promised && (models.length === 0) !== (first?.models.length === 0));
}

export function describeOtherKind(run: RunReport): string | undefined {
  const other = findOtherKind(getIncidents(run));
  return other && describeFailure(other);
}

/** Names the remaining incidents: `2 more incidents: lost write on n2 at 56.8 s; stale read on n1 at 17 s`. */
export function describeOtherIncidents(run: RunReport): string | undefined {
  const incidents = getIncidents(run);
  const rest = incidents.slice(1).filter((one) => one !== findOtherKind(incidents));
  const listed = [...rest.slice(0, maxListed).map(nameIncident), ...(rest.length > maxListed ? ['and others'] : [])];
  return rest.length === 0 ? undefined : `${pluralize(rest.length, 'more incident')}: ${listed.join('; ')}`;
}

function nameIncident(incident: Incident): string {
  const { anomaly = incident.models.length === 0 ? 'failure' : 'violation', nodes, promised } = incident;
  const where = nodes.length === 0 ? '' : ` on ${nodes.slice(0, maxListed).join(', ')}`;
  return `${anomaly}${promised ? '' : ' (which no claim forbids)'}${where} at ${formatElapsed(incidentTime(incident))}`;
}
