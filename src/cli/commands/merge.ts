/**
 * `harness merge`: combines the results folders of several machines, and judges their shards as if one machine had run
 * them all.
 */
import { existsSync, realpathSync } from 'node:fs';
import { sep } from 'node:path';
import { judgeExploration } from '../../campaigns/explore/exploration.ts';
import {
  type ShardResult,
  readShardResult,
  countRemainingSeeds,
  mergeShardResults,
} from '../../campaigns/explore/shard-result.ts';
import { judgeWithinBudget } from '../../campaigns/explore/time-budget.ts';
import { resumeCommand } from '../../campaigns/matrix/matrix.ts';
import { type MatrixPlan, Progress } from '../../campaigns/matrix/progress.ts';
import {
  type StoredShard,
  type ShardGroup,
  describeGaps,
  groupShards,
  describeMissing,
  describeUnfinished,
} from '../../campaigns/matrix/shards.ts';
import { defaultResultsFolder } from '../../campaigns/options.ts';
import { formatRunCommand } from '../../campaigns/run-test.ts';
import { type RemainingSeeds, campaignRow } from '../../campaigns/seeds/campaign-row.ts';
import { requireFolder } from '../../campaigns/writable.ts';
import { UsageError } from '../../core/errors.ts';
import { pluralize } from '../../core/format.ts';
import { machineError, inResultsFolder } from '../../core/machine-error.ts';
import {
  type SavedFailure,
  field,
  formatDetails,
  formatJson,
  formatVerdict,
  locateShrunkRun,
} from '../../frontend/campaign-text.ts';
import { type FlagValues, readOptions } from '../../frontend/options/flag.ts';
import { formatCommand, singleSeedCommand } from '../../frontend/options/work-flags.ts';
import type { CommandRows } from '../../frontend/records/command-rows.ts';
import { createCommandRows } from '../../frontend/records/row-reporters.ts';
import type { Terminal } from '../../frontend/terminal.ts';
import type { CommandRecord } from '../../report/run-summary.ts';
import { formatShard } from '../../run/plan/shard.ts';
import { type Moved, copyResults, withMovedFolders } from '../../run/results/merge.ts';
import { readRecords, recordsFolder, removeRecords } from '../../run/results/records.ts';
import { linkRuns } from '../../run/results/run-folders.ts';
import { mergeFlags } from '../flag-definitions.ts';
import { readString } from '../flag-values.ts';
import { showMatrix } from './matrix.ts';
import { mergeSweeps } from '../../campaigns/sweep/results.ts';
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
    terminal.note('None of the merged folders contains a result from --shard, so there is no verdict.');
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
    codes.push(await judgeShards(group, moved, flags, screen));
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

const isShard = (record: CommandRecord): record is StoredShard['record'] => record.shard !== undefined;

const readShards = (store: string): readonly StoredShard[] =>
  readRecords(store)
    .filter(isShard)
    .map((record) => {
      const { command, matrix, shard } = record;
      const { asked, left } = matrix === undefined ? explorationWork(store, record) : matrixWork(matrix);
      const sorted = Object.entries(asked).toSorted(([one], [other]) => (one < other ? -1 : 1));
      return { store, record, groupKey: JSON.stringify([command, shard.count, sorted, matrix?.cells]), left };
    });

type Work = Pick<ShardResult, 'asked'> & Pick<StoredShard, 'left'>;

const matrixWork = ({ asked, left }: NonNullable<CommandRecord['matrix']>): Work => ({
  asked,
  left: left.length === 0 ? null : pluralize(left.length, 'cell'),
});

const hasTimeBudget = ({ asked }: ShardResult): boolean => asked['for'] !== undefined;

function explorationWork(store: string, { id, shard }: StoredShard['record']): Work {
  const part = readShardResult(store, id);
  if (part === null)
    throw new UsageError(
      `${store} is missing parts/${id}.json, the result of shard ${formatShard(shard)}. Copy the whole results folder, or ` +
        'rerun the shard.',
    );
  if (part.sweep !== undefined) {
    const { cases, planned, isOutOfTime } = part.sweep;
    return {
      asked: part.asked,
      left: isOutOfTime || cases.length === planned ? null : pluralize(planned - cases.length, 'case'),
    };
  }
  const left = countRemainingSeeds(part, shard);
  return { asked: part.asked, left: left === 0 ? null : hasTimeBudget(part) ? 'some time' : pluralize(left, 'seed') };
}

/**
 * Judges the shards of one command together, then prints and saves the result as if that command had run on one
 * machine. `moved` holds the copied run folders, by source folder. Resolves to the exit code.
 */
async function judgeShards(
  group: ShardGroup,
  moved: ReadonlyMap<string, Moved>,
  flags: FlagValues,
  terminal: Terminal,
): Promise<number> {
  const { shards } = group;
  const [first] = shards;
  if (first === undefined) return 2;
  const target = readString(flags, 'store') ?? defaultResultsFolder;
  const { command, id } = first.record;
  const timing = {
    id,
    startedAt: shards.map(({ record }) => record.startedAt).reduce((one, other) => (one < other ? one : other)),
    seconds: shards.reduce((sum, { record }) => sum + record.seconds, 0),
  };
  const relocated = shards.map(({ store, record }) => ({
    store,
    record: { ...record, rows: record.rows.map((row) => withMovedFolders(row, moved.get(store) ?? new Map())) },
  }));
  const rows = createCommandRows(command, readOptions(mergeFlags, flags), terminal);
  rows.removeOldFiles();
  const json = flags['json'] === true;
  if (command !== 'matrix')
    return await (isSweep(relocated) ? judgeSweepShards : judgeExplorationShards)(relocated, group, rows, timing, {
      store: target,
      verbose: flags['verbose'] === true || rows.isQuiet,
      json: json ? terminal.print : null,
    });
  const repeat = resumeCommand(target);
  const asked: FlagValues = {
    ...first.record.matrix?.asked,
    ...(flags['fail-on-skip'] === true ? { 'fail-on-skip': true } : {}),
  };
  const record = await judgeMatrixShards(relocated, rows, timing, {
    asked,
    failsOnSkip: asked['fail-on-skip'] === true,
    cells: first.record.matrix?.cells ?? [],
    whyLeft: (cell) => ({ sentence: whyLeft(cell, group), repeat }),
  });
  showMatrix(record, { terminal, json, store: target });
  return record.exitCode;
}

/** Explains why a cell was not run. If no shard lists the cell, it belongs to a missing shard. */
function whyLeft(cell: number, group: ShardGroup): string {
  const shard = group.shards.find(({ record }) => record.matrix?.left.includes(cell) === true);
  return shard === undefined ? describeMissing(group) : describeUnfinished(shard);
}

type Timing = Pick<CommandRecord, 'id' | 'startedAt' | 'seconds'>;
type RelocatedShards = readonly Pick<StoredShard, 'store' | 'record'>[];

async function judgeMatrixShards(
  shards: RelocatedShards,
  rows: CommandRows,
  timing: Timing,
  plan: Pick<MatrixPlan, 'asked' | 'failsOnSkip' | 'cells' | 'whyLeft'>,
): Promise<CommandRecord> {
  const progress = new Progress({ ...plan, own: [...plan.cells.keys()], shard: null }, null);
  for (const { record } of shards) {
    for (const [index, cell] of record.matrix?.rows.entries() ?? []) {
      const row = record.rows[index];
      if (row !== undefined) progress.add(cell, row);
    }
    for (const [index, cell] of record.matrix?.skipped.entries() ?? [])
      progress.skip(cell, record.skipped[index]?.reason ?? '');
  }
  const complete = (record: CommandRecord): CommandRecord => ({ ...progress.complete(record), ...timing });
  for (const row of complete({ ...timing, schema: 1, command: 'matrix', exitCode: 0, rows: [], skipped: [] }).rows)
    rows.add(row);
  return await rows.end(progress.exitCode, complete);
}

interface Output {
  readonly store: string;
  readonly verbose: boolean;
  /** Prints the result as JSON. Null for text. */
  readonly json: ((text: string) => void) | null;
}

const isSweep = (shards: RelocatedShards): boolean => readResults(shards).next().value?.sweep !== undefined;

async function judgeSweepShards(
  shards: RelocatedShards,
  group: ShardGroup,
  rows: CommandRows,
  timing: Timing,
  { json }: Output,
): Promise<number> {
  const parts = [...readResults(shards)];
  const own = shards.flatMap(({ record }) => record.rows);
  const [[part], row] = [parts, own.find(({ exitCode }) => exitCode === 1) ?? own[0]];
  if (part === undefined || row === undefined) return 2;
  const { results, outcome } = mergeSweeps(parts, remainingShards(group, part, 0)?.why);
  const repeat = (site?: string): string => formatCommand('explore', part.asked, site === undefined ? {} : { site });
  if (json === null)
    rows.print(formatSweep(results, outcome, timing.seconds, ({ siteId }) => [field('repeat', repeat(siteId))]));
  else json(JSON.stringify({ schema: 1, outcome, ...results, seconds: timing.seconds }, null, 2));
  rows.add(sweepRow({ ...row, repeat: repeat() }, outcome));
  return (await rows.end(outcome.exitCode, (whole) => ({ ...whole, ...timing }))).exitCode;
}

async function judgeExplorationShards(
  shards: RelocatedShards,
  group: ShardGroup,
  rows: CommandRows,
  timing: Timing,
  { store, verbose, json }: Output,
): Promise<number> {
  const { totals, seconds, commands } = mergeShardResults(readResults(shards));
  const [part] = readResults(shards);
  const neverWorked = totals.count === 0 ? part?.neverWorked : undefined;
  const deciding = neverWorked
    ? shards[0]
    : shards.find(({ record }) => record.rows.some(({ seeds }) => seeds.failed > 0));
  const undecided = shards.find(({ record }) => record.exitCode === 2);
  const row = (deciding ?? undecided ?? shards[0])?.record.rows[0];
  if (part === undefined || row === undefined) return 2;
  const { checksDeterminism } = part;
  const isTimed = hasTimeBudget(part);
  const wanted = isTimed ? totals.count : part.wanted;
  const remaining = remainingShards(group, part, totals.count);
  const fullCommand = (seed: number): string => commands[seed] ?? '';
  const judged = isTimed ? judgeWithinBudget(totals, remaining?.why ?? null) : judgeExploration(totals, wanted);
  const explored = { ...judged, outcome: neverWorked ?? judged.outcome };
  const all = shards.flatMap(({ record }) => record.rows);
  const folders = all.flatMap(({ folder, others = [] }) => [...(folder === null ? [] : [folder]), ...others]);
  const kept = deciding === undefined ? null : row;
  const shrunk = locateShrunkRun(store, kept?.shrunk);
  if (json === null) {
    // Only the first failure has a known saved run, because a shard's row describes no others.
    const saved = new Map<number, SavedFailure>();
    if (explored.failing !== null && kept?.folder != null)
      saved.set(explored.failing.seed, { path: `${store}/${kept.folder}`, cause: kept.sentence, shrunk });
    const shortCommand = (seed: number): string => singleSeedCommand(part.asked, seed);
    const runCommand = (name: string, path: string): string => formatRunCommand(name, path, { store });
    const details = { exploration: explored, requested: wanted, seconds, checksDeterminism, verbose, saved };
    rows.print(formatVerdict(explored));
    rows.print(formatDetails({ ...details, summary: '', runCommand, shortCommand, fullCommand }));
  } else json(formatJson(explored, seconds, fullCommand, shrunk));
  const left = isTimed ? null : remaining;
  const { startedAt } = timing;
  const runs = { kept, shrunk: kept?.shrunk, folders };
  rows.add(campaignRow({ identity: row, startedAt, seconds, report: explored, totals, left, ...runs }));
  return (await rows.end(explored.outcome.exitCode, (whole) => ({ ...whole, ...timing }))).exitCode;
}

/** Describes the missing and unfinished shards, with the command that runs the first of them. */
function remainingShards(group: ShardGroup, { asked, wanted }: ShardResult, done: number): RemainingSeeds | null {
  const { shards, missing } = group;
  const unfinished = shards.filter(({ left }) => left !== null);
  const index = missing[0] ?? unfinished[0]?.record.shard.index;
  const count = shards[0]?.record.shard.count;
  if (index === undefined || count === undefined) return null;
  const why = [...(missing.length === 0 ? [] : [describeMissing(group)]), ...unfinished.map(describeUnfinished)].join(
    ' ',
  );
  return {
    count: wanted - done,
    why,
    repeat: formatCommand('explore', asked, { shard: formatShard({ index, count }) }),
  };
}

function* readResults(shards: RelocatedShards): Generator<ShardResult, undefined> {
  for (const { store, record } of shards) {
    const part = readShardResult(store, record.id);
    if (part !== null) yield part;
  }
}
