/**
 * Turns the failures of a run into incidents. An incident states what failed, when, on which nodes, and during which
 * faults.
 */
import {
  type DataTypeName,
  type Operation,
  type Peek,
  type Value,
  impossibleOperations,
  keyedOperations,
  effectsOf,
} from 'knossos-ts';
import { withPeriod } from '../../../core/format.ts';
import type { NodeWarning } from '../../../core/node-warnings.ts';
import type { Violation } from '../../../protocol/system.ts';
import type {
  FalseSuspicion,
  Incident,
  KeyLog,
  LostWrites,
  RoleChange,
  Interval,
  Deposed,
} from '../../../report/incident.ts';
import { rolesByGroup, rolesInGroup } from '../../../report/incident.ts';
import type { FindingReport, Losses, ModelReport } from '../../../report/run-report.ts';
import type { Shrinkage } from '../../../report/shrinkage.ts';
import { type MarkEvent, warningsIn } from '../../results/marks.ts';
import type { ReadLogs } from '../../results/node-logs.ts';
import { findSuspicionBefore } from '../../judge/false-suspicions.ts';
import { type LoggedFault, affectsCall } from '../../judge/fault-log.ts';
import { isDurabilityKind } from '../../judge/findings.ts';
import { GroupHistory } from '../../judge/group-history.ts';
import type { RunTimeline } from '../../judge/timeline.ts';
import { valueId } from '../../judge/value-id.ts';
import { withNodeNames } from '../names.ts';
import { findLostWrites, lostWrite, neverWritten, staleRead } from './anomalies.ts';
import { afterMessageFault, asOf, describeCircumstances, withCircumstances, withLateReturn } from './circumstances.ts';
import {
  withActiveFaults,
  isActiveIn,
  affectsAny,
  findNearbyFaults,
  findDeposed,
  hasTakeover,
  suggestWarning,
  warningAdvice,
} from './context.ts';
import { type Aftermath, Aftermaths, measureExtent, toSymptom } from './extent.ts';
import { lineClassifier } from './line-topics.ts';
import { divideLosses } from './loss-shares.ts';
import { type MissedWrites, keyHistories } from './missed-writes.ts';
import { describeCause } from './needed-faults.ts';
import { compareByHarm } from './ranking.ts';
import { describeRepeats } from './repeats.ts';
import { type Restart, describeRestart, findRestartBefore } from './restarts.ts';
import { type ExcerptRequest, readExcerpts } from './run-logs.ts';
import { findMissed } from './summary.ts';
import {
  cycleSymptom,
  crashSymptoms,
  keySymptoms,
  isDivergence,
  replicaSymptom,
  stallSymptoms,
  type Symptom,
  symptomTime,
  withKnownOnset,
} from './symptoms.ts';
import { withoutTeardown } from './teardown.ts';
import { crashOf } from '../../../environments/faults.ts';

export interface Failures {
  /** The model reports, with the counterexamples of all violated keys. */
  readonly models: readonly ModelReport[];
  readonly findings: readonly FindingReport[];
  /**
   * Whether to omit violations of unclaimed models. If the run's actual failure has no incident, readers would mistake
   * these violations for that failure.
   */
  readonly onlyClaims?: boolean;
  readonly faults: readonly LoggedFault[];
  readonly timeline: RunTimeline;
  /** The error messages of the run's operations. Default: none. */
  readonly errors?: readonly string[];
  /** Default: none. */
  readonly falseSuspicions?: readonly FalseSuspicion[];
  /** The Byzantine nodes. Default: none. */
  readonly byzantine?: readonly string[];
  readonly operations: readonly Operation[];
  readonly marks: readonly MarkEvent[];
  readonly nodes: readonly string[];
  /** The final value on each node for the key on which the replicas diverge. */
  readonly peeks: readonly Peek[];
  /** The sentence that describes `peeks`. */
  readonly divergence?: string | undefined;
  /** The writes that the final values of the replicas lack. Default: none. */
  readonly lostAtEnd?: readonly Operation[] | undefined;
  /** All stale reads and lost writes of the history. Default: none. */
  readonly missed?: MissedWrites | null;
  /** See `Recording.isIdle`. */
  readonly isIdle?: boolean | undefined;
  /** Set if the run is the result of shrinking. */
  readonly shrunk?: Shrinkage | undefined;
  readonly readLogs: ReadLogs;
  /** The data type used to check individual keys, or undefined if the run was not checked key by key. */
  readonly dataType: DataTypeName | undefined;
  /** The system's hook that suggests a likely cause for a violation. */
  readonly likelyCause?: (violation: Violation) => string | undefined;
  /** The time limit per incident for finding further offending operations, in milliseconds. Defaults to 100. */
  readonly searchTime?: number;
}

const limits = { incidents: 20, others: 50, keyLogs: 10, keyLogLines: 40 } as const;

export async function findIncidents(failures: Failures): Promise<{
  readonly incidents: readonly Incident[];
  readonly missed: MissedWrites | null;
  readonly losses?: Losses;
}> {
  const { marks, operations, dataType, timeline, searchTime = 100 } = failures;
  const readLogs = withNodeNames(withoutTeardown(failures.readLogs, marks), marks);
  const operationsOn = keyedOperations(operations);
  const shards = new GroupHistory(marks);
  const input = { ...failures, leaders: timeline.roles, shards };
  const aftermaths = new Aftermaths(failures.missed ?? { stale: [], lost: [] }, input);
  const context = { ...failures, ...timeline, operationsOn, shards, aftermaths, warnings: warningsIn(marks) };
  const groups = collectGroups(failures, context).filter(([first]) => first.promised || !failures.onlyClaims);
  const { shrunk, models } = failures;
  const found = buildEpisodes(groups, context, limits.incidents);
  const episodes = shrunk === undefined ? preferFaultFree(found, failures.faults) : found;
  const missed = (failures.missed ?? null) && aftermaths.missed;
  const { shares, ...total } = divideLosses(
    episodes.map(({ group, later, aftermath }) => ({ symptoms: [...group, ...later], aftermath })),
    [...aftermaths.missed.lost.map(({ write }) => write), ...(failures.lostAtEnd ?? [])],
    shards,
  );
  if (episodes.length === 0) return { incidents: [], missed, ...total };
  const built = episodes.map((episode, index) => ({
    incident: buildIncident(
      episode,
      context,
      shares[index],
      index === 0 && episode.group[0].promised ? shrunk : undefined,
    ),
    keys: episode.group[0].keys,
    others: findOtherKeys(episode, models),
  }));
  const classifierFor = lineClassifier(operations);
  // Every step of a shrunk run matters, so its excerpts cover all keys from the start of the run.
  const toRequest = (window: Interval, keys: readonly Value[]): ExcerptRequest => ({
    window: shrunk === undefined ? withLeadTime(window) : { from: 0, to: window.to },
    keepsUnrelated: shrunk !== undefined,
    classify: classifierFor(keys),
  });
  const excerpts = await readExcerpts(
    readLogs,
    built.map(({ incident, keys }) => toRequest(incident.window, keys)),
  );
  const keyLogs = await readKeyLogs(
    readLogs,
    built.flatMap(({ others }) => others),
    toRequest,
  );
  const incidents = built.map(({ incident, others }, index): Incident => ({
    ...incident,
    log: excerpts[index]?.lines ?? [],
    logLeftOut: excerpts[index]?.leftOut ?? 0,
    ...(others.length === 0 ? {} : { keyLogs: others.flatMap((symptom) => keyLogs.get(symptom) ?? []) }),
    evidence: withLaterViolations(incident.evidence, dataType, operationsOn, searchTime, index === 0),
  }));
  return { incidents, missed, ...total };
}

/** Reads a short excerpt for each symptom of a single key. */
async function readKeyLogs(
  readLogs: ReadLogs,
  symptoms: readonly Symptom[],
  toRequest: (window: Interval, keys: readonly Value[]) => ExcerptRequest,
): Promise<ReadonlyMap<Symptom, KeyLog>> {
  const requests = symptoms.map(({ window, keys }) => toRequest(window, keys));
  const excerpts = requests.length === 0 ? [] : await readExcerpts(readLogs, requests, limits.keyLogLines);
  return new Map(
    symptoms.map((symptom, index) => {
      const { lines = [], leftOut = 0 } = excerpts[index] ?? {};
      return [symptom, { key: symptom.keys[0] ?? null, window: symptom.window, log: lines, logLeftOut: leftOut }];
    }),
  );
}

/**
 * Returns the symptoms on the other keys of an episode. Considers only the first few counterexamples of each model,
 * because a report stores no others.
 */
function findOtherKeys({ group, later }: Episode, models: readonly ModelReport[]): readonly Symptom[] {
  const stored = new Set(models.flatMap(({ counterexamples }) => counterexamples.slice(0, limits.keyLogs)));
  return [...group.slice(1), ...later].filter(
    ({ evidence }) => evidence.kind === 'key' && stored.has(evidence.counterexample),
  );
}

/**
 * Extends a window backward until it is at least 100 ms long. The log lines just before a failure matter even if the
 * state was still correct then.
 */
const withLeadTime = ({ from, to }: Interval): Interval => ({ from: Math.min(from, to - 1e8), to });

/** Adds the later operations on the same key that are also impossible. */
function withLaterViolations(
  evidence: Incident['evidence'],
  model: DataTypeName | undefined,
  operationsOn: (key: Value) => readonly Operation[],
  milliseconds: number,
  isFirst: boolean,
): Incident['evidence'] {
  if (evidence.kind !== 'key' || model === undefined) return evidence;
  const all = operationsOn(evidence.counterexample.key);
  const deadline = performance.now() + milliseconds;
  let found = impossibleOperations(all, { model, most: limits.others, milliseconds });
  // A busy machine can use up the time before it finds any further operation. The first incident then gets a second
  // attempt, so that its report still shows that the violation was repeated.
  if (isFirst && found.length < 2 && performance.now() >= deadline)
    found = impossibleOperations(all, { model, most: 2, milliseconds: 2_000 });
  const others = new Set(found);
  others.delete(evidence.impossible);
  return { ...evidence, alsoImpossible: all.filter(({ id }) => others.has(id)) };
}

/** Returns the symptom groups in report order. Each starts with its worst symptom. */
function collectGroups(failures: Failures, { operationsOn, shards, aftermaths }: RunContext): readonly Group[] {
  const { models, findings, faults, marks, nodes, operations } = failures;
  const historyOf = keyHistories(marks, operationsOn);
  const locate = (symptom: Symptom): Symptom => {
    const { anomaly, at, evidence } = symptom;
    if (evidence.kind === 'progress') return symptom;
    const lost = anomaly === lostWrite && typeof at !== 'number' ? findLostWrites(at, historyOf(at.key)) : [];
    const shard = 'operations' in evidence ? shards.groupServing([...lost, ...evidence.operations]) : undefined;
    return { ...symptom, lost, shard, window: withActiveFaults(symptom.window, shards.faultsAround(shard, faults)) };
  };
  const violatedClaims = models.filter(({ claimed, judged, valid }) => claimed && judged && valid === false);
  const violated =
    violatedClaims.length > 0
      ? violatedClaims
      : models.filter(({ valid, impliedBy }) => valid === false && impliedBy === undefined);
  const isClaimed = violatedClaims.length > 0;
  const keyed = violated.flatMap((model) => keySymptoms(model, isClaimed, historyOf));
  const whole = violated.flatMap((model) => cycleSymptom(model, isClaimed, operations, historyOf) ?? []);
  const divergence = replicaSymptom(failures);
  // Fall back to whole-history models only if no single key shows a violation.
  const shown = (keyed.length > 0 ? keyed : whole.slice(0, isClaimed ? undefined : 1)).map(locate);
  const others = divergence === null ? findings : findings.filter((finding) => !isDivergence(finding));
  // A kill after a fault at a disk call only exposes the damage.
  const lastFault = faults.findLast(affectsCall) ?? faults.at(-1);
  const failed = [
    ...crashSymptoms(others, lastFault?.begunAt ?? 0),
    ...stallSymptoms(others, marks, operations, nodes),
  ];
  const single = [...failed, ...(divergence === null ? [] : [divergence])].map((one): Group => [locate(one)]);
  const isLinearizable = !violatedClaims.some(({ model }) => model === 'linearizable');
  const derived = isLinearizable
    ? []
    : aftermaths.all
        .flatMap((one) => (aftermaths.onlyRevealsLosses(one) ? [] : (toSymptom(one) ?? [])))
        .map((one): Group => [one]);
  // In a shrunk run, a stall or a durability finding does not outrank a violation, because the violation is the failure
  // that the run was shrunk for.
  const hasNoRecovery =
    failures.shrunk === undefined && findings.some(({ kind }) => kind === 'liveness' || isDurabilityKind(kind));
  const compare = compareByHarm(aftermaths, hasNoRecovery);
  return [...groupByOverlap(shown), ...derived, ...single]
    .map((group) => (group[0].promised ? (group.toSorted(compare) as unknown as Group) : group))
    .toSorted(([one], [other]) => compare(one, other));
}

/** Symptoms that may share a cause, in the order in which they became visible. */
export type Group = readonly [Symptom, ...Symptom[]];

/**
 * Groups symptoms by possible common cause, using as few groups as possible. The cause of a symptom lies within its
 * window, so symptoms with overlapping windows may share a cause. This is the greedy algorithm for interval stabbing:
 * take the window that ends first, and group all windows that contain its end. Symptoms in different shards stay apart.
 */
export function groupByOverlap(symptoms: readonly Symptom[]): readonly Group[] {
  const groups: [Symptom, ...Symptom[]][] = [];
  for (const symptom of symptoms.toSorted((one, other) => one.window.to - other.window.to)) {
    const group = groups.find(([first]) => symptom.shard === first.shard && symptom.window.from <= first.window.to);
    if (group === undefined) groups.push([symptom]);
    else group.push(symptom);
  }
  return groups;
}

/** Returns the intersection of the group's windows: from the last correct state to the first incorrect state. */
export function commonWindow([first, ...others]: Group): Symptom['window'] {
  return { from: Math.max(first.window.from, ...others.map(({ window }) => window.from)), to: first.window.to };
}

export interface RunContext
  extends RunTimeline, Pick<Failures, 'falseSuspicions' | 'byzantine' | 'operations' | 'marks' | 'isIdle' | 'errors'> {
  readonly aftermaths: Aftermaths;
  readonly faults: readonly LoggedFault[];
  readonly shards: GroupHistory;
  readonly warnings: readonly NodeWarning[];
  readonly operationsOn: (key: Value) => readonly Operation[];
  readonly likelyCause?: (violation: Violation) => string | undefined;
}

/** A group of symptoms, plus the other violations that followed the same fault or involve the same deposed leader. */
export interface Episode {
  readonly group: Group;
  readonly later: Symptom[];
  readonly deposed: Deposed | undefined;
  /** The stale reads and lost writes after the same fault. Set only if the group violates a claim on a single key. */
  readonly aftermath: Aftermath | undefined;
}

const maxKeys = 20;

/** Returns at most `limit` episodes, in the order of their groups. */
function buildEpisodes(groups: readonly Group[], context: RunContext, limit: number): readonly Episode[] {
  const episodes: Episode[] = [];
  for (const group of groups) {
    const deposed = findDeposedLeader(group[0], commonWindow(group), context);
    const [{ promised, evidence, isDerived }] = group;
    const aftermath = promised && (evidence.kind === 'key' || isDerived) ? context.aftermaths.of(group[0]) : undefined;
    const known = episodes.find(
      (one) =>
        (aftermath !== undefined && one.aftermath === aftermath) ||
        (deposed !== undefined && one.deposed?.node === deposed.node && one.deposed.since === deposed.since),
    );
    if (known !== undefined) for (const one of group) known.later.push(one);
    else if (episodes.length < limit) episodes.push({ group, later: [], deposed, aftermath });
  }
  return episodes;
}

/**
 * If the worst anomaly also occurred while no fault was active, moves that episode to the front. It shows that the
 * anomaly does not need the fault. Lost writes keep their order, because a read may reveal a loss long after its fault.
 */
function preferFaultFree(episodes: readonly Episode[], faults: readonly LoggedFault[]): readonly Episode[] {
  const [worst] = episodes;
  const { anomaly, promised = false } = worst?.group[0] ?? {};
  if (!promised || anomaly === undefined || anomaly === lostWrite || worst?.aftermath?.splitBrain !== undefined)
    return episodes;
  const isFaultFree = ({ window }: Symptom): boolean => !faults.some((fault) => isActiveIn(fault, window));
  const first = episodes.find(
    ({ group, later, deposed }) =>
      group[0].anomaly === anomaly && deposed === undefined && [...group, ...later].every(isFaultFree),
  );
  return first === undefined ? episodes : [first, ...episodes.filter((one) => one !== first)];
}

/** Builds the incident of an episode. `shrunk` is set if shrinking established which faults cause this incident. */
function buildIncident(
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
  const { window, nearby } = findFaultsBefore(onset, commonWindow(group), first.nodes, deposed, related);
  const restart = first.evidence.kind === 'crash' ? findRestartBefore(first.nodes[0] ?? '', onset, context) : undefined;
  const faults = [...new Set([...needed, ...(restart === undefined ? [] : [restart.kill]), ...nearby])];
  const shown = faults.length > 0 ? faults : findLastFault(related, onset);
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
    ...describeSymptom(first, nearby, restart, context),
    ...(warning === undefined ? {} : { warning }),
    ...(anomaly === undefined ? {} : { anomaly }),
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

/** Returns the fault that ended last before `time`, if any. */
const findLastFault = (faults: readonly LoggedFault[], time: number): readonly LoggedFault[] =>
  faults
    .filter(({ endedAt }) => endedAt !== null && endedAt <= time)
    .toSorted((one, other) => (one.endedAt ?? 0) - (other.endedAt ?? 0))
    .slice(-1);

/**
 * Moves the start of a window back to the earliest time at which one of `faults` ended. The drawing of an incident
 * extends its window in the same way.
 */
const sinceFaults = ({ from, to }: Interval, faults: readonly LoggedFault[]): Interval => ({
  from: Math.min(from, ...faults.map(({ endedAt }) => endedAt ?? Infinity)),
  to,
});

/**
 * Whether the stale reads and lost writes of the aftermath describe the extent of this incident. They say nothing about
 * an unrelated anomaly, such as an aborted read.
 */
const isAboutMissedWrites = (anomaly: string | undefined, aftermath: Aftermath | undefined): boolean =>
  [undefined, staleRead, lostWrite].includes(anomaly) || aftermath?.splitBrain !== undefined;

function describeExtent(
  aftermath: Aftermath | undefined,
  operations: readonly Operation[],
): Pick<Incident, 'extent' | 'splitBrain'> {
  const [extent, splitBrain] = [aftermath && measureExtent(aftermath, operations), aftermath?.splitBrain];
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

function describeSymptom(
  symptom: Symptom,
  faults: readonly LoggedFault[],
  restart: Restart | undefined,
  { faults: all, disruptions }: RunContext,
): Pick<Incident, 'sentence' | 'summary' | 'circumstances'> {
  const { evidence, at, sentence: summary } = symptom;
  // Add no circumstances to a lack of progress. Its sentence already states which nodes were healthy.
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

function findDeposedLeader(
  symptom: Symptom,
  window: Interval,
  { roles, hasOnlyTakeovers, operationsOn }: RunContext,
): Deposed | undefined {
  const { evidence, keys } = symptom;
  if (!('operations' in evidence) || hasOnlyTakeovers) return undefined;
  const nodes = new Set(involvedNodes(symptom));
  const served = [...evidence.operations, ...keys.flatMap((key) => operationsOn(key))].filter(
    ({ type, node = '', completedAt }) =>
      type === 'ok' && nodes.has(node) && completedAt >= window.from && completedAt <= window.to,
  );
  // If the cluster has shards and the key's shard is unknown, the lookup finds no roles, so no leader counts as
  // deposed.
  return findDeposed(served, rolesByGroup(roles).get(symptom.shard) ?? []);
}

/**
 * Returns the window of an incident and the faults that led up to its onset. A deposed leader may keep serving for a
 * long time before a violation appears, so the window extends back to the fault during which it was replaced.
 */
function findFaultsBefore(
  onset: number,
  window: Interval,
  nodes: readonly string[],
  deposed: Deposed | undefined,
  all: readonly LoggedFault[],
): { readonly window: Interval; readonly nearby: readonly LoggedFault[] } {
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
  // A write may be torn at any time during its fault.
  const times = faults
    .filter((fault) => nemesesOf(fault).includes('power'))
    .map(({ begin, active, endedAt }) => (begin.fault.kind === 'kill' ? active.from : (endedAt ?? Infinity)));
  return times.length > 0 && times.every((at) => at < missed.invokedAt);
}

/** Returns the nemeses that a fault stands for. A torn write also counts as `power`, because a power loss causes it. */
const nemesesOf = ({ begin: { nemesis, fault } }: LoggedFault): readonly string[] =>
  fault.kind === 'disk' && crashOf(fault) === 'power' ? [nemesis, 'power'] : [nemesis];

const valuesRead = (operation: Operation): readonly Value[] => effectsOf(operation).reads.map(({ value }) => value);

const pointInTime = (time: number): Interval => ({ from: time, to: time });

/**
 * Returns the nodes involved in a symptom. The incident's sentence omits faults on other nodes, since they may be
 * unrelated.
 */
const involvedNodes = ({ nodes, evidence }: Symptom): readonly string[] => [
  ...nodes,
  ...('operations' in evidence ? evidence.operations.flatMap(({ node }) => node ?? []) : []),
];

/**
 * Returns the intervals that a drawing must show: the operations in the evidence, the start and end of each fault, and
 * role changes.
 */
function busyIntervals(
  { evidence, at, onset }: Symptom,
  faults: readonly LoggedFault[],
  roles: readonly RoleChange[],
): readonly Interval[] {
  const operations = 'operations' in evidence ? evidence.operations : [];
  return [
    ...operations.map(({ invokedAt, completedAt, type }) => ({
      from: invokedAt,
      to: type === 'info' ? invokedAt : completedAt,
    })),
    ...faults.flatMap(({ begunAt, endedAt }) => [begunAt, ...(endedAt === null ? [] : [endedAt])].map(pointInTime)),
    ...roles.map((change) => pointInTime(change.at)),
    pointInTime(onset),
    pointInTime(typeof at === 'number' ? at : at.completedAt),
  ];
}

/** The minimum length of an idle interval, as a fraction of the window. */
const minIdleFraction = 0.15;
/** The fraction of an idle interval that stays visible at each end. */
const idleMargin = 0.1;

/**
 * Returns the idle intervals of a window, which drawings can skip. `busy` lists the intervals that must stay visible; a
 * point in time has `from === to`.
 */
export function findIdleIntervals(window: Interval, busy: readonly Interval[]): readonly Interval[] {
  const quiet: Interval[] = [];
  let since = window.from;
  const end = { from: window.to, to: window.to };
  for (const { from, to } of [...busy, end].toSorted((one, other) => one.from - other.from)) {
    const until = Math.min(from, window.to);
    const length = until - since;
    if (length > minIdleFraction * (window.to - window.from))
      quiet.push({ from: since + idleMargin * length, to: until - idleMargin * length });
    since = Math.max(since, Math.min(to, window.to));
  }
  return quiet;
}
