/**
 * Builds the field `incidents` of an old report from its counterexamples and findings. These incidents have no node logs.
 */
import type { Operation } from 'knossos-ts';
import { type Incident, type Interval, keyEvidence } from '../report/incident.ts';
import type { FaultReport, FindingReport, ModelReport, RunReport } from '../report/run-report.ts';

export function deriveIncidents({ models, findings, faults, durations }: RunReport): readonly Incident[] {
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
