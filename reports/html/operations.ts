/**
 * The history section: the history view and the list of operations, with their filters. The page script fills both from
 * the packed operations that the section embeds.
 */
import { type HistoryEvent, operationsIn } from 'knossos-ts';
import { formatCount, pluralize } from '../../src/core/format.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { flags } from '../operations/columns.ts';
import { type OrderSource, packOrders, runOrderSource } from '../operations/find-orders.ts';
import { type Fitted, type Budget, type Window, fit } from '../operations/fit.ts';
import type { WholeRun } from '../operations/run-operations.ts';
import { findEnd } from '../plots/plotted-run.ts';
import { maxClients } from './client/operations/clients.ts';
import type { HistoryOutline } from './client/timeline/timeline.ts';
import { type Content, type Markup, dataElement, html, packedElement } from './markup.ts';
import { type Tone, mark } from './marks.ts';

/**
 * The limits on embedded operations. They keep the page below 3 MB, and the list below Firefox's maximum element
 * height.
 */
const pageBudget: Budget = { characters: 2_200_000, operations: 600_000 };

/** The character budget for the linearizations. They also get any budget that the operations leave unused. */
const orderCharacters = 300_000;

export interface ShownHistory {
  readonly all: WholeRun;
  /** The number of commands, if the workload is `commands`. */
  readonly commands?: number | undefined;
  /** Whether the commands are races. */
  readonly hasRaces?: boolean;
  readonly orders: OrderSource;
  /**
   * The time intervals of the violations. If not all operations fit in the page, operations in these intervals take
   * priority.
   */
  readonly windows: readonly Window[];
  /** The ids of the operations in each counterexample. */
  readonly counterexamples: HistoryOutline['counterexamples'];
  /** The tones of the icons. `stale` is null if stale reads were not identified. */
  readonly tones: { readonly impossible: Tone; readonly stale: Tone | null };
  /** The name of the file that has all operations. */
  readonly file: string;
  /** A sentence that tells the reader where else to find the operations. */
  readonly elsewhere: Content;
}

const violationTone = (isClaimed: boolean): Tone => (isClaimed ? 'bad' : 'quiet');

/** Renders the section for a run. Stale reads are red only if the system claims linearizability. */
export function operationsSection(
  run: RunReport,
  history: readonly HistoryEvent[],
  all: WholeRun,
  budget: Budget = pageBudget,
): Markup {
  const incidents = run.incidents;
  const shown: ShownHistory = {
    all,
    commands: run.commandTally?.counts.commands,
    hasRaces: run.commandTally?.counts.races !== undefined,
    orders: runOrderSource(run, operationsIn(history), all.operations.f.names.includes('txn')),
    windows: incidents.map(({ window: { from, to } }) => ({ from: from / 1e9, to: to / 1e9 })),
    counterexamples: incidents.flatMap(({ evidence }) =>
      'operations' in evidence ? [evidence.operations.map(({ id }) => id)] : [],
    ),
    tones: {
      impossible: violationTone(incidents.some(({ promised }) => promised)),
      stale: violationTone(run.models.some(({ model, claimed }) => model === 'linearizable' && claimed)),
    },
    file: 'history.jsonl',
    elsewhere: run.files.some(({ path }) => path === 'history.jsonl')
      ? html`See <a href="history.jsonl">history.jsonl</a> in the run folder <span class="mono">${run.name}</span>.`
      : 'The history of this run was not saved.',
  };
  return historySection(shown, budget);
}

export function historySection(shown: ShownHistory, budget: Budget = pageBudget): Markup {
  const { all, windows } = shown;
  const total = all.operations.length;
  const fitted = fit(all, windows, budget);
  return html`<section id="operations" data-nav="History" aria-labelledby="operations-title">
    <div class="section-head">
      <div>
        <h2 id="operations-title">History</h2>
        <p data-introduction>${introduction(fitted, shown)}</p>
      </div>
    </div>
    ${total === 0 ? html`<p class="card empty">The clients invoked no operations.</p>` : card(shown, fitted.packed, budget)}
  </section>`;
}

function introduction({ shown, isComplete }: Fitted, { all, commands, hasRaces }: ShownHistory): string {
  const { concurrency } = all;
  const total = all.operations.length;
  if (total === 0) return 'There is nothing to list.';
  const lines =
    concurrency > maxClients ? '' : ' The vertical lines in the list show which operations were concurrent.';
  const order = `in invocation order.${lines}`;
  if (shown === total && hasRaces === true)
    return 'Each row repeats one race several times. A race is unexplained if it had a result that no serial order gives. harness then tries to shrink it, with a row for each attempt, and confirms the smallest one. Select a row to see its replies and its data.';
  if (shown === total && commands !== undefined)
    return `${pluralize(commands, 'command')} and the dumps between them, in invocation order. Select a row to see all of it.`;
  if (shown === total) return `${total === 1 ? '' : 'All '}${pluralize(total, 'operation')} ${order}`;
  const kept = isComplete
    ? 'All failed, indeterminate and stale operations are included, as are all operations around incidents.'
    : 'Some failed, indeterminate or stale operations did not fit.';
  return `Showing ${formatCount(shown)} of ${pluralize(total, 'operation')}, ${order} ${kept}`;
}

/** The maximum number of counterexamples, and of operations in each. A counterexample may span much of the history. */
const maxCited = 200;

function card(shown: ShownHistory, packed: string, { characters }: Budget): Markup {
  const { all, orders, tones, file, elsewhere } = shown;
  const counterexamples = shown.counterexamples.slice(0, maxCited).map((ids) => ids.slice(-maxCited));
  const outline: HistoryOutline = { end: findEnd(all), counterexamples, file };
  return html`<p class="card empty" data-fallback>
      This browser cannot show the list, which needs JavaScript and DecompressionStream. ${elsewhere}
    </p>
    <p class="card empty print-only">The list of operations is not printed. ${elsewhere}</p>
    <div class="card operations noprint" data-operations hidden>
      ${filters(
        tones.stale !== null,
        (['rejected', 'unexplained'] as const).filter((flag) =>
          all.operations.marked.some((one) => (one & flags[flag]) !== 0),
        ),
      )}
      ${timeline} ${rows(all)} ${marks(tones)}
    </div>
    ${dataElement('data-history-outline', outline)} ${packedElement('data-run', packed)}
    ${packedElement('data-orders', packOrders(orders, orderCharacters + Math.min(characters - packed.length, 1e6)))}`;
}

const filters = (hasStale: boolean, others: readonly (keyof typeof flags)[]): Markup =>
  html`<div class="filters" role="search" aria-label="Filter operations">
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
      ${others.map((flag) => html`<button type="button" value="${flag}">${flag}</button>`)}
      <button type="button" value="fail">failed</button>
      <button type="button" value="info">indeterminate</button>
      ${hasStale && html`<button type="button" value="stale">stale</button>`}
      <button type="button" value="impossible">impossible</button>
    </span>
  </div>`;

const timeline = html`<div class="timeline" data-timeline>
  <div class="timeline-head">
    <ul class="legend" aria-label="Legend" data-legend></ul>
    <div class="timeline-buttons" role="group" aria-label="Time range">
      <button class="button" type="button" data-action="violation" hidden>Show the violation</button>
      <button class="button" type="button" data-action="out" aria-label="Zoom out">−</button>
      <button class="button" type="button" data-action="in" aria-label="Zoom in">+</button>
      <button class="button" type="button" data-action="fit" title="Zoom to the operations that match the filters">
        Fit
      </button>
    </div>
  </div>
  <div
    class="timeline-lanes"
    data-lanes
    tabindex="0"
    role="application"
    aria-label="History view. Left and right pan, plus and minus zoom, up and down select an operation, and Escape resets the zoom."
  >
    <canvas aria-hidden="true"></canvas><span class="selection" data-range hidden></span>
  </div>
  <div class="timeline-notes">
    <p role="status" data-pointed></p>
    <p data-order></p>
    <p class="count" role="status" data-count></p>
  </div>
</div>`;

const rows = ({ concurrency, isUntimed }: WholeRun): Markup => {
  const [time, latency] = isUntimed === true ? ['Position', 'Length'] : ['Time (s)', 'Latency'];
  const columns = [
    time,
    concurrency === 1 ? 'Client' : `Clients 0–${concurrency - 1}`,
    'Process',
    'Node',
    'Key',
    'Operation',
    latency,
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

const customMark = (tone: Tone, shape: Markup): Markup =>
  html`<span class="mark ${tone}" aria-hidden="true"><svg viewBox="0 0 10 10">${shape}</svg></span>`;

/** Renders the outcome icons that the script copies into rows. */
function marks({ impossible, stale }: ShownHistory['tones']): Markup {
  const all: readonly (readonly [outcome: string, mark: Markup])[] = [
    ['ok', mark('ok')],
    ['fail', customMark('quiet', html`<path d="M2.5 5h5" />`)],
    ['info', mark('open')],
    ['stale', customMark(stale ?? 'quiet', html`<path d="M2 3.5h6L5 7.5z" />`)],
    ['unexplained', mark('finding')],
    ['impossible', mark(impossible)],
  ];
  return html`<div hidden>${all.map(([outcome, shape]) => html`<span data-mark="${outcome}">${shape}</span>`)}</div>`;
}
