/**
 * Builds the drawing of an incident from its evidence: operations on top, nodes below, and faults behind both. For a
 * lack of progress, the drawing instead shows when each operation type succeeded and when it stopped succeeding.
 */
import { type HistoryEvent, type Operation, printable } from 'knossos-ts';
import { findFirstIndex } from '../../../src/core/binary-search.ts';
import { formatTime } from '../../../src/core/time-format.ts';
import { pluralize } from '../../../src/core/format.ts';
import type { Incident, Interval } from '../../../src/report/incident.ts';
import type { RunReport } from '../../../src/report/run-report.ts';
import { getIncidentFaults, isNeeded } from '../../incidents.ts';
import { capitalize } from '../../../src/core/format.ts';
import { clip, describeCrash } from '../../wording.ts';
import { functionClass } from '../marks.ts';
import { faultBands, laneName, nodeLanes, addFinalValues, findWrites } from './node-lanes.ts';
import { type DrawnEvidence, buildArrows, drawnOperations, operationLanes } from './operation-lanes.ts';
import type { Item, Lane, Scene } from './scene.ts';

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
      title: `Timeline of processes and nodes from ${formatTime(drawn.from)} to ${formatTime(drawn.to)}`,
      lanes,
      faults: bands,
      arrows: buildArrows(drawnEvidence),
      quiet: incident.quiet.map(({ from, to }) => ({ from: from / 1e9, to: to / 1e9 })),
    },
    notes: [
      ...(hidden ? [`The drawing omits ${pluralize(hidden, 'operation')} of the counterexample.`] : []),
      ...(later ? [`${pluralize(later, 'more operation')} on the same keys cannot be explained either.`] : []),
      ...(leftOut > 0 ? [`The drawing omits ${pluralize(leftOut, 'fault')} of that time.`] : []),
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
 * Limits how far the drawing extends back to include the start of a fault: this multiple of the incident's duration, or
 * one second if that is longer.
 */
const maxLeadFactor = 3;

/** Returns the interval to draw. It covers the end of the incident, all drawn items, and at least the end of each fault. */
function drawnInterval(
  incident: Incident,
  operations: readonly Operation[],
  run: RunReport,
  history: readonly HistoryEvent[],
): Interval {
  const { window, evidence } = incident;
  const held = evidence.kind === 'replicas' ? evidence.held.map(({ at }) => at) : [];
  const ends = operations.flatMap(({ type, completedAt }) => (type === 'info' ? [] : [completedAt]));
  const served = evidence.kind === 'progress' ? beforeLastSuccess(history, window) : window.from;
  // The window may start with operations that the drawing omits.
  const from = Math.min(evidence.kind === 'key' ? window.to : served, ...operations.map(({ invokedAt }) => invokedAt));
  const to = Math.max(window.to, ...ends, ...held);
  const earliest = from - Math.max(1e9, (to - from) * maxLeadFactor);
  const faultStarts = getIncidentFaults(incident, run).map((fault) =>
    fault.begunAt >= Math.min(earliest, window.from) || isNeeded(incident, fault)
      ? fault.begunAt
      : (fault.endedAt ?? from),
  );
  const start = Math.min(from, ...faultStarts);
  const margin = Math.max(1e6, (to - start) * 0.01);
  return { from: Math.max(0, start - margin), to: to + margin };
}

const isSuccess = ({ type, process }: HistoryEvent): boolean => type === 'ok' && process !== 'nemesis';

/** Returns a time shortly before the last successful operation, so that the drawing includes it. */
function beforeLastSuccess(history: readonly HistoryEvent[], { from, to }: Interval): number {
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
  const found = findings.filter(
    ({ node, at, assertion }) =>
      nodes.includes(node) && at >= window.from && at <= window.to && assertion?.id === evidence.assertion,
  );
  const crashes = found.length > 0 ? found : nodes.slice(0, 1).map((node) => ({ node, at: window.to }));
  return lanes.map((lane) => {
    const own = crashes.filter(({ node }) => laneName(node) === lane.name);
    return { ...lane, items: [...lane.items, ...own.map(({ at }) => crashItem(at, describeCrash(evidence)))] };
  });
}

const crashItem = (at: number, label: string): Item => ({
  from: at / 1e9,
  to: at / 1e9,
  look: 'impossible',
  operation: null,
  open: false,
  colour: '',
  label,
  note: '',
  lines: [capitalize(label), `at ${formatTime(at)}`],
});

const maxLanes = 4;
/** Successes further apart than this fraction of the drawing get separate bars. */
const gapFraction = 0.04;

interface Streak {
  readonly from: number;
  readonly to: number;
  readonly count: number;
}

const lastTime = (times: readonly number[]): number => times.at(-1) ?? 0;

/** Returns a lane per operation type, starting with the type that has gone longest without a success. */
function progressLanes(history: readonly HistoryEvent[], drawn: Interval): readonly Lane[] {
  const successes = new Map<string, number[]>();
  for (let index = firstEventAt(history, drawn.from); index < history.length; index++) {
    const { time, process, type, f } = history[index] as HistoryEvent;
    if (time > drawn.to) break;
    if (process === 'nemesis') continue;
    const times = successes.get(f) ?? [];
    if (type === 'ok') times.push(time);
    successes.set(f, times);
  }
  return [...successes]
    .toSorted(([, one], [, other]) => lastTime(one) - lastTime(other))
    .slice(0, maxLanes)
    .map(([f, times], index) => progressLane(f, times, drawn, index === 0));
}

function progressLane(f: string, times: readonly number[], drawn: Interval, first: boolean): Lane {
  const streaks: Streak[] = [];
  for (const time of times) {
    const last = streaks.at(-1);
    if (last !== undefined && time - last.to < (drawn.to - drawn.from) * gapFraction)
      streaks[streaks.length - 1] = { ...last, to: time, count: last.count + 1 };
    else streaks.push({ from: time, to: time, count: 1 });
  }
  const name = clip(printable(f), 16);
  const served = streaks.map(({ from, to, count }): Item => {
    const text = pluralize(count, 'success', 'successes');
    const lines = [`${name}: ${text}`, `${formatTime(from)} to ${formatTime(to)}`];
    const look = { look: 'operation', colour: functionClass(f), operation: null, open: false, note: '' } as const;
    return { ...look, from: from / 1e9, to: to / 1e9, label: text, lines };
  });
  const since = times.at(-1) ?? drawn.from;
  const stalled: Item = {
    from: since / 1e9,
    to: drawn.to / 1e9,
    look: 'impossible',
    operation: null,
    open: false,
    colour: '',
    label: `none since ${formatTime(since)}`,
    note: '',
    lines: [`${name}: no success`, `${formatTime(since)} to ${formatTime(drawn.to)}`],
  };
  const matters = first || drawn.to - since > (drawn.to - drawn.from) * gapFraction;
  return {
    kind: 'operations',
    name,
    offending: false,
    subtitle: '',
    items: matters ? [...served, stalled] : served,
  };
}

/** Returns the index of the first event at or after `time`, by binary search. Events must be sorted by time. */
function firstEventAt(history: readonly HistoryEvent[], time: number): number {
  return findFirstIndex(history.length, (index) => (history[index]?.time ?? Infinity) >= time);
}
