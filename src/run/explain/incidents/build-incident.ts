/** Builds the incident of one episode: its sentence, faults, extent and likely cause. */
import { type Operation, type Value, effectsOf } from 'knossos-ts';
import { withPeriod } from '../../../core/format.ts';
import { formatElapsed } from '../../../core/time-format.ts';
import { crashOf } from '../../../environments/faults.ts';
import type { Violation } from '../../../protocol/system.ts';
import {
  type Deposed,
  type Incident,
  type Interval,
  type LostWrites,
  rolesByGroup,
  rolesInGroup,
} from '../../../report/incident.ts';
import type { Shrinkage } from '../../../report/shrinkage.ts';
import { lostWrite, neverWritten, staleRead } from '../../facts/anomalies.ts';
import { findSuspicionBefore } from '../../facts/false-suspicions.ts';
import { type LoggedFault, isActiveIn } from '../../facts/fault-log.ts';
import {
  type FailedStart,
  type Restart,
  describeRestart,
  findFirstFailedStart,
  findRestartBefore,
} from '../../facts/restarts.ts';
import { valueId } from '../../facts/value-id.ts';
import { afterMessageFault, asOf, describeCircumstances, withCircumstances, withLateReturn } from './circumstances.ts';
import {
  affectsAny,
  findNearbyFaults,
  findStallFaults,
  hasTakeover,
  suggestWarning,
  warningAdvice,
} from './context.ts';
import { type Episode, commonWindow } from './episodes.ts';
import { type Aftermath, measureExtent } from './extent.ts';
import type { RunContext } from './failures.ts';
import { busyIntervals, findIdleIntervals, pointInTime, sinceFaults } from './idle-intervals.ts';
import { describeCause } from './needed-faults.ts';
import { describeRepeats } from './repeats.ts';
import { findMissed } from './summary.ts';
import { type Symptom, involvedNodes, noRestart, symptomTime, withKnownOnset } from './symptoms.ts';

const maxKeys = 20;

/** Builds the incident of an episode. `shrunk` is set if shrinking established which faults cause this incident. */
export function buildIncident(
  { group, later, deposed, aftermath }: Episode,
  context: RunContext,
  lostWrites: LostWrites | undefined,
  shrunk: Shrinkage | undefined,
): Omit<Incident, 'log' | 'logLeftOut'> {
  const needed = context.faults.filter(({ begin }) => shrunk?.neededFaults.includes(begin.id));
  const first = withKnownOnset(group[0], [
    ...needed.map(({ begunAt }) => begunAt),
    ...(shrunk?.neededDisturbances ?? []).flatMap((one) => (one.kind === 'clock-offset' ? [] : [one.at])),
  ]);
  const { onset, count, shard, anomaly } = first;
  const keys = [...new Map([...group, ...later].flatMap((one) => one.keys).map((key) => [valueId(key), key])).values()];
  const related = context.shards.faultsAround(shard, context.faults);
  const { restart, failedStart } = findStart(first, context);
  const { window, nearby } = findFaultsBefore(first, commonWindow(group), { deposed, failedStart }, related);
  const faults = [...new Set([...needed, ...(restart === undefined ? [] : [restart.kill]), ...nearby])];
  const shown = faults.length > 0 || first.evidence.kind === 'progress' ? faults : findLastFault(related, onset);
  const from = Math.min(window.from, ...faults.map(({ begunAt }) => begunAt));
  const leaders = [...rolesByGroup(rolesInGroup(context.roles, shard)).values()];
  const failover = deposed !== undefined || leaders.some((own) => hasTakeover({ from, to: window.to }, own));
  const facts = {
    failover,
    ...(lostWrites?.wasStable && { lostStableData: true }),
    ...(context.errors && { errors: context.errors }),
  };
  const violation = toViolation(first, faults, facts);
  const warning = suggestWarning(context.warnings, window.to, shard);
  const hints = [
    violation && describeRepeats(context.marks, first, shrunk !== undefined),
    first.hintNeedsBackgroundWork === true && context.isIdle === true ? undefined : first.hint,
    violation && context.likelyCause?.(violation),
    warning && warningAdvice[warning.kind],
  ].filter((hint) => hint !== undefined);
  const cause = shrunk && describeCause(shrunk, context.faults);
  const falseSuspicion = findSuspicionBefore(window, involvedNodes(first), context.falseSuspicions ?? []);
  return {
    ...(failedStart ? describeFailedStart(first, failedStart) : describeSymptom(first, nearby, restart, context)),
    ...(warning === undefined ? {} : { warning }),
    ...nameAnomalies(anomaly, [...group, ...later]),
    ...(cause === undefined ? {} : { cause: cause + describeByzantine(context) }),
    ...(count === undefined ? {} : { count }),
    ...(hints.length === 0 ? {} : { likelyCause: hints.join(' ') }),
    models: [...new Set(group.flatMap(({ models }) => models))],
    promised: first.promised,
    window,
    onset,
    quiet: findIdleIntervals(
      sinceFaults(window, shown),
      busyIntervals(first, shown, rolesInGroup(context.roles, shard)),
    ),
    keys: keys.slice(0, maxKeys),
    keyCount: keys.length,
    nodes: deposed === undefined ? [...new Set(group.flatMap((one) => one.nodes))] : [deposed.node],
    ...(shard === undefined ? {} : { group: shard }),
    ...(lostWrites && { lostWrites }),
    ...describeExtent(isAboutMissedWrites(anomaly, aftermath) ? aftermath : undefined, context.operations),
    ...(deposed === undefined ? {} : { deposed }),
    ...(falseSuspicion === undefined ? {} : { falseSuspicion }),
    faults: shown.map((fault) => ({
      id: fault.begin.id,
      state: isActiveIn(fault, window) ? 'active' : 'ended',
      ...(needed.includes(fault) ? { needed: true } : {}),
    })),
    evidence: first.evidence,
  };
}

/** Relates a crash to the restart before it, and a node that does not start to the first of its failed starts. */
function findStart(
  { anomaly, evidence, onset, nodes: [node = ''] }: Symptom,
  context: RunContext,
): { readonly restart?: Restart | undefined; readonly failedStart?: FailedStart } {
  const failedStart = anomaly === noRestart ? findFirstFailedStart(node, context) : undefined;
  if (failedStart !== undefined) return { failedStart };
  return evidence.kind === 'crash' ? { restart: findRestartBefore(node, onset, context) } : {};
}

/** Returns the fault that ended last before `time`, if any. */
const findLastFault = (faults: readonly LoggedFault[], time: number): readonly LoggedFault[] =>
  faults
    .filter(({ endedAt }) => endedAt !== null && endedAt <= time)
    .toSorted((one, other) => (one.endedAt ?? 0) - (other.endedAt ?? 0))
    .slice(-1);

/**
 * Whether stale reads and lost writes are the right measure of the incident's extent. True in any of these cases:
 * - The anomaly is a stale read or a lost write.
 * - The incident has no named anomaly.
 * - There was a split brain.
 */
const isAboutMissedWrites = (anomaly: string | undefined, aftermath: Aftermath | undefined): boolean =>
  [undefined, staleRead, lostWrite].includes(anomaly) || aftermath?.splitBrain !== undefined;

function describeExtent(
  aftermath: Aftermath | undefined,
  operations: readonly Operation[],
): Pick<Incident, 'extent' | 'splitBrain'> {
  const extent = aftermath && measureExtent(aftermath, operations);
  const splitBrain = aftermath?.splitBrain;
  return { ...(extent && { extent }), ...(splitBrain && { splitBrain }) };
}

/**
 * Names the Byzantine nodes for the description of a cause. Shrinking never removes them, so listing only the faults
 * would be misleading.
 */
const describeByzantine = ({ byzantine = [] }: RunContext): string =>
  byzantine.length === 0
    ? ''
    : ` ${byzantine.join(' and ')} ${byzantine.length === 1 ? 'was' : 'were'} Byzantine throughout.`;

function describeFailedStart(
  { sentence: summary }: Symptom,
  { at, fault: { begin, begunAt } }: FailedStart,
): Pick<Incident, 'sentence' | 'summary' | 'circumstances'> {
  const circumstances = `first at ${formatElapsed(at)}, following “${begin.nemesis} ${begin.targets}” at ${formatElapsed(begunAt)}`;
  return { sentence: `${withPeriod(summary)} This happened ${circumstances}.`, summary, circumstances };
}

function describeSymptom(
  symptom: Symptom,
  faults: readonly LoggedFault[],
  restart: Restart | undefined,
  { faults: all, disruptions }: RunContext,
): Pick<Incident, 'sentence' | 'summary' | 'circumstances'> {
  const { evidence, at, sentence: summary } = symptom;
  // For a stall, do not describe the active faults. The summary already states which nodes were healthy.
  if (evidence.kind === 'progress') return { sentence: summary, summary };
  const whole = afterMessageFault(summary, all, symptomTime(symptom));
  if (whole !== undefined) return { sentence: whole, summary: whole };
  const time = symptomTime(symptom);
  if (restart !== undefined) {
    const circumstances = describeRestart(symptom.nodes[0] ?? '', time, restart);
    return { sentence: `${withPeriod(summary)} This happened ${circumstances}.`, summary, circumstances };
  }
  const own = faults.filter((fault) => affectsAny(involvedNodes(symptom), fault));
  // Do not describe the failing node as down or paused: either it was running, or another node served the call.
  const others = disruptions.filter(({ node }) => evidence.kind === 'replicas' || node !== symptom.nodes[0]);
  const holding = asOf(own, time, others);
  const circumstances = describeCircumstances(holding, time);
  const placed = withCircumstances(summary, holding, time);
  return {
    sentence: typeof at === 'number' ? placed : withLateReturn(placed, at, own),
    summary,
    ...(circumstances === undefined ? {} : { circumstances }),
  };
}

/**
 * Returns the window of an incident and the faults that led up to its onset. If a leader was deposed during a fault,
 * the window extends back to that fault. The old leader may keep serving for a long time before a violation appears.
 */
function findFaultsBefore(
  { onset, nodes, evidence }: Symptom,
  window: Interval,
  { deposed, failedStart }: { readonly deposed: Deposed | undefined; readonly failedStart: FailedStart | undefined },
  all: readonly LoggedFault[],
): { readonly window: Interval; readonly nearby: readonly LoggedFault[] } {
  if (failedStart) return { window: { from: failedStart.fault.begunAt, to: onset }, nearby: [failedStart.fault] };
  if (evidence.kind === 'progress') return { window, nearby: findStallFaults({ window, onset, nodes }, all) };
  const faults = all.filter(({ begunAt }) => begunAt <= onset);
  const [first] = deposed === undefined ? [] : findNearbyFaults(pointInTime(deposed.since), [deposed.node], faults);
  if (deposed === undefined || first === undefined || !affectsAny([deposed.node], first))
    return { window, nearby: findNearbyFaults(window, nodes, faults) };
  const whole = { from: Math.min(window.from, first.begunAt), to: window.to };
  return { window: whole, nearby: [...new Set([first, ...findNearbyFaults(whole, [deposed.node], faults)])] };
}

/**
 * Summarizes a symptom for the system's `likelyCause` hook. Returns undefined unless the evidence consists of
 * operations.
 */
function toViolation(
  { models: [model], evidence, anomaly, at }: Symptom,
  faults: readonly LoggedFault[],
  facts: Pick<Violation, 'failover' | 'lostStableData' | 'errors'>,
): Violation | undefined {
  if (model === undefined || !('operations' in evidence)) return undefined;
  return {
    model,
    functions: [...new Set(evidence.operations.map(({ f }) => f))],
    faults: [...new Set(faults.flatMap(nemesesOf))],
    ...facts,
    valuesRead: evidence.operations.flatMap(valuesRead),
    ...(anomaly === neverWritten && typeof at !== 'number' ? { garbageRead: valuesRead(at) } : {}),
    ...(anomaly === undefined ? {} : { anomaly }),
    ...(isWrittenAfterPowerLoss(findMissed(evidence), faults) ? { writtenAfterPowerLoss: true } : {}),
  };
}

function isWrittenAfterPowerLoss(missed: Operation | undefined, faults: readonly LoggedFault[]): boolean {
  if (missed === undefined || effectsOf(missed).readOnly) return false;
  // A kill cuts the power when the fault starts. Other power faults may cut it at any time, so use their end.
  const times = faults
    .filter((fault) => nemesesOf(fault).includes('power'))
    .map(({ begin, active, endedAt }) => (begin.fault.kind === 'kill' ? active.from : (endedAt ?? Infinity)));
  return times.length > 0 && times.every((at) => at < missed.invokedAt);
}

/** Returns the nemeses that a fault stands for. A torn write also counts as `power`, because a power loss causes it. */
const nemesesOf = ({ begin: { nemesis, fault } }: LoggedFault): readonly string[] =>
  fault.kind === 'disk' && crashOf(fault) === 'power' ? [nemesis, 'power'] : [nemesis];

const valuesRead = (operation: Operation): readonly Value[] => effectsOf(operation).reads.map(({ value }) => value);

function nameAnomalies(
  anomaly: string | undefined,
  all: readonly Symptom[],
): Pick<Incident, 'anomaly' | 'otherAnomalies'> {
  const names = all.flatMap((one) => [one.anomaly ?? [], one.otherAnomalies ?? []].flat());
  const others = new Set(names.filter((name) => name !== anomaly));
  return { ...(anomaly !== undefined && { anomaly }), ...(others.size > 0 && { otherAnomalies: [...others] }) };
}
