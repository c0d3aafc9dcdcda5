/** Prints the summary at the end of a run: the answer in a few lines, or with `--verbose` all statistics. */
import { printable } from 'knossos-ts';
import { styleText } from 'node:util';
import { splitPosition } from '../src/core/observed/stack-trace.ts';
import { capitalize, formatCount, pluralize, joinNames } from '../src/core/format.ts';
import type { ReportFiles, Reporter } from '../src/report/reporter.ts';
import { describeReason } from '../src/report/reasons.ts';
import { computeFigures } from '../src/report/figures.ts';
import { modelNoun } from '../src/report/labels.ts';
import type { RunReport } from '../src/report/run-report.ts';
import {
  describeAffectedCall,
  describeContext,
  describeExtent,
  describeFailure,
  findCause,
} from './failure-summary.ts';
import { describeFigures } from './rows/fault-figures.ts';
import { getMessageNotes } from './message-notes.ts';
import { describeOtherIncidents, describeOtherKind, describeTotalLoss, endsInOutage } from './run-totals.ts';
import { shrinkageRow } from './shrinkage.ts';
import { type Verdict, getReasons, getVerdict } from './verdict.ts';
import {
  describeLeaderChanges,
  describeProperties,
  describeSettings,
  claimStatus,
  formatVersion,
  serviceNamer,
  summarizeCalls,
  countCalls,
  describeRejected,
} from './wording.ts';
import { detailRows } from './console-statistics.ts';
import {
  type Tone,
  type Paint,
  maxIncidentText,
  commandLines,
  requestRows,
  stackLines,
  figureLines,
  caveatLines,
  type Row,
  sanitize,
  sanitizeMessage,
  listFirst,
  condense,
  modelLine,
  outageLines,
  optionalLine,
  replicaLines,
  scriptLines,
  errorLines,
  faultLines,
  warningLines,
  nameOutput,
  outputLines,
  incidentLines,
} from './console-rows.ts';

export const consoleReport: Reporter = {
  name: 'console',
  summary: 'the summary at the end of a run',
  async write(run, _history, files) {
    files.print(summaryText(run, files));
  },
};

const styles = { good: 'green', bad: 'red', open: 'yellow', quiet: 'dim', strong: 'bold' } as const;

/** Returns the summary without a trailing newline. It contains escape sequences only if `colour` is true. */
export function summaryText(
  run: RunReport,
  { folder, colour, verbose = false }: Pick<ReportFiles, 'folder' | 'colour' | 'verbose'>,
): string {
  const paint: Paint = (tone, text) => (colour ? styleText(styles[tone], text, { validateStream: false }) : text);
  const format = (rows: readonly Row[], named = serviceNamer(run)): string[] =>
    rows.flatMap(([name, lines]) => block(name, verbatimRows.has(name) ? lines : lines.map(named), paint));
  const [tone, mark] = marks[getVerdict(run)];
  const headline = `${paint(tone, mark)} ${paint('strong', sanitizeMessage(run.outcome.headline))}`;
  const report: Row = ['report', folder === null ? [] : [`${sanitize(folder)}/index.html`]];
  const repeat: Row = ['repeat', [paint('strong', printable(run.command))]];
  if (verbose) {
    const { trace } = run;
    const steps: Row = [
      'trace',
      trace === null ? [] : [`${formatCount(trace.events)} events, hash ${sanitize(trace.hash)}`],
    ];
    const reasons = [...foundLines(run), ...reasonLines(run, maxVerboseReasons)].map((line) => `  ${line}`);
    return ['', headline, ...reasons, '', ...format([...detailRows(run, paint), report, repeat, steps])].join('\n');
  }
  const { exitCode } = run.outcome;
  const rows = exitCode === 0 ? passRows(run, paint) : exitCode === 1 ? failureRows(run) : undecidedRows(run, paint);
  const messages: Row = ['messages', paragraph(getMessageNotes(run))];
  // If a passing run has notes or warnings, leave out the command that repeats the run, to keep the summary short.
  const isCrowded = exitCode === 0 && (noteLines(run).length > 0 || run.warnings !== undefined);
  return [headline, ...format([...rows, messages, report, ...(isCrowded ? [] : [repeat])])].join('\n');
}

const maxVerboseReasons = 12;

const verbatimRows: ReadonlySet<string> = new Set([
  'output',
  'details',
  'errors',
  'by fault',
  'request',
  'commands',
  'intended?',
  'report',
  'repeat',
]);

/**
 * Returns the rows that explain a failed run. They are limited so that the whole output takes at most eleven lines, not
 * counting the outage, a failure of another kind, thread stacks, the request and the commands. That total includes the verdict, the
 * `report` and `repeat` rows, and the lines that the command prints itself.
 */
function failureRows(run: RunReport): readonly Row[] {
  if (run.shrunk === undefined) return explanationRows(run, 6);
  const [label, text] = shrinkageRow(run.shrunk);
  return [...explanationRows(run, 3), [label, [text]]];
}

/**
 * Says what happened in a failed run and why. The first incident gets at most `maxLines` lines, so its least important
 * rows may be dropped. The `outage` and `also` rows are never dropped. Neither is `lost`, unless the run was shrunk.
 */
export function explanationRows(run: RunReport, maxLines: number): readonly Row[] {
  const [first] = run.incidents;
  const cause = first === undefined ? null : findCause(first, run);
  const call = optionalLine(describeAffectedCall(run));
  const notes: Row = ['note', paragraph(reasonLines(withoutAdviceToTestMore(run), 3))];
  const extent = optionalLine(first && describeExtent(first, run));
  const rows: readonly Row[] =
    first === undefined
      ? [notes, ['incident', incidentLines(run)]]
      : [
          ['incident', [sanitizeMessage(describeFailure(first), maxIncidentText)]],
          [cause?.label ?? '', optionalLine(cause?.text)],
          ['extent', extent],
          ['lost', optionalLine(describeTotalLoss(run))],
          [nameOutput(run), excerptOutput(run, maxLines - (cause === null ? 1 : 2))],
          ['hint', optionalLine(first.likelyCause).map((hint) => `${hint} (not verified)`)],
          ['cause', cause?.label === 'cause' ? [] : optionalLine(first.cause)],
          notes,
          [
            'context',
            cause?.label === 'context' || first.cause !== undefined || extent.length > 0
              ? []
              : optionalLine(describeContext(first)),
          ],
          ['others', optionalLine(describeOtherIncidents(run))],
        ];
  let left = maxLines + call.length;
  const fitted = [['fault', call] as const, ...rows].flatMap(([name, lines]): Row[] => {
    const shown = name === 'lost' && run.shrunk === undefined ? lines : lines.slice(0, left);
    left = Math.max(0, left - shown.length);
    return shown.length === 0 ? [] : [[name, shown]];
  });
  const outage: Row = ['outage', outageLines(run)];
  // An outage that never ended comes first, because it is the worse news.
  const [before, after] = endsInOutage(run) ? [[outage], []] : [[], [outage]];
  const declarable = (run.reasonData ?? []).filter(({ kind }) => kind === 'declarable');
  const rest: readonly Row[] = [
    ['intended?', declarable.map((reason) => sanitizeMessage(describeReason(reason)))],
    ['commands', commandLines(run)],
    ['script', scriptLines(run)],
    ['also', optionalLine(describeOtherKind(run))],
    ...after,
    ['stacks', stackLines(run)],
  ];
  return [...before, ...fitted, ...rest, ...requestRows(run)].filter(([, lines]) => lines.length > 0);
}

/**
 * Removes the reasons that advise changing the load or the timing, such as "Run longer". The run has already found a
 * failure, so this advice would only distract from the cause. Also removes the reason that has a row of its own.
 */
function withoutAdviceToTestMore(run: RunReport): RunReport {
  const isKept = (_: unknown, index: number): boolean => {
    const reason = run.reasonData?.[index];
    if (reason?.kind === 'declarable') return false;
    return reason === undefined || !('advice' in reason) || reason.advice.every(({ flag }) => flag === undefined);
  };
  const outcome = { ...run.outcome, reasons: run.outcome.reasons.filter(isKept) };
  return { ...run, outcome, reasonData: (run.reasonData ?? []).filter(isKept) };
}

/** Returns the lines of output up to the stack frame that the finding names, or else the last lines. */
function excerptOutput(run: RunReport, maxLines: number): readonly string[] {
  // The output of Go's deadlock detector is already summarized under `stacks`.
  if (run.stacks?.[0]?.path.endsWith('.log') === true) return [];
  // The details of an assertion would seem to belong to the worse incident above them.
  const evidence = run.incidents[0]?.evidence;
  const shown = evidence?.kind === 'crash' ? evidence.assertion : undefined;
  if (shown !== run.findings[0]?.assertion?.id) return [];
  const lines = outputLines(run);
  const { position } = splitPosition(run.findings[0]?.text ?? '');
  const frame = lines.findIndex((line) => position !== null && line.includes(position));
  const start = Math.max(0, (frame < 0 ? lines.length : frame + 1) - maxLines);
  return lines.slice(start, start + maxLines);
}

/**
 * Returns the rows for a passing run: what was tested, and every note and warning that weakens the result. The
 * sentences of a row are joined into one line, so that none has to be dropped.
 */
const passRows = (run: RunReport, paint: Paint): readonly Row[] => [
  ['tested', [[describeTested(run, paint), ...describeFigures(computeFigures(run))].join('; ')]],
  ['figures', summarizeCalls(run).needsFigures ? figureLines(run) : []],
  ['assertions', optionalLine(describeProperties(run))],
  ['settings', optionalLine(describeSettings(run))],
  ['lost', optionalLine(describeTotalLoss(run)).map((loss) => `${loss}; no enforced claim forbids this loss`)],
  ['outage', outageLines(run)],
  ['note', paragraph(noteLines(run))],
  ['warnings', paragraph([...caveatLines(run), ...warningLines(run, paint)])],
];

/** Names the strongest model that is violated but not claimed, and also sequential and eventual consistency if they are violated and not claimed. */
function describeUnclaimed(run: RunReport): string | undefined {
  const [first, ...others] = run.models.filter(({ claimed, valid }) => !claimed && valid === false);
  if (first === undefined) return undefined;
  const names = [
    first.model,
    ...others.map(({ model }) => model).filter((model) => model === 'sequential' || model === 'eventual'),
  ];
  return `The history violates ${joinNames(names.map(modelNoun))}, which ${names.length === 1 ? 'is' : 'are'} ${claimStatus(first, run)}.`;
}

function noteLines(run: RunReport): readonly string[] {
  return [
    ...reasonLines(run, Infinity),
    ...run.models.flatMap(({ model, claimed, judged, exceeded, summary }) =>
      claimed && !judged
        ? sanitizeMessage(`The claim of ${modelNoun(model)} was not enforced: ${exceeded ?? summary}.`)
        : [],
    ),
    ...optionalLine(describeUnclaimed(run)),
    ...[...replicaLines(run), ...optionalLine(run.brokenRing?.summary)].map(asSentence),
  ];
}

const undecidedRows = (run: RunReport, paint: Paint): readonly Row[] => [
  ['why', reasonLines(run, 3)],
  ['commands', run.commandEvidence?.refusal === undefined ? [] : commandLines(run)],
  ['lost', optionalLine(describeTotalLoss(run))],
  ['outage', outageLines(run)],
  ['stacks', stackLines(run)],
  ['tested', [describeTested(run, paint)]],
  [
    'models',
    run.models
      // The workloads `commands` and `races` have one model, whose long summary is already the reason.
      .filter(({ claimed, valid }) => claimed && (valid !== 'unknown' || run.commandTally === undefined))
      .slice(0, 1)
      .map((model) => modelLine(model, run, 0, paint)),
  ],
  ['errors', errorLines(run).slice(0, 1)],
  ['warnings', paragraph(warningLines(run, paint))],
];

const paragraph = (sentences: readonly string[]): readonly string[] =>
  sentences.length === 0 ? [] : [sentences.join(' ')];

const asSentence = (clause: string): string => (clause.endsWith('.') ? clause : `${capitalize(clause)}.`);

function describeTested(run: RunReport, paint: Paint): string {
  const { plan, counts, versions, byzantine, faults } = run;
  const { successes, success } = summarizeCalls(run);
  const version = formatVersion({ system: plan.system, version: versions.store });
  const nodes = `${pluralize(plan.nodes.length, 'node')}${byzantine === undefined ? '' : ` (${byzantine.length} Byzantine)`}`;
  const operations = [`${formatCount(successes)} of ${countCalls(run)} ${success}`, ...describeRejected(counts)].join(
    ', ',
  );
  const changes = describeLeaderChanges(run);
  const injected = faults.length === 0 ? 'no faults' : `faults: ${faultLines(run, paint).join('; ')}`;
  return `${version && `${version}, `}${nodes}, ${operations}${changes && `, ${changes}`}; ${injected}`;
}

const nameWidth = 12;

const block = (name: string, lines: readonly string[], paint: Paint): readonly string[] =>
  lines.map((line, index) => `  ${paint('quiet', (index === 0 ? name : '').padEnd(nameWidth))}${line}`);

const marks = {
  valid: ['good', '✓'],
  violated: ['bad', '✗'],
  finding: ['open', '!'],
  unknown: ['open', '?'],
  inconclusive: ['open', '?'],
  found: ['open', '✗'],
  missed: ['open', '?'],
} as const satisfies { readonly [verdict in Verdict]: readonly [Tone, string] };

const reasonLines = (run: RunReport, limit: number): readonly string[] =>
  listFirst(getReasons(run), limit, (reason) => sanitizeMessage(condense(reason)), run);

const foundLines = (run: RunReport): readonly string[] =>
  getVerdict(run) === 'found' ? [`The planted bug ${sanitize(run.plan.bug ?? '')} was found.`] : [];
