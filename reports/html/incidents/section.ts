/**
 * The incidents section. Each incident has a drawing, the node logs and a counterexample. Only the first is expanded.
 */
import type { HistoryEvent, Value } from 'knossos-ts';
import { formatTime } from '../../../src/core/time-format.ts';
import { capitalize, pluralize } from '../../../src/core/format.ts';
import { type Incident, keyEvidence } from '../../../src/report/incident.ts';
import { modelNoun } from '../../../src/report/labels.ts';
import type { RunReport } from '../../../src/report/run-report.ts';
import { groupName } from '../../groups.ts';
import { getIncidents, incidentTime } from '../../incidents.ts';
import { clip, formatValue, formatKey } from '../../wording.ts';
import { fold } from '../fold.ts';
import { type Content, type Markup, html } from '../markup.ts';
import { renderCase } from './case.ts';
import { incidentContext } from './context.ts';

const sectionLimits = { incidents: 12, cases: 10, log: 200, logOfOthers: 40 } as const;

/** Returns the section title. A history that satisfies the claimed model may still violate a stronger one. */
const incidentsTitle = (run: RunReport): string =>
  getIncidents(run).some(({ promised }) => promised) ? 'Violations' : 'Allowed anomalies';

export function incidentsSection(run: RunReport, history: readonly HistoryEvent[]): Content {
  const all = getIncidents(run);
  const [first, ...others] = all.slice(0, sectionLimits.incidents);
  if (first === undefined) return null;
  const left = all.length - sectionLimits.incidents;
  return html`<section id="incidents" data-nav="${incidentsTitle(run)}" aria-labelledby="incidents-title">
    <div class="section-head">
      <div>
        <h2 id="incidents-title">${incidentsTitle(run)}</h2>
        ${run.incidents === undefined && html`<p>This report was written by an earlier version. Run harness check on the folder of this run to add the node logs and roles.</p>`}
      </div>
    </div>
    <article class="card" data-incident aria-label="${formatTitle(first)}">
      ${!first.promised && html`<p class="sentence">${first.sentence}</p>`}
      ${!first.promised && (first.clockOffsets ?? first.lostWrites) !== undefined && incidentContext(first, run)}
      ${body(first, run, history, sectionLimits.log)}
    </article>
    ${fold(
      others.length > 1 ? 'narrow' : 'none',
      pluralize(others.length, 'other incident'),
      others.map(
        (incident) =>
          html`<details class="card other" data-incident>
            <summary><b>${formatTitle(incident)}</b> <span>${clip(incident.sentence, 400)}</span></summary>
            <article aria-label="${formatTitle(incident)}">
              ${incidentContext(incident, run)} ${body(incident, run, history, sectionLimits.logOfOthers)}
            </article>
          </details>`,
      ),
    )}
    ${left > 0 && html`<p class="sub">${pluralize(left, 'more incident')} in results.json.</p>`}
  </section>`;
}

/** Formats a title such as `Stale read on n1 at 18.94 s (5 keys)`. */
function formatTitle(incident: Incident): string {
  const { window, nodes, keys, keyCount, models, evidence, anomaly, count } = incident;
  const [key] = keys;
  const where = nodes.length > 3 ? `${nodes.length} nodes` : nodes.map((node) => clip(node, 40)).join(', ');
  const what = keyCount > 1 ? pluralize(keyCount, 'key') : key === undefined ? '' : `key ${formatKey(key, 40)}`;
  const kinds = {
    crash: 'Crash',
    progress: 'Stalled',
    replicas: 'Diverged replicas',
    key: 'Violation',
    cycle: 'Cycle',
  };
  const kind = models[0] === undefined ? kinds[evidence.kind] : `${capitalize(modelNoun(models[0]))} violation`;
  const at = incidentTime(incident);
  const when = `${at < window.to ? 'since' : 'at'} ${formatTime(at)}`;
  const group = incident.group === undefined ? '' : ` in ${groupName(incident.group)}`;
  const extent = count === undefined ? what : pluralize(count, 'time');
  return `${anomaly === undefined ? kind : capitalize(anomaly)}${where && ` on ${where}`}${group} ${when}${extent && ` (${extent})`}`;
}

function body(incident: Incident, run: RunReport, history: readonly HistoryEvent[], lines: number): Markup {
  const cases = [incident, ...otherKeys(incident, run)];
  return html`<div class="incident-head">
      <h3>${formatTitle(incident)}</h3>
      ${cases.length > 1 && keySelector(cases, incident.keyCount)}
    </div>
    ${cases.map((one, index) => renderCase(one, run, history, index > 0, lines))}`;
}

const valueId = (value: Value): string => formatValue(value, 10_000);

/**
 * Returns one copy of the incident for each of its additional keys that has a counterexample. Each copy has the node
 * log for its key.
 */
function otherKeys(incident: Incident, { models }: RunReport): readonly Incident[] {
  const { evidence, keys } = incident;
  if (evidence.kind !== 'key') return [];
  const own = new Set(keys.map(valueId));
  own.delete(valueId(evidence.counterexample.key));
  return models
    .filter(({ model }) => incident.models.includes(model))
    .flatMap(({ counterexamples }) => counterexamples)
    .filter(({ key }) => own.has(valueId(key)))
    .slice(0, sectionLimits.cases - 1)
    .map((counterexample) => {
      const {
        window = incident.window,
        log = [],
        logLeftOut = 0,
      } = incident.keyLogs?.find(({ key }) => valueId(key) === valueId(counterexample.key)) ?? {};
      return { ...incident, window, log, logLeftOut, evidence: keyEvidence(counterexample) };
    });
}

function keySelector(cases: readonly Incident[], keyCount: number): Markup {
  const more = keyCount - cases.length;
  return html`<label class="noprint">
    <span class="sr">Key to show</span>
    <select class="field" data-choose>
      ${cases.map(
        ({ evidence }, index) =>
          evidence.kind === 'key' &&
          html`<option value="${index}">
            key ${formatKey(evidence.counterexample.key, 24)} · ${pluralize(evidence.operations.length, 'operation')}
          </option>`,
      )}
      ${more > 0 && html`<option disabled>and ${pluralize(more, 'more key')}</option>`}
    </select>
  </label>`;
}
