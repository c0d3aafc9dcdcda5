/** A batch is a campaign in which every seed runs the same plan: `test --seeds`, or one cell of a matrix. */
import { type BatchReport, batchReport, checkRerun, representativeSeed } from '../../campaigns/batch.ts';
import { describeUnrepeatable, repeatCommand } from '../../run/plan/command.ts';
import { faultNemesisNames } from '../../run/plan/plan.ts';
import type { FinishedRun } from '../../run/run.ts';
import { type SeedResult, seedResult } from '../../campaigns/seed-result.ts';
import type { SeedTotals } from '../../campaigns/seed-totals.ts';
import { type Campaign, type CampaignResult, logProgress, runCampaign } from '../execution/campaign.ts';
import { formatBatch } from '../execution/campaign-text.ts';
import { programName } from '../program.ts';
import { SeedPool } from '../execution/seed-pool.ts';
import { type RemainingSeeds, savedRunRow, campaignRow } from '../execution/campaign-row.ts';
import {
  type RunCommand,
  type TestCommand,
  customResultsFolder,
  identifyTest,
  planTest,
} from '../execution/run-test.ts';
import { requireFolder } from '../results/writable.ts';
import type { Result } from '../../api/result.ts';
import { recordedOutcome, runResult } from '../results/run-result.ts';

export interface BatchOptions extends Pick<Campaign<BatchReport>, 'onResult' | 'printSummary'> {
  readonly count: number;
  /** Null for real nodes. */
  readonly pool: SeedPool | null;
}

export interface BatchResult extends Omit<CampaignResult<BatchReport>, 'saved'> {
  /** The failed run, or else the first run. Null if it could not be run. */
  readonly run: FinishedRun | null;
  /** Why a run folder is missing or incomplete; null if all are complete. */
  readonly saveError: string | null;
  /** The seeds that were not run; null if all were. */
  readonly left: RemainingSeeds | null;
}

export async function runBatch(
  command: RunCommand,
  { count, pool, ...callbacks }: BatchOptions,
  signal: AbortSignal,
): Promise<BatchResult> {
  const { request } = command;
  const campaign: Campaign<BatchReport> = {
    seeds: { first: request.seed, count },
    requestFor: (seed) => ({ ...request, seed }),
    judge: (totals) => batchReport(totals, count, faultNemesisNames(planTest(command, request.seed))),
    selectSeedsToSave: ({ failures }, first) => [failures[0] ?? first],
    ...callbacks,
  };
  const {
    saved: [saved],
    report,
    ...rest
  } = await runCampaign(command, campaign, pool, signal);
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
            describeUnrepeatable(planTest(command, saved.result.seed), programName()),
          ),
    run: saved?.run ?? null,
    saveError: saved?.error ?? null,
    left: remainingSeeds(command, rest.totals, count),
  };
}

function remainingSeeds(command: RunCommand, { count: done }: SeedTotals, total: number): RemainingSeeds | null {
  const count = total - done;
  if (count === 0) return null;
  const next = repeatCommand(
    planTest(command, command.request.seed + done),
    programName(),
    customResultsFolder(command),
  );
  return { count, why: '', repeat: count === 1 ? next : `${next} --seeds ${count}` };
}

/** Runs `test --seeds`. */
export async function batchCommand(command: TestCommand, count: number, signal: AbortSignal): Promise<Result> {
  const { request, terminal, json, rows } = command;
  requireFolder(command.store, '--store');
  const print = json ? terminal.note : (text: string) => rows.print(text);
  const start = performance.now();
  const batch = await runWithProgress(command, count, print, signal);
  const seconds = (performance.now() - start) / 1000;
  const { report, totals, run, saveError } = batch;
  const test = planTest(command, totals.count === 0 ? request.seed : representativeSeed(report, totals));
  if (json) terminal.print(JSON.stringify({ ...report, version: run?.report.versions.store, seconds }, null, 2));
  else print(formatBatch(report, seconds, test.plan.nemeses.join(','), run));
  const repeat = repeatCommand(test, programName(), customResultsFolder(command));
  if (report.failing !== null) print(`\nRepeat this seed with:\n  ${repeat}`);
  const identity = identifyTest(test, repeat);
  rows.add(campaignRow({ ...batch, identity, kept: savedRunRow(run) }));
  if (saveError !== null) rows.lose(`run of seed ${test.plan.seed}`, saveError);
  const outcome = recordedOutcome(report.outcome, await rows.end(report.outcome.exitCode));
  const first = repeatCommand(planTest(command, request.seed), programName(), customResultsFolder(command));
  return {
    ...runResult(outcome, run, command.store),
    repeatCommand: report.failing === null ? `${first} --seeds ${count}` : repeat,
  };
}

async function runWithProgress(
  command: TestCommand,
  count: number,
  print: (text: string) => void,
  signal: AbortSignal,
): Promise<BatchResult> {
  const { chosen, terminal, json, rows } = command;
  await using pool = chosen.environment.name === 'sim' ? new SeedPool(chosen.reason, count) : null;
  const logSeed = ({ seed, headline, reasons }: SeedResult): void =>
    terminal.note([`Seed ${seed}: ${headline}`, ...reasons.slice(0, 1)].join(' '));
  const onResult = pool === null ? logSeed : logProgress(terminal.note, rows.progressEvery, count);
  const printSummary = json && pool !== null ? null : print;
  return await runBatch(command, { count, pool, onResult, printSummary }, signal);
}
