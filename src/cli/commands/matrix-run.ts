/** Runs the cells of a matrix, saves its record after each cell, and prints the table. */
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import pLimit from 'p-limit';
import { formatTitle } from '../../../reports/index.ts';
import { UsageError, UnsupportedError, messageOf } from '../../core/errors.ts';
import { pluralize } from '../../core/format.ts';
import type { PullPolicy } from '../../environments/docker/images/pull-policy.ts';
import { representativeSeed } from '../../campaigns/batch.ts';
import { quote, repeatCommand } from '../../run/plan/command.ts';
import type { Test } from '../../run/plan/plan.ts';
import { belongsToShard } from '../../run/plan/shard.ts';
import { removeRun } from '../../run/results/old-runs.ts';
import { shapesPackets } from '../../run/schedule/selection.ts';
import type { Cell } from '../../campaigns/matrix/cells.ts';
import { limitJobs } from '../../campaigns/matrix/jobs.ts';
import type { Progress } from '../../campaigns/matrix/progress.ts';
import { formatMatrix } from '../../campaigns/matrix/table.ts';
import type { CommandRecord, Shard, RunSummary } from '../../report/run-summary.ts';
import { runBatch } from './batch.ts';
import { savedRunRow, errorRow, campaignRow } from '../execution/campaign-row.ts';
import type { CommandRows } from '../results/command-rows.ts';
import type { ChosenEnvironment, EnvironmentChoice } from '../execution/environments.ts';
import { programName } from '../program.ts';
import { SeedPool } from '../execution/seed-pool.ts';
import { shrinkFailure } from '../execution/shrink-failure.ts';
import type { Terminal } from '../terminal.ts';
import {
  type RunCommand,
  customResultsFolder,
  formatRunCommand,
  identifyTest,
  planTest,
} from '../execution/run-test.ts';
import { unlessAborted } from './test.ts';

export interface Matrix {
  readonly cells: readonly Cell[];
  readonly titles: readonly string[];
  readonly progress: Progress;
  readonly rows: CommandRows;
  /** The number of seeds per cell. */
  readonly seeds: number;
  /** Null selects the default for the environment. */
  readonly jobs: number | null;
  /** Whether to shrink the first failure of each simulated cell. */
  readonly shrinks: boolean;
  readonly choice: EnvironmentChoice;
  readonly pull: PullPolicy;
  readonly command: Omit<RunCommand, 'request' | 'chosen'>;
  readonly signal: AbortSignal;
}

export function cellTitle(cell: Cell): string {
  if (cell.kind === 'impossible') {
    return formatTitle({ ...cell.labels, workload: cell.labels.workload ?? 'register' });
  }
  return identifyTest(cell.test, repeatCommand(cell.test, programName())).title;
}

/**
 * Returns the indexes of the cells that belong to the shard. Cells that cannot run take no time, so they are
 * distributed separately to keep the shards balanced.
 */
export function ownCells(cells: readonly Cell[], shard: Shard | null): readonly number[] {
  const indexed = cells.map(({ kind }, index) => ({ kind, index }));
  const possible = indexed.filter(({ kind }) => kind === 'possible');
  if (shard === null) return indexed.map(({ index }) => index);
  if (shard.count > possible.length)
    throw new UsageError(
      `The matrix has only ${pluralize(possible.length, 'cell')} to run. Use at most ${pluralize(possible.length, 'shard')}.`,
    );
  const impossible = indexed.filter(({ kind }) => kind === 'impossible');
  return [possible, impossible]
    .flatMap((some) => some.filter((_, position) => belongsToShard(shard, position)))
    .map(({ index }) => index)
    .toSorted((one, other) => one - other);
}

/** Resolves to the exit code. */
export async function runMatrix(matrix: Matrix): Promise<number> {
  const { cells, progress, rows, command } = matrix;
  for (const index of progress.left) {
    const cell = cells[index];
    if (cell?.kind === 'impossible') progress.skip(index, cell.reason);
  }
  if (progress.left.length > 0) {
    const chosen = await unlessAborted(() => openEnvironment(matrix), matrix.signal);
    if (chosen !== null) await runCells(matrix, chosen);
  }
  const record = await rows.end(progress.exitCode, progress.complete);
  showMatrix(record, command);
  return record.exitCode;
}

/** Prints the table or, with `json`, the record. */
export function showMatrix(
  record: CommandRecord,
  { terminal, json, store }: Pick<RunCommand, 'json' | 'store'> & { readonly terminal: Pick<Terminal, 'print'> },
): void {
  const replayCommand = (folder: string): string => formatRunCommand('replay', join(store, folder), { store });
  terminal.print(json ? JSON.stringify(record, null, 2) : formatMatrix(record, replayCommand));
}

/** Returns the command that runs the remaining cells. */
export const resumeCommand = (store: string): string => {
  const named = customResultsFolder({ store });
  return `${programName()} matrix --resume${named === undefined ? '' : ` --store ${quote(named)}`}`;
};

async function openEnvironment({ cells, progress, choice, pull, command, signal }: Matrix): Promise<ChosenEnvironment> {
  const tryPackets = progress.left
    .map((index) => cells[index])
    .some((cell) => cell?.kind === 'possible' && cell.test.selections.some(shapesPackets));
  const environment = await choice.open({ tryPackets, pull, progress: command.terminal.note, signal });
  return { environment, reason: choice.reason };
}

async function runCells(matrix: Matrix, chosen: ChosenEnvironment): Promise<void> {
  const { cells, titles, progress, rows, seeds, shrinks, command, signal } = matrix;
  const { name } = chosen.environment;
  const processors = availableParallelism();
  const jobs = limitJobs(name, matrix.jobs ?? 1, processors);
  if (jobs.reason !== null) command.terminal.note(jobs.reason);
  await using pool = name === 'sim' ? new SeedPool(chosen.reason, matrix.jobs ?? processors) : null;
  const limit = pLimit(jobs.count);
  const all = progress.left;
  const runOne = async (index: number, position: number): Promise<void> => {
    const cell = cells[index];
    if (signal.aborted || cell?.kind !== 'possible') return;
    if (pool === null) command.terminal.note(`Running ${titles[index]} (${position + 1} of ${all.length})`);
    const { request, test: planned } = cell;
    const shrinking = shrinks ? { progressEvery: rows.progressEvery } : null;
    const result = await runCell({ command: { ...command, request, chosen }, planned, seeds, pool, shrinking, signal });
    if (result.kind === 'skipped') progress.skip(index, result.reason);
    else if (result.isInterrupted)
      command.terminal.note(`${titles[index]} was interrupted, so its result was discarded.`);
    else {
      progress.add(index, result.row);
      rows.add(result.row, result.details);
      if (result.saveError !== null) rows.lose(`run of ${titles[index]}`, result.saveError);
    }
    rows.save(progress.exitCode, progress.complete);
  };
  await Promise.all(all.map((index, position) => limit(runOne, index, position)));
}

type CellResult =
  | {
      readonly kind: 'row';
      readonly row: RunSummary;
      /** The console summary of the failed run or of its shrunk run, if any. */
      readonly details: string;
      /** Why the run folder is missing or incomplete; null if it is complete. */
      readonly saveError: string | null;
      /** Whether the cell was interrupted before it had a verdict. */
      readonly isInterrupted: boolean;
    }
  | { readonly kind: 'skipped'; readonly reason: string };

interface CellRun {
  readonly command: RunCommand;
  /** The test as it was planned before the environment was opened. */
  readonly planned: Test;
  readonly seeds: number;
  /** Null for real nodes. */
  readonly pool: SeedPool | null;
  /** The settings for shrinking a failure, or null if failures are not shrunk. */
  readonly shrinking: { readonly progressEvery: number } | null;
  readonly signal: AbortSignal;
}

/** Runs one cell, which is a batch of seeds. An error affects only the row of that cell. */
async function runCell({ command, planned, seeds, pool, shrinking, signal }: CellRun): Promise<CellResult> {
  const startedAt = new Date().toISOString();
  const details: string[] = [];
  const print = (text: string): void => void details.push(text);
  const identify = (seed: number) => {
    const test = tryExpand(command, seed) ?? { ...planned, plan: { ...planned.plan, seed } };
    const identity = identifyTest(test, repeatCommand(test, programName()));
    return { identity, startedAt };
  };
  const { seed } = command.request;
  try {
    // Expand the plan again, because some capabilities are known only once the environment is open.
    planTest(command, seed);
    const batch = await runBatch(command, { count: seeds, pool, onResult: () => {}, printSummary: print }, signal);
    const { report, totals, run } = batch;
    const about = identify(totals.count === 0 ? seed : representativeSeed(report, totals));
    const row = campaignRow({ ...batch, ...about, kept: savedRunRow(run) });
    const isInterrupted = signal.aborted && row.exitCode !== 1;
    // An interrupted simulated cell is rerun on --resume, so remove its runs to avoid duplicates. Runs on real nodes
    // are kept, because they may show what was hanging.
    if (isInterrupted && pool !== null) for (const name of batch.folders) removeRun(command.store, { name });
    const found = { kind: 'row', row, details: details.join('\n'), saveError: batch.saveError, isInterrupted } as const;
    if (shrinking === null || pool === null || run === null || report.failing === null) return found;
    const name = `${row.title} (${row.brief})`;
    const { plan } = planTest(command, report.failing.seed);
    const shrunk = await shrinkFailure(
      command,
      { name, result: report.failing, run, plan, pool, budget: 'matrix', ...shrinking },
      signal,
    );
    return shrunk === null ? found : { ...found, row: { ...row, shrunk: shrunk.summary }, details: shrunk.text };
  } catch (error) {
    if (error instanceof UnsupportedError) return { kind: 'skipped', reason: error.message };
    const row = errorRow(identify(seed), seed, messageOf(error));
    return { kind: 'row', row, details: details.join('\n'), saveError: null, isInterrupted: signal.aborted };
  }
}

/**
 * Expands the plan as `harness test` would, or returns null if that fails. A third-party store's supported operations
 * are known only after it has run, and its workload is then restricted to those operations.
 */
function tryExpand(command: RunCommand, seed: number): Test | null {
  try {
    return planTest(command, seed);
  } catch {
    return null;
  }
}
