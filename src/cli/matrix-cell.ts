/** Runs one cell of a matrix, which is a batch of seeds. An error affects only the row of that cell. */
import { identityOf } from '../../reports/rows/summary.ts';
import { UnsupportedError, messageOf } from '../core/errors.ts';
import { representativeSeed } from '../harness/batch.ts';
import { repeatCommand } from '../harness/plan/command.ts';
import type { Test } from '../harness/plan/plan.ts';
import { removeRun } from '../harness/results/old-runs.ts';
import type { RunSummary } from '../report/run-summary.ts';
import { runBatch } from './batch.ts';
import { programName } from './program.ts';
import type { SeedPool } from './seed-pool.ts';
import { savedRunRow, errorRow, campaignRow } from './campaign-row.ts';
import { type RunCommand, testOf } from './test-command.ts';

export type CellResult =
  | {
      readonly kind: 'row';
      readonly row: RunSummary;
      /** The console summary of the failed run, if any. */
      readonly details: string;
      /** Why the run folder is missing or incomplete; null if it is complete. */
      readonly saveError: string | null;
      /** Whether the cell was interrupted before it had a verdict. */
      readonly isInterrupted: boolean;
    }
  | { readonly kind: 'skipped'; readonly reason: string };

export interface CellRun {
  readonly command: RunCommand;
  /** The test as it was planned before the environment was opened. */
  readonly planned: Test;
  readonly seeds: number;
  /** Null for real nodes. */
  readonly pool: SeedPool | null;
  readonly signal: AbortSignal;
}

export async function runCell({ command, planned, seeds, pool, signal }: CellRun): Promise<CellResult> {
  const startedAt = new Date().toISOString();
  const details: string[] = [];
  const print = (text: string): void => void details.push(text);
  const identify = (seed: number) => {
    const test = tryExpand(command, seed) ?? { ...planned, plan: { ...planned.plan, seed } };
    const { plan } = test;
    const identity = identityOf({ ...plan, nemesis: plan.nemeses.join(',') }, repeatCommand(test, programName()));
    return { identity, startedAt };
  };
  const { seed } = command.request;
  try {
    // Expand the plan again, because some capabilities are known only once the environment is open.
    testOf(command, seed);
    const batch = await runBatch(command, { count: seeds, pool, onResult: () => {}, printSummary: print }, signal);
    const { report, totals, run } = batch;
    const about = identify(totals.count === 0 ? seed : representativeSeed(report, totals));
    const row = campaignRow({ ...batch, ...about, kept: savedRunRow(run) });
    const isInterrupted = signal.aborted && row.exitCode !== 1;
    // An interrupted cell is rerun on --resume, so remove its run to avoid a duplicate. Runs on real nodes stay,
    // because they may show what was hanging.
    if (isInterrupted && pool !== null) for (const name of batch.folders) removeRun(command.store, { name });
    return { kind: 'row', row, details: details.join('\n'), saveError: batch.saveError, isInterrupted };
  } catch (error) {
    if (error instanceof UnsupportedError) return { kind: 'skipped', reason: error.message };
    const row = errorRow(identify(seed), seed, messageOf(error));
    return { kind: 'row', row, details: details.join('\n'), saveError: null, isInterrupted: signal.aborted };
  }
}

/**
 * Expands the plan as `harness test` would. The operations of a third-party store are known only after it has run, and
 * its workload is then limited to them. Returns null if expanding fails.
 */
function tryExpand(command: RunCommand, seed: number): Test | null {
  try {
    return testOf(command, seed);
  } catch {
    return null;
  }
}
