/** Runs one cell of a matrix: one or many seeds of its plan. Whatever goes wrong is the row of this cell only. */
import { identityOf } from '../../reports/rows/summary.ts';
import { UnsupportedError, messageOf } from '../core/errors.ts';
import { notableSeed } from '../harness/batch.ts';
import { repeatCommand } from '../harness/plan/command.ts';
import type { Test } from '../harness/plan/plan.ts';
import { removeRun } from '../harness/results/old-runs.ts';
import type { RunSummary } from '../report/run-summary.ts';
import { runBatch } from './batch.ts';
import { programName } from './program.ts';
import type { SeedPool } from './seed-pool.ts';
import { keptRow, rowOfError, rowOfSeeds } from './seeds-row.ts';
import { type RunCommand, testOf } from './test-command.ts';

export type CellResult =
  | {
      readonly kind: 'row';
      readonly row: RunSummary;
      /** The long text of what failed. */
      readonly details: string;
      /** Why its run is not in the store, or incomplete; null if it is complete. */
      readonly unkept: string | null;
      /** Whether the cell was interrupted before all its seeds had run their time. */
      readonly isCut: boolean;
    }
  | { readonly kind: 'skipped'; readonly reason: string };

export interface CellRun {
  readonly command: RunCommand;
  /** The plan before the environment was opened. */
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
  const begun = (seed: number) => {
    const test = testNow(command, seed) ?? { ...planned, plan: { ...planned.plan, seed } };
    const { plan } = test;
    const identity = identityOf({ ...plan, nemesis: plan.nemeses.join(',') }, repeatCommand(test, programName()));
    return { identity, startedAt };
  };
  const { seed } = command.request;
  try {
    // Only an open environment knows everything that it does not support.
    testOf(command, seed);
    const batch = await runBatch(command, { count: seeds, pool, onResult: () => {}, printSummary: print }, signal);
    const { report, totals, run } = batch;
    const about = begun(totals.count === 0 ? seed : notableSeed(report, totals));
    const row = rowOfSeeds({ ...batch, ...about, kept: keptRow(run) });
    const isCut = signal.aborted && row.exitCode !== 1;
    // The cell runs again, so its run would be there twice. A run on real nodes stays, because it may show what hangs.
    if (isCut && pool !== null) for (const name of batch.folders) removeRun(command.store, { name });
    return { kind: 'row', row, details: details.join('\n'), unkept: batch.saveError, isCut };
  } catch (error) {
    if (error instanceof UnsupportedError) return { kind: 'skipped', reason: error.message };
    const row = rowOfError(begun(seed), seed, messageOf(error));
    return { kind: 'row', row, details: details.join('\n'), unkept: null, isCut: signal.aborted };
  }
}

/**
 * The plan as `harness test` would have it: once somebody's store has run, it is known which calls it has, and its workload has
 * no others. Null if that is what failed.
 */
function testNow(command: RunCommand, seed: number): Test | null {
  try {
    return testOf(command, seed);
  } catch {
    return null;
  }
}
