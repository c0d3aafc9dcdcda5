/** The trends section: verdicts, throughput, availability and recovery of each plan over time. */
import { pluralize } from '../../src/core/format.ts';
import { type FigureName, comparedFigures } from '../../src/report/drift.ts';
import { fold } from '../html/fold.ts';
import { type Content, type Markup, html } from '../html/markup.ts';
import { figureFormatters } from '../rows/describe-changes.ts';
import { formatDate } from '../wording.ts';
import type { ListedRow, Listing } from './listing.ts';
import { hasPassed } from '../rows/known.ts';

/** The number of runs shown per plan. Older runs appear only in the results section. */
const maxRuns = 30;
const maxPlans = 200;

/** For each plan that ran more than once, returns its rows from oldest to newest. Plans are in the order of `first`. */
function planHistories({ commands }: Listing, first: readonly ListedRow[]): readonly (readonly ListedRow[])[] {
  const lines = new Map<string, ListedRow[]>(first.map(({ change }) => [change.line, []]));
  for (const { rows } of commands) {
    for (const one of rows) {
      const line = lines.get(one.change.line);
      // Skip duplicates, because a resumed command's record repeats the rows of the interrupted command.
      if (line !== undefined && line.length < maxRuns && line.at(-1)?.row.startedAt !== one.row.startedAt)
        line.push(one);
    }
  }
  return [...lines.values()].filter((line) => line.length > 1).map((line) => line.toReversed());
}

/** Renders the section. `order` has the latest row of each plan, most important first. */
export function trends(listing: Listing, order: readonly ListedRow[]): Content {
  const lines = planHistories(listing, order).slice(0, maxPlans);
  if (lines.length === 0) return null;
  return html`<div id="trends" class="card folds">
    ${fold('Trends', pluralize(lines.length, 'test'), [
      html`<p class="introduction">
        Recent runs of each test, newest on the right. A change is flagged if it exceeds the usual variation, which
        requires at least eight earlier runs.
      </p>`,
      table(lines),
    ])}
  </div>`;
}

const table = (lines: readonly (readonly ListedRow[])[]): Markup =>
  html`<table class="trends" aria-label="Trends">
    <thead>
      <tr>
        <th scope="col">Test</th>
        <th scope="col">Verdicts</th>
        <th scope="col">Throughput</th>
        <th scope="col">Availability</th>
        <th scope="col">Recovery</th>
      </tr>
    </thead>
    <tbody>
      ${lines.map(trend)}
    </tbody>
  </table>`;

function trend(line: readonly ListedRow[]): Content {
  const last = line.at(-1);
  if (last === undefined) return null;
  const passed = line.filter(({ row }) => hasPassed(row)).length;
  return html`<tr>
    <th scope="row">${last.row.title}<small>${last.row.environment}</small></th>
    <td data-label="Verdicts">${verdicts(line)}<span class="nowrap">${passed} of ${line.length} passed</span></td>
    ${(['throughput', 'availability', 'recovery'] as const).map((name) => figure(name, line, last))}
  </tr>`;
}

const labels: { readonly [name in FigureName]: string } = {
  throughput: 'Throughput',
  availability: 'Availability',
  recovery: 'Recovery',
};

function figure(name: FigureName, line: readonly ListedRow[], last: ListedRow): Markup {
  const values = line.map(({ row }) => comparedFigures[name].of(row.figures));
  const value = values.at(-1) ?? null;
  const drift = last.change.drifts.find((one) => one.figure === name);
  const format = figureFormatters[name];
  return html`<td data-label="${labels[name]}">
    ${sparkline(values, drift !== undefined)}
    <span class="nowrap">${value === null ? '–' : format(value)}</span>
    ${
      drift !== undefined &&
      html`<small class="${drift.isWorse ? 'drift worse' : 'drift'}"
        >${drift.value > drift.usual ? '▲' : '▼'} usually ${format(drift.usual)}</small
      >`
    }
  </td>`;
}

const barWidth = 5;
const barHeight = 18;

/** Renders a bar per run. Failures are taller, so that they stand out without color. */
function verdicts(line: readonly ListedRow[]): Markup {
  const width = line.length * (barWidth + 1);
  return html`<svg
    class="verdicts"
    viewBox="0 0 ${width} ${barHeight}"
    width="${width}"
    height="${barHeight}"
    aria-hidden="true"
  >
    ${line.map(({ row, tone, verdict }, index) => {
      const height = hasPassed(row) ? 10 : barHeight;
      return html`<rect
        class="${tone}"
        x="${index * (barWidth + 1) + 0.5}"
        y="${barHeight - height + 0.5}"
        width="${barWidth - 1}"
        height="${height - 1}"
        rx="1"
      >
        <title>${formatDate(row.startedAt)}: ${verdict}</title>
      </rect>`;
    })}
  </svg>`;
}

const width = 96;
const height = 22;
const edge = 3;

/**
 * Renders a sparkline of a metric over the runs of a plan. Null values are skipped. `isMarked` highlights the last
 * value as unusual.
 */
function sparkline(values: readonly (number | null)[], isMarked: boolean): Content {
  const known = values.flatMap((value, index) => (value === null ? [] : [{ value, index }]));
  const last = known.at(-1);
  if (last === undefined || known.length < 2) return null;
  const highest = known.reduce((max, { value }) => Math.max(max, value), 0);
  const x = (index: number): string => (edge + (index / (values.length - 1)) * (width - 2 * edge)).toFixed(1);
  const y = (value: number): string =>
    (height - edge - (highest === 0 ? 0 : value / highest) * (height - 2 * edge)).toFixed(1);
  return html`<svg
    class="curve"
    viewBox="0 0 ${width} ${height}"
    width="${width}"
    height="${height}"
    aria-hidden="true"
  >
    <polyline points="${known.map(({ value, index }) => `${x(index)},${y(value)}`).join(' ')}" />
    <circle class="${isMarked ? 'marked' : ''}" cx="${x(last.index)}" cy="${y(last.value)}" r="2.2" />
  </svg>`;
}
