/** Runs one cell of a matrix, which is a batch of seeds. */
import { UnsupportedError, messageOf } from '../../core/errors.ts';
import { hasNewFailure } from '../../report/known-failures.ts';
import type { RunSummary } from '../../report/run-summary.ts';
import { repeatCommand } from '../../run/plan/command.ts';
import type { Test } from '../../run/plan/plan.ts';
import { removeRun } from '../../run/results/old-runs.ts';
import type { FinishedRun } from '../../run/finish.ts';
import { programName } from '../installation.ts';
import type { OpenEntries } from '../known-failures/open-entries.ts';
import { type Setup, identifyTest, planTest } from '../run-test.ts';
import { representativeSeed } from '../seeds/batch.ts';
import { campaignRow, errorRow, savedRunRow } from '../seeds/campaign-row.ts';
import { runBatch } from '../seeds/run-batch.ts';
import type { SeedPool } from '../seeds/seed-pool.ts';
import { shrinkFailure } from '../shrink/shrink-failure.ts';

export interface CellRow {
  readonly kind: 'row';
  readonly row: RunSummary;
  /** The saved run or, if there is one, its shrunk run. */
  readonly shown: FinishedRun | null;
  /** Why the run folder is missing or incomplete; null if it is complete. */
  readonly saveError: string | null;
}

type CellResult = CellRow | { readonly kind: 'skipped'; readonly reason: string } | { readonly kind: 'interrupted' };

interface CellRun {
  readonly setup: Setup;
  /** The test as it was planned before the environment was opened. */
  readonly planned: Test;
  readonly seeds: number;
  readonly entries: OpenEntries;
  /** Null for real nodes. */
  readonly pool: SeedPool | null;
  /** Whether to shrink the first simulated failure. */
  readonly shrink: boolean;
}

/** Runs the seeds of one cell. An error becomes this cell's result, so that the other cells still run. */
export async function runCell(
  { setup, planned, seeds, pool, shrink, entries }: CellRun,
  signal: AbortSignal,
): Promise<CellResult> {
  const startedAt = new Date().toISOString();
  const identify = (seed: number) => {
    const test = tryExpand(setup, seed) ?? { ...planned, plan: { ...planned.plan, seed } };
    return { identity: identifyTest(test, repeatCommand(test, programName())), startedAt };
  };
  const { seed } = setup.request;
  try {
    // `addTo` expands the plan again. That may throw, because only an open environment knows all its capabilities.
    const compared = await entries.addTo(setup, signal);
    const batch = await runBatch(compared, seeds, pool, signal);
    const { report, totals, run, saveError } = batch;
    const about = identify(totals.count === 0 ? seed : representativeSeed(report, totals));
    const row = {
      ...campaignRow({ ...batch, ...about, kept: savedRunRow(run) }),
      hasOpenBug: compared.comparison?.hasOpenBug,
    };
    if (signal.aborted && !hasNewFailure(row)) {
      // A simulated cell is rerun on --resume, so remove its runs to avoid duplicates. Runs on real nodes are kept,
      // because they may show what was hanging.
      if (pool !== null) for (const name of batch.folders) removeRun(setup.store, { name });
      return { kind: 'interrupted' };
    }
    const found = { kind: 'row', row, shown: run, saveError } as const;
    if (!shrink || pool === null || run === null || report.failing === null) return found;
    const name = `${row.title} (${row.brief})`;
    const { plan } = planTest(setup, report.failing.seed);
    const shrunk = await shrinkFailure(
      setup,
      { name, result: report.failing, run, plan, pool, budget: 'matrix' },
      signal,
    );
    return shrunk === null ? found : { ...found, row: { ...row, shrunk: shrunk.summary }, shown: shrunk.run };
  } catch (error) {
    if (error instanceof UnsupportedError) return { kind: 'skipped', reason: error.message };
    if (signal.aborted) return { kind: 'interrupted' };
    return { kind: 'row', row: errorRow(identify(seed), seed, messageOf(error)), shown: null, saveError: null };
  }
}

/**
 * Expands the plan as `harness test` would, or returns null if that fails. A third-party store's supported operations
 * are known only after it has run, and its workload is then restricted to those operations.
 */
function tryExpand(setup: Setup, seed: number): Test | null {
  try {
    return planTest(setup, seed);
  } catch {
    return null;
  }
}
