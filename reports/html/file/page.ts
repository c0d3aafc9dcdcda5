/** Renders the self-contained page of a checked history file, reusing the components of a run's page. */
import { type CheckedHistory, type Operation, pairOperations } from 'knossos-ts';
import { formatCount, pluralize } from '../../../src/core/format.ts';
import type { OrderSource } from '../../operations/find-orders.ts';
import { type WholeRun, historyColumns } from '../../operations/run-operations.ts';
import { clip } from '../../wording.ts';
import { renderDocument } from '../document.ts';
import { firstScreen } from '../first-screen.ts';
import { type Tone, mark } from '../marks.ts';
import { type Markup, html } from '../markup.ts';
import { historySection } from '../operations.ts';
import { pageScript } from '../page.ts';
import { stylesheet } from '../style/stylesheet.ts';
import { type Findings, readFindings } from './findings.ts';
import { nemesisSpans } from './nemesis-spans.ts';
import { type TimeAxis, chooseTimeAxis } from './time-axis.ts';
import { otherViolations, violationBody } from './violations.ts';

export interface CheckedFile {
  /** The file as the user named it. */
  readonly name: string;
  readonly history: CheckedHistory;
  /** The warnings of the check. */
  readonly notes: readonly string[];
  /** The version of harness. */
  readonly version: string;
}

const verdicts: { readonly [valid in `${Findings['valid']}`]: readonly [Tone, label: string] } = {
  true: ['ok', 'Valid'],
  false: ['bad', 'Invalid'],
  unknown: ['open', 'Undecided'],
};

export function filePage(file: CheckedFile): string {
  const { name, history, version } = file;
  const findings = readFindings(history);
  const axis = chooseTimeAxis(history);
  const operations = pairOperations(axis.events);
  const timed = new Map(findings.violations.length === 0 ? [] : operations.map((one) => [one.id, one]));
  const [tone, label] = verdicts[`${findings.valid}`];
  const { headline, summary, violations } = findings;
  const [first, ...others] = violations;
  const verdict =
    first === undefined
      ? html`<section class="verdict" aria-labelledby="headline">
          <span class="pill ${tone}">${mark(tone)}${label}</span>
          <h1 id="headline">${headline}</h1>
          <p class="lede">${summary}</p>
        </section>`
      : firstScreen({
          tone,
          headline,
          sentence: summary,
          notes: first.isNamed ? [{ label: 'anomaly', text: `${first.title}.` }] : [],
          evidence: violationBody(first, timed, axis),
        });
  return renderDocument({
    title: `${label} · ${clip(name, 200)}`,
    bodyClass: `outcome-${tone}`,
    stylesheet,
    script: pageScript,
    skipLink: 'Skip to the verdict',
    breadcrumb: clip(name, 200),
    main: html`${verdict} ${otherViolations(others, timed, axis)}
      <section id="file" aria-labelledby="file-title">
        <h2 id="file-title">File</h2>
        ${notesList(file, axis)}
      </section>
      ${modelsSection(history)} ${fileHistory(file, findings, axis, operations)}`,
    footer: html`This page is self-contained and works offline. <span>harness ${version}</span>`,
  });
}

function notesList({ name, history, notes }: CheckedFile, axis: TimeAxis): Markup {
  const { operations, format } = history.analysis;
  const kept = history.operations.length;
  const all = [
    `${clip(name, 200)}: ${pluralize(operations, 'operation')} (${format}).`,
    ...(kept < operations
      ? [`The verdict covers all of them, but this page shows only the first ${formatCount(kept)}.`]
      : []),
    axis.note,
    ...notes,
  ];
  return html`<ul class="check-notes">
    ${all.map((note) => html`<li class="sub">${note}</li>`)}
  </ul>`;
}

/** Lists the verdict of each model, if several were checked. */
function modelsSection({ analysis }: CheckedHistory): Markup | null {
  if ('model' in analysis) return null;
  const { levels, transactions, verdicts: ordering, eventual } = analysis;
  const models = [...ordering, ...(eventual === undefined ? [] : [['eventual', eventual] as const])];
  const isolation = [...(transactions?.isolation?.levels ?? [])].map(([level, valid]) => [level, { valid }] as const);
  return html`<section id="models" aria-labelledby="models-title">
    <div class="section-head">
      <div><h2 id="models-title">Consistency models</h2></div>
    </div>
    <ul class="card list">
      ${[...(levels ?? isolation), ...models].map(([model, verdict]) => {
        const tone = verdict.valid === 'unknown' ? 'open' : verdict.valid ? 'ok' : 'bad';
        const word = verdict.valid === 'unknown' ? 'unknown' : verdict.valid ? 'holds' : 'violated';
        const why = 'detail' in verdict && html`<span class="why">${verdict.detail}</span>`;
        return html`<li>
          ${mark(tone)}<span><b>${model}: ${word}</b>${why}</span>
        </li>`;
      })}
    </ul>
  </section>`;
}

function fileHistory(
  { name, history }: CheckedFile,
  findings: Findings,
  axis: TimeAxis,
  operations: readonly Operation[],
): Markup {
  const evidence = listCounterexamples(findings);
  const marks = {
    impossible: new Set(evidence.map(({ impossible }) => Math.floor(impossible))),
    stale: new Set<number>(),
  };
  const all: WholeRun = {
    ...historyColumns(axis.events, operations, marks),
    // A file does not say which processes belong to one client, so each process counts as a client.
    concurrency: operations.reduce((count, { process }) => Math.max(count, process + 1), 1),
    faults: nemesisSpans(axis.events),
    leaders: [],
    ...(axis.isUntimed ? { isUntimed: true } : {}),
  };
  const { id, invoked } = all.operations;
  return historySection({
    all,
    orders: orderSource(history, findings, all.operations.f.names.includes('txn')),
    windows: evidence.slice(0, maxWindows).flatMap((one) => {
      const [from, to] = [one.operations[0], one.operations.at(-1)].map(
        (end) => invoked[id.indexOf(Math.floor(end?.id ?? -1))],
      );
      return from === undefined || to === undefined ? [] : { from, to };
    }),
    counterexamples: evidence.map((one) => one.operations.map((operation) => operation.id)),
    tones: { impossible: 'bad', stale: null },
    file: name,
    elsewhere: html`See <span class="mono">${name}</span>.`,
  });
}

const maxWindows = 20;

const listCounterexamples = ({ violations }: Findings) =>
  violations.flatMap(({ evidence }) => (evidence.kind === 'replicas' ? [] : evidence));

function orderSource(
  { analysis, operations, dataType, initial }: CheckedHistory,
  findings: Findings,
  isWhole: boolean,
): OrderSource {
  if (dataType === null) return { whyNone: 'The history was not checked against a sequential data type.' };
  if (analysis.realTime === false) return { whyNone: 'They depend on real time, which this history does not record.' };
  if (!(
    'model' in analysis ||
    analysis.verdicts.has('linearizable') ||
    analysis.levels?.has('strict-serializable') === true
  ))
    return { whyNone: 'The models that were checked do not require a single order that respects real time.' };
  return {
    operations,
    model: dataType,
    initial,
    isWhole,
    firstKeys: listCounterexamples(findings).flatMap((evidence) => evidence.operations.slice(-1).map(({ key }) => key)),
    isConfirmed: (key, valid) => findings.isConfirmed(key, valid, isWhole),
  };
}
