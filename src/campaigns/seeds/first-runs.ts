/**
 * Saves the first run of a store's seed, so that a failure need not run again for its report. A worker thread records each
 * seed in a temporary folder, and deletes it unless the seed fails. The campaign keeps only a few failures.
 */
import { readFileSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { ignoreErrors } from '../../core/errors.ts';
import { inResultsFolder } from '../../core/machine-error.ts';
import type { FinishedRun } from '../../run/finish.ts';
import { runName } from '../../run/plan/plan.ts';
import { makeFolder } from '../../run/results/atomic-write.ts';
import { type RunFolder, openRunFolder } from '../../run/results/run-folders.ts';
import { run } from '../../run/run.ts';
import type { RunSettings } from '../../run/settings.ts';
import { ScratchRuns, removeFolder } from '../scratch-runs.ts';
import { type SeedResult, isFailing, isRunaway } from '../seed-result.ts';
import { identifyGroup } from './failure-groups.ts';

type Saving = Omit<RunSettings, 'test' | 'environment' | 'signal'>;

/** Where and how a worker thread records a seed. */
export interface RecordingOrder {
  readonly path: string;
  readonly saving: Saving;
}

/** The file that passes the report and the history to the main thread. */
const resultFile = 'finished.v8';
/** The most failures whose first runs are kept. Any other failure runs again if it is to be saved. */
const maxKept = 8;

/** Runs a seed in a worker thread. `unsaved` has the settings with which it would otherwise run. */
export async function recordFirstRun({ path, saving }: RecordingOrder, unsaved: RunSettings): Promise<FinishedRun> {
  makeFolder(path);
  const folder = openRunFolder(
    path,
    `${runName(unsaved.test.plan)}/unsaved`,
    inResultsFolder(saving.resultsFolder ?? path),
  );
  const limits = { ...saving.limits, workers: 0 };
  const finished = await run({ ...unsaved, ...saving, folder, limits, screening: unsaved.limits });
  if (finished.folder === null) removeFolder(path);
  else ignoreErrors(() => writeFileSync(join(path, resultFile), serialize({ ...finished, folder: null })));
  return finished;
}

export class FirstRuns extends ScratchRuns {
  readonly #saving: Saving;
  /** The symptoms of the failures that are kept. */
  readonly #kept = new Set<string>();

  constructor(store: string, saving: Saving) {
    super(store);
    this.#saving = saving;
  }

  readonly orderFor = (seed: number): RecordingOrder => ({
    path: join(this.path, `seed-${seed}`),
    saving: this.#saving,
  });

  /** Must be called with each result, in the order of the seeds. */
  prune(result: SeedResult): void {
    if (!isFailing(result)) return;
    const group = identifyGroup(result);
    // A limit on CPU time may have been exceeded by chance, so such a failure is confirmed by a second run.
    if (isRunaway(result) || this.#kept.has(group) || this.#kept.size >= maxKept)
      removeFolder(this.orderFor(result.seed).path);
    else this.#kept.add(group);
  }

  /** Moves the first run of the seed into `folder`. Returns null if that run was not kept. */
  moveInto(folder: RunFolder, seed: number): FinishedRun | null {
    const { path } = this.orderFor(seed);
    const finished = ignoreErrors(() => deserialize(readFileSync(join(path, resultFile))) as FinishedRun);
    if (finished === null) return null;
    rmSync(join(path, resultFile));
    for (const name of readdirSync(path)) renameSync(join(path, name), join(folder.path, name));
    return { ...finished, folder, report: { ...finished.report, name: folder.name } };
  }
}
