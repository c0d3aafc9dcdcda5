/** The filter controls above the results. They stay hidden until the page script activates them. */
import { type Markup, html } from '../html/markup.ts';
import type { ListedRow, Listing } from './listing.ts';

const groups = {
  ok: 'ok',
  bad: 'bad',
  finding: 'bad',
  found: 'found',
  open: 'open',
  quiet: 'open',
  note: 'known',
} as const;

/** Returns the data attributes of a result element, which the script matches against the filters. */
export const filterAttributes = ({ row, tone }: ListedRow): Markup =>
  html`data-result="${groups[tone]}" data-system="${row.system}" data-nemesis="${row.nemesis}" data-title="${row.title}"`;

export function filterBar({ commands }: Listing): Markup {
  const rows = commands.flatMap((command) => command.rows);
  const systems = distinct(rows.map(({ row }) => row.system));
  const nemeses = distinct(rows.flatMap(({ row }) => row.nemesis.split(',')));
  return html`<div class="filter noprint" role="search" aria-label="Filter results" data-filter hidden>
    <input class="field" type="search" placeholder="Search" aria-label="Search" data-choice="text" />
    <select class="field" aria-label="System" data-choice="system">
      <option value="">All systems</option>
      ${systems.map((name) => html`<option value="${name}">${name}</option>`)}
    </select>
    <select class="field" aria-label="Nemesis" data-choice="nemesis">
      <option value="">All nemeses</option>
      ${nemeses.map((name) => html`<option value="${name}">${name === 'none' ? 'no faults' : name}</option>`)}
    </select>
    <select class="field" aria-label="Verdict" data-choice="result">
      <option value="">All verdicts</option>
      <option value="bad">Failed</option>
      <option value="open">Undecided</option>
      <option value="known">Known failure</option>
      <option value="ok">Passed</option>
      <option value="found">Planted bug found</option>
    </select>
    <span aria-live="polite" data-shown></span>
  </div>`;
}

const distinct = (names: readonly string[]): readonly string[] => [...new Set(names)].toSorted();
