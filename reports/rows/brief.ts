/** Formats a run for a plain log: one line if it passed, and a few lines otherwise. */
import { printable } from 'knossos-ts';
import { formatCount, pluralize } from '../../src/core/format.ts';
import type { RunSummary } from '../../src/report/run-summary.ts';
import { formatRunSize } from '../shrinkage.ts';
import { abridge, clip, formatVersion } from '../wording.ts';
import { hasPassed, isExpectedFailure, keepLines, knownLines } from './known.ts';

const marks: { readonly [code in RunSummary['exitCode']]: string } = { 0: '✓', 1: '✗', 2: '?' };

const firstLine = (text: string, limit = 400): string => clip(printable(text.split('\n', 1)[0] ?? ''), limit);

/** Like `firstLine`, for a message that may end with advice. */
const firstSentences = (text: string, limit = 400): string => abridge(printable(text.split('\n', 1)[0] ?? ''), limit);

/** `~` marks a failure that does not fail the command, because the user knows of it. */
export const statusMark = (row: Pick<RunSummary, 'exitCode' | 'known' | 'entry'>): string =>
  isExpectedFailure(row) ? '~' : marks[row.exitCode];

type Named = Pick<RunSummary, 'exitCode' | 'title' | 'brief'>;

/** Formats a row as `✗ raft × partition   linearizability violated`. */
export const briefLine = (row: Named): string =>
  `${statusMark(row)} ${firstLine(row.title, 120)}   ${firstLine(row.brief, 120)}`;

/** Formats a row as `raft × partition: linearizability violated`. */
export const formatHeading = ({ title, brief }: Pick<Named, 'title' | 'brief'>): string =>
  `${firstLine(title, 120)}: ${firstLine(brief, 120)}`;

/**
 * Returns the row's summary sentence, then a note such as `(first of 13 failures; 7 of 20 seeds run)`, then the cause
 * if it is known. If the failure was shrunk, the sentence and the cause come from the shrunk run. Returns an empty
 * string if the row has no sentence.
 */
export function formatSentence(row: Pick<RunSummary, 'sentence' | 'cause' | 'failures' | 'seeds' | 'shrunk'>): string {
  const { seeds, shrunk } = row;
  const { sentence, cause } = shrunk ?? row;
  // A shrunk run has lost the other failures of the original run, so count failed seeds instead of failures.
  const failures = shrunk === undefined ? row.failures : seeds.failed;
  if (sentence === null) return '';
  const noun = seeds.failed > 1 ? 'failed seeds' : 'failures';
  const notes = [...(failures > 1 ? [`first of ${formatCount(failures)} ${noun}`] : []), ...seedsRun(seeds)];
  // If the plan could not run, there is no report to refer to, so show the whole error. Its last lines usually say how
  // to fix it.
  const text = seeds.count === 0 ? firstSentences(joinLines(sentence), 4_000) : firstSentences(sentence);
  return `${text}${notes.length === 0 ? '' : ` (${notes.join('; ')})`}${cause === undefined ? '' : ` ${firstSentences(cause, 600)}`}`;
}

const joinLines = (text: string): string =>
  text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '')
    .map((line, index, lines) => (index === lines.length - 1 || /[.:]$/.test(line) ? line : `${line}.`))
    .join(' ');

/**
 * Returns a note on the number of seeds run. Returns none for a single run, or if the row's sentence already reports
 * the missing seeds.
 */
function seedsRun({ count: ran, wanted = ran, left }: RunSummary['seeds']): readonly string[] {
  if (wanted <= 1 || left !== undefined) return [];
  return [`${ran === wanted ? '' : `${formatCount(ran)} of `}${pluralize(wanted, 'seed')} run`];
}

/** Returns `repeat: <command>`, or `continue: <command>` if seeds remain to be run. */
export const formatNextStep = ({ seeds, repeat }: Pick<RunSummary, 'seeds' | 'repeat'>): string =>
  `${seeds.left === undefined ? 'repeat' : 'continue'}: ${printable(repeat)}`;

/** Formats a row of `replay FOLDER` on one line, with its status and note. */
export function entryLine(row: RunSummary): string {
  const sentence = hasPassed(row) && row.sentence !== null ? [formatSentence(row)] : [];
  return [`${statusMark(row)} ${formatHeading(row)}.`, ...sentence, ...knownLines(row)].join(' ');
}

/** Formats a row for the brief log. `store` is the results folder, as a path to show to the user. */
export function briefText(row: RunSummary, store: string): string {
  const { exitCode, seeds, figures, shrunk } = row;
  const { during, folder } = shrunk ?? row;
  const version = formatVersion(row);
  if (exitCode === 0 && row.entry !== undefined) return entryLine(row);
  if (hasPassed(row)) {
    const many = seeds.count === 1 ? '' : `, ${pluralize(seeds.count, 'seed')}`;
    return `${briefLine(row)}${many}, ${pluralize(figures.operations, 'operation')}${version === '' ? '' : `, ${version}`}`;
  }
  return [
    briefLine(row),
    ...(row.sentence === null ? [] : [`  ${formatSentence(row)}`]),
    ...knownLines(row).map((line) => `  ${line}`),
    ...(during === null ? [] : [`  during: ${firstLine(during)}`]),
    ...(shrunk === undefined ? [] : [`  shrunk to: ${formatRunSize(shrunk.after)}`]),
    ...(version === '' ? [] : [`  tested: ${version}`]),
    `  ${formatNextStep(row)}`,
    ...keepLines(row).map((line) => `  ${line}`),
    ...(folder === null ? [] : [`  report: ${printable(`${store}/${folder}/index.html`)}`]),
  ].join('\n');
}
