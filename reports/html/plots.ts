/** The plots section. The page script draws the plots from the operations that the page embeds for its list. */
import { formatTime } from '../../src/core/time-format.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { incidentTime } from '../incidents.ts';
import type { RunOperations } from '../operations/run-operations.ts';
import { latencyCaption, quantilesCaption, rateCaption } from '../plots/captions.ts';
import { type Outline, type PlottedRun, type TimeSpan, incidentSpan, plottedRun } from '../plots/plotted-run.ts';
import { quantilesIn, ratesIn } from '../plots/summary.ts';
import { clip } from '../wording.ts';
import { type Markup, dataElement, html } from './markup.ts';

export function plotsSection(run: RunReport, all: RunOperations): Markup | false {
  if (all.operations.length === 0) return false;
  const plotted = plottedRun(run, all);
  const { end, incidents, total, finalReadsAt } = plotted;
  const whole: TimeSpan = { from: 0, to: end };
  const outline: Outline = {
    end,
    incidents,
    total,
    finalReadsAt,
    summary: { ...quantilesIn(plotted, whole), ...ratesIn(plotted, whole) },
  };
  return html`<section id="plots" aria-labelledby="plots-title">
    <div class="section-head">
      <div>
        <h2 id="plots-title">Latency and throughput</h2>
        <p>
          Color shows the operation type; shape shows the outcome.
          ${run.counts.rejected !== undefined && 'The plots count a rejected command as successful, because the store has answered it.'}
          <span class="noprint">Drag across the plots to zoom, and click a point to see its operation.</span>
        </p>
      </div>
    </div>
    <div class="card plots" data-plots hidden>
      ${controls(run, plotted)}
      <div
        class="track"
        data-track
        tabindex="0"
        role="group"
        aria-label="Plots. Use the arrow keys to pan, plus and minus to zoom, and Escape to reset."
      >
        ${figure('latency', 'Latency', latencyCaption(plotted))}
        ${figure('quantiles', 'Latency quantiles of successful operations', quantilesCaption(plotted, run))}
        ${figure('rate', 'Throughput and availability', rateCaption(run))}
        <span class="cross" data-cross hidden></span><span class="ring" data-ring hidden></span
        ><span class="selection" data-selection hidden></span>
      </div>
      <p class="details" data-status></p>
    </div>
    <p class="card empty" data-no-plots>${fallbackText(run)}</p>
    ${dataElement('data-outline', outline)}
  </section>`;
}

const figure = (name: string, title: string, caption: string): Markup =>
  html`<figure>
    <figcaption>
      <h3>${title}</h3>
      <p>${caption}</p>
    </figcaption>
    <div class="plot ${name}"><canvas role="img" aria-label="${title}"></canvas></div>
  </figure>`;

/** Limits each group of the zoom menu to a usable length. */
const maxOptions = 200;

const options = (all: readonly (TimeSpan & { readonly at: number; readonly name: string })[]): readonly Markup[] =>
  all
    .slice(0, maxOptions)
    .map(
      ({ from, to, at, name }) =>
        html`<option value="${from} ${to}">${formatTime(at * 1e9)}: ${clip(name, 60)}</option>`,
    );

/** Renders the zoom controls. Their menu labels each incident with the same time as the rest of the report does. */
function controls(run: RunReport, { faults, end }: PlottedRun): Markup {
  const incidents = run.incidents
    .map((incident) => ({ ...incidentSpan(incident), at: incidentTime(incident) / 1e9 }))
    .toSorted((one, other) => one.at - other.at);
  const active = faults.map(({ from, to, name }) => ({ from, to: to ?? end, at: from, name }));
  return html`<div class="zoom noprint">
    <select class="field" data-zoom-to aria-label="Zoom to">
      <option value="">Zoom to…</option>
      ${incidents.length > 0 && html`<optgroup label="Incidents">${options(incidents)}</optgroup>`}
      ${faults.length > 0 && html`<optgroup label="Faults">${options(active)}</optgroup>`}
    </select>
    <button class="button" type="button" data-whole aria-disabled="true">Reset zoom</button>
  </div>`;
}

function fallbackText({ files }: RunReport): Markup {
  const drawn = files.filter(({ path }) => path.endsWith('.png'));
  return html`This browser cannot draw the plots, which need JavaScript and
  DecompressionStream.${drawn.length > 0 && html` See ${drawn.map(({ path }) => html`<a href="${path}">${path}</a> `)}.`}`;
}
