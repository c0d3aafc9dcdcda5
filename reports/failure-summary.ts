/** The two sentences with which every report of a failure starts: what happened, and why. Neither is escaped. */
import { formatCount, joinNames, pluralize } from '../src/core/format.ts';
import { formatDuration, formatElapsed } from '../src/core/time-format.ts';
import type { Incident, LostWrites } from '../src/report/incident.ts';
import type { FaultReport, RunReport } from '../src/report/run-report.ts';
import { endedBefore, getIncidentFaults, withObservedEnds } from './incidents.ts';
import { faultName } from './wording.ts';

export const describeFailure = ({ evidence, sentence, summary }: Incident): string =>
  summary ?? (evidence.kind === 'key' ? evidence.counterexample.sentence : sentence);

export const describeContext = ({ circumstances }: Incident): string | undefined =>
  circumstances === undefined ? undefined : `This happened ${circumstances}.`;

/** Names up to three faults: `“kill n1” and “pause n2”`. */
export function quoteFaults(faults: readonly FaultReport[]): string {
  const names = [...new Set(faults.map((fault) => `“${faultName(fault)}”`))];
  return joinNames(names.length > 3 ? [...names.slice(0, 2), pluralize(names.length - 2, 'other fault')] : names);
}

function describeSeverity({ wipe, wasStable }: LostWrites): string {
  const { keys = 0, emptyKeys = 0 } = wipe ?? {};
  const wiped =
    keys === emptyKeys
      ? `All ${formatCount(keys)} keys that had been written before were found empty.`
      : `${formatCount(emptyKeys)} of ${formatCount(keys)} keys were found empty, and none showed an earlier value again.`;
  return [
    ...(wipe === undefined ? [] : [wiped]),
    ...(wasStable
      ? [
          'The loss is not limited to the latest writes: it includes data that had lasted for seconds while no fault was active.',
        ]
      : []),
  ].join(' ');
}

/** A loss interval shorter than this, in nanoseconds, is reported only for stable data or a wipe. */
const maxUncertainty = 1e9;

/** Says between which times the incident's data disappeared, and what happened in between. */
function describeLossPeriod({ lostWrites, group }: Incident, run: RunReport): string | undefined {
  if (lostWrites?.between === undefined || run.shrunk !== undefined) return undefined;
  const { between, missedOn, wasStable, wipe } = lostWrites;
  const { from, to } = between;
  if (wasStable !== true && wipe === undefined && to - from < maxUncertainty) return undefined;
  const members = run.groups?.find(({ name }) => name === group)?.nodes;
  const isElsewhere = (node: string): boolean =>
    members?.includes(node) === false && run.groups?.some(({ nodes }) => nodes.includes(node)) === true;
  const active = withObservedEnds(run.faults, run).filter(
    ({ begunAt, endedAt }) => begunAt <= to && (endedAt ?? Infinity) >= from,
  );
  const own = active.filter(({ nodes }) => !nodes.every(isElsewhere));
  const none = active.length === 0 ? 'No fault was active in between.' : `No fault hit ${group} in between.`;
  const restartedAt = run.disruptions.findLast(
    (one) => one.state === 'down' && one.node === missedOn && one.to !== null && one.to >= from && one.to <= to,
  )?.to;
  return [
    `${wipe === undefined ? 'The data' : 'Some data'} was still there at ${formatElapsed(from)}, and was first found missing at ${formatElapsed(to)}.`,
    own.length === 0 ? none : `Active in between: ${quoteFaults(own)}.`,
    ...(typeof restartedAt === 'number'
      ? [`That read went to ${missedOn}, which had restarted by ${formatElapsed(restartedAt)}.`]
      : []),
  ].join(' ');
}

/**
 * Describes the extent of an incident: which data was lost, how long a split brain lasted, or else how many reads were
 * stale. Returns undefined if the run was shrunk, or if the incident has fewer than two stale reads. In both cases the
 * incident's evidence already shows the whole failure.
 */
export function describeExtent(incident: Incident, run: RunReport): string | undefined {
  const { extent, splitBrain, lostWrites } = incident;
  if (run.shrunk !== undefined) return undefined;
  if (lostWrites?.wipe !== undefined || lostWrites?.wasStable === true) return describeSeverity(lostWrites);
  if (extent === undefined) return undefined;
  const { from, to } = splitBrain ?? extent;
  const start = `${formatElapsed(from)}${describeLastFault(incident, run, from)}`;
  const period = `${formatElapsed(to - from)} from ${start}`;
  const keys = pluralize(extent.keyCount, 'key');
  if (splitBrain !== undefined) {
    const { sides } = splitBrain;
    const writes = sides.map((side) => formatCount(side.writes)).join(' and ');
    return `${sides.map(({ node }) => node).join(' and ')} both acted as leader for ${period}. They acknowledged ${writes} writes, and neither showed those of the other. Reads of ${keys} were stale.`;
  }
  const { staleReads, absent, nodes, otherNodes } = extent;
  // Give no duration for lost writes, because they stay lost after the last read that missed them.
  const when = incident.lostWrites === undefined ? `for ${period}` : `from ${start}`;
  const share = absent === staleReads ? 'All' : formatCount(absent);
  return [
    `${incident.lostWrites === undefined ? '' : 'At least '}${formatCount(staleReads)} reads of ${keys} ${incident.lostWrites === undefined ? 'were stale' : 'missed writes'}${nodes.length === 0 ? '' : ` at ${nodes.join(', ')}`}, ${when}.`,
    ...(2 * absent > staleReads ? [`${share} of them said that the key was missing.`] : []),
    ...(otherNodes.length > 0 ? [`In that period, none was stale at ${otherNodes.join(', ')}.`] : []),
  ].join(' ');
}

/**
 * Returns a phrase that relates `time` to the incident's faults, such as `, starting 9 s after “kill n1” had ended`. It
 * names up to two faults that were active at `time`, or else up to two that had ended before.
 */
function describeLastFault(incident: Incident, run: RunReport, time: number): string {
  const earlier = getIncidentFaults(incident, run).filter(({ begunAt }) => begunAt <= time);
  const active = earlier.filter(({ endedAt }) => endedAt === null || endedAt >= time);
  if (earlier.length === 0) return '';
  const names = quoteFaults((active.length > 0 ? active : earlier).slice(0, 2));
  if (active.length > 0) return `, starting during ${names}`;
  return `, starting ${formatElapsed(time - Math.max(...earlier.map(({ endedAt }) => endedAt ?? 0)))} after ${names} had ended`;
}

export interface Cause {
  /**
   * The heading of the text, which claims no more than the run showed.
   *
   * - `key step`: the decisive step of the story.
   * - `warning`: a rule that a node broke before the failure.
   * - `cause`: the faults without which the failure disappeared.
   * - `context`: the circumstances, which may be unrelated.
   */
  readonly label: 'key step' | 'warning' | 'cause' | 'context';
  readonly text: string;
}

/** Returns the best available explanation of an incident, or null if there is none. */
export function findCause(incident: Incident, run: RunReport): Cause | null {
  // A fault at one disk call explains more than the messages or the other faults do.
  if (describeAffectedCall(run) !== undefined)
    return incident.cause === undefined ? null : { label: 'cause', text: incident.cause };
  const story = incident === run.incidents[0] ? run.messageTrace?.story : undefined;
  const decisive = story?.find(({ isDecisive }) => isDecisive);
  if (decisive !== undefined) return { label: 'key step', text: decisive.text };
  if (incident.warning !== undefined) return { label: 'warning', text: incident.warning.text };
  if (incident.cause !== undefined) return { label: 'cause', text: incident.cause };
  const period = describeLossPeriod(incident, run);
  if (period !== undefined) return { label: 'context', text: period };
  // The text about stale reads from `describeExtent` already names the faults, so they need not be repeated.
  if (incident.lostWrites?.wipe === undefined && describeExtent(incident, run) !== undefined) return null;
  const context = describeContext(incident);
  if (context !== undefined) return { label: 'context', text: context };
  const [fault] = getIncidentFaults(incident, run);
  if (fault === undefined) return null;
  const gap = endedBefore(incident, fault);
  const state = gap === null ? 'was active' : `had ended ${formatDuration(gap)} earlier`;
  const { from, to } = incident.window;
  const isCalm = run.faults.every(({ begunAt, endedAt }) => begunAt > to || (endedAt ?? Infinity) < from);
  return { label: 'context', text: `${isCalm ? 'No fault was active.' : 'The fault'} “${faultName(fault)}” ${state}.` };
}

/**
 * Names the disk call at which the run's only fault of that kind took effect. Returns undefined if there is no such
 * fault, or if it hit a node that had already failed to start. Beside other faults, it is named only if shrinking has
 * shown that the failure needs it.
 */
export function describeAffectedCall({ faults, findings, incidents, shrunk }: RunReport): string | undefined {
  const [only, ...others] = faults.filter(({ affectsCall }) => affectsCall);
  // The `scheduled` faults of a sweep only set the scene for the one call that its case tests.
  const isAlone = faults.every(
    (one) => one === only || one.variant === 'scheduled' || one.kind === 'admin' || one.nemesis === 'liveness',
  );
  if (!isAlone && shrunk?.neededFaults.includes(only?.id ?? 0) !== true) return undefined;
  const brokenAt = findings[0]?.kind === 'no-restart' ? incidents[0]?.window.from : undefined;
  return others.length === 0 && (only?.begunAt ?? 0) <= (brokenAt ?? Infinity) ? only?.proof.text : undefined;
}
