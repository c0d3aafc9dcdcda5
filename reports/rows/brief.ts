/** A run in a plain log: one line if it passed, up to six if not. */
import { printable } from 'knossos-ts';
import { formatCount, pluralize } from '../../src/core/format.ts';
import type { RunSummary } from '../../src/report/run-summary.ts';
import { clip, versionText } from '../wording.ts';

const marks: { readonly [code in RunSummary['exitCode']]: string } = { 0: '✓', 1: '✗', 2: '?' };

const said = (text: string, limit = 400): string => clip(printable(text.split('\n', 1)[0] ?? ''), limit);

export const markOf = ({ exitCode }: Pick<RunSummary, 'exitCode'>): string => marks[exitCode];

type Named = Pick<RunSummary, 'exitCode' | 'title' | 'brief'>;

/** `✗ raft × partition   linearizability violated` */
export const briefLine = (row: Named): string => `${markOf(row)} ${said(row.title, 120)}   ${said(row.brief, 120)}`;

/** `raft × partition: linearizability violated` */
export const headingOf = ({ title, brief }: Pick<Named, 'title' | 'brief'>): string =>
  `${said(title, 120)}: ${said(brief, 120)}`;

/** `k3: read 4 ... (first of 13 failures; 7 of 20 seeds run)`; empty if nothing went wrong. */
export function sentenceOf({ sentence, failures, seeds }: Pick<RunSummary, 'sentence' | 'failures' | 'seeds'>): string {
  if (sentence === null) return '';
  const what = seeds.failed > 1 ? 'failed seeds' : 'failures';
  const notes = [...(failures > 1 ? [`first of ${formatCount(failures)} ${what}`] : []), ...seedsRun(seeds)];
  // A plan that could not be run has no report, so its whole error is shown: the advice comes last.
  const text = seeds.count === 0 ? said(inOneLine(sentence), 4_000) : said(sentence);
  return `${text}${notes.length === 0 ? '' : ` (${notes.join('; ')})`}`;
}

const inOneLine = (text: string): string =>
  text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '')
    .map((line, index, lines) => (index === lines.length - 1 || /[.:]$/.test(line) ? line : `${line}.`))
    .join(' ');

/** Nothing for a single run, and where the sentence says that seeds are missing. */
function seedsRun({ count: ran, wanted = ran, left }: RunSummary['seeds']): readonly string[] {
  if (wanted <= 1 || left !== undefined) return [];
  return [`${ran === wanted ? '' : `${formatCount(ran)} of `}${pluralize(wanted, 'seed')} run`];
}

/** `repeat: harness test ...`, or `continue: ...` if seeds are missing. */
export const stepOf = ({ seeds, repeat }: Pick<RunSummary, 'seeds' | 'repeat'>): string =>
  `${seeds.left === undefined ? 'repeat' : 'continue'}: ${printable(repeat)}`;

/** `store`: the folder of the store as the user can type it. */
export function briefText(row: RunSummary, store: string): string {
  const { exitCode, during, folder, seeds, figures } = row;
  const version = versionText(row);
  if (exitCode === 0) {
    const many = seeds.count === 1 ? '' : `, ${pluralize(seeds.count, 'seed')}`;
    return `${briefLine(row)}${many}, ${pluralize(figures.operations, 'operation')}${version === '' ? '' : `, ${version}`}`;
  }
  return [
    briefLine(row),
    ...(row.sentence === null ? [] : [`  ${sentenceOf(row)}`]),
    ...(during === null ? [] : [`  during: ${said(during)}`]),
    ...(version === '' ? [] : [`  tested: ${version}`]),
    `  ${stepOf(row)}`,
    ...(folder === null ? [] : [`  report: ${printable(`${store}/${folder}/index.html`)}`]),
  ].join('\n');
}
