/** Prints the summary at the end of a run: the answer in a few lines, or with `--verbose` all statistics. */
import { printable } from 'knossos-ts';
import { styleText } from 'node:util';
import { traitsOf } from '../src/core/environment-traits.ts';
import { splitPosition } from '../src/core/observed/stack-trace.ts';
import { formatDuration, formatElapsed, formatTime } from '../src/core/time-format.ts';
import { capitalize, formatCount, pluralize, joinNames } from '../src/core/format.ts';
import type { ReportFiles, Reporter } from '../src/report/reporter.ts';
import { describeCaveat } from '../src/report/caveats.ts';
import { qualifyHolding } from '../src/report/checks.ts';
import { describeReason } from '../src/report/reasons.ts';
import type { Incident } from '../src/report/incident.ts';
import { coverageLabel, modelNoun, describeTiming } from '../src/report/labels.ts';
import type { FaultReport, ModelReport, RunReport } from '../src/report/run-report.ts';
import { describeClockError, formatOffsets } from './clock-error.ts';
import {
  describeAffectedCall,
  describeContext,
  describeExtent,
  describeFailure,
  findCause,
} from './failure-summary.ts';
import { impactCell, impactColumns, listFaultRows } from './fault-impact.ts';
import { describeGroup, groupName, lostWriteLines } from './groups.ts';
import { endedBefore, findDivergence, getIncidentFaults, getIncidents, incidentTime, isNeeded } from './incidents.ts';
import { getMessageNotes } from './message-notes.ts';
import { notableModels } from './notable-models.ts';
import { formatRequest, requestCaveat } from './request-lines.ts';
import {
  describeOtherIncidents,
  describeOtherKind,
  describeOutages,
  describeTotalLoss,
  endsInOutage,
  maxOutageText,
} from './run-totals.ts';
import { shrinkageLines, shrinkageRow } from './shrinkage.ts';
import { type Verdict, getReasons, getVerdict } from './verdict.ts';
import {
  clip,
  describeBugDefaults,
  describeDelta,
  describeLeaderChanges,
  describeProperties,
  describeSettings,
  formatAvailability,
  formatRequirement,
  tally,
  faultName,
  claimStatus,
  formatVersion,
  serviceNamer,
} from './wording.ts';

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

/** Returns the summary without a trailing newline. It contains escape sequences only if `colour` is true. */
export function summaryText(
  run: RunReport,
  { folder, colour, verbose = false }: Pick<ReportFiles, 'folder' | 'colour' | 'verbose'>,
): string {
  const paint: Paint = (tone, text) => (colour ? styleText(styles[tone], text, { validateStream: false }) : text);
  const format = (rows: readonly Row[], named = serviceNamer(run)): string[] =>
    rows.flatMap(([name, lines]) => block(name, verbatimRows.has(name) ? lines : lines.map(named), paint));
  const [tone, mark] = marks[getVerdict(run)];
  const headline = `${paint(tone, mark)} ${paint('strong', sanitize(run.outcome.headline))}`;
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

/** The number of characters at which an incident is cut. A stall needs room for the log lines that it quotes. */
const maxIncidentText = 900;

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

const maxCommandLines = 20;

const commandLines = (run: RunReport): readonly string[] =>
  listFirst(run.commandSteps?.lines ?? [], maxCommandLines, (line) => sanitize(line), run);

/**
 * Says what happened in a failed run and why. The first incident gets at most `maxLines` lines, so its least important
 * rows may be dropped. The `outage` and `also` rows are never dropped. Neither is `lost`, unless the run was shrunk.
 */
export function explanationRows(run: RunReport, maxLines: number): readonly Row[] {
  const [first] = getIncidents(run);
  const cause = first === undefined ? null : findCause(first, run);
  const call = optionalLine(describeAffectedCall(run));
  const notes: Row = ['note', paragraph(reasonLines(withoutAdviceToTestMore(run), 3))];
  const extent = optionalLine(first && describeExtent(first, run));
  const rows: readonly Row[] =
    first === undefined
      ? [notes, ['incident', incidentLines(run)]]
      : [
          ['incident', [sanitize(describeFailure(first), maxIncidentText)]],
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
    ['intended?', declarable.map((reason) => sanitize(describeReason(reason)))],
    ['commands', commandLines(run)],
    ['also', optionalLine(describeOtherKind(run))],
    ...after,
    ['stacks', stackLines(run)],
  ];
  return [...before, ...fitted, ...rest, ...requestRows(run)].filter(([, lines]) => lines.length > 0);
}

/** Returns the row with the calls and messages around a message fault or a repeated call, if the run has one. */
export const requestRows = ({ requestTrace }: RunReport): readonly Row[] =>
  requestTrace === undefined ? [] : [['request', [requestCaveat, ...formatRequest(requestTrace, 2)]]];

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

/** Describes the node with the clearest evidence, if one of its threads is blocked. */
function stackLines({ stacks: [first] = [] }: RunReport): readonly string[] {
  if (first?.isBlocked !== true) return [];
  return first.summary.map((line, index) => sanitize(index === 0 ? `${first.node}: ${line} See ${first.path}.` : line));
}

/** Returns the lines of output up to the stack frame that the finding names, or else the last lines. */
function excerptOutput(run: RunReport, maxLines: number): readonly string[] {
  // The output of Go's deadlock detector is already summarized under `stacks`.
  if (run.stacks?.[0]?.path.endsWith('.log') === true) return [];
  // The details of an assertion would seem to belong to the worse incident above them.
  const evidence = getIncidents(run)[0]?.evidence;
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
  ['tested', [describeTested(run, paint)]],
  ['figures', run.plan.workload === 'commands' ? figureLines(run) : []],
  ['assertions', optionalLine(describeProperties(run))],
  ['settings', optionalLine(describeSettings(run))],
  ['lost', optionalLine(describeTotalLoss(run)).map((loss) => `${loss}; no enforced claim forbids this loss`)],
  ['outage', outageLines(run)],
  ['note', paragraph(noteLines(run))],
  ['warnings', paragraph([...caveatLines(run), ...warningLines(run, paint)])],
];

const figureLines = (run: RunReport): readonly string[] =>
  (run.workloadFigures?.lines ?? []).map((line) => sanitize(line));

const caveatLines = ({ caveats = [] }: RunReport): readonly string[] =>
  caveats.map((one) => sanitize(describeCaveat(one)));

/** Names the strongest model that is violated but not claimed, and any other of the three main models that is too. */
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
      claimed && !judged ? sanitize(`The claim of ${modelNoun(model)} was not enforced: ${exceeded ?? summary}.`) : [],
    ),
    ...optionalLine(describeUnclaimed(run)),
    ...[...replicaLines(run), ...optionalLine(run.brokenRing?.summary)].map(asSentence),
  ];
}

const undecidedRows = (run: RunReport, paint: Paint): readonly Row[] => [
  ['why', reasonLines(run, 3)],
  ['lost', optionalLine(describeTotalLoss(run))],
  ['outage', outageLines(run)],
  ['stacks', stackLines(run)],
  ['tested', [describeTested(run, paint)]],
  [
    'models',
    run.models
      .filter(({ claimed }) => claimed)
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
  const version = formatVersion({ system: plan.system, version: versions.store });
  const nodes = `${pluralize(plan.nodes.length, 'node')}${byzantine === undefined ? '' : ` (${byzantine.length} Byzantine)`}`;
  const operations = `${formatCount(counts.ok)} of ${pluralize(counts.operations, 'operation')} ok`;
  const changes = describeLeaderChanges(run);
  const injected = faults.length === 0 ? 'no faults' : `faults: ${faultLines(run, paint).join('; ')}`;
  return `${version && `${version}, `}${nodes}, ${operations}${changes && `, ${changes}`}; ${injected}`;
}

function detailRows(run: RunReport, paint: Paint): readonly Row[] {
  const [first] = getIncidents(run);
  const cause = first && findCause(first, run);
  return [
    ['tested', versionLines(run)],
    ...(run.shrunk === undefined ? [] : [[shrinkageRow(run.shrunk)[0], shrinkageLines(run.shrunk)] as const]),
    ['options', describeBugDefaults(run.plan).map((line) => sanitize(line))],
    ['settings', optionalLine(describeSettings(run))],
    ['models', modelLines(run, paint)],
    ['staleness', stalenessLines(run)],
    ['replicas', replicaLines(run)],
    ['ring', optionalLine(run.brokenRing?.summary)],
    ['figures', figureLines(run)],
    ['assertions', optionalLine(describeProperties(run))],
    ['commands', commandLines(run)],
    ['operations', operationLines(run)],
    ['errors', errorLines(run)],
    ['available', availabilityLines(run)],
    ['messages', [...messageLines(run), ...getMessageNotes(run)]],
    ['counters', (run.figures ?? []).map((figure) => sanitize(figure))],
    ['Byzantine', byzantineLines(run)],
    ['faults', faultLines(run, paint)],
    ['by fault', impactLines(run)],
    ['groups', groupLines(run)],
    ['upgrade', upgradeLines(run)],
    ['warnings', [...caveatLines(run), ...warningLines(run, paint)]],
    ['coverage', coverageLines(run, paint)],
    [run.outcome.exitCode === 1 ? 'incident' : 'example', incidentLines(run)],
    ['extent', optionalLine(first && describeExtent(first, run))],
    ['lost', [...optionalLine(describeTotalLoss(run)), ...lostWriteLines(findLoss(run) ?? {}, 2).slice(1)]],
    ['outage', outageLines(run)],
    ['clocks', clockLines(run)],
    [nameOutput(run), outputLines(run)],
    ['stacks', stackLines(run)],
    ...requestRows(run),
    ['key step', cause?.label === 'key step' ? optionalLine(cause.text) : []],
    ['cause', optionalLine(first?.cause)],
    ['hint', hintLines(run)],
  ];
}

export type Row = readonly [name: string, lines: readonly string[]];

const nameWidth = 12;

const block = (name: string, lines: readonly string[], paint: Paint): readonly string[] =>
  lines.map((line, index) => `  ${paint('quiet', (index === 0 ? name : '').padEnd(nameWidth))}${line}`);

const sanitize = (text: string, limit = 400): string => clip(printable(text), limit);

/** Formats the first `limit` items, one per line, and adds a line that counts the rest. */
function listFirst<T>(
  items: readonly T[],
  limit: number,
  format: (item: T) => string,
  { files }: Pick<RunReport, 'files'>,
): string[] {
  const lines = items.slice(0, limit).map(format);
  const where = files.length === 0 ? '' : ', see index.html';
  if (items.length > limit) lines.push(`and ${formatCount(items.length - limit)} more${where}`);
  return lines;
}

/**
 * Shortens a message that quotes a node's log. Keeps only the first line of the message and the last line of the log.
 */
function condense(text: string): string {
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

const reasonLines = (run: RunReport, limit: number): readonly string[] =>
  listFirst(getReasons(run), limit, (reason) => sanitize(condense(reason)), run);

const foundLines = (run: RunReport): readonly string[] =>
  getVerdict(run) === 'found' ? [`The planted bug ${sanitize(run.plan.bug ?? '')} was found.`] : [];

function versionLines({ plan: { system }, versions: { store: version } }: RunReport): readonly string[] {
  if (version === undefined) return [];
  const hint = version === null ? ': add a `version` function to its definition to report it' : '';
  return [`${formatVersion({ system, version })}${hint}`];
}

function modelLines(run: RunReport, paint: Paint): readonly string[] {
  const { shown, rest } = notableModels(run);
  const width = Math.max(...shown.map(({ model }) => sanitize(model, 24).length));
  return [
    ...shown.map((model) => modelLine(model, run, width, paint)),
    ...(rest === '' ? [] : [paint('quiet', sanitize(rest))]),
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
  return `${paint(tone, mark)} ${sanitize(model, 24).padEnd(width)}  ${paint(tone, word)} (${claimStatus(report, run)}): ${sanitize(summary)}${valid === true ? qualifyHolding(run.checks) : ''}`;
}

/** Describes the stale reads. Returns no lines if there were none. */
function stalenessLines({ staleness, losses }: RunReport): readonly string[] {
  if (staleness === undefined || staleness.stale === 0) return [];
  const { reads, stale, writes, age, delta } = staleness;
  // Omit an age of 0 if the read missed writes. The age is only a lower bound, and is 0 for a read that starts at the
  // instant at which a newer write is acknowledged.
  const lag = (at: 'p50' | 'p99' | 'max'): string =>
    `${pluralize(writes[at], 'write')}${writes[at] > 0 && age[at] === 0 ? '' : ` and ${formatDuration(age[at])}`}`;
  return [
    `${formatCount(stale)} of ${pluralize(reads, 'read')} ${stale === 1 ? 'was' : 'were'} stale, by up to ${lag('max')}`,
    ...(writes.p99 === 0 && age.p99 === 0 ? [] : [`lag of all reads: p50 ${lag('p50')}, p99 ${lag('p99')}`]),
    describeDelta(delta, losses),
  ];
}

const outageLines = (run: RunReport): readonly string[] => optionalLine(describeOutages(run), maxOutageText);

const optionalLine = (text: string | undefined, limit = 600): readonly string[] =>
  text === undefined ? [] : [sanitize(text, limit)];

/** Describes replicas that ended with wrong values. Returns no lines if there are none. */
function replicaLines(run: RunReport): readonly string[] {
  const { convergence } = run;
  if (convergence === undefined) return [];
  const { valid, agreed, keys } = convergence;
  return [
    ...(valid === false ? [`the nodes agree on ${formatCount(agreed)} of ${pluralize(keys, 'key')}`] : []),
    ...optionalLine(findDivergence(run, getIncidents(run)[0])?.sentence),
  ];
}

function operationLines({ plan, counts, functions, durations, timing, leaderChanges }: RunReport): readonly string[] {
  const split = `${formatCount(counts.ok)} ok, ${formatCount(counts.fail)} fail, ${formatCount(counts.info)} info`;
  const each = functions
    .map(({ f, operations, ok }) => `${sanitize(f)} ${formatCount(ok)} of ${formatCount(operations)} ok`)
    .join(', ');
  const leaders = leaderChanges === null ? '' : `; ${pluralize(leaderChanges, 'leader change')}`;
  const took = `ran for ${formatDuration(durations.run * 1e9)}${traitsOf(plan.environment).hasVirtualTime ? ' of virtual time' : ''}, checked in ${formatDuration(durations.check * 1e9)}${leaders}`;
  return [
    `${formatCount(counts.operations)} total: ${split}; ${formatCount(counts.okDuringFaults)} ok during faults`,
    ...(each === '' ? [] : [each]),
    took,
    ...(timing === undefined ? [] : [`store timing: ${describeTiming(timing)}`]),
  ];
}

function availabilityLines({ availability }: RunReport): readonly string[] {
  if (availability === undefined) return [];
  const { okFraction, required } = availability;
  return [
    `${formatAvailability(okFraction)} of the calls succeeded${required === null ? '' : `; ${formatRequirement(required)}`}`,
  ];
}

function messageLines({ messages }: RunReport): readonly string[] {
  if (messages === undefined) return [];
  const { all, servers, clients, perOperation } = messages;
  return [
    `${formatCount(all)} sent: ${formatCount(servers)} between servers, ${formatCount(clients)} with clients`,
    ...(perOperation === null
      ? []
      : [`per operation: ${perOperation.servers.toFixed(2)} between servers, ${perOperation.all.toFixed(2)} in all`]),
  ];
}

/** Lists the three most frequent operation errors. Rarer errors seldom explain a failure. */
const errorLines = (run: RunReport): readonly string[] =>
  listFirst(
    run.operationErrors ?? [],
    3,
    ({ type, text, count: times }) => `${formatCount(times)} ${type}: ${sanitize(text.split('\n', 1)[0] ?? '', 160)}`,
    run,
  );

function adminLines(calls: RunReport['faults']): readonly string[] {
  if (calls.length === 0) return [];
  const names = calls.flatMap(({ proof, variant }) => (proof.held ? [variant] : []));
  const sum = `${formatCount(names.length)} of ${pluralize(calls.length, 'admin call')} succeeded`;
  return [names.length === 0 ? sum : `${sum}: ${sanitize(tally(names))}`];
}

const maxImpactRows = 30;

/** Returns the table of what happened during and after each fault of a store. */
function impactLines(run: RunReport): readonly string[] {
  const [faults, { versions }] = [listFaultRows(run), run];
  const columns = impactColumns(faults);
  if (versions.store === undefined || columns.length === 0) return [];
  const cellsOf = (fault: FaultReport): readonly string[] => [
    sanitize(faultName(fault), 44),
    formatElapsed(fault.begunAt),
    fault.endedAt === null ? 'rest' : formatElapsed(fault.endedAt - fault.begunAt),
    ...columns.map((column) => sanitize(impactCell(column, fault), 48)),
  ];
  const header = ['during and after', 'from', 'for', ...columns.map(({ title }) => title.toLowerCase())];
  const rows = [header, ...faults.slice(0, maxImpactRows).map(cellsOf)];
  const widths = header.map((_, index) => Math.max(...rows.map((row) => row[index]?.length ?? 0)));
  const align = (row: readonly string[]): string =>
    row
      .map((cell, index) => cell.padEnd(widths[index] ?? 0))
      .join('  ')
      .trimEnd();
  return [align(header), ...listFirst(faults, maxImpactRows, (fault) => align(cellsOf(fault)), run)];
}

/** Whether a node did not serve at the end. Calling its fault healed would seem to contradict that. */
const hasDeadNode = ({ reasonData = [] }: RunReport): boolean =>
  reasonData.some(({ kind }) => kind === 'unserving-nodes');

function faultLines(run: RunReport, paint: Paint): readonly string[] {
  // Admin calls have their own line, because some of them are expected to fail.
  const faults = run.faults.filter(({ kind }) => kind !== 'admin');
  const calls = adminLines(run.faults.filter(({ kind }) => kind === 'admin'));
  if (faults.length === 0) return calls.length === 0 ? ['none'] : calls;
  const confirmed = faults.filter(({ proof }) => proof.held).length;
  const healed = faults.filter((fault) => fault.healed.held).length;
  const status =
    confirmed === faults.length && healed === faults.length
      ? `${faults.length === 1 ? '' : 'all '}confirmed and ${hasDeadNode(run) ? 'ended' : 'healed'}`
      : `${formatCount(confirmed)} confirmed, ${formatCount(healed)} healed`;
  // A node is killed before it is corrupted, which would otherwise count as two disk faults.
  const names = faults.map(({ nemesis, variant, kind }) => (variant === 'corrupt' && kind === 'kill' ? kind : nemesis));
  const sum = `${formatCount(faults.length)} injected, ${status}: ${sanitize(tally(names))}`;
  const unconfirmed = faults.filter(({ proof }) => !proof.held);
  return [
    sum,
    ...calls,
    ...listFirst(
      faults.filter(({ kind, proof }) => kind === 'corrupt' && proof.held),
      3,
      ({ proof }) => sanitize(proof.text),
      run,
    ),
    ...listFirst(
      unconfirmed,
      2,
      ({ nemesis, targets, label = targets, proof }) =>
        `${paint('open', '?')} ${sanitize(nemesis)} ${sanitize(label)}: ${sanitize(proof.text)}`,
      run,
    ),
  ];
}

const groupLines = (run: RunReport): readonly string[] =>
  listFirst(
    run.groups ?? [],
    6,
    (group) => sanitize(`${groupName(group.name)} (${group.nodes.join(' ')}): ${describeGroup(group)}`),
    run,
  );

/** Lists each version with its nodes, and the time of each upgrade. */
const upgradeLines = ({ nodeVersions = [] }: RunReport): readonly string[] =>
  [...new Set(nodeVersions.map(({ version }) => version))].map((version) => {
    const own = nodeVersions.filter((one) => one.version === version);
    const nodes = own.map(({ node, since }) => (since === 0 ? node : `${node} from ${formatTime(since)}`));
    return sanitize(`${version}: ${nodes.toSorted().join(', ')}`);
  });

const warningLines = (run: RunReport, paint: Paint): readonly string[] =>
  listFirst(
    run.warnings ?? [],
    3,
    ({ at, text }) => `${paint('open', '!')} at ${formatTime(at)}: ${sanitize(text)}`,
    run,
  );

/** Returns the first incident with lost writes. */
const findLoss = (run: RunReport): Incident | undefined =>
  getIncidents(run).find(({ lostWrites }) => lostWrites !== undefined);

function coverageLines(run: RunReport, paint: Paint): readonly string[] {
  const { coverage } = run;
  const unmet = coverage.filter(({ met }) => !met);
  if (unmet.length === 0) return [];
  const lines = listFirst(
    unmet,
    4,
    ({ name, text }) => `${paint('open', '?')} ${sanitize(coverageLabel(name))}: ${sanitize(condense(text))}`,
    run,
  );
  return [`${unmet.length} of ${pluralize(coverage.length, 'requirement')} not met`, ...lines];
}

const nameOutput = ({ findings: [first] }: RunReport): string => (first?.kind === 'assertion' ? 'details' : 'output');

const maxOutputLines = 20;

/** Returns the output that the first finding quotes: the offending line of a program, the end of a node's log, or
 * the details of an assertion. */
export function outputLines({ findings: [first] }: RunReport): readonly string[] {
  if (first === undefined || !['protocol', 'exit', 'no-restart', 'assertion'].includes(first.kind)) return [];
  const quoted = first.text
    .split('\n')
    .slice(1)
    .filter((line) => line.trim() !== '');
  return quoted.slice(-maxOutputLines).map((line) => sanitize(line));
}

/** Describes the first incident, and counts the other affected keys and incidents. */
function incidentLines(run: RunReport): readonly string[] {
  const [first] = getIncidents(run);
  if (first === undefined) return listFirst(run.findings[0]?.details ?? [], 6, (line) => sanitize(line), { files: [] });
  const { sentence, keyCount, models, count, evidence } = first;
  const weakest = run.models.find(({ model, valid }) => model === models[0] && valid === false)?.impliedBy;
  return [
    sanitize(sentence, maxIncidentText),
    locateIncident(first, run),
    ...(count === undefined ? [] : [`the same error occurred ${pluralize(count, 'time')}`]),
    ...(weakest === undefined ? [] : [`this also violates a weaker model: ${sanitize(modelNoun(weakest))}`]),
    // A cycle spans several keys but is a single violation, so its keys are not counted.
    ...(keyCount > 1 && evidence.kind !== 'cycle' ? [`also affects ${pluralize(keyCount - 1, 'other key')}`] : []),
    ...optionalLine(describeOtherKind(run)).map((line) => `also: ${line}`),
    ...optionalLine(describeOtherIncidents(run)),
  ];
}

const byzantineLines = ({ byzantine, plan }: RunReport): readonly string[] =>
  optionalLine(byzantine && `${byzantine.join(' ')} (${byzantine.length} of ${pluralize(plan.nodes.length, 'node')})`);

function clockLines(run: RunReport): readonly string[] {
  const offsets = getIncidents(run)[0]?.clockOffsets;
  return [
    ...optionalLine(offsets && `during the anomaly: ${formatOffsets(offsets)}`),
    ...optionalLine(run.clockError && describeClockError(run.clockError)),
  ];
}

function hintLines(run: RunReport): readonly string[] {
  const hint = getIncidents(run)[0]?.likelyCause;
  return hint === undefined ? [] : [sanitize(hint, 600), '(this run did not verify the hint)'];
}

/**
 * Returns a line such as `at 18.94 s on n1, during partition n1 | n2 n3, after kill n2 (ended 494 ms earlier)`. Faults
 * that are known to have caused the failure are omitted, because a separate line names them.
 */
function locateIncident(incident: Incident, run: RunReport): string {
  const { nodes, window, group } = incident;
  const at = incidentTime(incident);
  const when = at < window.to ? `stalled since ${formatTime(at)}` : `at ${formatTime(at)}`;
  const where = nodes.length === 0 ? '' : ` on ${nodes.slice(0, 9).join(' ')}`;
  const faults = getIncidentFaults(incident, run).filter((fault) => !isNeeded(incident, fault));
  const active = faults.flatMap((fault) =>
    endedBefore(incident, fault) === null ? `, during ${faultName(fault)}` : [],
  );
  const ended = faults.flatMap((fault) => {
    const gap = endedBefore(incident, fault);
    return gap === null ? [] : `, after ${faultName(fault)} (ended ${formatDuration(gap)} earlier)`;
  });
  // Remove duplicates, because overlapping faults may have the same name.
  const distinct = [...new Set([...active, ...ended])].slice(0, 2);
  return sanitize([when, where, group === undefined ? '' : ` in ${groupName(group)}`, ...distinct].join(''));
}
