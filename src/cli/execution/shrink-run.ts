/** Shrinks a simulated failure on a pool of threads, within a time limit, and saves the result as a run of its own. */
import { simulation } from '../../environments/simulation/simulation.ts';
import { HarnessError } from '../../core/errors.ts';
import type { Catalogue } from '../../harness/plan/catalogue.ts';
import { resolve } from '../../harness/plan/expand.ts';
import type { RunPlan } from '../../harness/plan/plan.ts';
import { removeRun } from '../../harness/results/old-runs.ts';
import { type FinishedRun, run } from '../../harness/run.ts';
import type { RunSize } from '../../report/shrinkage.ts';
import { type Failure, requireShrinkable, showsFailure } from '../../shrink/failure.ts';
import { shrinkSimulation } from '../../shrink/shrink-simulation.ts';
import { shrinkProgressView } from './progress.ts';
import { savingSettings } from './run-test.ts';
import type { SeedPool } from './seed-pool.ts';

export interface ShrinkSettings {
  readonly plan: RunPlan;
  readonly failure: Failure;
  /** The name of the original run in the results folder. */
  readonly from: string | null;
  readonly catalogue: Catalogue;
  readonly store: string;
  readonly pool: Pick<SeedPool, 'trialRunners'>;
  /** In seconds. */
  readonly timeLimit: number;
  /** The time between progress lines in milliseconds, if the output is not a terminal. */
  readonly progressEvery: number;
}

export type ShrinkResult =
  /** The run's reports have not been written yet. */
  | { readonly kind: 'shrunk'; readonly run: FinishedRun }
  /** The original run does not have the failure when it is repeated. */
  | { readonly kind: 'gone' }
  /** The time limit or an interruption came before the original run had been repeated. */
  | { readonly kind: 'unfinished' };

/** An abort ends the search early, and the smallest run so far is saved. */
export async function shrinkRun(settings: ShrinkSettings, signal: AbortSignal): Promise<ShrinkResult> {
  const { catalogue, store, failure } = settings;
  requireShrinkable(failure, settings.plan);
  const { plan, hasAbandonedTrials } = await search(settings, signal);
  if (plan === null) return { kind: hasAbandonedTrials ? 'unfinished' : 'gone' };
  const finished = await run({
    ...savingSettings({ store }),
    test: resolve(plan, catalogue),
    environment: simulation(),
    signal: new AbortController().signal,
  });
  if (showsFailure(finished.report, failure)) return { kind: 'shrunk', run: finished };
  if (finished.folder !== null) removeRun(store, finished.folder);
  throw new HarnessError(
    'The shrunk run did not fail when it was repeated. Check that the system is deterministic, with explore --check-determinism.',
  );
}

/** Trials may go on for this many milliseconds after the time limit or an abort. They are then abandoned. */
const graceMs = 1_500;
const tickMs = 100;

async function search(
  { plan, failure, from, catalogue, pool, timeLimit, progressEvery }: ShrinkSettings,
  signal: AbortSignal,
): Promise<{ readonly plan: RunPlan | null; readonly hasAbandonedTrials: boolean }> {
  const view = await shrinkProgressView(process.stderr, () => performance.now(), progressEvery);
  const start = performance.now();
  const timeUsed = (): number => (signal.aborted ? 1 : (performance.now() - start) / (timeLimit * 1000));
  const abandon = new AbortController();
  let size: RunSize | null = null;
  let endedAt: number | null = null;
  const timer = setInterval(() => {
    if (timeUsed() < 1) return view.show({ size, left: timeLimit * (1 - timeUsed()) });
    if (endedAt === null) view.end();
    endedAt ??= performance.now();
    // The search learns nothing from an abandoned trial, because it sees that its time is up.
    if (performance.now() - endedAt >= graceMs) abandon.abort();
  }, tickMs);
  try {
    const shrunk = await shrinkSimulation({
      test: resolve(plan, catalogue),
      failure,
      from,
      runners: pool.trialRunners(abandon.signal),
      timeUsed,
      onProgress: (smallest) => (size = smallest),
    });
    return { plan: shrunk, hasAbandonedTrials: abandon.signal.aborted };
  } finally {
    clearInterval(timer);
    view.end();
    // After an error in one trial, the other threads are still busy.
    abandon.abort();
  }
}
