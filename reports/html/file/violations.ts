/** The violations section of a history file's page, which reuses the components of a run's incidents. */
import { type Operation, dissentingReplicas } from 'knossos-ts';
import { pluralize } from '../../../src/core/format.ts';
import type { SceneWithNotes } from '../incidents/build-scene.ts';
import { renderEvidence } from '../incidents/case.ts';
import { type Replicas, addFinalValues, findWrites, laneName } from '../incidents/node-lanes.ts';
import { buildArrows, drawnOperations, operationLanes } from '../incidents/operation-lanes.ts';
import type { Lane } from '../incidents/scene.ts';
import { foldedIncident } from '../incidents/section.ts';
import { type Content, type Markup, html } from '../markup.ts';
import type { Violation } from './findings.ts';
import type { TimeAxis } from './time-axis.ts';

const maxViolations = 11;

/**
 * Renders the drawing and the proof. `timed` maps ids to operations whose times are on the page's axis. A counterexample
 * is drawn only if the page includes all its operations.
 */
export function violationBody({ evidence }: Violation, timed: ReadonlyMap<number, Operation>, axis: TimeAxis): Markup {
  if (evidence.kind === 'replicas') return renderEvidence(evidence, drawReplicas(evidence, axis));
  const { isUntimed, isAsWritten } = axis;
  const shown = onAxis(evidence, timed, isAsWritten);
  const isComplete = evidence.operations.every(({ id }) => timed.has(Math.floor(id)));
  return renderEvidence(shown, draw(isComplete ? shown : { ...shown, operations: [] }, isUntimed || !isComplete));
}

export function otherViolations(
  violations: readonly Violation[],
  timed: ReadonlyMap<number, Operation>,
  axis: TimeAxis,
): Content {
  if (violations.length === 0) return null;
  const left = violations.length - maxViolations;
  return html`<section id="incidents" data-nav="Violations" aria-labelledby="incidents-title">
    <h2 id="incidents-title">Other violations</h2>
    <div class="card folds">
      ${violations.slice(0, maxViolations).map((one) => foldedIncident(one.title, '', one.sentence, violationBody(one, timed, axis)))}
    </div>
    ${left > 0 && html`<p class="sub">${pluralize(left, 'more violation')}. Use --json to list them.</p>`}
  </section>`;
}

type OperationEvidence = Exclude<Violation['evidence'], Replicas>;

/** Draws the writes of the final values, and below them a lane with the final value of each replica. */
function drawReplicas(evidence: Replicas, { events, origin, isUntimed }: TimeAxis): SceneWithNotes {
  const held = evidence.held.map((one) => ({
    ...one,
    at: origin === null ? (events.at(-1)?.time ?? 0) : one.at - origin,
  }));
  const dissenters = dissentingReplicas(held.map(({ node, value }) => ({ replica: node, value })));
  const replicas = held.map(({ node }): Lane => {
    const offending = dissenters.length < held.length && dissenters.includes(node);
    return { kind: 'node', name: laneName(node), offending, subtitle: '', items: [] };
  });
  const writes = { operations: findWrites(evidence, events), impossible: -1, alsoImpossible: [], reasons: [] };
  const end = Math.max(...held.map(({ at }) => at));
  const lanes = [
    ...operationLanes(writes, end, 'lost'),
    ...addFinalValues(replicas, { ...evidence, held }, dissenters),
  ];
  const scene = { title: 'Final values of the replicas', lanes, faults: [], arrows: [], quiet: [] };
  return { scene: isUntimed ? { ...scene, isUntimed } : scene, notes: [] };
}

/**
 * Replacements for the checker's reasons, which quote the file's timestamps. Used if the page's axis shows different
 * times.
 */
const reasonsWithoutTimes: ReadonlyMap<string, string> = new Map([
  ['real-time', 'The first operation returned before the second was invoked.'],
  ['reads-from', 'Only the first operation can have produced the value that the second saw.'],
]);

function onAxis(
  evidence: OperationEvidence,
  timed: ReadonlyMap<number, Operation>,
  isAsWritten: boolean,
): OperationEvidence {
  const operations = evidence.operations.map((operation) => {
    // The checker splits a queue's drain operation into steps with ids such as 7.1 and 7.2. Rounding down gives the id
    // of the drain.
    const { invokedAt, completedAt } = timed.get(Math.floor(operation.id)) ?? operation;
    return { ...operation, invokedAt, completedAt };
  });
  if (isAsWritten || evidence.kind !== 'key') return { ...evidence, operations };
  // A write shortage (more changes to a value than writes of it) is explained without times, so its reasons need no
  // replacement.
  if (evidence.counterexample.shortage !== undefined) return { ...evidence, operations };
  const reasons = evidence.reasons.map((one) => ({ ...one, why: reasonsWithoutTimes.get(one.rule) ?? one.why }));
  return { ...evidence, operations, reasons };
}

function draw(evidence: OperationEvidence, isUntimed: boolean): SceneWithNotes {
  const drawn = drawnOperations(evidence);
  const times = drawn.flatMap(({ type, invokedAt, completedAt }) =>
    type === 'info' ? invokedAt : [invokedAt, completedAt],
  );
  const from = Math.min(...times);
  const to = Math.max(...times);
  const lanes = operationLanes(evidence, to + (to - from) / 100, 'impossible');
  const arrows = buildArrows(evidence);
  const hidden = evidence.operations.length - drawn.length;
  const scene = { title: 'Timeline of the counterexample', lanes, faults: [], arrows, quiet: [] };
  const notes = hidden > 0 ? [`The drawing omits ${pluralize(hidden, 'operation')} of the counterexample.`] : [];
  if (!isUntimed) return { scene, notes };
  // Keep only the first line of each tooltip, because the other lines show times.
  const plain = lanes.map((lane) => ({
    ...lane,
    items: lane.items.map((item) => ({ ...item, lines: item.lines.slice(0, 1) })),
  }));
  return {
    scene: { ...scene, isUntimed, lanes: plain },
    notes,
  };
}
