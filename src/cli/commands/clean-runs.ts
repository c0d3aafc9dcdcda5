/** `harness clean --runs`: deletes old runs from the results folder. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { buildListing, latestPerPlan } from '../../../reports/index.ts';
import { defaultResultsFolder } from '../../campaigns/options.ts';
import { listRunningTests } from '../../campaigns/running-tests.ts';
import { requireFolder } from '../../campaigns/writable.ts';
import { UsageError, messageOf } from '../../core/errors.ts';
import { formatSize, pluralize } from '../../core/format.ts';
import type { FlagValues } from '../../frontend/options/flag.ts';
import { writeIndexPage } from '../../frontend/records/index-page.ts';
import { loadRecords } from '../../frontend/records/load-records.ts';
import type { Terminal } from '../../frontend/terminal.ts';
import { findOldRuns, removeRun, runSize } from '../../run/results/old-runs.ts';
import { readSeconds, readString } from '../flag-values.ts';
import { refuseNewerRecords } from '../../run/results/records.ts';

const flagsNeedingRuns = ['older-than', 'include-newest', 'dry-run', 'store'];

/** @throws UsageError if a flag would have no effect, or if `--runs` is combined with `--images`. */
export function checkCleanFlags(flags: FlagValues): void {
  const unused = flagsNeedingRuns.find((flag) => flags[flag] !== undefined);
  if (flags['runs'] !== true && unused !== undefined)
    throw new UsageError(`--${unused} needs --runs. Add --runs, or remove --${unused}.`);
  if (flags['runs'] === true && flags['images'] !== undefined)
    throw new UsageError('--runs and --images cannot be used together. Run harness clean once for each.');
}

/** Resolves to exit code 255 if a run could not be deleted. */
export async function cleanRuns(flags: FlagValues, { print, note }: Terminal): Promise<number> {
  const store = readString(flags, 'store') ?? defaultResultsFolder;
  const isDryRun = flags['dry-run'] === true;
  const oldestRunningStart = Math.min(...listRunningTests(store).map(({ startedAt }) => Date.parse(startedAt)));
  const found = findOldRuns({
    resultsFolder: store,
    before: Date.now() - readAge(flags) * 1000,
    includeNewest: flags['include-newest'] === true,
    shown: findLinkedRuns(store),
    // A running test does not record its folder, so any run that started no earlier than the oldest running test counts
    // as running.
    isRunning: (run) => run.startedAt >= oldestRunningStart,
  });
  if (!isDryRun && found.length > 0) requireFolder(store, '--store');
  const deleted: { readonly run: string; readonly bytes: number }[] = [];
  const failures: string[] = [];
  for (const run of found) {
    try {
      const bytes = runSize(store, run);
      if (!isDryRun) removeRun(store, run);
      deleted.push({ run: run.name, bytes });
    } catch (error) {
      failures.push(`${run.name}: ${messageOf(error)}`);
    }
  }
  const bytes = deleted.reduce((sum, one) => sum + one.bytes, 0);
  if (flags['json'] === true) print(JSON.stringify({ store, dryRun: isDryRun, deleted, bytes, failures }, null, 2));
  else {
    for (const { run } of deleted) print(`${isDryRun ? 'Would delete' : 'Deleted'} ${store}/${run}`);
    const freed = isDryRun ? 'would be freed' : 'freed';
    print(
      found.length === 0 ? 'No runs to delete.' : `${pluralize(deleted.length, 'run')}: ${formatSize(bytes)} ${freed}.`,
    );
  }
  for (const failure of failures) note(`Could not delete ${failure}`);
  // Rewrites the index, which would otherwise link to deleted runs.
  if (!isDryRun && deleted.length > 0 && existsSync(join(store, 'index.html'))) writeIndexPage({ store });
  return failures.length === 0 ? 0 : 255;
}

/**
 * Returns, for each plan, the run that the index page links to. If several seeds failed, that is the first failure
 * rather than the newest run.
 */
function findLinkedRuns(store: string): ReadonlySet<string | null> {
  refuseNewerRecords(store);
  return new Set(latestPerPlan(buildListing(loadRecords({ store }), () => true)).map(({ row }) => row.folder));
}

/**
 * Reads `--older-than` and returns it in seconds. A unit is required, because a plain number could mean days or
 * seconds.
 */
function readAge(flags: FlagValues): number {
  const given = readString(flags, 'older-than');
  if (given === undefined)
    throw new UsageError('--runs needs --older-than, as in harness clean --runs --older-than 14d.');
  const seconds = Number.isFinite(Number(given)) ? undefined : readSeconds(flags, 'older-than');
  if (seconds === undefined || seconds < 0)
    throw new UsageError(`--older-than needs a unit, for example 14d or 12h; got "${given}".`);
  return seconds;
}
