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
} from 'knossos-ts';
import type { Violation } from '../../../protocol/system.ts';
import type { Incident, RoleChange, Interval, Deposed } from '../../../report/incident.ts';
import type { FindingReport, ModelReport } from '../../../report/run-report.ts';
import type { MarkEvent } from '../../results/marks.ts';
import type { ReadLogs } from '../../results/node-logs.ts';
import type { LoggedFault } from '../fault-log.ts';
import { withActiveFaults, isActiveIn, affectsAny, findSuspects, findDeposed, hasTakeover } from './causes.ts';
import { withCircumstances } from './circumstances.ts';
import { lineClassifier } from './line-topics.ts';
import { leadersFromHistory, readExcerpts, readRoles } from './run-logs.ts';
import {
  cycleSymptom,
  findingSymptoms,
  keySymptoms,
  isDivergence,
  replicaSymptom,
  type Symptom,
  symptomTime,
  valueId,
} from './symptoms.ts';

export interface Failures {
  /** The model reports, with the counterexamples of all violated keys. */
  readonly models: readonly ModelReport[];
  readonly findings: readonly FindingReport[];
  readonly faults: readonly LoggedFault[];
  readonly operations: readonly Operation[];
  readonly marks: readonly MarkEvent[];
  readonly nodes: readonly string[];
  /** The final value on each node for the key on which the replicas diverge. */
  readonly peeks: readonly Peek[];
  readonly readLogs: ReadLogs;
  /** Every step of a shrunk run matters, so its excerpts cover all keys from the start of the run. */
  readonly isShrunk?: boolean;
  /** The data type used to check individual keys, or undefined if the run was not checked key by key. */
  readonly dataType: DataTypeName | undefined;
  /** The system's hook that suggests a likely cause for a violation. */
  readonly likelyCause?: (violation: Violation) => string | undefined;
  /** The time limit per incident for finding further offending operations, in milliseconds. Defaults to 100. */
  readonly searchTime?: number;
}

const limits = { incidents: 20, others: 50 } as const;

export async function findIncidents(
  failures: Failures,
): Promise<{ readonly incidents: readonly Incident[]; readonly roles: readonly RoleChange[] }> {
  const { marks, operations, readLogs, dataType, searchTime = 100 } = failures;
  const operationsOn = keyedOperations(operations);
  const logged = await readRoles(readLogs);
  const leaders = logged.some(({ leads }) => leads) ? logged : leadersFromHistory(marks);
  const context = { ...failures, roles: logged, leaders, operationsOn };
  const roles = logged.length > 0 ? logged : leaders;
  const episodes = buildEpisodes(collectGroups(failures, operationsOn), context, limits.incidents);
  if (episodes.length === 0) return { incidents: [], roles };
  const incidents = episodes.map((one) => buildIncident(one, context));
  const classifierFor = lineClassifier(operations);
  const { isShrunk = false } = failures;
  const requests = incidents.map(({ window }, index) => ({
    window: isShrunk ? { from: 0, to: window.to } : withLeadTime(window),
    keepsUnrelated: isShrunk,
    classify: classifierFor(episodes[index]?.group.flatMap(({ keys }) => keys) ?? []),
  }));
  const excerpts = await readExcerpts(readLogs, requests);
  return {
    incidents: incidents.map((incident, index) => ({
      ...incident,
      log: excerpts[index]?.lines ?? [],
      logLeftOut: excerpts[index]?.leftOut ?? 0,
      evidence: withLaterViolations(incident.evidence, dataType, operationsOn, searchTime),
    })),
    roles,
  };
}

/**
 * Extends a window to at least 100 ms. The log lines just before a failure matter even if the state was still correct
 * then.
 */
const withLeadTime = ({ from, to }: Interval): Interval => ({ from: Math.min(from, to - 1e8), to });

/** Adds the later operations on the same key that are also impossible. */
function withLaterViolations(
  evidence: Incident['evidence'],
  model: DataTypeName | undefined,
  operationsOn: (key: Value) => readonly Operation[],
  milliseconds: number,
): Incident['evidence'] {
  if (evidence.kind !== 'key' || model === undefined) return evidence;
  const all = operationsOn(evidence.counterexample.key);
  const others = new Set(impossibleOperations(all, { model, most: limits.others, milliseconds }));
  others.delete(evidence.impossible);
  return { ...evidence, alsoImpossible: all.filter(({ id }) => others.has(id)) };
}

/**
 * Returns the symptom groups in report order: violated claims, then findings, then violations of unclaimed models. Each
 * category is sorted by time.
 */
function collectGroups(
  { models, findings, faults, marks, nodes, operations, peeks }: Failures,
  operationsOn: (key: Value) => readonly Operation[],
): readonly Group[] {
  const violatedClaims = models.filter(({ claimed, judged, valid }) => claimed && judged && valid === false);
  const violated =
    violatedClaims.length > 0
      ? violatedClaims
      : models.filter(({ valid, impliedBy }) => valid === false && impliedBy === undefined);
  const isClaimed = violatedClaims.length > 0;
  const keyed = violated.flatMap((model) => keySymptoms(model, isClaimed, operationsOn));
  const whole = violated.flatMap((model) => cycleSymptom(model, isClaimed, operations) ?? []);
  const divergence = replicaSymptom(violated, isClaimed, { findings, peeks, operations });
  // Fall back to whole-history models only if no single key shows a violation.
  const shown = (keyed.length > 0 ? keyed : whole.slice(0, isClaimed ? undefined : 1)).map(extendToFaults(faults));
  const violations = [
    ...groupByOverlap(shown),
    ...(divergence === null ? [] : [[extendToFaults(faults)(divergence)] satisfies Group]),
  ];
  const others = divergence === null ? findings : findings.filter((finding) => !isDivergence(finding));
  const failed = findingSymptoms(others, marks, nodes).map(extendToFaults(faults));
  const ordered = failed.toSorted((one, other) => symptomTime(one) - symptomTime(other)).map((one): Group => [one]);
  return isClaimed ? [...violations, ...ordered] : [...ordered, ...violations];
}

const extendToFaults =
  (faults: readonly LoggedFault[]) =>
  (symptom: Symptom): Symptom =>
    symptom.evidence.kind === 'progress' ? symptom : { ...symptom, window: withActiveFaults(symptom.window, faults) };

/** Symptoms that may share a cause, in the order in which they became visible. */
export type Group = readonly [Symptom, ...Symptom[]];

/**
 * Groups symptoms by possible common cause, using as few groups as possible. The cause of a symptom lies within its
 * window, so symptoms with overlapping windows may share a cause. This is the greedy algorithm for interval stabbing:
 * all windows that contain the earliest end form one group.
 */
export function groupByOverlap(symptoms: readonly Symptom[]): readonly Group[] {
  const groups: [Symptom, ...Symptom[]][] = [];
  for (const symptom of symptoms.toSorted((one, other) => one.window.to - other.window.to)) {
    const group = groups.find(([first]) => symptom.window.from <= first.window.to);
    if (group === undefined) groups.push([symptom]);
    else group.push(symptom);
  }
  return groups;
}

/** Returns the intersection of the group's windows: from the last correct state to the first incorrect state. */
export function commonWindow([first, ...others]: Group): Symptom['window'] {
  return { from: Math.max(first.window.from, ...others.map(({ window }) => window.from)), to: first.window.to };
}

export interface RunContext {
  readonly faults: readonly LoggedFault[];
  /** Role changes from the node logs, sorted by time. */
  readonly roles: readonly RoleChange[];
  /** The same as `roles` if the logs name any leader. Otherwise, the leaders recorded in the history. */
  readonly leaders: readonly RoleChange[];
  readonly operationsOn: (key: Value) => readonly Operation[];
  readonly likelyCause?: (violation: Violation) => string | undefined;
}

/** A group of symptoms, plus any later symptoms caused by the same deposed leader. */
export interface Episode {
  readonly group: Group;
  readonly later: Symptom[];
  readonly deposed: Deposed | undefined;
}

const maxKeys = 20;

/** Returns at most `limit` episodes, in the order of their groups. */
function buildEpisodes(groups: readonly Group[], context: RunContext, limit: number): readonly Episode[] {
  const episodes: Episode[] = [];
  for (const group of groups) {
    const deposed = findDeposedLeader(group[0], commonWindow(group), context);
    const known =
      deposed && episodes.find((one) => one.deposed?.node === deposed.node && one.deposed.since === deposed.since);
    if (known !== undefined) for (const one of group) known.later.push(one);
    else if (episodes.length < limit) episodes.push({ group, later: [], deposed });
    else break;
  }
  return episodes;
}

function buildIncident({ group, later, deposed }: Episode, context: RunContext): Omit<Incident, 'log' | 'logLeftOut'> {
  const [first] = group;
  const common = commonWindow(group);
  const keys = [...new Map([...group, ...later].flatMap((one) => one.keys).map((key) => [valueId(key), key])).values()];
  const { window, suspects } = attributeToFaults(common, first.nodes, deposed, context.faults);
  const from = Math.min(window.from, ...suspects.map(({ begunAt }) => begunAt));
  const failover = deposed !== undefined || hasTakeover({ from, to: window.to }, context.leaders);
  const violation = toViolation(first, suspects, failover);
  const likelyCause = violation && context.likelyCause?.(violation);
  const named = suspects.filter((fault) => affectsAny(involvedNodes(first), fault));
  return {
    // A liveness error already states which nodes were healthy.
    sentence:
      first.evidence.kind === 'progress'
        ? first.sentence
        : withCircumstances(first.sentence, named, symptomTime(first)),
    ...(likelyCause === undefined ? {} : { likelyCause }),
    models: [...new Set(group.flatMap(({ models }) => models))],
    promised: first.promised,
    window,
    quiet: findIdleIntervals(window, busyIntervals(first, suspects, context.roles)),
    keys: keys.slice(0, maxKeys),
    keyCount: keys.length,
    nodes: deposed === undefined ? [...new Set(group.flatMap((one) => one.nodes))] : [deposed.node],
    ...(deposed === undefined ? {} : { deposed }),
    faults: suspects.map((fault) => ({ id: fault.begin.id, state: isActiveIn(fault, window) ? 'active' : 'ended' })),
    evidence: first.evidence,
  };
}

function findDeposedLeader(
  symptom: Symptom,
  window: Interval,
  { roles, operationsOn }: RunContext,
): Deposed | undefined {
  const { evidence, keys } = symptom;
  if (!('operations' in evidence)) return undefined;
  const nodes = new Set(involvedNodes(symptom));
  const served = [...evidence.operations, ...keys.flatMap((key) => operationsOn(key))].filter(
    ({ type, node = '', completedAt }) =>
      type === 'ok' && nodes.has(node) && completedAt >= window.from && completedAt <= window.to,
  );
  return findDeposed(served, roles);
}

/**
 * Returns the suspected faults and the window of an incident. A deposed leader may keep serving for a long time before
 * a violation appears, so the prime suspect is the fault during which it was replaced.
 */
function attributeToFaults(
  window: Interval,
  nodes: readonly string[],
  deposed: Deposed | undefined,
  faults: readonly LoggedFault[],
): { readonly window: Interval; readonly suspects: readonly LoggedFault[] } {
  const [cause] = deposed === undefined ? [] : findSuspects(pointInTime(deposed.since), [deposed.node], faults);
  if (deposed === undefined || cause === undefined || !affectsAny([deposed.node], cause))
    return { window, suspects: findSuspects(window, nodes, faults) };
  const whole = { from: Math.min(window.from, cause.begunAt), to: window.to };
  const others = findSuspects(whole, [deposed.node], faults).filter((fault) => fault !== cause);
  return { window: whole, suspects: [cause, ...others] };
}

/**
 * Summarizes a symptom for the system's `likelyCause` hook. Returns undefined unless the evidence consists of
 * operations.
 */
function toViolation(
  { models: [model], evidence }: Symptom,
  suspects: readonly LoggedFault[],
  failover: boolean,
): Violation | undefined {
  if (model === undefined || !('operations' in evidence)) return undefined;
  return {
    model,
    functions: [...new Set(evidence.operations.map(({ f }) => f))],
    faults: [...new Set(suspects.map(({ begin }) => begin.nemesis))],
    failover,
  };
}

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
  { evidence, at }: Symptom,
  suspects: readonly LoggedFault[],
  roles: readonly RoleChange[],
): readonly Interval[] {
  const operations = 'operations' in evidence ? evidence.operations : [];
  return [
    ...operations.map(({ invokedAt, completedAt, type }) => ({
      from: invokedAt,
      to: type === 'info' ? invokedAt : completedAt,
    })),
    ...suspects.flatMap(({ begunAt, endedAt }) => [begunAt, ...(endedAt === null ? [] : [endedAt])].map(pointInTime)),
    ...roles.map((change) => pointInTime(change.at)),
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
