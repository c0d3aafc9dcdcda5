/** `matrix`: runs every combination of systems, option sets, workloads and nemeses. */
import { availableParallelism } from 'node:os';
import type { Definitions } from '../../catalogue/configuration.ts';
import { traitsOf } from '../../core/environment-traits.ts';
import { resolvePullPolicy } from '../../environments/docker/images/pull-policy.ts';
import { stopEarlyRemarks } from '../../run/drive/watches/violation-watch.ts';
import { quote } from '../../run/plan/command.ts';
import { type EnvironmentChoice, unlessAborted, chooseEnvironment, openEnvironment } from '../environments.ts';
import { type Observer, note } from '../events.ts';
import { programName } from '../installation.ts';
import { OpenEntries } from '../known-failures/open-entries.ts';
import { type MatrixOptions, defaultResultsFolder } from '../options.ts';
import { buildSharedRequest } from '../request.ts';
import { type Setup, customResultsFolder } from '../run-test.ts';
import { SeedPool } from '../seeds/seed-pool.ts';
import { requireFolder } from '../writable.ts';
import type { Cell } from './cells.ts';
import { limitJobs } from './jobs.ts';
import { cellTitle, countSeeds, listTests, ownCells, planCells } from './plan-matrix.ts';
import { type MatrixPlan, type MatrixRecord, Progress, requireSameCells } from './progress.ts';
import { type CellRow, runCell } from './run-cell.ts';
import pLimit from 'p-limit';
import { listPlanWarnings } from '../../run/judge/coverage/plan-warnings.ts';

export type MatrixEvent =
  /** The options are valid. Opening the environment comes next, and may take long. */
  | { readonly type: 'planned'; readonly choice: EnvironmentChoice; readonly seed: number }
  /** `result` is undefined if the cell was skipped or interrupted. */
  | {
      readonly type: 'cell-finished';
      readonly progress: Progress;
      readonly result: (CellRow & { readonly title: string }) | undefined;
    };

export interface Resumption {
  /**
   * Returns the settings to save so that `--resume` can continue this matrix. `chosen` holds the environment and the
   * seed in use, which may be defaults that the user did not give.
   */
  readonly describe: (chosen: { readonly env: string; readonly seed: number }) => MatrixPlan['asked'];
  /** The record of the matrix to resume, or null. */
  readonly earlier: MatrixRecord | null;
}

export async function matrix(
  options: MatrixOptions & Resumption,
  definitions: Definitions,
  observer: Observer<MatrixEvent>,
  signal: AbortSignal,
): Promise<Progress> {
  const { store = defaultResultsFolder, shard = null, earlier } = options;
  requireFolder(store, '--store');
  const entries = new OpenEntries(options.failures);
  const axes = { workload: undefined, set: undefined, bug: undefined, nemesis: undefined };
  const shared = buildSharedRequest({ ...options, ...axes }, definitions.source);
  const pull = resolvePullPolicy(options.pull);
  const choice = await chooseEnvironment(options.env, shared);

  const cells = planCells(options, shared, definitions, choice);
  const titles = cells.map(cellTitle);
  if (earlier !== null) requireSameCells(earlier, titles);
  const asked = options.describe({ env: choice.name, seed: shared.seed });
  const whyLeft = () => ({ sentence: 'The matrix was interrupted.', repeat: resumeCommand(store) });
  const own = ownCells(cells, shard);
  const progress = new Progress(
    { asked, cells: titles, own, shard, whyLeft, failsOnSkip: options.failOnSkip },
    earlier,
  );
  observer.emit({ type: 'planned', choice, seed: shared.seed });

  for (const index of progress.left) {
    const cell = cells[index];
    if (cell?.kind === 'impossible') progress.skip(index, cell.reason);
  }
  const tests = listTests(progress.left.map((index) => cells[index]));
  for (const remark of new Set(tests.flatMap(stopEarlyRemarks))) note(observer, remark);
  if (tests.length === 0) return progress;
  const chosen = await unlessAborted(openEnvironment(choice, tests, { pull, observer }, signal), signal);
  if (chosen === null) return progress;
  for (const warning of listPlanWarnings(listTests(cells), shared, chosen.environment, definitions.catalogue))
    note(observer, warning);
  const setup = { chosen, catalogue: definitions.catalogue, store, keepData: options.keepData, observer };
  await runCells(
    { ...options, seeds: options.seeds ?? countSeeds(cells, choice), cells, titles, progress, setup, entries },
    signal,
  );
  return progress;
}

/** Returns the command that runs the remaining cells. */
export const resumeCommand = (store: string): string => {
  const named = customResultsFolder({ store });
  return `${programName()} matrix --resume${named === undefined ? '' : ` --store ${quote(named)}`}`;
};

interface Matrix extends Pick<MatrixOptions, 'jobs' | 'shrink'> {
  readonly cells: readonly Cell[];
  readonly titles: readonly string[];
  readonly progress: Progress;
  readonly entries: OpenEntries;
  /** The number of seeds per cell. */
  readonly seeds: number;
  readonly setup: Omit<Setup, 'request'> & { readonly observer: Observer<MatrixEvent> };
}

async function runCells({ cells, titles, progress, setup, ...options }: Matrix, signal: AbortSignal): Promise<void> {
  const { chosen, observer } = setup;
  const { name } = chosen.environment;
  const processors = availableParallelism();
  const jobs = limitJobs(name, options.jobs ?? 1, processors);
  if (jobs.reason !== null) note(observer, jobs.reason);
  await using pool = traitsOf(name).hasVirtualTime ? new SeedPool(chosen.reason, options.jobs ?? processors) : null;
  const limit = pLimit(jobs.count);
  const all = progress.left;
  const runOne = async (index: number, position: number): Promise<void> => {
    const cell = cells[index];
    const title = titles[index] ?? '';
    if (signal.aborted || cell?.kind !== 'possible') return;
    if (pool === null) note(observer, `Running ${title} (${position + 1} of ${all.length})`);
    const { request, test: planned } = cell;
    const { seeds, entries, shrink = true } = options;
    const result = await runCell({ setup: { ...setup, request }, planned, seeds, pool, shrink, entries }, signal);
    if (result.kind === 'skipped') progress.skip(index, result.reason);
    else if (result.kind === 'row') progress.add(index, result.row);
    else note(observer, `${title} was interrupted, so its result was discarded.`);
    observer.emit({
      type: 'cell-finished',
      progress,
      result: result.kind === 'row' ? { ...result, title } : undefined,
    });
  };
  await Promise.all(all.map((index, position) => limit(runOne, index, position)));
}
