/** Finds and deletes old runs. Their records are kept. */
import { lstatSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { currentFormat } from '../../core/file-format.ts';
import { ignoreErrors } from '../../core/errors.ts';
import { type StoredRun, runFolders, repairLinks } from './run-folders.ts';

export interface OldRunCriteria {
  readonly resultsFolder: string;
  /** Only runs that started before this time are deleted. In milliseconds since the Unix epoch. */
  readonly before: number;
  /** Whether the newest run of each plan may be deleted too. */
  readonly includeNewest: boolean;
  readonly isRunning: (run: StoredRun) => boolean;
  /**
   * The names of runs that the results page shows. Like the newest run of each plan, they are deleted only with
   * `includeNewest`.
   */
  readonly shown: ReadonlySet<string | null>;
}

/**
 * Returns the runs to delete, oldest first. A folder without a valid test.json is not a run, whatever its name. A run
 * and the runs that were shrunk from it are kept or deleted together.
 */
export function findOldRuns({
  resultsFolder,
  before,
  includeNewest,
  isRunning,
  shown,
}: OldRunCriteria): readonly StoredRun[] {
  const plans = runFolders(resultsFolder).flatMap((run) => {
    const plan = readPlan(join(resultsFolder, run.name, 'test.json'));
    return plan === null ? [] : [{ run, key: plan.key, original: plan.shrunkFrom ?? run.name }];
  });
  const newest = new Map(plans.flatMap(({ run, key, original }) => (original === run.name ? [[key, run]] : [])));
  const kept = plans.filter(({ run, key }) => {
    const isNewest = newest.get(key) === run || shown.has(run.name);
    return run.startedAt >= before || (!includeNewest && isNewest) || isRunning(run);
  });
  const keptOriginals = new Set(kept.flatMap(({ run, original }) => [run.name, original]));
  return plans.flatMap(({ run, original }) =>
    keptOriginals.has(original) || keptOriginals.has(run.name) ? [] : [run],
  );
}

/** Returns null if the file is not a plan. `key` identifies the plan regardless of its seed. */
function readPlan(path: string): { readonly key: string; readonly shrunkFrom: string | null } | null {
  try {
    if (!lstatSync(path).isFile()) return null;
    const { schema, plan } = JSON.parse(readFileSync(path, 'utf8')) as {
      readonly schema?: unknown;
      readonly plan?: unknown;
    };
    if (typeof schema !== 'number' || schema > currentFormat) return null;
    if (typeof plan !== 'object' || plan === null || !('system' in plan)) return null;
    const from = (plan as { readonly shrunk?: { readonly from?: unknown } | null }).shrunk?.from;
    const key = JSON.stringify({ ...plan, seed: null, environmentReason: null });
    return { key, shrunkFrom: typeof from === 'string' ? from : null };
  } catch {
    return null;
  }
}

/** The number of bytes that deleting the run would free. */
export const runSize = (resultsFolder: string, run: StoredRun): number => folderSize(join(resultsFolder, run.name));

function folderSize(folder: string): number {
  let size = 0;
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    const path = join(folder, entry.name);
    size += entry.isDirectory() ? folderSize(path) : (lstatSync(path, { throwIfNoEntry: false })?.size ?? 0);
  }
  return size;
}

/** Deletes a run that has been superseded. Ignores errors, because a leftover folder must not prevent the verdict. */
export function discardRun(resultsFolder: string, run: Pick<StoredRun, 'name'>): void {
  // If this fails, `harness clean --runs` can remove the folder later.
  ignoreErrors(() => removeRun(resultsFolder, run));
}

/** Deletes a run and repairs the `latest` links. Symlinks inside the run are removed, not followed. */
export function removeRun(resultsFolder: string, run: Pick<StoredRun, 'name'>): void {
  const folder = join(resultsFolder, run.name);
  // Delete test.json last, so that a partly deleted run is still recognized as a run.
  for (const name of readdirSync(folder)) if (name !== 'test.json') rmSync(join(folder, name), { recursive: true });
  rmSync(folder, { recursive: true });
  repairLinks(resultsFolder, dirname(run.name));
}
