/** Renders incidents. The first violation is at the top of the page, and the others are folded in their own section. */
import type { HistoryEvent } from 'knossos-ts';
import { formatTime } from '../../../src/core/time-format.ts';
import { capitalize, pluralize } from '../../../src/core/format.ts';
import { type Incident, keyEvidence, nameAnomaly } from '../../../src/report/incident.ts';
import { modelNoun } from '../../../src/report/labels.ts';
import type { RunReport } from '../../../src/report/run-report.ts';
import { findCommandEvidence } from '../../command-evidence.ts';
import { describeFailure, findCause } from '../../failure-summary.ts';
import { groupName } from '../../groups.ts';
import { incidentTime } from '../../incidents.ts';
import { clip, formatKey } from '../../wording.ts';
import { fold } from '../fold.ts';
import { type Content, type Markup, html } from '../markup.ts';
import { renderCase } from './case.ts';
import { commandFigure } from './command-figure.ts';
import { raceFigure } from './race-figure.ts';
import { incidentContext } from './context.ts';
import { nodeLog } from './log.ts';
import { valueId } from './node-lanes.ts';

const sectionLimits = { incidents: 11, cases: 10, log: 200, logOfOthers: 40 } as const;

export const findFirstViolation = (run: RunReport): Incident | undefined =>
  run.incidents.find(({ promised }) => promised);

/** A history that satisfies the claimed model may still violate a stronger one, so a pass may have this section too. */
export function incidentsSection(run: RunReport, history: readonly HistoryEvent[]): Content {
  const all = run.incidents;
  const first = all.findIndex(({ promised }) => promised);
  const others = all.filter((_, index) => index !== first);
  if (others.length === 0) return null;
  const left = others.length - sectionLimits.incidents;
  return html`<section id="incidents" aria-labelledby="incidents-title">
    <h2 id="incidents-title">${first === -1 ? 'Allowed anomalies' : 'Other incidents'}</h2>
    <div class="card folds">
      ${others
        .slice(0, sectionLimits.incidents)
        .map((incident, index) =>
          foldedIncident(
            formatTitle(incident),
            first === -1 || incident.promised ? '' : 'violates no enforced claim',
            describeFailure(incident),
            incidentBody(incident, run, history, first === -1 && index === 0),
          ),
        )}
    </div>
    ${left > 0 && html`<p class="sub">${pluralize(left, 'more incident')} in results.json.</p>`}
  </section>`;
}

export const foldedIncident = (title: string, summary: string, sentence: string, body: Markup): Markup =>
  fold(
    title,
    summary,
    html`<article data-incident aria-label="${title}">
      <p class="sentence">${clip(sentence, 1200)}</p>
      ${body}
    </article>`,
  );

/** Formats a title such as `Stale read on n1 at 18.94 s (5 keys)`. */
function formatTitle(incident: Incident): string {
  const { window, nodes, keys, keyCount, models, evidence, count } = incident;
  const anomaly = nameAnomaly(incident);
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

/** Renders the drawing of an incident and the folds below it. The page's first incident gets a longer log. */
export function incidentBody(
  incident: Incident,
  run: RunReport,
  history: readonly HistoryEvent[],
  isFirst: boolean,
): Markup {
  const cases = [incident, ...otherKeys(incident, run)];
  const lines = isFirst ? sectionLimits.log : sectionLimits.logOfOthers;
  const { likelyCause, cause } = incident;
  const isHintShown = likelyCause === findFirstViolation(run)?.likelyCause;
  const commands = findCommandEvidence(incident, run);
  const picture =
    commands === undefined
      ? cases.map((one, index) => renderCase(one, run, history, index > 0, lines))
      : [
          commands.race === undefined ? commandFigure(commands, incident, run) : raceFigure(commands.race),
          nodeLog(incident, run, lines),
        ];
  return html`${cases.length > 1 && keySelector(cases, incident.keyCount)} ${picture}
  ${fold('Circumstances', '', [
    cause !== undefined && cause !== findCause(incident, run)?.text && html`<p class="introduction">${cause}</p>`,
    incidentContext(incident, run, isHintShown ? undefined : likelyCause),
  ])}`;
}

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
  return html`<label class="key-choice noprint">
    <span class="sr">Key to show</span>
    <select class="field" data-choose>
      ${cases.map(
        ({ evidence }, index) =>
          evidence.kind === 'key' &&
          html`<option value="${index}">key ${formatKey(evidence.counterexample.key, 24)}</option>`,
      )}
      ${more > 0 && html`<option disabled>and ${pluralize(more, 'more key')}</option>`}
    </select>
  </label>`;
}
