/**
 * Extracts symptoms from the results of a run. A symptom is a failure as seen on one key, on one node or in one model.
 * Symptoms with a common cause are later grouped into an incident.
 */
import { type Operation, type Counterexample, type Value, type Peek, effectsOf, dissentingReplicas } from 'knossos-ts';
import { formatTime } from '../../../core/time-format.ts';
import { groupBy } from '../../../core/group-by.ts';
import { type Incident, keyEvidence } from '../../../report/incident.ts';
import { cycleEvidence } from '../../../report/cycle-evidence.ts';
import type { ModelReport, Refutation, FindingReport } from '../../../report/run-report.ts';
import { type MarkEvent, tourVariant } from '../../history/marks.ts';
import { type Repeats, failedNodes, firstLine, groupFindings, isDurabilityKind } from '../../facts/findings.ts';
import { valueId } from '../../facts/value-id.ts';
import { type KeyHistory, findForks, nameKeyAnomaly, nameTransactionAnomaly } from '../../facts/anomalies.ts';
import { findSourceLocation } from '../../facts/failure-identity.ts';
import { findStall } from './stalls.ts';
import { summarize } from './summary.ts';

export interface Symptom extends Pick<
  Incident,
  'models' | 'promised' | 'window' | 'keys' | 'nodes' | 'evidence' | 'sentence' | 'count'
> {
  readonly anomaly: string | undefined;
  /** See `Refutation.otherNames`. */
  readonly otherAnomalies?: readonly string[] | undefined;
  /** See `Refutation.hint`. */
  readonly hint?: string | undefined;
  readonly hintNeedsBackgroundWork?: true | undefined;
  /** See `Incident.lostWrites`. Default: none. */
  readonly lost?: readonly Operation[];
  /**
   * Set if the symptom was derived from a stale read and the write that it missed, and not from a counterexample of a
   * checker.
   */
  readonly isDerived?: true;
  /** See `Incident.group`. */
  readonly shard?: string | undefined;
  /** See `Incident.onset`. */
  readonly onset: number;
  /** For a stall, the operations that no longer succeed, such as `write` or `read on key k1`. */
  readonly stalled?: string | undefined;
  /** The operation that revealed the failure, or the time of the failure in nanoseconds. */
  readonly at: Operation | number;
}

export const symptomTime = ({ at }: Pick<Symptom, 'at'>): number => (typeof at === 'number' ? at : at.completedAt);

/**
 * Returns one symptom per counterexample of a model that is checked key by key. Each window starts at the last time the
 * state was known to be correct, so the state became wrong within it. `promised` is true if the model was claimed and enforced.
 */
export function keySymptoms(
  { model, counterexamples }: ModelReport,
  promised: boolean,
  historyOf: (key: Value) => KeyHistory,
): readonly Symptom[] {
  return counterexamples.flatMap((counterexample): Symptom[] => {
    const { key, impossible, operations } = counterexample;
    const at = operations.find(({ id }) => id === impossible);
    if (at === undefined) return [];
    const history = historyOf(key);
    const evidence = keyEvidence(counterexample);
    return [
      {
        sentence: summarize(counterexample, evidence),
        anomaly: nameKeyAnomaly(at, history),
        onset: at.invokedAt,
        models: [model],
        promised,
        window: { from: lastCorrectTime(counterexample, at, history.operations), to: at.completedAt },
        keys: [key],
        nodes: at.node === undefined ? [] : [at.node],
        evidence,
        at,
      },
    ];
  });
}

/**
 * Returns the last time the state was known to be correct, in nanoseconds. The offending operation missed some newer
 * values. If later operations still see them, only the responding node was stale, and the result is the time of that
 * node's previous response. Otherwise the newer values were lost, and the result is the last time an operation wrote or
 * read them.
 */
function lastCorrectTime({ operations }: Counterexample, offending: Operation, all: readonly Operation[]): number {
  const seen = new Set(effectsOf(offending).elementsRead.map(keyedValueId));
  const earlier = operations.filter(({ type, returned }) => type === 'ok' && returned < offending.called);
  const newer = new Set(earlier.flatMap(valueIds).filter((value) => !seen.has(value)));
  const hasNewerValue = (operation: Operation): boolean => valueIds(operation).some((value) => newer.has(value));
  const done = all.filter(({ type }) => type === 'ok');
  const isNodeStale =
    offending.node !== undefined && done.some((one) => one.called > offending.returned && hasNewerValue(one));
  const before = done.filter(({ returned }) => returned < offending.called);
  const witnesses = isNodeStale ? before.filter(({ node }) => node === offending.node) : before.filter(hasNewerValue);
  const last = witnesses.reduce((latest, { completedAt }) => Math.max(latest, completedAt), -Infinity);
  return last === -Infinity ? Math.min(...operations.map(({ invokedAt }) => invokedAt)) : last;
}

const valueIds = (operation: Operation): readonly string[] =>
  [...effectsOf(operation).writes, ...effectsOf(operation).elementsRead].map(keyedValueId);

const keyedValueId = ({ value }: { readonly value: Value }): string => valueId(value);

/**
 * Returns the symptom of a model that is checked over the whole history, or null if its refutation has no operations.
 */
export function cycleSymptom(
  { model, impliedBy, refutation }: ModelReport,
  promised: boolean,
  all: readonly Operation[],
  historyOf: (key: Value) => KeyHistory,
): Symptom | null {
  const at = refutation === undefined ? undefined : findOffendingOperation(refutation);
  if (refutation === undefined || at === undefined) return null;
  const { operations, anomaly, name, hint, hintNeedsBackgroundWork } = refutation;
  const names = new Set(effectsOf(at).keys.map(valueId));
  const from = name === undefined ? lastSuccess(at, names, all) : earliestCause(refutation, all);
  const readers = findForks(refutation)?.map(({ reader }) => reader) ?? [at];
  const evidence = cycleEvidence(impliedBy ?? model, refutation, at.id);
  return {
    sentence: summarize(refutation, evidence),
    hint,
    hintNeedsBackgroundWork,
    anomaly:
      name ??
      (anomaly === undefined ? nameKeyAnomaly(at, historyOf(at.key)) : nameTransactionAnomaly(anomaly, refutation)),
    otherAnomalies: refutation.otherNames,
    onset: at.invokedAt,
    models: [model],
    promised,
    window: { from, to: at.completedAt },
    keys: findCycleKeys(at, operations).filter((key) => key !== null),
    nodes: [...new Set(readers.flatMap(({ node }) => node ?? []))],
    evidence,
    at,
  };
}

/**
 * Returns the earliest time at which the violation of a workload's own property may have started. If the only evidence
 * is a wrong final read, this is the start of the run, because earlier successful operations do not prove that the
 * state was still correct.
 */
const earliestCause = ({ operations, needsFinalPhase }: Refutation, all: readonly Operation[]): number =>
  (needsFinalPhase === true && operations.length === 1 ? all : operations)[0]?.invokedAt ?? 0;

/** Returns the keys that several operations of a cycle share, starting with those of the offending operation. */
function findCycleKeys(offending: Operation, operations: readonly Operation[]): readonly Value[] {
  const uses = [offending, ...operations.filter(({ id }) => id !== offending.id)].flatMap((one) =>
    effectsOf(one).keys.map((key) => ({ key, id: one.id })),
  );
  const shared = [...groupBy(uses, ({ key }) => valueId(key)).values()].flatMap(([first, ...others]) =>
    others.some(({ id }) => id !== first.id) ? [first.key] : [],
  );
  return shared.length > 0 ? shared : effectsOf(offending).keys;
}

/**
 * Returns the offending operation. If the checker did not name one, picks the operation that completed last, since the
 * contradiction depends on its result.
 */
const findOffendingOperation = ({ impossible, operations }: Refutation): Operation | undefined =>
  operations.find(({ id }) => id === impossible) ??
  operations.filter(({ type }) => type === 'ok').toSorted((one, other) => other.returned - one.returned)[0];

/**
 * Returns when the last successful operation on any of `keys` completed before `offending` was invoked, in nanoseconds.
 */
function lastSuccess(offending: Operation, keys: ReadonlySet<string>, all: readonly Operation[]): number {
  let latest: number | null = null;
  for (const operation of all) {
    if (operation.called >= offending.called) break;
    const { type, returned, completedAt } = operation;
    if (type === 'ok' && returned < offending.called && effectsOf(operation).keys.some((key) => keys.has(valueId(key))))
      latest = Math.max(latest ?? 0, completedAt);
  }
  return latest ?? offending.invokedAt;
}

interface DivergenceInput {
  readonly models: readonly ModelReport[];
  /** The sentence that describes the final values of the replicas, if they are wrong. */
  readonly divergence?: string | undefined;
  readonly findings: readonly FindingReport[];
  /** The last value that each node reported for the divergent key. Empty if the replicas agree. */
  readonly peeks: readonly Peek[];
  readonly operations: readonly Operation[];
}

const divergedReplicas = 'diverged replicas';

export const isDivergence = ({ kind }: FindingReport): boolean => kind === 'divergence';

/** Returns the symptom of divergent replicas, whether or not a claim forbids divergence. Returns null if they agree. */
export function replicaSymptom({ models, divergence, findings, peeks, operations }: DivergenceInput): Symptom | null {
  const model = models.find((one) => one.model === 'eventual' && one.valid === false);
  const finding = findings.find(isDivergence);
  const sentence = finding?.text ?? divergence;
  const [first] = peeks;
  if (sentence === undefined || first === undefined) return null;
  const { key } = first;
  const name = valueId(key);
  let last: Operation | undefined;
  for (const one of operations)
    if (one.type === 'ok' && one.returned > (last?.returned ?? -Infinity))
      if (effectsOf(one).writes.some((written) => valueId(written.key) === name)) last = one;
  const to = Math.max(...peeks.map(({ time }) => time));
  const lost = peeks.every(({ value }) => value === null) ? (last ?? null) : null;
  const ifAgreed = lost === null ? 'final value never written' : 'lost key';
  return {
    sentence,
    anomaly: new Set(peeks.map(({ value }) => valueId(value))).size > 1 ? divergedReplicas : ifAgreed,
    onset: last?.completedAt ?? to,
    models: model === undefined ? [] : [model.model],
    promised: model?.judged === true || finding !== undefined,
    window: { from: last?.completedAt ?? to, to },
    keys: [key],
    nodes: dissentingReplicas(peeks),
    evidence: {
      kind: 'replicas',
      key,
      held: peeks.map(({ replica, value, time }) => ({ node: replica, value, at: time })),
      lost,
    },
    at: to,
  };
}

/** How long before a crash its window starts, in nanoseconds. */
const leadTime = 1e9;

export const unexpectedExit = 'unexpected exit';
export const noRestart = 'no restart';

const findingNames: ReadonlyMap<string, string> = new Map([
  ['exit', unexpectedExit],
  ['assertion', 'failed assertion'],
  ['protocol', 'protocol violation'],
  ['storm', 'message storm'],
  ['runaway', 'endless loop or allocation'],
  ['client', 'client failure'],
  ['divergence', divergedReplicas],
  ['unsettled', 'no stabilization'],
  ['no-restart', noRestart],
  ['status', 'inconsistent status'],
  ['unreadable', 'unreadable data'],
]);

/**
 * Returns one symptom per distinct crash or unexpected exit, however often it recurred. If the cluster did not
 * stabilize, the symptom's window starts at `lastFaultAt`, the start of the last fault, because nothing of interest
 * happens just before the deadline.
 */
export const crashSymptoms = (findings: readonly FindingReport[], lastFaultAt: number): readonly Symptom[] =>
  groupFindings(findings.filter((finding) => !isStall(finding))).map((repeats) => crashSymptom(repeats, lastFaultAt));

function crashSymptom(repeats: Repeats, lastFaultAt: number): Symptom {
  const [first] = repeats;
  const { kind, at, text, assertion } = first;
  return {
    sentence: describeFinding(first),
    anomaly: findingNames.get(kind) ?? 'crash',
    ...(repeats.length === 1 ? {} : { count: repeats.length }),
    onset: at,
    models: [],
    promised: true,
    window: { from: kind === 'unsettled' || isDurabilityKind(kind) ? lastFaultAt : Math.max(0, at - leadTime), to: at },
    keys: [],
    nodes: failedNodes(repeats),
    evidence:
      assertion === undefined
        ? { kind: 'crash', text, line: findSourceLocation(text) }
        : { kind: 'crash', text, line: assertion.position ?? null, assertion: assertion.id },
    at,
  };
}

const isStall = ({ kind }: FindingReport): boolean => kind === 'liveness';

/** Returns one symptom per stall. One stall may have several findings, one for each deadline that it missed. */
export function stallSymptoms(
  findings: readonly FindingReport[],
  marks: readonly MarkEvent[],
  operations: readonly Operation[],
): readonly Symptom[] {
  const stalls = new Map<number, Pick<Symptom, 'window' | 'stalled'> & { readonly own: FindingReport[] }>();
  for (const finding of findings.filter(isStall)) {
    const { at } = finding;
    const phase = { from: phaseStartBefore(marks, at), to: at };
    const { lastSuccess: from = phase.from, onset = at, name } = findStall(operations, phase) ?? {};
    const known = stalls.get(onset);
    if (known === undefined) stalls.set(onset, { window: { from, to: at }, stalled: name, own: [finding] });
    else known.own.push(finding);
  }
  return Array.from(stalls, ([onset, { window, stalled, own }]) => ({
    sentence: own.map(({ text }) => firstLine(text)).join(' '),
    anomaly: 'stalled',
    stalled,
    onset,
    models: [],
    promised: true,
    window,
    keys: [],
    nodes: [...new Set(own.flatMap((one) => one.nodes ?? []))],
    evidence: { kind: 'progress', text: own.map(({ text }) => text).join(' ') },
    at: window.to,
  }));
}

/**
 * Corrects the estimated onset of a stall. `causes` are the times of the faults and disturbances that the stall needs,
 * so it cannot have started before them. If the estimate is earlier, this uses the time of detection instead, and adds
 * the time of the last success to the sentence.
 */
export function withKnownOnset(symptom: Symptom, causes: readonly number[]): Symptom {
  const { stalled, onset, window, sentence } = symptom;
  if (stalled === undefined || causes.every((at) => at <= onset)) return symptom;
  const since = formatTime(window.from);
  return { ...symptom, onset: window.to, sentence: `${sentence} No ${stalled} has succeeded since ${since}.` };
}

const verbs: { readonly [kind: string]: string } = { crash: 'crashed', exit: 'exited', client: 'The client failed' };

function describeFinding({ kind, node, text }: FindingReport): string {
  if (kind === 'unsettled' || kind === 'unreadable' || (node !== '' && text.startsWith(`${node} `)))
    return firstLine(text);
  const verb = verbs[kind] ?? 'failed';
  return `${node === '' ? verb : `${node} ${verb}`}: ${firstLine(text)}`;
}

/**
 * Returns the start time of the last phase that started before `time`. Each stage of a tour counts as a phase, which
 * starts once its partition is confirmed.
 */
function phaseStartBefore(marks: readonly MarkEvent[], time: number): number {
  const stages = marks.flatMap(({ mark }) => (mark.mark === 'begin' && mark.variant === tourVariant ? mark.id : []));
  const isStart = ({ mark }: MarkEvent): boolean =>
    mark.mark === 'phase' || (mark.mark === 'begun' && stages.includes(mark.id));
  return marks.findLast((one) => one.at < time && isStart(one))?.at ?? 0;
}

/**
 * Returns the nodes involved in a symptom. The incident's sentence omits faults on other nodes, since they may be
 * unrelated.
 */
export const involvedNodes = ({ nodes, evidence }: Symptom): readonly string[] => [
  ...nodes,
  ...('operations' in evidence ? evidence.operations.flatMap(({ node }) => node ?? []) : []),
];
