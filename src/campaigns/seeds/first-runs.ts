/**
 * Saves the first run of a store's seed, so that a failure need not run again for its report. A worker thread records
 * each seed in a temporary folder, and deletes it unless the seed fails or has an unexplained observation. The
 * campaign keeps only a few of those.
 */
import { existsSync, readFileSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { BlockedError, ignoreErrors } from '../../core/errors.ts';
import { inResultsFolder } from '../../core/machine-error.ts';
import type { FinishedRun } from '../../run/finish.ts';
import { learnSecrets } from '../../run/setup/learn-secrets.ts';
import { replayCommand } from '../../run/plan/command.ts';
import { type Test, runName } from '../../run/plan/plan.ts';
import { makeFolder } from '../../run/results/atomic-write.ts';
import { type RunFolder, openRunFolder } from '../../run/results/run-folders.ts';
import type { RunSettings } from '../../run/settings.ts';
import { ScratchRuns, removeFolder } from '../scratch-runs.ts';
import { type SeedResult, isRunaway, seedResult } from '../seed-result.ts';
import { identifyGroup } from './failure-groups.ts';
import { hasSeen } from '../../run/judge/evidence.ts';
import { runTrial } from '../trial.ts';
import { traitsOf } from '../../core/environment-traits.ts';

type Saving = Omit<RunSettings, 'test' | 'environment' | 'signal'>;

/** Where and how a worker thread records a seed. */
export interface RecordingOptions {
  readonly path: string;
  readonly saving: Saving;
  /** The keys (see `identifyGroup`) of the failures that already have a recording, and so need no second one. */
  readonly kept: ReadonlySet<string>;
}

/** The file that passes the report and the history to the main thread. */
const resultFile = 'finished.v8';
/** The maximum number of failures whose first runs are kept. Any other failure runs again if it is to be saved. */
export const maxKeptRuns = 20;

/**
 * Whether saving this failure needs a rerun, even if the run was recorded. There are two such cases:
 * - The run exceeded its CPU time or memory limit. That can happen by chance, so a rerun must confirm it.
 * - Its fault targeted a chosen place, such as one disk call. The rerun collects details for the bug report.
 */
const mustRunAgain = (result: SeedResult): boolean => isRunaway(result) || result.place !== undefined;

const isWorthKeeping = (result: SeedResult, kept: ReadonlySet<string>): boolean =>
  hasSeen(result) && !mustRunAgain(result) && kept.size < maxKeptRuns && !kept.has(identifyGroup(result));

/**
 * Runs a seed in a worker thread, and records it in `order.path`. `unsaved` holds the settings for running the same
 * seed without a recording.
 */
export async function recordFirstRun(order: RecordingOptions, unsaved: RunSettings): Promise<FinishedRun> {
  // A run in real time may not repeat, so a second one must never replace it.
  const { isDeterministic } = traitsOf(unsaved.test.plan.environment);
  const finished = await runInFolder(order, unsaved).catch((error: unknown) =>
    // A blocked attempt withholds a verdict, and a second run must not replace it with a pass.
    isDeterministic && !(error instanceof BlockedError) ? null : Promise.reject(error),
  );
  // Passwords must not reach the disk. The main thread looks them up again.
  const stored = { ...finished, folder: null, passwords: undefined };
  if (finished?.folder == null || finished.saveError !== null) removeFolder(order.path);
  else ignoreErrors(() => writeFileSync(join(order.path, resultFile), serialize(stored)));
  // A full disk must not change the verdict, and an error must not name the deleted folder, so run again without it.
  return finished !== null && (finished.saveError === null || !isDeterministic) ? finished : await runTrial(unsaved);
}

async function runInFolder({ path, saving, kept }: RecordingOptions, unsaved: RunSettings): Promise<FinishedRun> {
  // A seed may have several runs, and only its last one counts.
  removeFolder(path);
  makeFolder(path);
  const folder = openRunFolder(path, `${runName(unsaved.test.plan)}/unsaved`, inResultsFolder(path));
  const accepts = (screened: FinishedRun): boolean => isWorthKeeping(seedResult(screened, []), kept);
  const limits = { ...saving.limits, workers: 0 };
  return await runTrial({ ...unsaved, ...saving, folder, limits, screening: { limits: unsaved.limits, accepts } });
}

export class FirstRuns extends ScratchRuns {
  readonly #saving: Saving;
  readonly #kept = new Set<string>();

  constructor(store: string, saving: Saving) {
    super(store);
    this.#saving = saving;
  }

  /** A seed may run in simulation and on isolated processes at the same time, so each place has its own folder. */
  readonly orderFor = (seed: number, isIsolated: boolean): RecordingOptions => ({
    path: join(this.path, `${isIsolated ? 'isolated' : 'seed'}-${seed}`),
    saving: this.#saving,
    kept: this.#kept,
  });

  /**
   * Deletes the seed's recording, unless it is the first of its kind of failure and fewer than `maxKeptRuns` are kept.
   * Must be called with each result, in the order of the seeds.
   */
  prune(result: SeedResult): void {
    if (isWorthKeeping(result, this.#kept)) this.#kept.add(identifyGroup(result));
    else removeFolder(this.#pathOf(result));
    removeFolder(this.orderFor(result.seed, result.trace !== null).path);
  }

  /**
   * Whether the seed's run can be saved without running it again. Its recording must exist, and `mustRunAgain` must be
   * false. Both are checked, because an unusable recording stays on disk until `prune` deletes it.
   */
  has(result: SeedResult): boolean {
    return !mustRunAgain(result) && existsSync(join(this.#pathOf(result), resultFile));
  }

  #pathOf({ seed, trace }: SeedResult): string {
    return this.orderFor(seed, trace === null).path;
  }

  /** Moves the first run of the seed into `folder`. Returns null if that run was not kept. */
  moveInto(folder: RunFolder, result: SeedResult, test: Test): FinishedRun | null {
    if (!this.has(result)) return null;
    const path = this.#pathOf(result);
    const finished = ignoreErrors(() => deserialize(readFileSync(join(path, resultFile))) as FinishedRun);
    if (finished === null) return null;
    rmSync(join(path, resultFile));
    for (const name of readdirSync(path)) renameSync(join(path, name), join(folder.path, name));
    const { report } = finished;
    const { program, customResultsFolder } = this.#saving;
    // If the run executes a script, its command is `harness replay FOLDER`. The folder has moved, so update the
    // command.
    const command =
      report.planCommand === undefined ? report.command : replayCommand(folder.name, program, customResultsFolder);
    // Another thread has recorded the run, but this one writes its bug report.
    learnSecrets(test);
    return { ...finished, folder, report: { ...report, name: folder.name, command } };
  }
}
