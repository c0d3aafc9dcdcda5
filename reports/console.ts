/** The summary at the end of `harness test`: about twenty lines, the verdict first and the next command last. */
import { printable } from 'knossos-ts';
import { styleText } from 'node:util';
import { formatCount, pluralize } from '../src/core/format.ts';
import type { ReportFiles, Reporter } from '../src/report/reporter.ts';
import type { Incident } from '../src/report/incident.ts';
import { coverageLabel, modelNoun } from '../src/report/labels.ts';
import type { ModelReport, RunReport } from '../src/report/run-report.ts';
import { faultsOf, incidentsOf } from './incidents.ts';
import { notableModels } from './notable-models.ts';
import { type Verdict, reasonsOf, verdictOf } from './verdict.ts';
import { clip, deltaText, duration, moment, tally, faultName, standingOf, versionText } from './wording.ts';

export const consoleReport: Reporter = {
  name: 'console',
  summary: 'the summary at the end of a run',
  async write(run, _history, files) {
    files.print(summaryText(run, files));
  },
};

type Tone = 'good' | 'bad' | 'open' | 'quiet' | 'strong';
type Paint = (tone: Tone, text: string) => string;

const styles = { good: 'green', bad: 'red', open: 'yellow', quiet: 'dim', strong: 'bold' } as const;

/** Lines without a newline at the end. Escape sequences are in it only where `colour` is true. */
export function summaryText(run: RunReport, { folder, colour }: Pick<ReportFiles, 'folder' | 'colour'>): string {
  const paint: Paint = (tone, text) => (colour ? styleText(styles[tone], text, { validateStream: false }) : text);
  const rows: readonly Row[] = [
    ['tested', versionLines(run)],
    ['models', modelLines(run, paint)],
    ['staleness', stalenessLines(run)],
    ['replicas', replicaLines(run)],
    ['operations', operationLines(run)],
    ['errors', errorLines(run)],
    ['counters', (run.figures ?? []).map((figure) => said(figure))],
    ['faults', faultLines(run, paint)],
    ['coverage', coverageLines(run, paint)],
    [run.outcome.exitCode === 1 ? 'incident' : 'example', becauseLines(run)],
    ['report', folder === null ? [] : [`${said(folder)}/index.html`]],
    ['repeat', [paint('strong', printable(run.command))]],
  ];
  const blocks = rows.filter(([, lines]) => lines.length > 0);
  return ['', ...headLines(run, paint), '', ...blocks.flatMap(([name, lines]) => block(name, lines, paint))].join('\n');
}

type Row = readonly [name: string, lines: readonly string[]];

const nameWidth = 12;

const block = (name: string, lines: readonly string[], paint: Paint): readonly string[] =>
  lines.map((line, index) => `  ${paint('quiet', (index === 0 ? name : '').padEnd(nameWidth))}${line}`);

const said = (text: string, limit = 400): string => clip(printable(text), limit);

/** The first `limit` items, each as its lines, and a line that counts the others. */
function listed<T>(
  items: readonly T[],
  limit: number,
  lineOf: (item: T) => string,
  { files }: Pick<RunReport, 'files'>,
): string[] {
  const lines = items.slice(0, limit).map(lineOf);
  const where = files.length === 0 ? '' : ', see index.html';
  if (items.length > limit) lines.push(`and ${formatCount(items.length - limit)} more${where}`);
  return lines;
}

/** A text that quotes the log of a node: its first line, and the last one that the node wrote. */
function brief(text: string): string {
  const [first = '', ...quoted] = text.split('\n').map((line) => line.trim());
  const last = quoted.findLast((line) => line !== '' && !line.startsWith('---'));
  return last === undefined ? first : `${first}: ${last}`;
}

const marks = {
  valid: ['good', '✓'],
  violated: ['bad', '✗'],
  finding: ['open', '!'],
  unknown: ['open', '?'],
  inconclusive: ['open', '?'],
  found: ['open', '✗'],
  missed: ['open', '?'],
} as const satisfies { readonly [verdict in Verdict]: readonly [Tone, string] };

function headLines(run: RunReport, paint: Paint): readonly string[] {
  const verdict = verdictOf(run);
  const [tone, mark] = marks[verdict];
  const reasons = reasonsOf(run);
  const named = reasons.some((reason) => reason.includes(run.plan.bug ?? ''));
  const found = verdict === 'found' && !named ? [`  The planted bug ${said(run.plan.bug ?? '')} was found.`] : [];
  const others = listed(reasons, 3, (reason) => `  ${said(brief(reason))}`, run);
  return [paint(tone, mark) + ' ' + paint('strong', said(run.outcome.headline)), ...found, ...others];
}

function versionLines({ plan: { system }, versions: { store: version } }: RunReport): readonly string[] {
  if (version === undefined) return [];
  const hint = version === null ? ': add a `version` function to its definition to report it' : '';
  return [`${versionText({ system, version })}${hint}`];
}

function modelLines(run: RunReport, paint: Paint): readonly string[] {
  const { shown, rest } = notableModels(run);
  const width = Math.max(...shown.map(({ model }) => said(model, 24).length));
  return [
    ...shown.map((model) => modelLine(model, run, width, paint)),
    ...(rest === '' ? [] : [paint('quiet', said(rest))]),
  ];
}

function modelLine(report: ModelReport, run: RunReport, width: number, paint: Paint): string {
  const { model, claimed, judged, valid, summary } = report;
  const [tone, mark, word] = (
    valid === true
      ? ['good', '✓', 'holds']
      : valid === 'unknown'
        ? ['open', '?', 'unknown']
        : [claimed && judged ? 'bad' : 'quiet', '✗', claimed ? 'violated' : 'does not hold']
  ) as readonly [Tone, string, string];
  return `${paint(tone, mark)} ${said(model, 24).padEnd(width)}  ${paint(tone, word)} (${standingOf(report, run)}): ${said(summary)}`;
}

/** Empty unless reads were stale, which most systems never allow. */
function stalenessLines({ staleness }: RunReport): readonly string[] {
  if (staleness === undefined || staleness.stale === 0) return [];
  const { reads, stale, writes, age, delta } = staleness;
  const lag = (at: 'p50' | 'p99' | 'max'): string => `${pluralize(writes[at], 'write')} and ${duration(age[at])}`;
  return [
    `${formatCount(stale)} of ${pluralize(reads, 'read')} ${stale === 1 ? 'was' : 'were'} stale, by up to ${lag('max')}`,
    ...(writes.p99 === 0 && age.p99 === 0 ? [] : [`lag of all reads: p50 ${lag('p50')}, p99 ${lag('p99')}`]),
    deltaText(delta),
  ];
}

/** Empty unless writes were lost. */
function replicaLines({ convergence }: RunReport): readonly string[] {
  if (convergence === undefined || convergence.lost === 0) return [];
  return [`${pluralize(convergence.lost, 'acknowledged write')} lost`];
}

function operationLines({ counts, functions, durations, leaderChanges }: RunReport): readonly string[] {
  const split = `${formatCount(counts.ok)} ok, ${formatCount(counts.fail)} fail, ${formatCount(counts.info)} info`;
  const each = functions
    .map(({ f, operations, ok }) => `${said(f)} ${formatCount(ok)} of ${formatCount(operations)} ok`)
    .join(', ');
  const leaders = leaderChanges === null ? '' : `; ${pluralize(leaderChanges, 'leader change')}`;
  const took = `ran for ${duration(durations.run * 1e9)}, checked in ${duration(durations.check * 1e9)}${leaders}`;
  return [
    `${formatCount(counts.operations)} total: ${split}; ${formatCount(counts.okDuringFaults)} ok during faults`,
    ...(each === '' ? [] : [each]),
    took,
  ];
}

/** Why operations did not succeed. The reasons after the third are rarely the cause of anything. */
const errorLines = (run: RunReport): readonly string[] =>
  listed(
    run.operationErrors ?? [],
    3,
    ({ type, text, count: times }) => `${formatCount(times)} ${type}: ${said(text.split('\n', 1)[0] ?? '', 160)}`,
    run,
  );

function faultLines(run: RunReport, paint: Paint): readonly string[] {
  const { faults } = run;
  if (faults.length === 0) return ['none'];
  const proven = faults.filter(({ proof }) => proof.held).length;
  const healed = faults.filter((fault) => fault.healed.held).length;
  const status =
    proven === faults.length && healed === faults.length
      ? `${faults.length === 1 ? '' : 'all '}confirmed and healed`
      : `${formatCount(proven)} confirmed, ${formatCount(healed)} healed`;
  const sum = `${formatCount(faults.length)} injected, ${status}: ${said(tally(faults.map(({ nemesis }) => nemesis)))}`;
  const unproven = faults.filter(({ proof }) => !proof.held);
  return [
    sum,
    ...listed(
      unproven,
      2,
      ({ nemesis, targets, proof }) => `${paint('open', '?')} ${said(nemesis)} ${said(targets)}: ${said(proof.text)}`,
      run,
    ),
  ];
}

function coverageLines(run: RunReport, paint: Paint): readonly string[] {
  const { coverage } = run;
  const unmet = coverage.filter(({ met }) => !met);
  if (unmet.length === 0) return [];
  const lines = listed(
    unmet,
    4,
    ({ name, text }) => `${paint('open', '?')} ${said(coverageLabel(name))}: ${said(brief(text))}`,
    run,
  );
  return [`${unmet.length} of ${pluralize(coverage.length, 'requirement')} not met`, ...lines];
}

/** The first incident, and how many keys and incidents there are beside it. */
function becauseLines(run: RunReport): readonly string[] {
  const [first, ...others] = incidentsOf(run);
  if (first === undefined) return [];
  const { sentence, keyCount, models, likelyCause } = first;
  const weakest = run.models.find(({ model, valid }) => model === models[0] && valid === false)?.impliedBy;
  return [
    said(sentence),
    placeOf(first, run),
    ...(likelyCause === undefined ? [] : [`likely cause: ${said(likelyCause)}`]),
    ...(weakest === undefined ? [] : [`this also violates a weaker model: ${said(modelNoun(weakest))}`]),
    ...(keyCount > 1 ? [`also affects ${pluralize(keyCount - 1, 'other key')}`] : []),
    ...(others.length > 0 ? [`and ${pluralize(others.length, 'more incident')}, see index.html`] : []),
  ];
}

/** `18.94 s, node n1, during partition n1 | n2 n3, 494 ms after kill n2` */
function placeOf(incident: Incident, run: RunReport): string {
  const { nodes, window } = incident;
  const where = nodes.length === 0 ? '' : ` on ${nodes.slice(0, 9).join(' ')}`;
  const when = faultsOf(incident, run)
    .slice(0, 2)
    .map((fault) => {
      const { endedAt } = fault;
      const since = endedAt === null || endedAt > window.to ? 'during' : `${duration(window.to - endedAt)} after`;
      return `${since} ${faultName(fault)}`;
    });
  return said([`at ${moment(window.to, 2)}${where}`, ...when].join(', '));
}
