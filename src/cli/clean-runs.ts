/** `harness clean --runs`: deletes old runs of a store. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { buildListing } from '../../reports/site/listing.ts';
import { latestPerPlan } from '../../reports/site/status.ts';
import { pluralize } from '../core/format.ts';
import { UsageError, messageOf } from '../core/errors.ts';
import { findOldRuns, removeRun, runSize } from '../harness/results/old-runs.ts';
import { type Texts, defaultStore, secondsOf, textOf } from './flags.ts';
import { knownRecords } from './known-records.ts';
import { runningTests } from './running-tests.ts';
import { writeStorePage } from './store-page.ts';
import type { Terminal } from './terminal.ts';
import { requireFolder } from './writable.ts';

const needsRuns = ['older-than', 'include-newest', 'dry-run', 'store'];

/** @throws UsageError for flags that would change nothing, or delete what nobody meant. */
export function checkCleanFlags(flags: Texts): void {
  const unused = needsRuns.find((flag) => flags[flag] !== undefined);
  if (flags['runs'] !== true && unused !== undefined)
    throw new UsageError(`--${unused} works only with --runs. Add --runs, or leave --${unused} out.`);
  if (flags['runs'] === true && flags['images'] !== undefined)
    throw new UsageError('--runs and --images cannot be used together. Run harness clean once for each.');
}

/** Resolves to exit code 255 if a run could not be deleted. */
export async function cleanRuns(flags: Texts, { print, note }: Terminal): Promise<number> {
  const store = textOf(flags, 'store') ?? defaultStore;
  const isDry = flags['dry-run'] === true;
  const running = Math.min(...runningTests(store).map(({ startedAt }) => Date.parse(startedAt)));
  const found = findOldRuns({
    resultsFolder: store,
    before: Date.now() - ageIn(flags) * 1000,
    includeNewest: flags['include-newest'] === true,
    shown: shownRuns(store),
    // Also a run whose test does not say which folder it has.
    isRunning: (run) => run.startedAt >= running,
  });
  if (!isDry && found.length > 0) requireFolder(store, '--store');
  const deleted: { readonly run: string; readonly bytes: number }[] = [];
  const failures: string[] = [];
  for (const run of found) {
    try {
      const bytes = runSize(store, run);
      if (!isDry) removeRun(store, run);
      deleted.push({ run: run.name, bytes });
    } catch (error) {
      failures.push(`${run.name}: ${messageOf(error)}`);
    }
  }
  const bytes = deleted.reduce((sum, one) => sum + one.bytes, 0);
  if (flags['json'] === true) print(JSON.stringify({ store, dryRun: isDry, deleted, bytes, failures }, null, 2));
  else {
    for (const { run } of deleted) print(`${isDry ? 'Would delete' : 'Deleted'} ${store}/${run}`);
    const freed = isDry ? 'would come free' : 'came free';
    print(
      found.length === 0 ? 'No run to delete.' : `${pluralize(deleted.length, 'run')}: ${sizeText(bytes)} ${freed}.`,
    );
  }
  for (const failure of failures) note(`Could not delete ${failure}`);
  // Its links would lead to runs that are gone.
  if (!isDry && deleted.length > 0 && existsSync(join(store, 'index.html'))) writeStorePage({ store });
  return failures.length === 0 ? 0 : 255;
}

/** The runs that say how each plan stands. The first of several failures is shown, and not the newest. */
const shownRuns = (store: string): ReadonlySet<string | null> =>
  new Set(latestPerPlan(buildListing(knownRecords({ store }), () => true)).map(({ row }) => row.folder));

/** In seconds. A plain number could mean days to one user and seconds to the next. */
function ageIn(flags: Texts): number {
  const given = textOf(flags, 'older-than');
  if (given === undefined) throw new UsageError('Say which runs are old: harness clean --runs --older-than 14d.');
  const seconds = Number.isFinite(Number(given)) ? undefined : secondsOf(flags, 'older-than');
  if (seconds === undefined || seconds < 0)
    throw new UsageError(`--older-than needs a unit, for example 14d or 12h; got "${given}".`);
  return seconds;
}

function sizeText(bytes: number): string {
  const units = ['bytes', 'kB', 'MB', 'GB', 'TB'];
  const unit = bytes < 1000 ? 0 : Math.min(units.length - 1, Math.floor(Math.log10(bytes) / 3));
  const size = bytes / 1000 ** unit;
  return `${unit === 0 || size >= 99.5 ? Math.round(size) : size.toFixed(1)} ${units[unit]}`;
}
