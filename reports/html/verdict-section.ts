/** The top of the page: the verdict, the claimed models, and the command that reproduces the run. */
import { printable } from 'knossos-ts';
import { formatTime } from '../../src/core/time-format.ts';
import { capitalize } from '../../src/core/format.ts';
import type { Incident } from '../../src/report/incident.ts';
import type { ModelReport, RunReport } from '../../src/report/run-report.ts';
import { describeGroup, groupName } from '../groups.ts';
import { findDivergence, getIncidents } from '../incidents.ts';
import { type Judged, type Verdict, getReasons, getVerdict } from '../verdict.ts';
import { modelTitle, claimStatus } from '../wording.ts';
import { formatNodes, runContext, incidentContext } from './incidents/context.ts';
import { type Content, type Markup, html } from './markup.ts';
import { type Tone, mark } from './marks.ts';

const verdictLabels: { readonly [verdict in Verdict]: string } = {
  valid: 'Valid',
  violated: 'Invalid',
  unknown: 'Undecided',
  inconclusive: 'Inconclusive',
  finding: 'Finding',
  found: 'Planted bug found',
  missed: 'Planted bug not found',
};

const tones: { readonly [verdict in Verdict]: Tone } = {
  valid: 'ok',
  violated: 'bad',
  unknown: 'open',
  inconclusive: 'open',
  finding: 'finding',
  found: 'found',
  missed: 'open',
};

export const verdictTone = (run: Judged): Tone => tones[getVerdict(run)];

export const verdictLabel = (run: Judged): string => verdictLabels[getVerdict(run)];

export function verdictSection(run: RunReport): Markup {
  const reasons = getReasons(run);
  const incident = getIncidents(run).find(({ promised }) => promised);
  return html` <section class="verdict" aria-labelledby="headline">
    <span class="pill ${verdictTone(run)}">${mark(verdictTone(run))}${verdictLabel(run)}</span>
    <h1 id="headline">${run.outcome.headline}</h1>
    <p class="lede">${incident?.sentence ?? sentences(reasons)}</p>
    ${incident?.cause !== undefined && html`<p class="lede needs" data-cause>${incident.cause}</p>`}
    ${divergenceNote(run, incident)} ${incident === undefined ? runContext(run) : incidentContext(incident, run)}
    ${clusterContext(run)}
    <div class="command card" role="group" aria-label="Command to reproduce this run">
      <span>Reproduce this run</span><code>${wrapFlags(run.command)}</code
      ><button class="button noprint" type="button" data-copy>Copy</button>
    </div>
    ${claimList(run)} ${figureList('Figures of the workload', run.workloadFigures?.lines)}
    ${figureList('Figures of the system', run.figures)}
    ${incident !== undefined && html`<p class="sub">${sentences(reasons)}</p>`}
  </section>`;
}

/** Lists the Compose services, the fixed roles, the replication groups and the warnings. */
function clusterContext({ services = {}, fixedRoles = [], groups = [], warnings = [] }: RunReport): Content {
  const serviceItems = Object.entries(services).map(([node, name]) => html`${printable(node)}: ${printable(name)}`);
  if (serviceItems.length + fixedRoles.length + groups.length + warnings.length === 0) return null;
  const roleItems = fixedRoles.map(({ name, nodes }) => html`${printable(name)}: ${formatNodes(nodes)}`);
  const groupItems = groups.map(
    (group) => html`${groupName(group.name)}: ${formatNodes(group.nodes)}<small>${describeGroup(group)}</small>`,
  );
  const warningItems = warnings.map(({ at, text }) => html`${printable(text)}<small>at ${formatTime(at)}</small>`);
  return html`<dl class="context">
    ${foldedList('services', 'Services', serviceItems)} ${foldedList('roles', 'Roles', roleItems)}
    ${foldedList('groups', 'Groups', groupItems)}
    ${foldedList('warnings', 'Warnings, which do not affect the verdict', warningItems)}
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

/** Renders a note if replicas ended with wrong values, even if the system does not claim convergence. */
function divergenceNote(run: RunReport, shown: Incident | undefined): Content {
  const divergence = findDivergence(run, shown);
  if (divergence === undefined) return null;
  const status = divergence.promised ? '' : ' No enforced claim requires the replicas to agree.';
  return html`<p class="lede" data-divergence>${divergence.sentence}${status}</p>`;
}

/** Wraps each flag in a span, because browsers would otherwise break the line after its dashes. */
const wrapFlags = (command: string): Content =>
  command
    .split(/(?<= )(--[a-z-]{1,30})(?= |$)/)
    .map((part, at) => (at % 2 === 1 ? html`<span class="flag">${part}</span>` : html`<span>${part}</span>`));

const sentences = (reasons: readonly string[]): Content => reasons.slice(0, 8).map((reason) => html`${reason} `);

/** Lists the claimed models and the strongest other models that held. The models section has the full list. */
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
    ${lines.map((line) => html`<li>${capitalize(line)}</li>`)}
  </ul>`;

function claimItem(model: ModelReport, run: RunReport): Markup {
  const [tone, word] = modelStatus(model, run);
  return html`<li class="claim ${tone}">
    ${mark(tone)}<span
      ><b>${modelTitle(model.model)}</b> <span class="word">${word}</span> <small>${model.summary}</small></span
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
