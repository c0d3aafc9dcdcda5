/** The sentences about the whole run that a summary gives besides its first incident. None is escaped. */
import { formatCount, joinNames, pluralize, withPeriod } from '../src/core/format.ts';
import { formatElapsed } from '../src/core/time-format.ts';
import { type Incident, nameAnomaly } from '../src/report/incident.ts';
import { isSameOutage, lengthOf, nearly, overlap, startOf, weightOf } from '../src/report/outages.ts';
import type { FaultReport, Losses, Outage, Outages, RunReport } from '../src/report/run-report.ts';
import { describeFailure, quoteFaults } from './failure-summary.ts';
import { formatGroupCounts, groupName } from './groups.ts';
import { incidentTime, withObservedEnds } from './incidents.ts';

/**
 * Counts the lost writes of the run: `at least 684 acknowledged writes in the whole run, 678 of them in this incident`.
 */
export function describeTotalLoss(run: RunReport): string | undefined {
  const { convergence } = run;
  const incidents = run.incidents;
  const { count, byGroup }: Losses = run.losses ?? { count: convergence?.lost ?? 0 };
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

/** The number of characters at which a summary cuts the result of `describeOutages`. */
export const maxOutageText = 1200;

const isMentioned = (outage: Outage | undefined, { versions }: RunReport): outage is Outage =>
  lengthOf(outage) >= (versions.store === undefined ? minOutage.other : minOutage.store);

/** Prefers the total outage to the write outage if it overlaps it and is nearly as long. */
const mainOutage = ({ all, writes }: Outages): Outage | undefined =>
  lengthOf(all) >= (overlap(all, writes) ? nearly : 1) * lengthOf(writes) ? all : writes;

/** Chooses among the outages of the cluster and those of its groups. */
const findWorst = (candidates: readonly Outages[]): Outages | undefined =>
  candidates.toSorted((one, other) => weightOf(mainOutage(other)) - weightOf(mainOutage(one)))[0];

/**
 * Returns the outage at the end of the run if it should lead the summary. The clients stop writing when the last faults
 * are healed, so an outage of writes counts only if it went on without a fault.
 */
function findFinalOutage({ outages = {}, faults }: RunReport): Outages | undefined {
  const healedAt = faults.reduce((last, { endedAt }) => Math.max(last, endedAt ?? Infinity), 0);
  const isLong = ({ all, writes }: Outages): boolean =>
    Math.max(lengthOf(all), (writes?.to ?? 0) - Math.max(healedAt, writes?.from ?? 0)) >= minOutage.open;
  return findWorst([outages, ...(outages.byGroup ?? [])].flatMap(({ open }) => open ?? []).filter(isLong));
}

export const endsInOutage = (run: RunReport): boolean => findFinalOutage(run) !== undefined;

/** Describes the longest outage, and lists others that matter. If the run ended in another one, describes that first. */
export function describeOutages(run: RunReport): string | undefined {
  if (run.shrunk !== undefined || run.outages === undefined) return undefined;
  const open = findFinalOutage(run);
  const longest = findWorst([run.outages, ...(run.outages.byGroup ?? [])]) ?? {};
  const last = open && mainOutage(open);
  const worst = mainOutage(longest);
  const shown = [...(open ? [open] : []), ...(last && worst && isSameOutage(last, worst) ? [] : [longest])];
  const sentences = shown.flatMap((one) => describeOutage(one, run));
  return [...sentences, ...listOtherOutages(shown, run)].join(' ') || undefined;
}

const nameCalls = (outage: Outage, noun: string): string =>
  outage.group === undefined ? noun : `${noun} of ${groupName(outage.group)}`;

/** Describes the total outage or the write outage: its length, whether it ended, and the faults during it. */
function describeOutage(outages: Outages, run: RunReport): readonly string[] {
  const outage = mainOutage(outages);
  const { all } = outages;
  if (!isMentioned(outage, run)) return [];
  const { from, to, hasEnded, failed, error } = outage;
  const faults = withObservedEnds(run.faults, run).filter(({ begunAt }) => begunAt <= to);
  const noun = outage === all ? 'operation' : 'write';
  const length = formatElapsed(to - from);
  const subject = nameCalls(outage, noun);
  return [
    hasEnded
      ? `The longest outage lasted ${length}: no ${subject} succeeded from ${formatElapsed(from)} to ${formatElapsed(to)}.`
      : `No ${subject} succeeded for ${length}, from ${formatElapsed(from)} until ${describeOpenEnd(noun, to, faults)}.`,
    `${hasEnded ? 'It' : 'This'} started ${describeStart(outage, run)}${describeSequel(outage, run)}.`,
    ...(all !== undefined && outage !== all && lengthOf(all) >= minOutage.store
      ? [
          `No ${nameCalls(all, 'operation')} at all succeeded from ${formatElapsed(all.from)} to ${formatElapsed(all.to)}.`,
        ]
      : []),
    ...(hasEnded || error === undefined
      ? []
      : [`${pluralize(failed, 'call')} failed, most often with: ${withPeriod(error)}`]),
  ];
}

/**
 * Returns the faults that were active when an outage started, and those that started during it. For the outage of a
 * group, the faults of other groups count only if the group had none of its own.
 */
function findFaults(outage: Outage, run: RunReport): Record<'active' | 'later', readonly FaultReport[]> {
  const faults = withObservedEnds(run.faults, run);
  const start = startOf(outage);
  const group = run.groups?.find(({ name }) => name === outage.group);
  const isOwn = ({ id }: FaultReport): boolean => group?.faults.includes(id) ?? true;
  const active = faults.filter(({ begunAt, endedAt }) => begunAt <= start && (endedAt ?? Infinity) > outage.from);
  const later = faults.filter(({ begunAt }) => begunAt > start && begunAt < outage.to).filter(isOwn);
  return { active: active.some(isOwn) ? active.filter(isOwn) : active, later };
}

/** Returns `“pause n2” took away the majority at 12 s, together with “kill n1”`. */
function describeMajorityLoss(outage: Outage, loss: NonNullable<Outage['majorityLoss']>, run: RunReport): string {
  const quote = (ids: readonly number[]): string => quoteFaults(run.faults.filter(({ id }) => ids.includes(id)));
  const others = loss.otherFaults.length === 0 ? '' : `, together with ${quote(loss.otherFaults)}`;
  return `${quote([loss.fault])} took away the ${nameCalls(outage, 'majority')} at ${formatElapsed(loss.at)}${others}`;
}

/** Completes the sentence "It started ...". */
function describeStart(outage: Outage, run: RunReport): string {
  const { from, majority, majorityLoss: loss } = outage;
  const { active } = findFaults(outage, run);
  if (loss !== undefined && loss.at <= startOf(outage))
    return `${from - loss.at > startOf(outage) - from ? 'after' : 'when'} ${describeMajorityLoss(outage, loss, run)}`;
  if (active.length === 0) return 'while no fault was active';
  const clause = majority === 'intact' ? ', although a majority was connected' : ', which left a majority connected';
  return `during ${quoteFaults(active)}${majority === undefined ? '' : clause}`;
}

/** Names the fault that took the majority away in the middle of an outage, or else all faults that started in it. */
function describeSequel(outage: Outage, run: RunReport): string {
  const { majorityLoss: loss } = outage;
  const { later } = findFaults(outage, run);
  if (loss !== undefined && loss.at > startOf(outage)) return `. Then ${describeMajorityLoss(outage, loss, run)}`;
  return later.length === 0 ? '' : `, and ${quoteFaults(later)} followed`;
}

/**
 * Lists the other outages that are nearly as long as the longest, or that started although a majority was connected.
 * If there are too many, it keeps the longest. It also keeps one that no failover explains, because it started without a
 * fault, or with the leader in the majority.
 */
function listOtherOutages(shown: readonly Outages[], run: RunReport): readonly string[] {
  const known = shown.flatMap((one) => [one.all, mainOutage(one)]);
  const minLength = nearly * Math.max(...known.map(lengthOf));
  const isUnexplained = (one: Outage): boolean => one.majority === 'intact' || findFaults(one, run).active.length === 0;
  const others = (run.outages?.list ?? [])
    .filter((one) => isMentioned(one, run) && !known.some((other) => other && isSameOutage(other, one)))
    .filter((one) => lengthOf(one) >= minLength || one.majority !== undefined || isUnexplained(one))
    .toSorted((one, other) => lengthOf(other) - lengthOf(one));
  const kept = [...new Set([...others.filter(isUnexplained).slice(0, 1), ...others])].slice(0, maxListed);
  const listed = others
    .filter((one) => kept.includes(one))
    .map((one) => {
      const subject = nameCalls(one, one.onlyWrites ? 'write' : 'operation');
      return `No ${subject} succeeded for ${formatElapsed(lengthOf(one))} from ${formatElapsed(one.from)}, starting ${describeStart(one, run)}.`;
    });
  const rest = others.length > maxListed ? ['More outages are in results.json.'] : [];
  return listed.length === 0
    ? []
    : [`${listed.length === 1 ? 'Another outage' : 'Other outages'}:`, ...listed, ...rest];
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
  const other = findOtherKind(run.incidents);
  return other && describeFailure(other);
}

/** Names the remaining incidents: `2 more incidents: at least 47 writes lost at 56.8 s; stale read on n1 at 17 s`. */
export function describeOtherIncidents(run: RunReport): string | undefined {
  const incidents = run.incidents;
  const rest = incidents.slice(1).filter((one) => one !== findOtherKind(incidents));
  const listed = [...rest.slice(0, maxListed).map(nameIncident), ...(rest.length > maxListed ? ['and others'] : [])];
  return rest.length === 0 ? undefined : `${pluralize(rest.length, 'more incident')}: ${listed.join('; ')}`;
}

function nameIncident(incident: Incident): string {
  const { nodes, promised, lostWrites, splitBrain, evidence } = incident;
  if (splitBrain !== undefined)
    return `split brain of ${joinNames(splitBrain.sides.map(({ node }) => node))} from ${formatElapsed(splitBrain.from)} to ${formatElapsed(splitBrain.to)}`;
  if (lostWrites?.between !== undefined) {
    const [from, to] = [lostWrites.between.from, lostWrites.between.to].map((time) => formatElapsed(time));
    return `at least ${pluralize(lostWrites.count, 'write')} lost ${from === to ? `at ${to}` : `between ${from} and ${to}`}`;
  }
  const anomaly = nameAnomaly(incident) ?? (incident.models.length === 0 ? 'failure' : 'violation');
  const where = nodes.length === 0 ? '' : ` on ${nodes.slice(0, maxListed).join(', ')}`;
  const id = evidence.kind === 'crash' && evidence.assertion !== undefined ? ` "${evidence.assertion}"` : '';
  return `${anomaly}${id}${promised ? '' : ' (which no claim forbids)'}${where} at ${formatElapsed(incidentTime(incident))}`;
}
