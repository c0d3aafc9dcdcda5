/** The section on the run as a whole: its command, claims and figures, with the longer lists folded. */
import { qualifyHolding } from '../../src/report/checks.ts';
import { type HistoryEvent, printable } from 'knossos-ts';
import { formatTime } from '../../src/core/time-format.ts';
import { capitalize, pluralize } from '../../src/core/format.ts';
import type { ModelReport, RunReport } from '../../src/report/run-report.ts';
import { findCause } from '../failure-summary.ts';
import { describeGroup, groupName } from '../groups.ts';
import { getReasons } from '../verdict.ts';
import { countCalls, claimStatus, formatDate, modelTitle } from '../wording.ts';
import { coverageFold, errorsFold } from './checks.ts';
import { facts } from './facts.ts';
import { faultsFolds } from './faults.ts';
import { versionsFold } from './versions.ts';
import { fold } from './fold.ts';
import { formatNodes } from './incidents/context.ts';
import { findFirstViolation } from './incidents/section.ts';
import { type Content, type Markup, html } from './markup.ts';
import { type Tone, mark } from './marks.ts';
import { modelsFold } from './models.ts';
import { isInFolder } from './paths.ts';
import { propertiesFold } from './properties.ts';
import { shellCommand } from './shell-command.ts';
import { shrinkageNote } from './shrinkage.ts';

export function runSection(run: RunReport, history: readonly HistoryEvent[]): Markup {
  const violation = findFirstViolation(run);
  // The top of the page shows either a violation with its hint, or the reasons for the verdict.
  const reasons = violation === undefined ? [] : getReasons(run);
  const shown = violation === undefined ? '' : [findCause(violation, run)?.text, violation.likelyCause].join(' ');
  const warnings = (run.warnings ?? []).filter(({ text }) => !shown.includes(text));
  return html`<section id="run" aria-labelledby="run-title">
    <h2 id="run-title">Run</h2>
    <div class="command card" role="group" aria-label="Command to reproduce this run">
      <span>Reproduce</span><code>${shellCommand(run.command, new Map([[run.name, '']]))}</code
      ><button class="button noprint" type="button" data-copy>Copy</button>
    </div>
    ${shrinkageNote(run)} ${claimList(run)} ${figureList('Notes on the verdict', reasons.slice(0, 8))}
    ${figureList('Figures of the workload', run.workloadFigures?.lines.map(capitalize))}
    ${figureList('Figures of the system', run.figures?.map(capitalize))} ${clusterContext(run)}
    <div class="card folds">
      ${fold('Figures', `${countCalls(run)}, seed ${run.plan.seed}, ${formatDate(run.startedAt)}`, facts(run, history))}
      ${warningsFold(warnings)} ${faultsFolds(run)} ${versionsFold(run)} ${modelsFold(run)} ${coverageFold(run)}
      ${propertiesFold(run)} ${errorsFold(run)} ${filesFold(run.files.slice(0, maxFiles))}
    </div>
  </section>`;
}

const warningsFold = (warnings: NonNullable<RunReport['warnings']>): Content =>
  warnings.length > 0 &&
  fold(
    pluralize(warnings.length, 'warning'),
    'without effect on the verdict',
    html`<ul class="list">
      ${warnings.map(
        ({ at, text }) =>
          html`<li>
            ${mark('open')}<span>${printable(text)}<span class="why">at ${formatTime(at)}</span></span>
          </li>`,
      )}
    </ul>`,
  );

const maxFiles = 40;

const filesFold = (files: RunReport['files']): Content =>
  files.length > 0 &&
  fold(
    'Files',
    '',
    html`<ul class="files">
      ${files.map(({ path, summary }) => html`<li>${isInFolder(path) ? html`<a href="${path}">${path}</a>` : html`<span class="mono">${path}</span>`}<small>${summary}</small></li>`)}
    </ul>`,
  );

/** Lists the Compose services, the fixed roles and the replication groups. */
function clusterContext({ services = {}, fixedRoles = [], groups = [] }: RunReport): Content {
  const serviceItems = Object.entries(services).map(([node, name]) => html`${printable(node)}: ${printable(name)}`);
  if (serviceItems.length + fixedRoles.length + groups.length === 0) return null;
  const roleItems = fixedRoles.map(({ name, nodes }) => html`${printable(name)}: ${formatNodes(nodes)}`);
  const groupItems = groups.map(
    (group) => html`${groupName(group.name)}: ${formatNodes(group.nodes)}<small>${describeGroup(group)}</small>`,
  );
  return html`<dl class="context">
    ${foldedList('services', 'Services', serviceItems)} ${foldedList('roles', 'Roles', roleItems)}
    ${foldedList('groups', 'Groups', groupItems)}
  </dl>`;
}

const maxUnfolded = 4;

function foldedList(name: string, title: string, items: readonly Markup[]): Content {
  if (items.length === 0) return null;
  const rest = items.slice(maxUnfolded).map((item) => html`<div>${item}</div>`);
  return html`<div data-context="${name}">
    <dt>${title}</dt>
    ${items.slice(0, maxUnfolded).map((item) => html`<dd>${item}</dd>`)}
    ${
      rest.length > 0 &&
      html`<dd>
        <details>
          <summary><small>${rest.length} more</small></summary>
          ${rest}
        </details>
      </dd>`
    }
  </div>`;
}

/** Lists the claimed models and the strongest other models that held. The fold of the models has the full list. */
function claimList(run: RunReport): Content {
  const { models, consistency } = run;
  const claimed = models.filter((model) => model.claimed);
  const holds = consistency?.holds ?? models.filter(({ valid }) => valid === true).map(({ model }) => model);
  const others = holds.filter((model) => !claimed.some((one) => one.model === model));
  if (models.length === 0) return null;
  return html`<ul class="claims" aria-label="Claimed consistency models">
    ${claimed.map((model) => claimItem(model, run))}
    ${
      others.length > 0 &&
      html`<li class="claim ok">
        ${mark('ok')}<span
          >Strongest ${others.length === 1 ? 'model that holds' : 'models that hold'}: <b>${others.join(', ')}</b></span
        >
      </li>`
    }
  </ul>`;
}

const figureList = (label: string, lines: readonly string[] = []): Content =>
  lines.length > 0 &&
  html`<ul class="workload-figures" aria-label="${label}">
    ${lines.map((line) => html`<li>${line}</li>`)}
  </ul>`;

function claimItem(model: ModelReport, run: RunReport): Markup {
  const [tone, word] = modelStatus(model, run);
  return html`<li class="claim ${tone}">
    ${mark(tone)}<span
      ><b>${modelTitle(model.model)}</b> <span class="word">${word}</span>
      <small>${model.summary}${model.valid === true && qualifyHolding(run.checks)}</small></span
    >
  </li>`;
}

function modelStatus(model: ModelReport, run: RunReport): readonly [Tone, string] {
  const { judged, valid } = model;
  const claim = `(${claimStatus(model, run)})`;
  if (valid === true) return ['ok', `holds ${claim}`];
  if (valid === 'unknown') return ['open', `unknown ${claim}`];
  return [judged ? (run.plan.bug === null ? 'bad' : 'found') : 'quiet', `violated ${claim}`];
}
