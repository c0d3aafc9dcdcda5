/** A batch is a campaign in which every seed runs the same plan: `test --seeds`, or one cell of a matrix. */
import { faultNemesisNames } from '../../run/plan/plan.ts';
import { describeUnrepeatable } from '../../run/plan/command.ts';
import type { FinishedRun } from '../../run/finish.ts';
import { programName } from '../installation.ts';
import { type Setup, planTest, formatRepeat } from '../run-test.ts';
import { type BatchReport, batchReport, checkRerun } from './batch.ts';
import type { RemainingSeeds } from './campaign-row.ts';
import { type Campaign, type CampaignResult, runCampaign } from './campaign.ts';
import type { SeedPool } from './seed-pool.ts';
import { seedResult } from '../seed-result.ts';
import type { SeedTotals } from './seed-totals.ts';

export interface BatchResult extends Omit<CampaignResult<BatchReport>, 'saved'> {
  /** The failed run, or else the first run. Null if it could not be run. */
  readonly run: FinishedRun | null;
  /** Why a run folder is missing or incomplete; null if all are complete. */
  readonly saveError: string | null;
  /** The seeds that were not run; null if all were. */
  readonly left: RemainingSeeds | null;
}

/** `pool` is null for real nodes. */
export async function runBatch(
  setup: Setup,
  count: number,
  pool: SeedPool | null,
  signal: AbortSignal,
): Promise<BatchResult> {
  const { request } = setup;
  const campaign: Campaign<BatchReport> = {
    seeds: { first: request.seed, count },
    requestFor: (seed) => ({ ...request, seed }),
    judge: (totals) => batchReport(totals, count, faultNemesisNames(planTest(setup, request.seed))),
    selectSeedsToSave: ({ failures }, first) => [failures[0] ?? first].filter((one) => one !== null),
  };
  const {
    saved: [saved],
    report,
    ...rest
  } = await runCampaign(setup, campaign, pool, signal);
  return {
    ...rest,
    // Saving a simulated run reruns its seed, so compare the two runs as a determinism check.
    report:
      pool === null || saved?.run == null
        ? report
        : checkRerun(
            report,
            saved.result,
            seedResult(saved.run, saved.result.nemeses),
            describeUnrepeatable(planTest(setup, saved.result.seed), programName()),
          ),
    run: saved?.run ?? null,
    saveError: saved?.error ?? null,
    left: remainingSeeds(setup, rest.totals, count),
  };
}

function remainingSeeds(setup: Setup, { count: done }: SeedTotals, total: number): RemainingSeeds | null {
  const count = total - done;
  if (count === 0) return null;
  const next = formatRepeat(planTest(setup, setup.request.seed + done), setup);
  return { count, why: '', repeat: count === 1 ? next : `${next} --seeds ${count}` };
}
