/** `harness runs`: lists saved results by command, newest first. */
import { printable } from 'knossos-ts';
import { existsSync } from 'node:fs';
import {
  briefLine,
  cutOffText,
  describeChanges,
  formatDate,
  formatSeeds,
  formatSentence,
  isCutOff,
  isExpectedFailure,
  keepLines,
  knownLines,
  newFailuresFirst,
} from '../../../reports/index.ts';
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
import { currentSystemName } from '../../core/options/aliases.ts';
import { listNewerRecords } from '../../run/results/records.ts';

/** The first three verdicts are indexed by exit code. */
const verdicts = ['passed', 'failed', 'undecided', 'tolerated'];
const nameVerdict = (row: RunSummary) => (isExpectedFailure(row) ? 'tolerated' : verdicts[row.exitCode]);

export async function runsCommand(flags: FlagValues, { print, note }: Terminal): Promise<number> {
  const store = readString(flags, 'store') ?? defaultResultsFolder;
  const json = flags['json'] === true;
  const system = readString(flags, 'system');
  const verdict = readString(flags, 'verdict');
  if (verdict !== undefined && !verdicts.includes(verdict)) throw unknownName('verdict', verdict, verdicts);
  const limit = flags['limit'] === undefined && json ? Infinity : readCount(flags, 'limit', 20);
  const history = readString(flags, 'past-results');
  const records = loadRecords({ store, history });
  const newer = listNewerRecords(store, history);
  if (newer[0] !== undefined && records.length === 0) throw new UsageError(newer[0]);
  if (newer.length > 0) note(`${pluralize(newer.length, 'record is', 'records are')} left out: ${newer[0]}`);
  const changes = findChanges(records);
  const recorded = Object.fromEntries(records.flatMap(({ rows }) => rows.map((row) => [row.system, row])));
  const isWanted = (row: RunSummary): boolean =>
    (system === undefined || row.system === currentSystemName(system, recorded)) &&
    (verdict === undefined || nameVerdict(row) === verdict);
  const rows = records.toReversed().flatMap((record) =>
    newFailuresFirst(record.rows)
      .filter(isWanted)
      .map((row) => ({ record, row })),
  );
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
    if (isCutOff(record)) print(`    ${cutOffText}`);
    if (record.command === 'replay' && record !== shown[index + 1]?.record && (system ?? verdict) === undefined)
      for (const { title, reason } of record.skipped) print(printable(`  – ${title}   ${reason}`));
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
    ...[...knownLines(row), ...keepLines(row)].map((line) => `    ${line}`),
    // Link the report only if it exists. The run may have been deleted, or may be on another machine.
    ...(report === null || nameVerdict(row) === 'passed' || !existsSync(report) ? [] : [`    report: ${report}`]),
  ].join('\n');
}
