/** The sentences about the whole run that a summary gives besides its first incident. None is escaped. */
import { formatCount, joinNames, pluralize } from '../src/core/format.ts';
import { formatElapsed } from '../src/core/time-format.ts';
import type { Incident, Interval } from '../src/report/incident.ts';
import type { FaultReport, Losses, Outages, RunReport } from '../src/report/run-report.ts';
import { describeFailure, quoteFaults } from './failure-summary.ts';
import { formatGroupCounts } from './groups.ts';
import { getIncidents, incidentTime, withObservedEnds } from './incidents.ts';

/**
 * Counts the lost writes of the run: `at least 684 acknowledged writes in the whole run, 678 of them in this incident`.
 */
export function describeTotalLoss(run: RunReport): string | undefined {
  const [{ convergence }, incidents] = [run, getIncidents(run)];
  // Older reports have no total.
  const listed = incidents.reduce((sum, { lostWrites }) => sum + (lostWrites?.count ?? 0), 0);
  const { count, byGroup }: Losses = run.losses ?? { count: Math.max(listed, convergence?.lost ?? 0) };
  if (count === 0) return undefined;
  const own = run.outcome.exitCode === 1 && incidents.length > 1 ? (incidents[0]?.lostWrites?.count ?? 0) : count;
  // A wipe is charged with every write that it could have erased, although an earlier fault may have erased it first.
  const bound = incidents[0]?.lostWrites?.wipe === undefined ? '' : 'up to ';
  const share = own === count || own === 0 ? '' : `, ${bound}${formatCount(own)} of them in this incident`;
  return `at least ${pluralize(count, 'acknowledged write')}${own === count ? '' : ' in the whole run'}${formatGroupCounts(byGroup)}${share}`;
}

/**
 * The shortest outages that a summary mentions, in nanoseconds. Short outages are expected in protocols and programs,
 * whose faults often remove the majority. An outage that never ended comes first in the summary if it lasted at least
 * `open`.
 */
const minOutage = { store: 1e9, other: 20e9, open: 10e9 };

const lengthOf = (outage: Interval | undefined): number => (outage === undefined ? 0 : outage.to - outage.from);

const overlap = (one: Interval | undefined, other: Interval | undefined): boolean =>
  one !== undefined && other !== undefined && one.from < other.to && other.from < one.to;

/**
 * Whether the run ended in an outage that should lead its summary. The clients stop writing when the last faults are
 * healed, so an outage of writes counts only if it went on without a fault.
 */
export function endsInOutage({ outages, faults }: RunReport): boolean {
  const { all, writes } = outages?.open ?? {};
  const since = faults.reduce((last, { endedAt }) => Math.max(last, endedAt ?? Infinity), writes?.from ?? 0);
  return Math.max(lengthOf(all), (writes?.to ?? 0) - since) >= minOutage.open;
}

/** Describes the longest outage. If the run ended in another one, describes that first. */
export function describeOutages(run: RunReport): string | undefined {
  const { open = {}, ...longest } = run.shrunk === undefined ? (run.outages ?? {}) : {};
  const isSame = overlap(open.writes ?? open.all, longest.writes ?? longest.all);
  const shown = endsInOutage(run) ? [open, ...(isSame ? [] : [longest])] : [longest];
  return shown.flatMap((one) => describeOutage(one, run)).join(' ') || undefined;
}

/** Describes the total outage or the write outage: its length, whether it ended, and the faults during it. */
function describeOutage({ all, writes }: Outages, run: RunReport): readonly string[] {
  // Prefer the total outage if it overlaps the write outage and is at least 80% as long.
  const outage = lengthOf(all) >= (overlap(all, writes) ? 0.8 : 1) * lengthOf(writes) ? all : writes;
  if (outage === undefined || lengthOf(outage) < (run.versions.store === undefined ? minOutage.other : minOutage.store))
    return [];
  const { from, to, hasEnded, failed, error } = outage;
  const faults = withObservedEnds(run.faults, run).filter(({ begunAt }) => begunAt <= to);
  // The last success may precede the fault by a moment.
  const start = from + Math.min(1e9, lengthOf(outage) / 4);
  const active = faults.filter(({ begunAt, endedAt }) => begunAt <= start && (endedAt ?? Infinity) > from);
  const later = faults.filter(({ begunAt }) => begunAt > start && begunAt < to);
  const [subject, length] = [outage === all ? 'operation' : 'write', formatElapsed(to - from)] as const;
  return [
    hasEnded
      ? `The longest outage lasted ${length}: no ${subject} succeeded from ${formatElapsed(from)} to ${formatElapsed(to)}.`
      : `No ${subject} succeeded for ${length}, from ${formatElapsed(from)} until ${describeOpenEnd(subject, to, faults)}.`,
    `${hasEnded ? 'It' : 'This'} started ${active.length === 0 ? 'while no fault was active' : `during ${quoteFaults(active)}`}${later.length === 0 ? '' : `, and ${quoteFaults(later)} followed`}.`,
    ...(all !== undefined && outage !== all && lengthOf(all) >= minOutage.store
      ? [`No operation at all succeeded from ${formatElapsed(all.from)} to ${formatElapsed(all.to)}.`]
      : []),
    ...(hasEnded || error === undefined
      ? []
      : [`${pluralize(failed, 'call')} failed, most often with: ${error.replace(/\.?$/, '.')}`]),
  ];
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

/** Returns the worst finding, such as a crash, if the first incident is a violation, and vice versa. */
function findOtherKind([first, ...others]: readonly Incident[]): Incident | undefined {
  return others.find(({ promised, models }) => promised && (models.length === 0) !== (first?.models.length === 0));
}

export function describeOtherKind(run: RunReport): string | undefined {
  const other = findOtherKind(getIncidents(run));
  return other && describeFailure(other);
}

/** Names the remaining incidents: `2 more incidents: at least 47 writes lost at 56.8 s; stale read on n1 at 17 s`. */
export function describeOtherIncidents(run: RunReport): string | undefined {
  const incidents = getIncidents(run);
  const rest = incidents.slice(1).filter((one) => one !== findOtherKind(incidents));
  const listed = [...rest.slice(0, maxListed).map(nameIncident), ...(rest.length > maxListed ? ['and others'] : [])];
  return rest.length === 0 ? undefined : `${pluralize(rest.length, 'more incident')}: ${listed.join('; ')}`;
}

function nameIncident(incident: Incident): string {
  const {
    anomaly = incident.models.length === 0 ? 'failure' : 'violation',
    nodes,
    promised,
    lostWrites,
    splitBrain,
  } = incident;
  if (splitBrain !== undefined)
    return `split brain of ${joinNames(splitBrain.sides.map(({ node }) => node))} from ${formatElapsed(splitBrain.from)} to ${formatElapsed(splitBrain.to)}`;
  if (lostWrites?.between !== undefined) {
    const [from, to] = [lostWrites.between.from, lostWrites.between.to].map((time) => formatElapsed(time));
    return `at least ${pluralize(lostWrites.count, 'write')} lost ${from === to ? `at ${to}` : `between ${from} and ${to}`}`;
  }
  const where = nodes.length === 0 ? '' : ` on ${nodes.slice(0, maxListed).join(', ')}`;
  return `${anomaly}${promised ? '' : ' (which no claim forbids)'}${where} at ${formatElapsed(incidentTime(incident))}`;
}
