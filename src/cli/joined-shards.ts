/** Judges the shards of one command together, and shows and keeps the result as that command does. */
import { exploration } from '../explore/exploration.ts';
import { joinParts, readPart, type ExploredPart } from '../explore/part.ts';
import { shardName } from '../harness/plan/shard.ts';
import { type Moved, withFolders } from '../harness/results/join.ts';
import { missingText, unfinishedText } from '../matrix/gaps.ts';
import { type MatrixPlan, Progress } from '../matrix/progress.ts';
import type { Campaign, StoredShard } from '../matrix/shards.ts';
import type { CommandRecord } from '../report/run-summary.ts';
import type { CommandRows } from './command-rows.ts';
import { type SavedFailure, formatDetails, formatJson, formatVerdict } from './campaign-text.ts';
import { programName } from './program.ts';
import { type Texts, defaultStore, textOf } from './flags.ts';
import { resumeCommand, showMatrix } from './matrix-run.ts';
import { commandRows } from './row-reporters.ts';
import { type SeedsLeft, rowOfSeeds } from './seeds-row.ts';
import { commandWith, singleSeedCommand } from './shared-work.ts';
import type { Terminal } from './terminal.ts';

/** `moved`: by store. Resolves to the exit code. */
export async function judgeShards(
  campaign: Campaign,
  moved: ReadonlyMap<string, Moved>,
  flags: Texts,
  terminal: Terminal,
): Promise<number> {
  const { shards } = campaign;
  const [first] = shards;
  if (first === undefined) return 2;
  const target = textOf(flags, 'store') ?? defaultStore;
  const { command, id } = first.record;
  const begun = {
    id,
    startedAt: shards.map(({ record }) => record.startedAt).reduce((one, other) => (one < other ? one : other)),
    seconds: shards.reduce((sum, { record }) => sum + record.seconds, 0),
  };
  const here = shards.map(({ store, record }) => ({
    store,
    record: { ...record, rows: record.rows.map((row) => withFolders(row, moved.get(store) ?? new Map())) },
  }));
  const rows = commandRows(command, flags, terminal);
  const json = flags['json'] === true;
  if (command !== 'matrix')
    return await judgeExploration(here, campaign, rows, begun, {
      store: target,
      verbose: flags['verbose'] === true || rows.isQuiet,
      json: json ? terminal.print : null,
    });
  const repeat = resumeCommand(target);
  const asked = { ...first.record.matrix?.asked, ...(flags['fail-on-skip'] === true ? { 'fail-on-skip': true } : {}) };
  const record = await judgeMatrix(here, rows, begun, {
    asked,
    cells: first.record.matrix?.cells ?? [],
    whyLeft: (cell) => ({ sentence: whyLeft(cell, campaign), repeat }),
  });
  showMatrix(record, { terminal, json });
  return record.exitCode;
}

/** Cells that no shard mentions belong to those that are missing. */
function whyLeft(cell: number, campaign: Campaign): string {
  const shard = campaign.shards.find(({ record }) => record.matrix?.left.includes(cell) === true);
  return shard === undefined ? missingText(campaign) : unfinishedText(shard);
}

type Begun = Pick<CommandRecord, 'id' | 'startedAt' | 'seconds'>;
type Here = readonly Pick<StoredShard, 'store' | 'record'>[];

async function judgeMatrix(
  shards: Here,
  rows: CommandRows,
  begun: Begun,
  plan: Pick<MatrixPlan, 'asked' | 'cells' | 'whyLeft'>,
): Promise<CommandRecord> {
  const progress = new Progress({ ...plan, own: [...plan.cells.keys()], shard: null }, null);
  for (const { record } of shards) {
    for (const [place, cell] of record.matrix?.rows.entries() ?? []) {
      const row = record.rows[place];
      if (row !== undefined) progress.add(cell, row);
    }
    for (const [place, cell] of record.matrix?.skipped.entries() ?? [])
      progress.skip(cell, record.skipped[place]?.reason ?? '');
  }
  const complete = (record: CommandRecord): CommandRecord => ({ ...progress.complete(record), ...begun });
  for (const row of complete({ ...begun, schema: 1, command: 'matrix', exitCode: 0, rows: [], skipped: [] }).rows)
    rows.add(row);
  return await rows.end(progress.exitCode, complete);
}

async function judgeExploration(
  shards: Here,
  campaign: Campaign,
  rows: CommandRows,
  begun: Begun,
  {
    store,
    verbose,
    json,
  }: { readonly store: string; readonly verbose: boolean; readonly json: ((text: string) => void) | null },
): Promise<number> {
  const { totals, seconds, commands } = joinParts(partsOf(shards));
  const deciding = shards.find(({ record }) => record.rows.some(({ seeds }) => seeds.failed > 0));
  const [part] = partsOf(shards);
  const undecided = shards.find(({ record }) => record.exitCode === 2);
  const row = (deciding ?? undecided ?? shards[0])?.record.rows[0];
  if (part === undefined || row === undefined) return 2;
  const { wanted, checksDeterminism } = part;
  const fullCommand = (seed: number): string => commands[seed] ?? '';
  const explored = exploration(totals, wanted);
  const all = shards.flatMap(({ record }) => record.rows);
  const folders = all.flatMap(({ folder, others = [] }) => [...(folder === null ? [] : [folder]), ...others]);
  const kept = deciding === undefined ? null : row;
  if (json === null) {
    // A shard's row describes only its first failure.
    const saved = new Map<number, SavedFailure>();
    if (explored.failing !== null && kept?.folder != null)
      saved.set(explored.failing.seed, { path: `${store}/${kept.folder}`, cause: kept.sentence });
    const shortCommand = (seed: number): string => singleSeedCommand(part.asked, seed);
    const details = { exploration: explored, requested: wanted, seconds, checksDeterminism, verbose, saved };
    rows.print(formatVerdict(explored));
    rows.print(formatDetails({ ...details, program: programName(), shortCommand, fullCommand }));
  } else json(formatJson(explored, seconds, fullCommand));
  const left = seedsLeft(campaign, part, totals.count);
  rows.add(rowOfSeeds({ identity: row, startedAt: begun.startedAt, report: explored, totals, kept, folders, left }));
  return (await rows.end(explored.outcome.exitCode, (whole) => ({ ...whole, ...begun }))).exitCode;
}

/** The next shard to run, and all that are missing or unfinished. */
function seedsLeft(campaign: Campaign, { asked, wanted }: ExploredPart, done: number): SeedsLeft | null {
  const { shards, missing } = campaign;
  const unfinished = shards.filter(({ left }) => left !== null);
  const index = missing[0] ?? unfinished[0]?.record.shard.index;
  const count = shards[0]?.record.shard.count;
  if (index === undefined || count === undefined) return null;
  const why = [...(missing.length === 0 ? [] : [missingText(campaign)]), ...unfinished.map(unfinishedText)].join(' ');
  return { count: wanted - done, why, repeat: commandWith('explore', asked, { shard: shardName({ index, count }) }) };
}

function* partsOf(shards: Here): Generator<ExploredPart> {
  for (const { store, record } of shards) {
    const part = readPart(store, record.id);
    if (part !== null) yield part;
  }
}
