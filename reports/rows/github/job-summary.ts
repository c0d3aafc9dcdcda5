/**
 * Builds the GitHub job summary of a command: a table of all runs, followed by details of the runs that did not pass.
 */
import { capitalize, formatCount, pluralize } from '../../../src/core/format.ts';
import type { Change, VerdictChange } from '../../../src/report/changes.ts';
import type { CommandRecord, RunSummary } from '../../../src/report/run-summary.ts';
import { describeAnomalyChange, formatRunSize, shrunkTo } from '../../shrinkage.ts';
import { formatRowLabel } from '../summary.ts';
import { clip, testedLines } from '../../wording.ts';
import { briefLine, entryLine, formatHeading, statusMark, formatSentence } from '../brief.ts';
import { describeChanges, describeVerdictChange, describeWarnings } from '../describe-changes.ts';
import { type GapGroup, gapHeading, gapLabel, listGaps, groupGaps } from '../gaps.ts';
import { codeBlock, escapeMarkdown, escapeWithUrls } from '../markdown.ts';
import { hasPassed, isExpectedFailure, knownLines, toleratedLines } from '../known.ts';

export type Changes = ReadonlyMap<RunSummary, Change>;

export interface SummaryOptions {
  /** The artifact from which the runs can be downloaded, or null if unknown. */
  readonly artifact: { readonly name: string; readonly url: string | null } | null;
  /** The number of bytes still available in this step's summary. */
  readonly maxBytes: number;
}

/**
 * Returns the job summary in Markdown. If it is too large, the table is dropped first, then the details of failures,
 * and finally whole failures.
 */
export function jobSummary(record: CommandRecord, changes: Changes, options: SummaryOptions): string {
  const ended = (code: number): readonly Problem[] =>
    record.rows
      .filter((row) => row.exitCode === code && (code !== 0 || (isExpectedFailure(row) && row.entry === undefined)))
      .map((row) => rowProblem(row, record, changes, options));
  const problems = [...ended(1), ...groupGaps(listGaps(record)).map(gapProblem), ...ended(2), ...ended(0)];
  const head = [
    [`### ${headline(record)}`, ...toleratedLines(record.rows)].join('. '),
    ...testedLines(record.rows).map(escapeMarkdown),
  ]
    .map((line) => `${line}\n`)
    .join('\n');
  const long = problems.map(({ details }) => details);
  const isReplay = record.command === 'replay';
  const table = isReplay ? formatEntries(record) : record.rows.length > 1 ? formatTable(record) : '';
  const whole = [
    head,
    table,
    ...changedLines(record.rows, changes),
    ...long,
    ...noteLines(record),
    ...(isReplay ? [] : skippedLines(record)),
  ].join('\n');
  if (byteLength(whole) <= options.maxBytes) return whole;
  return shortSummary(head, problems, options.maxBytes);
}

const formatEntries = ({ rows, skipped }: CommandRecord): string =>
  [...rows.map(entryLine), ...skipped.map(({ title, reason }) => `– ${title}: ${reason}`)]
    .map((line) => `- ${escapeWithUrls(line)}\n`)
    .join('');

const noteLines = ({ rows }: CommandRecord): readonly string[] =>
  rows.flatMap(({ title, notes = [] }) => notes.map((note) => `- ${escapeMarkdown(`${title}: ${note}`)}\n`));

/**
 * Lists the skipped runs. The reasons for skipping are already in the log, so they are included only if nothing ran at
 * all.
 */
const skippedLines = ({ rows, skipped }: CommandRecord): readonly string[] =>
  rows.length === 0
    ? skipped.map(({ title, reason }) => `- ${escapeMarkdown(title)} was skipped: ${escapeMarkdown(reason)}\n`)
    : skipped.length === 0
      ? []
      : [`Skipped, because they cannot run here: ${skipped.map(({ title }) => escapeMarkdown(title)).join('; ')}\n`];

/** A failure, undecided run or gap, in a short and a long form. */
interface Problem {
  readonly line: string;
  readonly details: string;
}

function rowProblem(row: RunSummary, { rows }: CommandRecord, changes: Changes, options: SummaryOptions): Problem {
  const heading = rows.length === 1 ? '' : `#### ${statusMark(row)} ${escapeMarkdown(formatHeading(row))}\n\n`;
  return { line: briefLine(row), details: `${heading}${formatDetails(row, changes.get(row)?.verdict, options)}` };
}

function gapProblem(group: GapGroup): Problem {
  const { titles, sentence, repeat } = group;
  const line = `? ${titles.join('; ')}: ${gapLabel(group.brief)}`;
  const details = [
    `#### ? ${escapeMarkdown(gapHeading(group))}\n`,
    ...(titles.length === 1 ? [] : [`${titles.map((title) => `- ${escapeMarkdown(title)}`).join('\n')}\n`]),
    `${escapeMarkdown(sentence)}\n`,
    ...(repeat === null ? [] : [`${codeBlock(repeat)}\n`]),
  ];
  return { line, details: details.join('\n') };
}

const byteLength = (text: string): number => Buffer.byteLength(text);

function headline(record: CommandRecord): string {
  const { command, rows, skipped } = record;
  const gaps = listGaps(record);
  const [only] = rows;
  if (only !== undefined && rows.length === 1 && gaps.length === 0)
    return `${statusMark(only)} ${escapeMarkdown(formatHeading(only))}`;
  const having = (code: number): number => rows.filter(({ exitCode }) => exitCode === code).length;
  const stillFailing = rows.filter(({ entry }) => entry?.stillFails === true).length;
  const counts = [
    { mark: '✗', number: having(1), word: 'failed' },
    { mark: '?', number: having(2), word: 'without a verdict' },
    ...(['not run', 'not kept'] as const).map((word) => ({
      mark: '?',
      number: gaps.filter(({ brief }) => brief === word).length,
      word: gapLabel(word),
    })),
    { mark: '~', number: rows.filter(isExpectedFailure).length - stillFailing, word: 'tolerated' },
    { mark: '~', number: stillFailing, word: 'still failing' },
    { mark: '✓', number: rows.filter(hasPassed).length, word: 'passed' },
    { mark: '–', number: skipped.length, word: command === 'replay' ? 'not replayable' : 'skipped' },
  ].filter(({ number }) => number > 0);
  const text = counts.map(({ number, word }) => `${formatCount(number)} ${word}`).join(', ');
  const mark = gaps.length > 0 && having(1) === 0 ? '?' : (counts[0]?.mark ?? '?');
  return `${mark} harness ${command}: ${text === '' ? 'nothing was run' : text}`;
}

function formatDetails(row: RunSummary, change: VerdictChange | undefined, { artifact }: SummaryOptions): string {
  const { repeat, shrunk } = row;
  const { folder, during } = shrunk ?? row;
  const name = artifact === null ? '' : artifactLink(artifact);
  return [
    `${changePrefix(change)}${escapeMarkdown(formatSentence(row))}\n`,
    ...(row.entry === undefined ? knownLines(row) : []).map((line) => `${escapeWithUrls(line)}\n`),
    ...(during === null ? [] : [`During: ${escapeMarkdown(clip(during, 400))}\n`]),
    ...(shrunk === undefined
      ? []
      : [`${shrunkTo(shrunk)} ${formatRunSize(shrunk.after)}.${describeAnomalyChange(shrunk)}\n`]),
    `${codeBlock(repeat)}\n`,
    ...(row.keep === undefined
      ? []
      : [`To keep this failure, unpack the job's runs into your results folder, and run:\n\n${codeBlock(row.keep)}\n`]),
    ...(folder === null ? [] : [`Report: ${escapeMarkdown(`${folder}/index.html`)}${name}\n`]),
  ].join('\n');
}

/** Returns a prefix such as `**New:** ` or `**3 times in a row since 20 Nov:** `. */
function changePrefix(change: VerdictChange | undefined): string {
  const text = change === undefined ? '' : describeVerdictChange(change);
  return text === '' ? '' : `**${capitalize(text)}:** `;
}

/** Lists the notable changes in runs with the exit code 0, and the surges and unreached assertions in all runs. */
const changedLines = (rows: readonly RunSummary[], changes: Changes): readonly string[] =>
  rows.flatMap((row) => {
    const change = changes.get(row);
    if (change === undefined) return [];
    const texts = row.exitCode === 0 ? describeChanges(change) : describeWarnings(change);
    return texts.length === 0 ? [] : [`- ${escapeMarkdown(row.title)}: ${texts.map(escapeMarkdown).join('; ')}\n`];
  });

const artifactLink = ({ name, url }: NonNullable<SummaryOptions['artifact']>): string =>
  ` in the artifact ${url === null ? escapeMarkdown(name) : `[${escapeMarkdown(name)}](${encodeURI(url)})`}`;

/** Returns a shorter summary with one line per failure, plus the details of as many failures as fit. */
function shortSummary(head: string, problems: readonly Problem[], maxBytes: number): string {
  const lines = takeWhileFits(
    problems.map(({ line }) => `- ${escapeMarkdown(clip(line, 200))}`),
    maxBytes - byteLength(head) - byteLength(moreText(problems.length)),
  );
  const more = problems.length === lines.length ? '' : moreText(problems.length - lines.length);
  const list = [head, ...lines, more].join('\n');
  const details = takeWhileFits(
    problems.map((problem) => problem.details),
    maxBytes - byteLength(list),
  );
  const whole = [list, ...details].join('\n');
  return byteLength(whole) <= maxBytes ? whole : '';
}

const moreText = (number: number): string => `- ${pluralize(number, 'more failure')}; see the log\n`;

/** Returns the leading parts that fit into `maxBytes`, counting a newline after each part. */
function takeWhileFits(parts: readonly string[], maxBytes: number): readonly string[] {
  let left = maxBytes;
  const end = parts.findIndex((part) => (left -= byteLength(part) + 1) < 0);
  return end === -1 ? parts : parts.slice(0, end);
}

/** Returns a Markdown table with a row for each system and its options, and a column for each nemesis. */
function formatTable({ rows }: Pick<CommandRecord, 'rows'>): string {
  const columns = [...new Set(rows.map(({ nemesis }) => nemesis))];
  const lines = [...new Set(rows.map(formatRowLabel))].map((subject) => {
    const cells = rows.filter((row) => formatRowLabel(row) === subject);
    return [
      escapeMarkdown(subject),
      ...columns.map((column) => formatCell(cells.filter(({ nemesis }) => nemesis === column))),
    ];
  });
  const heads = ['system', ...columns.map(escapeMarkdown)];
  const table = [heads, heads.map((_, index) => (index === 0 ? '---' : ':-:')), ...lines];
  return [...table.map((cells) => `| ${cells.join(' | ')} |`), ''].join('\n');
}

/** Returns the mark of the worst result among the rows. */
function formatCell(rows: readonly RunSummary[]): string {
  const worst =
    [1, 2].flatMap((code) => rows.find(({ exitCode }) => exitCode === code) ?? [])[0] ??
    rows.find(isExpectedFailure) ??
    rows[0];
  return worst === undefined ? '' : statusMark(worst);
}
