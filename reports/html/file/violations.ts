/** The violations section of a history file's page, which reuses the components of a run's incidents. */
import type { Operation } from 'knossos-ts';
import { pluralize } from '../../../src/core/format.ts';
import { clip } from '../../wording.ts';
import type { SceneWithNotes } from '../incidents/build-scene.ts';
import { renderEvidence } from '../incidents/case.ts';
import { buildArrows, drawnOperations, operationLanes } from '../incidents/operation-lanes.ts';
import { type Content, type Markup, html } from '../markup.ts';
import type { Violation } from './findings.ts';
import type { TimeAxis } from './time-axis.ts';

const maxViolations = 12;

/**
 * Renders the section. `timed` maps ids to operations whose times are on the page's axis. A counterexample is drawn
 * only if the page includes all its operations.
 */
export function violationsSection(
  violations: readonly Violation[],
  timed: ReadonlyMap<number, Operation>,
  { isUntimed, isAsWritten }: TimeAxis,
): Content {
  const [first, ...others] = violations.slice(0, maxViolations);
  if (first === undefined) return null;
  const left = violations.length - maxViolations;
  const body = ({ title, evidence }: Violation): Markup => {
    const shown = onAxis(evidence, timed, isAsWritten);
    const isComplete = evidence.operations.every(({ id }) => timed.has(Math.floor(id)));
    return html`<div class="incident-head"><h3>${title}</h3></div>
      ${renderEvidence(shown, draw(isComplete ? shown : { ...shown, operations: [] }, isUntimed || !isComplete))}`;
  };
  return html`<section id="incidents" data-nav="Violations" aria-labelledby="incidents-title">
    <div class="section-head">
      <div><h2 id="incidents-title">Violations</h2></div>
    </div>
    <article class="card" data-incident aria-label="${first.title}">${body(first)}</article>
    ${others.map(
      (violation) =>
        html`<details class="card other" data-incident>
          <summary><b>${violation.title}</b> <span>${clip(violation.sentence, 400)}</span></summary>
          <article aria-label="${violation.title}">${body(violation)}</article>
        </details>`,
    )}
    ${left > 0 && html`<p class="sub">${pluralize(left, 'more violation')}. Use --json to list them.</p>`}
  </section>`;
}

type Evidence = Violation['evidence'];

/**
 * Replacements for the checker's reasons, which quote the file's timestamps. Used if the page's axis shows different
 * times.
 */
const reasonsWithoutTimes: ReadonlyMap<string, string> = new Map([
  ['real-time', 'The first operation returned before the second was invoked.'],
  ['reads-from', 'Only the first operation can have produced the value that the second saw.'],
]);

function onAxis(evidence: Evidence, timed: ReadonlyMap<number, Operation>, isAsWritten: boolean): Evidence {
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

function draw(evidence: Evidence, isUntimed: boolean): SceneWithNotes {
  const drawn = drawnOperations(evidence);
  const times = drawn.flatMap(({ type, invokedAt, completedAt }) =>
    type === 'info' ? invokedAt : [invokedAt, completedAt],
  );
  const [from, to] = [Math.min(...times), Math.max(...times)];
  const lanes = operationLanes(evidence, to + (to - from) / 100, 'impossible');
  const arrows = buildArrows(evidence);
  const hidden = evidence.operations.length - drawn.length;
  const scene = { title: 'Timeline of the counterexample', lanes, faults: [], arrows, quiet: [] };
  const notes = hidden > 0 ? [`${pluralize(hidden, 'more operation')} not shown.`] : [];
  if (!isUntimed) return { scene, notes };
  // Keep only the first line of each tooltip, because the other lines show times.
  const plain = lanes.map((lane) => ({
    ...lane,
    items: lane.items.map((item) => ({ ...item, lines: item.lines.slice(0, 1) })),
  }));
  return {
    scene: { ...scene, isUntimed, lanes: plain, arrows: arrows.map((arrow) => ({ ...arrow, gap: '' })) },
    notes,
  };
}
