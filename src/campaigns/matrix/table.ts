/**
 * Formats the result of a matrix: a table that is at most 100 columns wide, then the failures and the cells that did
 * not run.
 */
import { type FaultFigure, defineFigure, faultFigures } from '../../../reports/rows/fault-figures.ts';
import { printable } from 'knossos-ts';
import { formatCount, pluralize } from '../../core/format.ts';
import { wrap } from '../../core/wrap.ts';
import { briefLine, statusMark, formatSentence } from '../../../reports/rows/brief.ts';
import { listGaps, groupGaps, listNotRun } from '../../../reports/rows/gaps.ts';
import { testedLines } from '../../../reports/wording.ts';
import type { CommandRecord, Gap, RunSummary } from '../../report/run-summary.ts';
import {
  hasPassed,
  isExpectedFailure,
  keepLines,
  knownLines,
  newFailuresFirst,
  toleratedLines,
} from '../../../reports/rows/known.ts';

const widths = { title: 32, held: 19, operations: 10 } as const;
const width = 100;

/** Returns the command that replays a run, given its path in the results folder. */
type ReplayCommand = (folder: string) => string;

/**
 * Formats the result of a matrix. Files that could not be saved are not mentioned, because each such error was logged
 * when it occurred.
 */
export function formatMatrix(
  record: Pick<CommandRecord, 'rows' | 'skipped' | 'gaps' | 'matrix'>,
  replayCommand: ReplayCommand,
): string {
  const rows = newFailuresFirst(record.rows);
  const skipped = record.skipped;
  const left = listNotRun(record);
  const failures = [...rows.filter(({ exitCode }) => exitCode !== 0), ...rows.filter(isExpectedFailure)];
  return [
    ...(rows.length === 0
      ? []
      : ['', header, ...rows.flatMap(formatRow), '', ...wrapText(faultFigures.map(defineFigure).join(' '), 0)]),
    ...testedLines(rows).flatMap((line) => ['', ...wrapText(line, 0)]),
    ...failures.flatMap((row) => ['', ...formatFailure(row, replayCommand)]),
    ...formatNotes(rows.filter(hasPassed)),
    ...formatReasons('Skipped', skipped),
    ...formatNotRun(left),
    ...listGaps(record).flatMap(({ brief, sentence }) =>
      brief === 'not allowed' ? ['', ...wrapText(sentence, 0)] : [],
    ),
    ...(rows.length + left.length === 0 ? ['', 'Every cell was skipped, so nothing was tested.'] : []),
    '',
    formatTotals(rows, skipped.length, left.length),
    ...toleratedLines(rows),
  ].join('\n');
}

const header = columns('  cell', 'held', ({ name }) => name, 'operations');

function columns(title: string, held: string, cell: (figure: FaultFigure) => string, operations: string): string {
  return [
    title.padEnd(widths.title + 2),
    held.padEnd(widths.held),
    ...faultFigures.map((figure) => cell(figure).padStart(figure.name.length)),
    operations.padStart(widths.operations),
  ].join(' ');
}

/** A long title gets its own line. */
function formatRow(row: RunSummary): readonly string[] {
  const { title, holds, figures } = row;
  const figuresAfter = (start: string): string =>
    columns(start, formatHeld(holds), ({ format }) => format(figures) ?? '–', formatCount(figures.operations));
  const name = `${statusMark(row)} ${printable(title)}`;
  return name.length <= widths.title + 2 ? [figuresAfter(name)] : [name, figuresAfter('')];
}

/** Lists the strongest models that held. If they do not fit, shows the first and the number of others. */
function formatHeld(holds: readonly string[]): string {
  const [first = '–', ...others] = holds;
  const all = holds.join(', ');
  return all.length <= widths.held && all !== '' ? all : others.length === 0 ? first : `${first} +${others.length}`;
}

const formatFailure = (row: RunSummary, replayCommand: ReplayCommand): readonly string[] => [
  briefLine(row),
  ...(row.sentence === null ? [] : wrapText(formatSentence(row), 2)),
  ...[...knownLines(row), ...(row.notes ?? [])].flatMap((line) => wrapText(line, 2)),
  ...(row.shrunk === undefined
    ? [`  ${printable(row.repeat)}`]
    : [`  shrunk:   ${printable(replayCommand(row.shrunk.folder))}`, `  original: ${printable(row.repeat)}`]),
  ...keepLines(row).map((line) => `  ${line}`),
];

function formatNotes(rows: readonly RunSummary[]): readonly string[] {
  const texts = rows.flatMap(({ title, notes }) =>
    notes === undefined ? [] : [...wrapText(`${title}:`, 2), ...notes.flatMap((note) => wrapText(note, 4))],
  );
  return texts.length === 0 ? [] : ['', 'Passed with notes', ...texts];
}

/** Groups the cells by reason. */
function formatReasons(heading: string, all: CommandRecord['skipped']): readonly string[] {
  const texts = [...new Set(all.map(({ reason }) => reason))].flatMap((reason) => {
    const titles = all.filter((one) => one.reason === reason).map(({ title }) => title);
    return [...wrapText(`${titles.join('; ')}:`, 2), ...wrapText(reason, 4)];
  });
  return texts.length === 0 ? [] : ['', heading, ...texts];
}

function formatNotRun(left: readonly Gap[]): readonly string[] {
  const texts = groupGaps(left).flatMap(({ titles, sentence, repeat }) => [
    ...wrapText(`${titles.join('; ')}:`, 2),
    ...wrapText(sentence, 4),
    ...(repeat === null ? [] : [`    ${printable(repeat)}`]),
  ]);
  return texts.length === 0 ? [] : ['', 'Not run', ...texts];
}

function formatTotals(rows: readonly RunSummary[], skipped: number, left: number): string {
  const ended = (code: number): number => rows.filter(({ exitCode }) => exitCode === code).length;
  const tolerated = rows.filter(isExpectedFailure).length;
  const parts = [
    `${ended(0) - tolerated} passed`,
    `${ended(1)} failed`,
    ...(tolerated === 0 ? [] : [`${tolerated} tolerated`]),
    `${ended(2)} undecided`,
    ...(skipped === 0 ? [] : [`${skipped} skipped`]),
    ...(left === 0 ? [] : [`${left} not run`]),
  ];
  return `${pluralize(rows.length + skipped + left, 'cell')}: ${parts.join(', ')}.`;
}

const wrapText = (text: string, indent: number): readonly string[] => wrap(printable(text), indent, width);
