/**
 * Renders one case of an incident: the drawing, the ordering constraints, the counterexample and the node logs. An
 * incident has one case per key.
 */
import { type HistoryEvent, printable } from 'knossos-ts';
import { formatExactTime } from '../../../src/core/time-format.ts';
import { formatCount, pluralize } from '../../../src/core/format.ts';
import type { CycleEvidence, Evidence, Incident, OperationEvidence, Reason } from '../../../src/report/incident.ts';
import type { RunReport } from '../../../src/report/run-report.ts';
import { clip, isTransaction } from '../../wording.ts';
import { fold } from '../fold.ts';
import { functionClass } from '../marks.ts';
import { type Content, type Markup, dataElement, html } from '../markup.ts';
import { type OrderCard, orderCards, counterexampleDetails } from './counterexample.ts';
import { nodeLog } from './log.ts';
import { drawnOperations, formatSteps, operationLabeler, nameDependency, mergeReasons } from './operation-lanes.ts';
import { orderFigure } from './order-figure.ts';
import { type SceneWithNotes, buildScene } from './build-scene.ts';

const maxReasons = 24;

export function renderCase(
  incident: Incident,
  run: RunReport,
  history: readonly HistoryEvent[],
  hidden: boolean,
  maxLogLines: number,
): Markup {
  return renderEvidence(
    incident.evidence,
    buildScene(incident, run, history),
    nodeLog(incident, run, maxLogLines),
    hidden,
  );
}

export function renderEvidence(
  evidence: Evidence,
  { scene, notes }: SceneWithNotes,
  log: Content = null,
  hidden: boolean = false,
): Markup {
  const cards = evidence.kind === 'key' ? orderCards(evidence.counterexample) : [];
  const steps = cards.map(({ operations, description }) => ({ operations, description }));
  const timeline = html`<figure ${scene.lanes.length === 0 && html`hidden`}>
    <div class="drawing" data-drawing></div>
  </figure>`;
  const order = evidence.kind === 'cycle' ? orderFigure(evidence) : undefined;
  return html`<div data-case ${hidden && html`hidden`}>
    ${order ?? timeline} ${proof(evidence, notes, cards, scene.isUntimed !== true)}
    ${order !== undefined && fold('Timeline', '', timeline)} ${log} ${dataElement('data-scene', { scene, steps })}
  </div>`;
}

/** Renders the fold with the evidence in words, unless it would only repeat the incident's sentence. */
function proof(evidence: Evidence, notes: readonly string[], cards: readonly OrderCard[], hasTimes: boolean): Content {
  if (evidence.kind === 'replicas' || evidence.kind === 'progress') return null;
  if (evidence.kind === 'crash') {
    const { text, line } = evidence;
    return fold(
      'Error',
      '',
      html`<div class="failure">
        <pre>${text}</pre>
        ${line !== null && html`<p>in <b class="mono">${line}</b></p>`}
      </div>`,
    );
  }
  return fold('Proof', '', [
    notes.length > 0 && html`<p class="introduction">${notes.join(' ')}</p>`,
    (evidence.kind === 'cycle' && proofSteps(evidence)) || reasons(evidence),
    evidence.kind === 'key' ? counterexampleDetails(evidence.counterexample, cards) : transactions(evidence, hasTimes),
  ]);
}

const maxSteps = 60;

/** Lists the steps of a proof under the numbers that their arrows have in the picture. */
function proofSteps({ reasons: steps, conclusion }: CycleEvidence): Content {
  if (conclusion === undefined) return null;
  const left = steps.length - maxSteps;
  return html`<div class="proof-steps">
    <p>Real time does not matter here. Each value that is read has only one write.</p>
    <ol>
      ${steps
        .slice(0, maxSteps)
        .map(
          ({ before, after, why, isInCycle }) =>
            html`<li
              class="${isInCycle === true && 'in-cycle'}"
              tabindex="0"
              data-before="${before}"
              data-after="${after}"
            >
              ${clip(printable(why), 600)}
            </li>`,
        )}
    </ol>
    ${left > 0 && html`<p>The proof has ${pluralize(left, 'more step')}.</p>`}
    <p class="conclusion">${conclusion}</p>
  </div>`;
}

/** Lists the ordering constraints. For a cycle, the checker's text does not name the operations, so their names are added. */
function reasons(evidence: OperationEvidence & { readonly kind: 'key' | 'cycle' }): Content {
  const all = mergeReasons(evidence.reasons);
  if (all.length === 0) return null;
  const label = operationLabeler(drawnOperations(evidence));
  const names = new Map(evidence.operations.map((operation) => [operation.id, label(operation)]));
  const labelById = (id: number | 'initial'): string =>
    (id === 'initial' ? undefined : names.get(id)) ?? 'the initial value';
  const heading = (reason: Reason): Markup =>
    html`<span class="dependency">${nameDependency(reason, evidence.reasons)}</span>
      <b>${labelById(reason.before)}, then ${labelById(reason.after)}:</b> `;
  return html`<ul class="reasons">
      ${all.slice(0, maxReasons).map(
        (reason) =>
          html`<li tabindex="0" data-before="${reason.before}" data-after="${reason.after}">
            <span>${evidence.kind === 'cycle' && heading(reason)}<span>${reason.why}</span></span>
          </li>`,
      )}
      ${all.length > maxReasons && html`<li>and ${formatCount(all.length - maxReasons)} more</li>`}
    </ul>
    ${evidence.kind === 'cycle' && dependencyLegend(evidence.reasons)}`;
}

const meanings: ReadonlyMap<string, string> = new Map([
  ['ww', 'the second wrote a newer version than the first'],
  ['wr', 'the second read what the first wrote'],
  ['rw', 'the first read an older version than the second wrote'],
  ['real time', 'the first returned before the second was invoked'],
  ['process', 'one process ran both in this order'],
]);

/** Explains the kinds of edges that occur in a cycle. */
function dependencyLegend(edges: readonly Reason[]): Markup {
  const used = new Set(edges.map((edge) => nameDependency(edge, [edge])));
  const entries = [...meanings].filter(([name]) => used.has(name));
  return html`<p class="dependencies">${entries.map(([name, meaning]) => html`<b>${name}</b>: ${meaning}. `)}</p>`;
}

/** Lists the operations of a cycle in full, since transactions are too long for the drawing. */
function transactions(evidence: OperationEvidence, hasTimes: boolean): Content {
  const all = drawnOperations(evidence);
  const label = operationLabeler(all);
  return html`<ul class="transactions">
    ${all.map(
      (operation) =>
        html`<li tabindex="0" data-operation="${operation.id}" data-go="${operation.id}">
          <b class="${operation.id === evidence.impossible ? 'offending' : functionClass(operation.f)}"
            >${label(operation)}</b
          >
          ${isTransaction(operation) && html`<span class="mono">${formatSteps(operation, 300)}</span>`}
          <small
            >process
            ${operation.process}${operation.node !== undefined && ` at ${operation.node}`}${hasTimes && `, ${formatExactTime(operation.invokedAt)}`}</small
          >
        </li>`,
    )}
  </ul>`;
}
