/** Builds the drawing of an incident from its evidence: operations on top, nodes below, and faults behind both. */
import type { HistoryEvent, Operation } from 'knossos-ts';
import { pluralize } from '../../../src/core/format.ts';
import type { Incident, Stretch } from '../../../src/report/incident.ts';
import type { RunReport } from '../../../src/report/run-report.ts';
import { faultsOf } from '../../incidents.ts';
import { moment } from '../../wording.ts';
import { faultBands, laneName, nodeLanes } from './node-lanes.ts';
import { type DrawnEvidence, buildArrows, drawnOperations, operationLanes } from './operation-lanes.ts';
import { addFinalValues, findWrites } from './replica-lanes.ts';
import { firstEventAt } from './place-at.ts';
import type { Item, Lane, Scene } from './scene.ts';
import { progressLanes } from './service-lanes.ts';

export interface SceneWithNotes {
  readonly scene: Scene;
  /** Sentences that tell the reader what the drawing omits. */
  readonly notes: readonly string[];
}

export function buildScene(incident: Incident, run: RunReport, history: readonly HistoryEvent[]): SceneWithNotes {
  const drawnEvidence = evidenceToDraw(incident, history);
  const drawn = drawnInterval(incident, drawnOperations(drawnEvidence), run, history);
  const { bands, leftOut } = faultBands(incident, run, drawn);
  const verdict = incident.evidence.kind === 'replicas' ? 'lost' : 'impossible';
  const markedNodes = markNodes(nodeLanes(incident, run, drawn), incident, run);
  const lanes = [
    ...(incident.evidence.kind === 'progress'
      ? progressLanes(history, drawn)
      : operationLanes(drawnEvidence, drawn.to, verdict)),
    ...(markedNodes.some(({ items }) => items.length > 0) ? markedNodes : []),
  ];
  const shown = new Set(drawnOperations(drawnEvidence).map(({ id }) => id));
  const [hidden, later] = [drawnEvidence.operations, drawnEvidence.alsoImpossible].map(
    (all) => all.filter(({ id }) => !shown.has(id)).length,
  );
  return {
    scene: {
      title: `Timeline of processes and nodes from ${moment(drawn.from, 2)} to ${moment(drawn.to, 2)}`,
      lanes,
      faults: bands,
      arrows: buildArrows(drawnEvidence),
      quiet: incident.quiet.map(({ from, to }) => ({ from: from / 1e9, to: to / 1e9 })),
    },
    notes: [
      ...(hidden ? [`${pluralize(hidden, 'more operation')} not shown.`] : []),
      ...(later ? [`${pluralize(later, 'more operation')} on the same keys cannot be explained either.`] : []),
      ...(leftOut > 0 ? [`${pluralize(leftOut, 'more fault')} at that time: see the Faults section.`] : []),
    ],
  };
}

const noEvidence: DrawnEvidence = { operations: [], impossible: -1, alsoImpossible: [], reasons: [] };

function evidenceToDraw({ evidence }: Incident, history: readonly HistoryEvent[]): DrawnEvidence {
  if (evidence.kind === 'key' || evidence.kind === 'cycle') return evidence;
  if (evidence.kind !== 'replicas') return noEvidence;
  const offending = evidence.lost === null ? {} : { impossible: evidence.lost.id };
  return { ...noEvidence, operations: findWrites(evidence, history), ...offending };
}

/**
 * A fault is drawn from its start only if it started at most this many incident durations (or one second) before the
 * incident.
 */
const maxLeadFactor = 3;

/** Returns the interval to draw. It covers the incident window, all drawn items, and at least the end of each fault. */
function drawnInterval(
  incident: Incident,
  operations: readonly Operation[],
  run: RunReport,
  history: readonly HistoryEvent[],
): Stretch {
  const { window, evidence } = incident;
  const held = evidence.kind === 'replicas' ? evidence.held.map(({ at }) => at) : [];
  const ends = operations.flatMap(({ type, completedAt }) => (type === 'info' ? [] : [completedAt]));
  const served = evidence.kind === 'progress' ? beforeLastSuccess(history, window) : window.from;
  const from = Math.min(window.from, served, ...operations.map(({ invokedAt }) => invokedAt));
  const to = Math.max(window.to, ...ends, ...held);
  const earliest = from - Math.max(1e9, (to - from) * maxLeadFactor);
  const faultStarts = faultsOf(incident, run).map(({ begunAt, endedAt }) =>
    begunAt > earliest ? begunAt : (endedAt ?? from),
  );
  const start = Math.min(from, ...faultStarts);
  const margin = Math.max(1e6, (to - start) * 0.01);
  return { from: Math.max(0, start - margin), to: to + margin };
}

const isSuccess = ({ type, process }: HistoryEvent): boolean => type === 'ok' && process !== 'nemesis';

/** Returns a time shortly before the last successful operation, so that the drawing includes it. */
function beforeLastSuccess(history: readonly HistoryEvent[], { from, to }: Stretch): number {
  let index = firstEventAt(history, to + 1) - 1;
  while (index >= 0 && !isSuccess(history[index] as HistoryEvent)) index--;
  const start = Math.min(from, history[index]?.time ?? from);
  return Math.max(0, start - (to - start) / 5);
}

/** Adds the final values of replicas, or the crashes, to the node lanes. */
function markNodes(
  lanes: readonly Lane[],
  { nodes, evidence, window }: Incident,
  { findings }: RunReport,
): readonly Lane[] {
  if (evidence.kind === 'replicas') return addFinalValues(lanes, evidence, nodes);
  if (evidence.kind !== 'crash') return lanes;
  const found = findings.filter(({ node, at }) => nodes.includes(node) && at >= window.from && at <= window.to);
  const crashes = found.length > 0 ? found : nodes.slice(0, 1).map((node) => ({ node, at: window.to }));
  return lanes.map((lane) => {
    const own = crashes.filter(({ node }) => laneName(node) === lane.name);
    return { ...lane, items: [...lane.items, ...own.map(({ at }) => crashItem(at))] };
  });
}

const crashItem = (at: number): Item => ({
  from: at / 1e9,
  to: at / 1e9,
  look: 'impossible',
  operation: null,
  open: false,
  colour: '',
  label: 'crashed',
  verdict: '',
  lines: ['Crashed', `at ${moment(at)}`],
});
