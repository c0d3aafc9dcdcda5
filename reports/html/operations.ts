/** The operations section. The page script fills the list from the packed operations that the section embeds. */
import { formatCount, pluralize } from '../../src/core/format.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { getIncidents } from '../incidents.ts';
import { type Fitted, type Budget, fit } from '../operations/fit.ts';
import type { WholeRun } from '../operations/run-operations.ts';
import { maxClients } from './client/operations/clients.ts';
import { type Markup, html, packedElement } from './markup.ts';
import { type Tone, mark } from './marks.ts';

/** Keeps the page below 3 MB, and the list below the maximum element height of Firefox. */
const pageBudget: Budget = { characters: 2_300_000, operations: 600_000 };

export function operationsSection(run: RunReport, all: WholeRun, budget: Budget = pageBudget): Markup {
  const windows = getIncidents(run).map(({ window: { from, to } }) => ({ from: from / 1e9, to: to / 1e9 }));
  const total = all.operations.length;
  const fitted = fit(all, windows, budget);
  return html`<section id="operations" aria-labelledby="operations-title">
    <div class="section-head">
      <div>
        <h2 id="operations-title">Operations</h2>
        <p data-introduction>${introduction(fitted, total, run.plan.concurrency)}</p>
      </div>
    </div>
    ${total === 0 ? html`<p class="card empty">The clients invoked no operations.</p>` : list(fitted.packed, run)}
  </section>`;
}

function introduction({ shown, isComplete }: Fitted, total: number, concurrency: number): string {
  if (total === 0) return 'There is nothing to list.';
  const lines = concurrency > maxClients ? '' : ' The vertical lines show which operations were concurrent.';
  const order = `in invocation order.${lines}`;
  if (shown === total) return `${total === 1 ? '' : 'All '}${pluralize(total, 'operation')} ${order}`;
  const kept = isComplete
    ? 'All failed, indeterminate and stale operations are included, as are all operations around incidents.'
    : 'Some failed, indeterminate or stale operations did not fit.';
  return `Showing ${formatCount(shown)} of ${pluralize(total, 'operation')}, ${order} ${kept}`;
}

function list(packed: string, run: RunReport): Markup {
  const { name, files } = run;
  const isSaved = files.some(({ path }) => path === 'history.jsonl');
  const elsewhere = isSaved
    ? html`See <a href="history.jsonl">history.jsonl</a> in the run folder <span class="mono">${name}</span>.`
    : 'The history of this run was not saved.';
  return html`<p class="card empty" data-fallback>
      This browser cannot show the list, which needs JavaScript and DecompressionStream. ${elsewhere}
    </p>
    <p class="card empty print-only">The list of operations is not printed. ${elsewhere}</p>
    <div class="card operations noprint" data-operations hidden>${filters} ${rows(run)} ${marks(run)}</div>
    ${packedElement('data-run', packed)}`;
}

const filters = html`<div class="filters" role="search" aria-label="Filter operations">
  <input class="field" type="search" data-field="text" aria-label="Search" placeholder="Search key, value, error" />
  <select class="field" data-field="process" aria-label="Process">
    <option value="">All processes</option>
  </select>
  <select class="field" data-field="key" aria-label="Key">
    <option value="">All keys</option>
  </select>
  <span class="switch" role="group" aria-label="Operation type" data-group="f">
    <button type="button" value="">All</button>
  </span>
  <span class="switch" role="group" aria-label="Outcome" data-group="outcome">
    <button type="button" value="">Any</button>
    <button type="button" value="ok">ok</button>
    <button type="button" value="fail">failed</button>
    <button type="button" value="info">indeterminate</button>
    <button type="button" value="stale">stale</button>
    <button type="button" value="impossible">impossible</button>
  </span>
  <span class="count" role="status" data-count></span>
</div>`;

const rows = ({ plan: { concurrency } }: RunReport): Markup => {
  const columns = [
    'Time (s)',
    `Clients 0–${concurrency - 1}`,
    'Process',
    'Node',
    'Key',
    'Operation',
    'Latency',
    'Outcome',
  ];
  return html`<div class="rows" role="grid" tabindex="0" aria-label="Operations" data-list>
      <div class="titles" role="row" aria-rowindex="1" data-head>
        ${columns.map((title) => html`<span role="columnheader">${title}</span>`)}
      </div>
      <div class="space" role="rowgroup" data-rows></div>
      <p class="none" data-empty hidden>No matching operations.</p>
    </div>
    <p class="details" data-details></p>`;
};

const violationTone = (isClaimed: boolean): Tone => (isClaimed ? 'bad' : 'quiet');

const customMark = (tone: Tone, shape: Markup): Markup =>
  html`<span class="mark ${tone}" aria-hidden="true"><svg viewBox="0 0 10 10">${shape}</svg></span>`;

/**
 * Renders the outcome icons that the script copies into rows. Stale reads are red only if the system claims
 * linearizability.
 */
function marks(run: RunReport): Markup {
  const impossible = violationTone(getIncidents(run).some(({ promised }) => promised));
  const stale = violationTone(run.models.some(({ model, claimed }) => model === 'linearizable' && claimed));
  const all: readonly (readonly [outcome: string, mark: Markup])[] = [
    ['ok', mark('ok')],
    ['fail', customMark('quiet', html`<path d="M2.5 5h5" />`)],
    ['info', mark('open')],
    ['stale', customMark(stale, html`<path d="M2 3.5h6L5 7.5z" />`)],
    ['impossible', mark(impossible)],
  ];
  return html`<div hidden>${all.map(([outcome, shape]) => html`<span data-mark="${outcome}">${shape}</span>`)}</div>`;
}
