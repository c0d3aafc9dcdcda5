/** What the page of a store shows: its commands, the newest first, and what each row changed. */
import { type Change, changesOf } from '../../src/report/changes.ts';
import type { CommandRecord, RunSummary } from '../../src/report/run-summary.ts';
import { toneOf, verdictWord } from '../html/head.ts';
import type { Tone } from '../html/marks.ts';
import { notRunIn } from '../rows/gaps.ts';

export interface ListedRow {
  readonly row: RunSummary;
  readonly change: Change;
  readonly tone: Tone;
  /** `Valid`, `Planted bug found` */
  readonly verdict: string;
  /** The address of its page, relative to the store; null if that is not there. */
  readonly page: string | null;
  /** The same for more runs of this row. */
  readonly others: readonly string[];
}

export interface ListedCommand {
  readonly record: CommandRecord;
  readonly rows: readonly ListedRow[];
}

export interface Listing {
  /** The newest first. */
  readonly commands: readonly ListedCommand[];
  /** Whether older ones are left out. */
  readonly isCut: boolean;
}

/** `hasPage`: whether the folder of a run is still there, with its page. */
export function listingOf(
  records: readonly CommandRecord[],
  hasPage: (folder: string) => boolean,
  most: number = Infinity,
): Listing {
  const changes = changesOf(records);
  const commands: ListedCommand[] = [];
  let listed = 0;
  for (const record of records.toReversed()) {
    if (listed >= most) break;
    listed += record.rows.length;
    const rows = record.rows.flatMap((row) => {
      const change = changes.get(row);
      return change === undefined ? [] : [listedRow(row, change, hasPage)];
    });
    if (rows.length + record.skipped.length + notRunIn(record).length > 0) commands.push({ record, rows });
  }
  return { commands, isCut: listed < records.reduce((sum, { rows }) => sum + rows.length, 0) };
}

function listedRow(row: RunSummary, change: Change, hasPage: (folder: string) => boolean): ListedRow {
  const judged = { outcome: row, plan: row };
  const pageOf = (folder: string): readonly string[] =>
    isRun(folder) && hasPage(folder) ? [`${folder}/index.html`] : [];
  return {
    row,
    change,
    tone: toneOf(judged),
    verdict: verdictWord(judged),
    page: row.folder === null ? null : (pageOf(row.folder)[0] ?? null),
    others: (row.others ?? []).flatMap(pageOf),
  };
}

/** Records come from other machines, too: a link must lead to a run of this store and to nothing else. */
const isRun = (folder: string): boolean => /^[\w+-][\w.+-]*\/\d{8}T\d{6}\.\d{3}Z$/.test(folder);
