/** `harness runs`: lists saved results by command, newest first. */
import { existsSync } from 'node:fs';
import { briefLine, describeChanges, formatDate, formatSeeds, formatSentence } from '../../../reports/index.ts';
import { defaultResultsFolder } from '../../campaigns/options.ts';
import { UsageError } from '../../core/errors.ts';
import { pluralize } from '../../core/format.ts';
import { unknownName } from '../../core/suggest.ts';
import type { FlagValues } from '../../frontend/options/flag.ts';
import { loadRecords } from '../../frontend/records/load-records.ts';
import type { Terminal } from '../../frontend/terminal.ts';
import { type Change, findChanges } from '../../report/changes.ts';
import type { RunSummary } from '../../report/run-summary.ts';
import { readCount, readString } from '../flag-values.ts';

const verdicts: { readonly [verdict: string]: RunSummary['exitCode'] } = { passed: 0, failed: 1, undecided: 2 };

export async function runsCommand(flags: FlagValues, { print, note }: Terminal): Promise<number> {
  const store = readString(flags, 'store') ?? defaultResultsFolder;
  const json = flags['json'] === true;
  const [system, verdict] = [readString(flags, 'system'), readString(flags, 'verdict')];
  if (verdict !== undefined && !(verdict in verdicts)) throw unknownName('verdict', verdict, Object.keys(verdicts));
  const limit = flags['limit'] === undefined && json ? Infinity : readCount(flags, 'limit', 20);
  const records = loadRecords({ store, history: readString(flags, 'past-results') });
  const changes = findChanges(records);
  const isWanted = (row: RunSummary): boolean =>
    (system === undefined || row.system === system) && (verdict === undefined || row.exitCode === verdicts[verdict]);
  const rows = records.toReversed().flatMap((record) => record.rows.filter(isWanted).map((row) => ({ record, row })));
  const shown = rows.slice(0, limit);
  if (json) {
    print(
      JSON.stringify(
        shown.map(({ row }) => ({ ...row, change: changes.get(row) ?? null })),
        null,
        2,
      ),
    );
    return 0;
  }
  if (records.length === 0)
    throw new UsageError(`There are no results in ${store}. Choose another folder with --store.`);
  for (const [index, { record, row }] of shown.entries()) {
    if (record !== shown[index - 1]?.record)
      print(`${index === 0 ? '' : '\n'}${formatDate(record.startedAt)}, harness ${record.command}`);
    print(formatRow(row, changes.get(row), store));
  }
  if (rows.length > limit)
    note(`\n${pluralize(rows.length - limit, 'older result')} not shown. Raise --limit to see more.`);
  if (rows.length === 0) note('No results match.');
  return 0;
}

function formatRow(row: RunSummary, change: Change | undefined, store: string): string {
  const changed = change === undefined ? [] : describeChanges(change);
  const { folder } = row.shrunk ?? row;
  const report = folder === null ? null : `${store}/${folder}/index.html`;
  return [
    `  ${[`${briefLine(row)}, ${formatSeeds(row.seeds)}`, ...changed].join('; ')}`,
    ...(row.sentence === null ? [] : [`    ${formatSentence(row)}`]),
    // Link the report only if it exists. The run may have been deleted, or may be on another machine.
    ...(report === null || row.exitCode === 0 || !existsSync(report) ? [] : [`    report: ${report}`]),
  ].join('\n');
}
