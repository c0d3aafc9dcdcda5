/** What went wrong: each incident once, with its drawing, the log of its nodes, and the proof. The first one is open. */
import type { HistoryEvent, Value } from 'knossos-ts';
import { pluralize } from '../../../src/core/format.ts';
import { type Incident, keyEvidence } from '../../../src/report/incident.ts';
import type { RunReport } from '../../../src/report/run-report.ts';
import { incidentsOf } from '../../incidents.ts';
import { clip, moment, shown, shownKey } from '../../wording.ts';
import { type Content, type Markup, html } from '../markup.ts';
import { caseOf } from './case.ts';
import { circumstances } from './circumstances.ts';
import { nodeLog } from './log.ts';

const most = { incidents: 12, cases: 10, log: 200, logOfOthers: 40 } as const;

export const hasIncidents = (run: RunReport): boolean => incidentsOf(run).length > 0;

/** A promise that was kept may still allow what a stronger one forbids. */
export const incidentsTitle = (run: RunReport): string =>
  incidentsOf(run).some(({ promised }) => promised) ? 'What went wrong' : 'What was not promised';

export function incidentsSection(run: RunReport, history: readonly HistoryEvent[]): Content {
  const all = incidentsOf(run);
  const [first, ...others] = all.slice(0, most.incidents);
  if (first === undefined) return null;
  const left = all.length - most.incidents;
  return html`<section id="incidents" aria-labelledby="incidents-title">
    <div class="section-head">
      <div>
        <h2 id="incidents-title">${incidentsTitle(run)}</h2>
        ${run.incidents === undefined && html`<p>An earlier version made this report: harness analyze, with the folder of the run, adds the logs and the roles of the nodes.</p>`}
      </div>
    </div>
    <article class="card" data-incident aria-label="${titleOf(first)}">
      ${!first.promised && html`<p class="say">${first.sentence}</p>`} ${body(first, run, history, most.log)}
    </article>
    ${others.map(
      (incident) =>
        html`<details class="card other" data-incident>
          <summary><b>${titleOf(incident)}</b> <span>${clip(incident.sentence, 400)}</span></summary>
          <article aria-label="${titleOf(incident)}">
            ${circumstances(incident, run)} ${body(incident, run, history, most.logOfOthers)}
          </article>
        </details>`,
    )}
    ${left > 0 && html`<p class="sub">${pluralize(left, 'more incident')} in results.json.</p>`}
  </section>`;
}

/** `18.94 s, n1, 5 keys` */
function titleOf({ window, nodes, keys, keyCount, models, evidence }: Incident): string {
  const [key] = keys;
  const where = nodes.length > 3 ? `${nodes.length} nodes` : nodes.map((node) => clip(node, 40)).join(' ');
  const what = keyCount > 1 ? pluralize(keyCount, 'key') : key === undefined ? '' : `key ${shownKey(key, 40)}`;
  const kinds = { crash: 'crash', progress: 'no progress', replicas: '', key: '', cycle: '' } as const;
  return [moment(window.to, 2), where, what, models[0] ?? kinds[evidence.kind]]
    .filter((part) => part !== '')
    .join(', ');
}

function body(incident: Incident, run: RunReport, history: readonly HistoryEvent[], lines: number): Markup {
  const cases = [incident, ...otherKeys(incident, run)];
  return html`<div class="incident-head">
      <h3>${titleOf(incident)}</h3>
      ${cases.length > 1 && chooser(cases, incident.keyCount)}
    </div>
    ${cases.map((one, index) => caseOf(one, run, history, index > 0))} ${nodeLog(incident, run, lines)}`;
}

const textOf = (value: Value): string => shown(value, 10_000);

/** The same incident, explained by the counterexamples of its other keys. */
function otherKeys(incident: Incident, { models }: RunReport): readonly Incident[] {
  const { evidence, keys } = incident;
  if (evidence.kind !== 'key') return [];
  const own = new Set(keys.map(textOf));
  own.delete(textOf(evidence.counterexample.key));
  return models
    .filter(({ model }) => incident.models.includes(model))
    .flatMap(({ counterexamples }) => counterexamples)
    .filter(({ key }) => own.has(textOf(key)))
    .slice(0, most.cases - 1)
    .map((counterexample) => ({ ...incident, evidence: keyEvidence(counterexample) }));
}

function chooser(cases: readonly Incident[], keyCount: number): Markup {
  const more = keyCount - cases.length;
  return html`<label class="noprint">
    <span class="sr">Key shown</span>
    <select class="field" data-choose>
      ${cases.map(
        ({ evidence }, index) =>
          evidence.kind === 'key' &&
          html`<option value="${index}">
            key ${shownKey(evidence.counterexample.key, 24)} · ${pluralize(evidence.operations.length, 'operation')}
          </option>`,
      )}
      ${more > 0 && html`<option disabled>and ${pluralize(more, 'more key')} like them</option>`}
    </select>
  </label>`;
}
