/** The data of the index page: the recorded commands, newest first, and how each result changed. */
import { type Change, findChanges } from '../../src/report/changes.ts';
import type { CommandRecord, RunSummary } from '../../src/report/run-summary.ts';
import { verdictTone, verdictLabel } from '../html/verdict-section.ts';
import type { Tone } from '../html/marks.ts';
import { isCutOff, listNotRun } from '../rows/gaps.ts';
import { isScriptRow } from '../rows/summary.ts';
import { isExpectedFailure, newFailuresFirst } from '../rows/known.ts';

export interface ListedRow {
  readonly row: RunSummary;
  readonly change: Change;
  readonly tone: Tone;
  /** The verdict label, such as `Valid` or `Planted bug found`. */
  readonly verdict: string;
  /**
   * The URL of the run's page, relative to the results folder. The page of the shrunk run is preferred. Null if neither
   * page exists.
   */
  readonly page: string | null;
  /** The URL of the page of the original, unshrunk run. Null if that page does not exist. */
  readonly original: string | null;
  /** The command that replays the shrunk run if that run still exists, or else repeats the original. */
  readonly command: string;
  /** The URLs of the other runs in this row. */
  readonly others: readonly string[];
  /** Whether the row is that of a search which had not ended when its record was written. */
  readonly isCutOff: boolean;
}

export interface ListedCommand {
  readonly record: CommandRecord;
  readonly rows: readonly ListedRow[];
}

export interface Listing {
  /** The commands, newest first. */
  readonly commands: readonly ListedCommand[];
  /** Whether older commands are omitted. */
  readonly isTruncated: boolean;
}

/**
 * Builds the listing, stopping once it has `maxRows` rows. `hasPage` reports whether a run folder and its page still
 * exist.
 */
export function buildListing(
  records: readonly CommandRecord[],
  hasPage: (folder: string) => boolean,
  maxRows: number = Infinity,
  replayCommand: (folder: string) => string = (folder) => `harness replay store/${folder}`,
): Listing {
  const changes = findChanges(records);
  const commands: ListedCommand[] = [];
  let listed = 0;
  for (const record of records.toReversed()) {
    if (listed >= maxRows) break;
    listed += record.rows.length;
    const rows = newFailuresFirst(record.rows).flatMap((row) => {
      const change = changes.get(row);
      // An entry is judged by its state, even if its script has a planted bug.
      const shown = row.entry === undefined ? row : { ...row, bug: null };
      return change === undefined
        ? []
        : [{ ...listedRow(shown, change, hasPage, replayCommand), isCutOff: isCutOff(record) }];
    });
    if (rows.length + record.skipped.length + listNotRun(record).length > 0) commands.push({ record, rows });
  }
  return { commands, isTruncated: listed < records.reduce((sum, { rows }) => sum + rows.length, 0) };
}

function listedRow(
  row: RunSummary,
  change: Change,
  hasPage: (folder: string) => boolean,
  replayCommand: (folder: string) => string,
): Omit<ListedRow, 'isCutOff'> {
  const judged = { outcome: row, plan: row, planCommand: isScriptRow(row) ? row.plan : undefined };
  const pageUrl = (folder: string): readonly string[] =>
    isRun(folder) && hasPage(folder) ? [`${folder}/index.html`] : [];
  const [original = null] = row.folder === null ? [] : pageUrl(row.folder);
  const [page = original] = row.shrunk === undefined ? [] : pageUrl(row.shrunk.folder);
  return {
    row,
    change,
    tone: isExpectedFailure(row) ? 'note' : verdictTone(judged),
    verdict: isExpectedFailure(row) ? 'Known failure' : verdictLabel(judged),
    page,
    original,
    command: row.shrunk === undefined || page === original ? row.repeat : replayCommand(row.shrunk.folder),
    others: (row.others ?? []).flatMap(pageUrl),
  };
}

/**
 * Returns the time at which a row's runs had ended, in ISO 8601 format. A search may find its failure hours after its
 * start.
 */
export const endedAt = ({ startedAt, seconds }: RunSummary): string =>
  new Date(Date.parse(startedAt) + 1000 * seconds).toJSON() ?? startedAt;

/**
 * Whether a path names a run in the results folder. Paths are validated before they become links, because records may
 * come from other machines.
 */
const isRun = (folder: string): boolean => /^[\w+-][\w.+-]*\/\d{8}T\d{6}\.\d{3}Z$/.test(folder);
