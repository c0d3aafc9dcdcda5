/** `harness merge`: combines the results folders of several machines, and prints the verdict on their shards. */
import { existsSync, realpathSync } from 'node:fs';
import { join, sep } from 'node:path';
import { resumeCommand } from '../../campaigns/matrix/matrix.ts';
import { type ShardGroup, describeGaps, groupShards } from '../../campaigns/merge/shards.ts';
import {
  type JudgedExploration,
  type JudgedSweep,
  judgeExploreShards,
  judgeMatrixShards,
  readShards,
} from '../../campaigns/merge/merge.ts';
import { defaultResultsFolder } from '../../campaigns/options.ts';
import { formatRunCommand } from '../../campaigns/run-test.ts';
import { campaignRow } from '../../campaigns/seeds/campaign-row.ts';
import { saveSymptoms } from '../../campaigns/sweep/findings.ts';
import { type CaseResult, failsSweep } from '../../campaigns/sweep/results.ts';
import { requireFolder } from '../../campaigns/writable.ts';
import { UsageError } from '../../core/errors.ts';
import { pluralize } from '../../core/format.ts';
import { machineError, inResultsFolder } from '../../core/machine-error.ts';
import {
  type SavedFailure,
  field,
  formatBugReportPath,
  formatDetails,
  formatJson,
  formatKeep,
  formatVerdict,
  locateShrunkRun,
} from '../../frontend/campaign-text.ts';
import { type FlagValues, readOptions } from '../../frontend/options/flag.ts';
import { formatCommand, singleSeedCommand, sweepCommandLine } from '../../frontend/options/work-flags.ts';
import type { CommandRows } from '../../frontend/records/command-rows.ts';
import { createCommandRows } from '../../frontend/records/row-reporters.ts';
import type { Terminal } from '../../frontend/terminal.ts';
import type { CommandRecord, RunSummary } from '../../report/run-summary.ts';
import { type Moved, copyResults, withMovedFolders } from '../../run/results/merge.ts';
import { recordsFolder, removeRecords } from '../../run/results/records.ts';
import { linkRuns } from '../../run/results/run-folders.ts';
import { mergeFlags } from '../flag-definitions.ts';
import { readString } from '../flag-values.ts';
import { showMatrix } from './matrix.ts';
import { formatSweep, sweepRow } from '../../frontend/sweep.ts';

export async function mergeCommand(flags: FlagValues, terminal: Terminal): Promise<number> {
  const stores = parseInputs(flags['stores']);
  const target = readString(flags, 'store') ?? defaultResultsFolder;
  requireFolder(target, '--store');
  requireSeparateTarget(stores, target);
  const groups = groupShards(stores.flatMap(readShards));
  const moved = copyAll(stores, target);
  terminal.note(`Merged ${pluralize(stores.length, 'results folder')} into ${target}.`);
  if (groups.length === 0) {
    terminal.note(
      'None of the merged folders contains a result from --shard, so there is no verdict. To finish a killed shard, repeat its command with --resume.',
    );
    return 2;
  }
  const texts: string[] = [];
  const json = flags['json'] === true;
  const screen = json ? { ...terminal, print: (text: string) => void texts.push(text) } : terminal;
  const codes: number[] = [];
  for (const group of groups) {
    for (const text of describeGaps(group)) terminal.note(text);
    const ids = group.shards.map(({ record }) => record.id);
    // Remove the record of an earlier merge, which may have had fewer shards. The new record replaces it.
    for (const folder of [recordsFolder(target), readString(flags, 'past-results')])
      if (folder !== undefined) removeRecords(folder, ids);
    codes.push(await showShards(group, moved, flags, screen));
  }
  if (json) terminal.print(texts.length === 1 ? texts.join('') : `[${texts.join(',\n')}]`);
  return codes.includes(1) ? 1 : Math.max(...codes);
}

function parseInputs(given: unknown): readonly string[] {
  const stores = [given ?? []].flat().map(String);
  if (stores.length === 0)
    throw new UsageError('Name the results folders to merge, for example: harness merge one two --store all.');
  const missing = stores.find((store) => !existsSync(store));
  if (missing !== undefined)
    throw new UsageError(`The results folder ${missing} does not exist. Pass the --store folder of each shard.`);
  return stores;
}

/** Throws if the target folder is inside one of the input folders, because the inputs must not be modified. */
function requireSeparateTarget(stores: readonly string[], target: string): void {
  if (!existsSync(target)) return;
  const into = realpathSync(target) + sep;
  const same = stores.find((store) => into.startsWith(realpathSync(store) + sep));
  if (same !== undefined)
    throw new UsageError(
      `${target} is inside the input folder ${same}, which must not be modified. Choose another --store.`,
    );
}

function copyAll(stores: readonly string[], target: string): ReadonlyMap<string, Moved> {
  try {
    const moved = new Map(stores.map((store) => [store, copyResults(store, target)]));
    linkRuns(target);
    return moved;
  } catch (error) {
    throw machineError(error, inResultsFolder(target)) ?? error;
  }
}

/**
 * Prints and saves the result of one command's shards as if that command had run on one machine. Resolves to the exit
 * code. `moved` lists the runs that the merge had to rename: for each source folder, it maps their old names to their
 * new names.
 */
async function showShards(
  original: ShardGroup,
  moved: ReadonlyMap<string, Moved>,
  flags: FlagValues,
  terminal: Terminal,
): Promise<number> {
  const shards = original.shards.map(({ store, record, ...rest }) => {
    const rows = record.rows.map((row) => withMovedFolders(row, moved.get(store) ?? new Map()));
    return { ...rest, store, record: { ...record, rows } };
  });
  const group = { ...original, shards };
  const [first] = shards;
  if (first === undefined) return 2;
  const store = readString(flags, 'store') ?? defaultResultsFolder;
  const { command, id } = first.record;
  const timing = {
    id,
    startedAt: shards.map(({ record }) => record.startedAt).reduce((one, other) => (one < other ? one : other)),
    seconds: shards.reduce((sum, { record }) => sum + record.seconds, 0),
  };
  const { failures } = first.record;
  const rows = createCommandRows(command, { ...readOptions(mergeFlags, flags), failures }, terminal);
  rows.removeOldFiles();
  const json = flags['json'] === true;
  if (command === 'matrix') {
    const progress = judgeMatrixShards(group, flags['fail-on-skip'] === true, resumeCommand(store));
    const complete = (record: CommandRecord): CommandRecord => ({ ...progress.complete(record), ...timing });
    for (const row of complete(first.record).rows) rows.add(row);
    const record = await rows.end(progress.exitCode, complete);
    showMatrix(record, { terminal, json, store });
    return record.exitCode;
  }
  const judged = judgeExploreShards(group, moved);
  if (judged === null) return 2;
  const verbose = flags['verbose'] === true || rows.isQuiet;
  const output = { rows, timing, store, verbose, json: json ? terminal.print : null };
  const row = judged.kind === 'sweep' ? showSweep(judged, output) : showExploration(judged, group, output);
  rows.add(row);
  const { exitCode } = judged.kind === 'sweep' ? judged.outcome : judged.exploration.outcome;
  return (await rows.end(exitCode, (whole) => ({ ...whole, ...timing }))).exitCode;
}

interface Output {
  readonly rows: CommandRows;
  readonly timing: Pick<CommandRecord, 'startedAt' | 'seconds'>;
  readonly store: string;
  readonly verbose: boolean;
  /** Prints the result as JSON. Null for text. */
  readonly json: ((text: string) => void) | null;
}

function showSweep(
  { results, outcome, asked, row }: JudgedSweep,
  { rows, timing, store, verbose, json }: Output,
): RunSummary {
  const repeat = (site?: string): string => sweepCommandLine(asked, site === undefined ? {} : { site });
  const details = ({ siteId, folder, like, ...first }: CaseResult): readonly string[] =>
    folder === undefined
      ? [field('repeat', repeat(siteId))]
      : [
          field('replay', formatRunCommand('replay', join(store, folder), { store })),
          ...formatBugReportPath(join(store, folder)),
          ...(like === undefined && failsSweep(first, results)
            ? formatKeep(first, rows.keepCommand(join(store, folder)))
            : []),
        ];
  saveSymptoms(results, store);
  if (json === null) rows.print(formatSweep(results, outcome, { seconds: timing.seconds, verbose }, details));
  else json(JSON.stringify({ schema: 1, outcome, ...results, seconds: timing.seconds }, null, 2));
  rows.setJsonDetails({ sweep: results });
  return sweepRow({ ...row, repeat: repeat() }, results, outcome);
}

function showExploration(judged: JudgedExploration, { shards }: ShardGroup, output: Output): RunSummary {
  const { exploration, totals, seconds, commands, asked, checksDeterminism, wanted, row, gap } = judged;
  const { rows, timing, store, verbose, json } = output;
  const fullCommand = (seed: number): string => commands[seed] ?? '';
  const all = shards.flatMap(({ record }) => record.rows);
  const folders = all.flatMap(({ folder, others = [] }) => [...(folder === null ? [] : [folder]), ...others]);
  const kept = judged.hasRun ? row : null;
  const shrunk = locateShrunkRun(store, kept?.shrunk);
  if (json === null) {
    // Only the first failure has a known saved run, because a shard's row describes no others.
    const saved = new Map<number, SavedFailure>();
    if (exploration.failing !== null && kept?.folder != null)
      saved.set(exploration.failing.seed, { path: `${store}/${kept.folder}`, cause: kept.sentence, shrunk });
    const shortCommand = (seed: number): string => singleSeedCommand(asked, seed);
    const runCommand = (name: string, path: string): string => formatRunCommand(name, path, { store });
    const details = { exploration, requested: wanted, seconds, checksDeterminism, verbose, saved };
    rows.print(formatVerdict(exploration));
    rows.print(
      formatDetails({ ...details, summary: '', runCommand, shortCommand, fullCommand, keepCommand: rows.keepCommand }),
    );
  } else json(formatJson(exploration, seconds, fullCommand, shrunk));
  const left = gap && {
    count: wanted - totals.count,
    why: gap.why,
    repeat: formatCommand('explore', asked, { shard: gap.shard }),
  };
  const runs = { kept, shrunk: kept?.shrunk, folders };
  return campaignRow({
    identity: row,
    startedAt: timing.startedAt,
    seconds,
    report: exploration,
    totals,
    left,
    ...runs,
  });
}
