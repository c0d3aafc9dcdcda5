/**
 * Provides the incidents of a run. Reports from older versions contain no incidents, so for those reports the incidents
 * are derived from the counterexamples and findings. Derived incidents have no node logs or roles.
 */
import type { Operation } from 'knossos-ts';
import { type Incident, type Interval, keyEvidence } from '../src/report/incident.ts';
import type { FaultReport, FindingReport, ModelReport, RunReport } from '../src/report/run-report.ts';
import { type Disruption, releaseTimes } from '../src/report/timeline.ts';

export const getIncidents = (run: RunReport): readonly Incident[] => run.incidents ?? deriveIncidents(run);

/** Returns the faults of an incident, starting with the faults that the failure depends on. */
export const getIncidentFaults = (
  { faults }: Incident,
  run: Pick<RunReport, 'faults' | 'messageTrace' | 'disruptions'>,
): readonly FaultReport[] =>
  withObservedEnds(
    faults.flatMap(({ id }) => run.faults.find((fault) => fault.id === id) ?? []),
    run,
  );

/**
 * Returns the faults with `endedAt` set to the time at which each fault ceased to have an effect, according to the
 * messages or the timeline. The recorded `endedAt` is when harness had confirmed the healing, which may be much later.
 */
export function withObservedEnds(
  faults: readonly FaultReport[],
  { messageTrace, disruptions = [] }: Pick<RunReport, 'messageTrace' | 'disruptions'>,
): readonly FaultReport[] {
  const releasedAt = releaseTimes(disruptions);
  return faults.map((fault) => ({
    ...fault,
    endedAt: messageTrace?.faultEnds?.find(({ id }) => id === fault.id)?.at ?? releasedAt(fault.id) ?? fault.endedAt,
  }));
}

/**
 * Returns when a fault affected each of its nodes. A fault that is not on the timeline, such as a clock fault, affects
 * all of its nodes throughout.
 */
export function getAffectedNodes(
  { id, nodes, begunAt, endedAt }: FaultReport,
  { disruptions = [] }: Pick<RunReport, 'disruptions'>,
): readonly Pick<Disruption, 'node' | 'from' | 'to'>[] {
  const own = disruptions.filter(({ fault }) => fault === id);
  return own.length > 0 ? own : nodes.map((node) => ({ node, from: begunAt, to: endedAt }));
}

/**
 * Whether shrinking showed that the failure needs this fault. Reports may call a fault a cause only if this is true.
 */
export const isNeeded = ({ faults }: Incident, { id }: FaultReport): boolean =>
  faults.some((fault) => fault.id === id && fault.needed === true);

/** Returns the time of an incident. For a stall this is its start, not the deadline at which it was detected. */
export const incidentTime = ({ evidence, onset, window }: Incident): number =>
  evidence.kind === 'progress' ? (onset ?? window.to) : window.to;

/**
 * Returns the nanoseconds from the end of a fault to the incident, or null if the fault was still active at the
 * incident.
 */
export function endedBefore(incident: Incident, { endedAt }: FaultReport): number | null {
  const at = incidentTime(incident);
  return endedAt === null || endedAt >= at ? null : at - endedAt;
}

/**
 * Returns the run's incident about replicas that ended with wrong values. Returns undefined if there is none, or if it
 * is already `shown`.
 */
export const findDivergence = (run: RunReport, shown: Incident | undefined): Incident | undefined =>
  run.incidents?.find((incident) => incident.evidence.kind === 'replicas' && incident !== shown);

function deriveIncidents({ models, findings, faults, durations }: RunReport): readonly Incident[] {
  const ofModels = models.flatMap((model) => deriveFromModel(model, faults, durations.run * 1e9));
  const sentences = ofModels.map(({ sentence }) => sentence);
  const all = [
    ...ofModels.filter(({ sentence }, index) => sentences.indexOf(sentence) === index),
    ...findings.map((finding) => deriveFromFinding(finding, faults)),
  ];
  const broken = all.filter(({ promised }) => promised);
  return broken.length > 0 ? broken : all;
}

type Circumstances = Omit<Incident, 'sentence' | 'models' | 'promised' | 'nodes' | 'keys' | 'keyCount' | 'evidence'>;

function circumstances(window: Interval, faults: readonly FaultReport[]): Circumstances {
  const active = faults.filter(({ begunAt, endedAt }) => begunAt < window.to && (endedAt ?? Infinity) > window.from);
  const ended = faults
    .filter(({ endedAt }) => endedAt !== null && endedAt <= window.from)
    .toSorted((one, other) => (other.endedAt ?? 0) - (one.endedAt ?? 0))
    .slice(0, active.length === 0 ? 1 : 0);
  return {
    window,
    quiet: [],
    faults: [
      ...active.map(({ id }) => ({ id, state: 'active' }) as const),
      ...ended.map(({ id }) => ({ id, state: 'ended' }) as const),
    ],
    log: [],
    logLeftOut: 0,
  };
}

function deriveFromModel(
  { model, claimed, judged, counterexamples, refutation, impliedBy, keys }: ModelReport,
  faults: readonly FaultReport[],
  end: number,
): readonly Incident[] {
  const [counterexample] = counterexamples;
  const promised = claimed && judged;
  if (counterexample !== undefined) {
    const { sentence, operations, impossible } = counterexample;
    return [
      {
        sentence,
        models: [model],
        promised,
        evidence: keyEvidence(counterexample),
        keys: counterexamples.map(({ key }) => key),
        keyCount: Math.max(1, keys.violated),
        nodes: offendingNodes(operations, impossible),
        ...circumstances(extent(operations, end), faults),
      },
    ];
  }
  if (refutation === undefined || (impliedBy !== undefined && !promised)) return [];
  const { sentence, operations, cycle, verified } = refutation;
  const impossible = operations.toSorted((one, other) => one.returned - other.returned).at(-1)?.id ?? -1;
  const reasons = cycle.map(({ from, to, why, rule }) => ({ before: from, after: to, why, rule }));
  return [
    {
      sentence,
      models: [model],
      promised,
      evidence: { kind: 'cycle', operations, impossible, alsoImpossible: [], reasons, verified },
      keys: [],
      keyCount: 0,
      nodes: offendingNodes(operations, impossible),
      ...circumstances(extent(operations, end), faults),
    },
  ];
}

const offendingNodes = (operations: readonly Operation[], impossible: number): readonly string[] =>
  operations.flatMap(({ id, node }) => (id === impossible && node !== undefined ? [node] : []));

/** Returns the interval that the operations span. A violation without operations is placed at the end of the run. */
function extent(operations: readonly Operation[], end: number): Interval {
  const starts = operations.map(({ invokedAt }) => invokedAt);
  const ends = operations.flatMap(({ type, completedAt }) => (type === 'info' ? [] : [completedAt]));
  if (starts.length === 0) return { from: end, to: end };
  return { from: Math.min(...starts), to: Math.max(...starts, ...ends) };
}

function deriveFromFinding({ kind, node, at, text }: FindingReport, faults: readonly FaultReport[]): Incident {
  const [first = ''] = text.split('\n', 1);
  const stuck = kind === 'liveness';
  return {
    sentence: stuck ? first : `${node} failed: ${first}`,
    models: [],
    promised: true,
    evidence: stuck ? { kind: 'progress', text } : { kind: 'crash', text, line: null },
    keys: [],
    keyCount: 0,
    nodes: node === '' ? [] : [node],
    ...circumstances({ from: at, to: at }, faults),
  };
}
