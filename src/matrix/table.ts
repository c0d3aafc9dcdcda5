/** The table at the end of a matrix, at most 100 columns wide, and what people have to look at. */
import { printable } from 'knossos-ts';
import { formatCount, formatPercent, pluralize } from '../core/format.ts';
import { briefLine, markOf, sentenceOf } from '../../reports/rows/brief.ts';
import { gapsIn, groupsOf, notRunIn } from '../../reports/rows/gaps.ts';
import { duration, testedLines } from '../../reports/wording.ts';
import type { CommandRecord, Gap, RunSummary } from '../report/run-summary.ts';

const widths = { title: 42, held: 19, served: 13, recovery: 9, operations: 11 } as const;
const width = 100;

/** Files that could not be kept are not in it: the log names them at once. */
export function matrixText(record: Pick<CommandRecord, 'rows' | 'skipped' | 'gaps' | 'matrix'>): string {
  const { rows, skipped } = record;
  const left = notRunIn(record);
  const failures = rows.filter(({ exitCode }) => exitCode !== 0);
  return [
    ...(rows.length === 0 ? [] : ['', header, ...rows.flatMap(lineOf)]),
    ...testedLines(rows).flatMap((line) => ['', ...wrapped(line, '')]),
    ...failures.flatMap((row) => ['', ...failureText(row)]),
    ...reasonsText('Skipped', skipped),
    ...leftText(left),
    ...gapsIn(record).flatMap(({ brief, sentence }) => (brief === 'not allowed' ? ['', ...wrapped(sentence, '')] : [])),
    ...(rows.length + left.length === 0 ? ['', 'Every cell was skipped, so nothing was tested.'] : []),
    '',
    totalOf(rows, skipped.length, left.length),
  ].join('\n');
}

const header = columns('  cell', 'held', 'during faults', 'recovery', 'operations');

function columns(title: string, held: string, served: string, recovery: string, operations: string): string {
  return [
    title.padEnd(widths.title + 2),
    held.padEnd(widths.held),
    served.padStart(widths.served),
    recovery.padStart(widths.recovery),
    operations.padStart(widths.operations),
  ].join(' ');
}

/** A long title has a line of its own. */
function lineOf(row: RunSummary): readonly string[] {
  const { title, holds, figures } = row;
  const { served, recovery, operations } = figures;
  const figuresAfter = (start: string): string =>
    columns(
      start,
      heldText(holds),
      formatPercent(served.ok, served.all),
      recovery === null ? '–' : duration(recovery),
      formatCount(operations),
    );
  const name = `${markOf(row)} ${printable(title)}`;
  return name.length <= widths.title + 2 ? [figuresAfter(name)] : [name, figuresAfter('')];
}

/** The strongest models, as many as there is room for. */
function heldText(holds: readonly string[]): string {
  const [first = '–', ...others] = holds;
  const all = holds.join(', ');
  return all.length <= widths.held && all !== '' ? all : others.length === 0 ? first : `${first} +${others.length}`;
}

const failureText = (row: RunSummary): readonly string[] => [
  briefLine(row),
  ...(row.sentence === null ? [] : wrapped(sentenceOf(row), '  ')),
  `  ${printable(row.repeat)}`,
];

/** Names what has the same reason together. */
function reasonsText(heading: string, all: CommandRecord['skipped']): readonly string[] {
  const texts = [...new Set(all.map(({ reason }) => reason))].flatMap((reason) => {
    const titles = all.filter((one) => one.reason === reason).map(({ title }) => title);
    return [...wrapped(`${titles.join('; ')}:`, '  '), ...wrapped(reason, '    ')];
  });
  return texts.length === 0 ? [] : ['', heading, ...texts];
}

function leftText(left: readonly Gap[]): readonly string[] {
  const texts = groupsOf(left).flatMap(({ titles, sentence, repeat }) => [
    ...wrapped(`${titles.join('; ')}:`, '  '),
    ...wrapped(sentence, '    '),
    ...(repeat === null ? [] : [`    ${printable(repeat)}`]),
  ]);
  return texts.length === 0 ? [] : ['', 'Not run', ...texts];
}

function totalOf(rows: readonly RunSummary[], skipped: number, left: number): string {
  const ended = (code: number): number => rows.filter(({ exitCode }) => exitCode === code).length;
  const parts = [
    `${ended(0)} passed`,
    `${ended(1)} failed`,
    `${ended(2)} undecided`,
    ...(skipped === 0 ? [] : [`${skipped} skipped`]),
    ...(left === 0 ? [] : [`${left} not run`]),
  ];
  return `${pluralize(rows.length + skipped + left, 'cell')}: ${parts.join(', ')}.`;
}

function wrapped(text: string, indent: string): readonly string[] {
  const lines: string[] = [];
  let line = indent;
  for (const word of printable(text).split(' ')) {
    if (line !== indent && line.length + 1 + word.length > width) {
      lines.push(line);
      line = indent;
    }
    line += line === indent ? word : ` ${word}`;
  }
  return [...lines, line];
}
