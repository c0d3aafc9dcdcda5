/** The grid of a matrix: a row per system and option set, and a column per nemesis. */
import { formatPercent } from '../../src/core/format.ts';
import type { RunSummary } from '../../src/report/run-summary.ts';
import { type Content, type Markup, html } from '../html/markup.ts';
import { faultClass, mark } from '../html/marks.ts';
import { duration } from '../wording.ts';
import { changeBadge } from './change-mark.ts';
import { filterAttributes } from './filter.ts';
import { groupBy } from './grouped.ts';
import type { ListedRow } from './listing.ts';

/** Formats a row heading: `raft` or `quorum (read=1), counter`. */
const formatSystem = ({ system, set, workload }: RunSummary): string =>
  `${system}${set === '' ? '' : ` (${set})`}${workload === 'register' ? '' : `, ${workload}`}`;

export function grid(rows: readonly ListedRow[], label: string): Markup {
  const nemeses = [...new Set(rows.map(({ row }) => row.nemesis))];
  const systems = groupBy(rows, ({ row }) => formatSystem(row));
  return html`<div class="scroll" role="region" aria-label="${label}" tabindex="0">
    <table class="grid">
      <thead>
        <tr>
          <th scope="col">System</th>
          ${nemeses.map((nemesis) => html`<th scope="col">${swatch(nemesis)}${nemesisTitle(nemesis)}</th>`)}
        </tr>
      </thead>
      <tbody>
        ${[...systems].map(
          ([system, cells]) =>
            html`<tr>
              <th scope="row">${system}</th>
              ${nemeses.map((nemesis) =>
                cell(
                  nemesis,
                  cells.filter(({ row }) => row.nemesis === nemesis),
                ),
              )}
            </tr>`,
        )}
      </tbody>
    </table>
  </div>`;
}

const nemesisTitle = (nemesis: string): string => (nemesis === 'none' ? 'no faults' : nemesis);

const swatch = (nemesis: string): Content =>
  nemesis !== 'none' &&
  html`<span class="swatch ${faultClass(nemesis.replace(/[:,].*$/s, ''))}" aria-hidden="true"></span>`;

/** Renders one grid cell, which may be empty. A planted bug and its control run share a cell. */
function cell(nemesis: string, found: readonly ListedRow[]): Markup {
  return html`<td data-label="${nemesisTitle(nemesis)}">
    ${found.length === 0 ? html`<span class="none">not run</span>` : found.map(gridResult)}
  </td>`;
}

function gridResult(one: ListedRow): Markup {
  const { row, tone, page } = one;
  const { served, recovery } = row.figures;
  const figures = [
    ...(served.all === 0 ? [] : [`availability ${formatPercent(served.ok, served.all)}`]),
    ...(recovery === null ? [] : [`recovery ${duration(recovery)}`]),
  ];
  return html`<div class="result ${tone}" ${filterAttributes(one)}>
    <p>
      ${mark(tone)}<span
        >${page === null ? row.brief : html`<a href="${page}">${row.brief}</a>`} ${changeBadge(one.change)}</span
      >
    </p>
    ${row.bug !== null && html`<small>bug ${row.bug}</small>`}
    <small>${figures.map((figure) => html`<span>${figure}</span> `)}</small>
  </div>`;
}
