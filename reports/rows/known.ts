/** Classifies, orders and describes rows with respect to the user's folder of failures. */
import { printable } from 'knossos-ts';
import { pluralize } from '../../src/core/format.ts';
import { describeKnown, hasNewFailure, isTolerating } from '../../src/report/known-failures.ts';
import type { RunSummary } from '../../src/report/run-summary.ts';

/** Whether a row failed but has the exit code 0: its failures were tolerated, or it is an entry that still fails. */
export const isExpectedFailure = (row: Pick<RunSummary, 'exitCode' | 'known' | 'entry'>): boolean =>
  isTolerating(row) || row.entry?.stillFails === true;

export const hasPassed = (row: RunSummary): boolean => row.exitCode === 0 && !isExpectedFailure(row);

/** Moves the failures that are like no entry to the front. Without known failures, the order is unchanged. */
export const newFailuresFirst = (rows: readonly RunSummary[]): readonly RunSummary[] =>
  rows.some(({ known }) => known !== undefined)
    ? rows.toSorted((one, other) => Number(hasNewFailure(other)) - Number(hasNewFailure(one)))
    : rows;

/** Returns printable lines that say which entries a row is like or unlike, with the user's notes. */
export const knownLines = ({ unlike, known, entry }: RunSummary): readonly string[] => [
  ...(unlike === undefined ? [] : [printable(unlike)]),
  ...describeKnown(known),
  ...(entry === undefined || entry.note === '' ? [] : [`Note: ${printable(entry.note)}`]),
];

export const keepLines = ({ keep }: RunSummary): readonly string[] =>
  keep === undefined ? [] : [`keep: ${printable(keep)}`];

/** Returns a sentence for a headline that counts the tolerated failures, or no sentence if there are none. */
export function toleratedLines(rows: readonly RunSummary[]): readonly string[] {
  const entries = rows.flatMap(({ known }) => known?.entries ?? []);
  const total = entries.reduce((sum, { count, isTolerated }) => sum + (isTolerated ? count : 0), 0);
  return total === 0 ? [] : [`${pluralize(total, 'tolerated failure')} may hide another bug.`];
}
