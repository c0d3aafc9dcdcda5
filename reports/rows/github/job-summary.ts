/** What the page of a workflow run shows of a command: a table of what was tested, and what did not pass. */
import { capitalize, formatCount, pluralize } from '../../../src/core/format.ts';
import type { Change, VerdictChange } from '../../../src/report/changes.ts';
import type { CommandRecord, RunSummary } from '../../../src/report/run-summary.ts';
import { clip, testedLines } from '../../wording.ts';
import { changeTexts, verdictChange } from '../change-words.ts';
import { briefLine, headingOf, markOf, sentenceOf } from '../brief.ts';
import { type GapGroup, gapHeading, gapLabel, gapsIn, groupsOf } from '../gaps.ts';
import { codeBlock, plain } from './markdown.ts';
import { tableOf } from './table.ts';

export type Changes = ReadonlyMap<RunSummary, Change>;

export interface SummaryPlace {
  /** Where the runs can be downloaded; null if unknown. */
  readonly artifact: { readonly name: string; readonly url: string | null } | null;
  /** The bytes that are left in the summary of this step. */
  readonly room: number;
}

/** In Markdown. Where it does not fit, the table goes first, and failures lose their details before one is left out. */
export function jobSummary(record: CommandRecord, changes: Changes, place: SummaryPlace): string {
  const ended = (code: number): readonly Trouble[] =>
    record.rows.filter(({ exitCode }) => exitCode === code).map((row) => troubleOf(row, record, changes, place));
  const troubles = [...ended(1), ...groupsOf(gapsIn(record)).map(missing), ...ended(2)];
  const head = [`### ${headline(record)}`, ...testedLines(record.rows).map(plain)]
    .map((line) => `${line}\n`)
    .join('\n');
  const long = troubles.map(({ details }) => details);
  const table = record.rows.length > 1 ? tableOf(record) : '';
  const whole = [head, table, ...changedLines(record.rows, changes), ...long, ...skippedLines(record)].join('\n');
  if (sizeOf(whole) <= place.room) return whole;
  return shortened(head, troubles, place.room);
}

/** Nothing can be done about them, so they come last. The reasons are in the log, unless there is nothing else to say. */
const skippedLines = ({ rows, skipped }: CommandRecord): readonly string[] =>
  rows.length === 0
    ? skipped.map(({ title, reason }) => `- ${plain(title)} was skipped: ${plain(reason)}\n`)
    : skipped.length === 0
      ? []
      : [`Skipped, because they cannot run here: ${skipped.map(({ title }) => plain(title)).join('; ')}\n`];

/** What a reader has to act on. */
interface Trouble {
  readonly line: string;
  readonly details: string;
}

function troubleOf(row: RunSummary, { rows }: CommandRecord, changes: Changes, place: SummaryPlace): Trouble {
  const heading = rows.length === 1 ? '' : `#### ${markOf(row)} ${plain(headingOf(row))}\n\n`;
  return { line: briefLine(row), details: `${heading}${detailsOf(row, changes.get(row)?.verdict, place)}` };
}

function missing(group: GapGroup): Trouble {
  const { titles, sentence, repeat } = group;
  const line = `? ${titles.join('; ')}: ${gapLabel(group.brief)}`;
  const details = [
    `#### ? ${plain(gapHeading(group))}\n`,
    ...(titles.length === 1 ? [] : [`${titles.map((title) => `- ${plain(title)}`).join('\n')}\n`]),
    `${plain(sentence)}\n`,
    ...(repeat === null ? [] : [`${codeBlock(repeat)}\n`]),
  ];
  return { line, details: details.join('\n') };
}

const sizeOf = (text: string): number => Buffer.byteLength(text);

function headline(record: CommandRecord): string {
  const { command, rows, skipped } = record;
  const gaps = gapsIn(record);
  const [only] = rows;
  if (only !== undefined && rows.length === 1 && gaps.length === 0) return `${markOf(only)} ${plain(headingOf(only))}`;
  const having = (code: number): number => rows.filter(({ exitCode }) => exitCode === code).length;
  const counts = [
    { mark: '✗', number: having(1), word: 'failed' },
    { mark: '?', number: having(2), word: 'without a verdict' },
    ...(['not run', 'not kept'] as const).map((word) => ({
      mark: '?',
      number: gaps.filter(({ brief }) => brief === word).length,
      word: gapLabel(word),
    })),
    { mark: '✓', number: having(0), word: 'passed' },
    { mark: '–', number: skipped.length, word: 'skipped' },
  ].filter(({ number }) => number > 0);
  const text = counts.map(({ number, word }) => `${formatCount(number)} ${word}`).join(', ');
  const mark = gaps.length > 0 && having(1) === 0 ? '?' : (counts[0]?.mark ?? '?');
  return `${mark} harness ${command}: ${text === '' ? 'nothing was run' : text}`;
}

function detailsOf(row: RunSummary, change: VerdictChange | undefined, { artifact }: SummaryPlace): string {
  const { folder, during, repeat } = row;
  const name = artifact === null ? '' : artifactLink(artifact);
  return [
    `${newsOf(change)}${plain(sentenceOf(row))}\n`,
    ...(during === null ? [] : [`During: ${plain(clip(during, 400))}\n`]),
    `${codeBlock(repeat)}\n`,
    ...(folder === null ? [] : [`Report: ${plain(`${folder}/index.html`)}${name}\n`]),
  ].join('\n');
}

/** `**New:** `, `**3 times in a row since 20 Nov:** ` */
function newsOf(change: VerdictChange | undefined): string {
  const text = change === undefined ? '' : verdictChange(change);
  return text === '' ? '' : `**${capitalize(text)}:** `;
}

/** What is different in runs that passed. */
const changedLines = (rows: readonly RunSummary[], changes: Changes): readonly string[] =>
  rows.flatMap((row) => {
    const change = changes.get(row);
    const texts = row.exitCode !== 0 || change === undefined ? [] : changeTexts(change);
    return texts.length === 0 ? [] : [`- ${plain(row.title)}: ${texts.map(plain).join('; ')}\n`];
  });

const artifactLink = ({ name, url }: NonNullable<SummaryPlace['artifact']>): string =>
  ` in the artifact ${url === null ? plain(name) : `[${plain(name)}](${encodeURI(url)})`}`;

/** A line about every failure, and the details of as many as there is room for. */
function shortened(head: string, troubles: readonly Trouble[], room: number): string {
  const lines = thatFit(
    troubles.map(({ line }) => `- ${plain(clip(line, 200))}`),
    room - sizeOf(head) - sizeOf(moreText(troubles.length)),
  );
  const more = troubles.length === lines.length ? '' : moreText(troubles.length - lines.length);
  const list = [head, ...lines, more].join('\n');
  const details = thatFit(
    troubles.map((trouble) => trouble.details),
    room - sizeOf(list),
  );
  const whole = [list, ...details].join('\n');
  return sizeOf(whole) <= room ? whole : '';
}

const moreText = (number: number): string => `- ${pluralize(number, 'more failure')}; see the log\n`;

/** The first parts, as lines of at most `room` bytes. */
function thatFit(parts: readonly string[], room: number): readonly string[] {
  let left = room;
  const end = parts.findIndex((part) => (left -= sizeOf(part) + 1) < 0);
  return end === -1 ? parts : parts.slice(0, end);
}
