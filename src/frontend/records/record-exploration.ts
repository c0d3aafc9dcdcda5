/** Records the result of `explore`: its row and, for a shard, the result that `merge` needs. */
import type { ExploreResult } from '../../campaigns/explore/explore.ts';
import { writeShardResult } from '../../campaigns/merge/shard-result.ts';
import { programName } from '../../campaigns/installation.ts';
import type { ExploreOptions } from '../../campaigns/options.ts';
import { identifyTest, planTest } from '../../campaigns/run-test.ts';
import { representativeSeed } from '../../campaigns/seeds/batch.ts';
import { campaignRow, savedRunRow } from '../../campaigns/seeds/campaign-row.ts';
import { ignoreErrors, messageOf } from '../../core/errors.ts';
import type { RunSummary } from '../../report/run-summary.ts';
import { repeatCommand } from '../../run/plan/command.ts';
import { formatShard } from '../../run/plan/shard.ts';
import type { FlagValues } from '../options/flag.ts';
import { formatCommand, singleSeedCommand } from '../options/work-flags.ts';
import { recordedOutcome, runResult } from '../run-result.ts';
import type { CommandRows } from './command-rows.ts';
import type { Result } from '../result.ts';
import { listSeenSeeds } from '../../campaigns/seeds/seed-totals.ts';

export interface ExploreRecording {
  readonly options: ExploreOptions;
  readonly rows: CommandRows;
  /** The flags that determine which runs are executed. They keep the path if `--system` names a file. */
  readonly workFlags: FlagValues;
}

/** Returns a function that formats the `test` command with every option that a seed draws. */
export const fullCommandOf =
  ({ testFor }: Pick<ExploreResult, 'testFor'>) =>
  (seed: number): string =>
    repeatCommand(testFor(seed), programName());

export async function recordExploration(recording: ExploreRecording, result: ExploreResult): Promise<Result> {
  const {
    options: { shard },
    rows,
    workFlags,
  } = recording;
  const { report, setup, shrunk, saved, neverWorked } = result;
  rows.add(summarize(recording, result));
  if (shard !== undefined) saveShardResult(recording, result);
  const record = await rows.end(report.outcome.exitCode, (whole) =>
    shard === undefined ? whole : { ...whole, shard },
  );
  const run = shrunk?.run ?? saved[0]?.run ?? neverWorked ?? null;
  const repeat =
    report.failing === null
      ? formatCommand('explore', workFlags, { seed: setup.request.seed, shard: shard && formatShard(shard) })
      : report.failing.needsFullCommand === true
        ? fullCommandOf(result)(report.failing.seed)
        : singleSeedCommand(workFlags, report.failing.seed, recording.options);
  return { ...runResult(recordedOutcome(report.outcome, record), run, setup.store), repeatCommand: repeat };
}

/**
 * Saves the partial result of a running search, so that `runs` and `merge` can show its failures even if it is killed.
 */
export function recordOpenSearch(recording: ExploreRecording, result: ExploreResult): void {
  const { options, rows } = recording;
  const { shard } = options;
  // If the result still cannot be written when the search ends, the error is reported then.
  ignoreErrors(() => {
    if (shard !== undefined) writeResult(recording, result);
    rows.save(result.report.outcome.exitCode, (whole) => ({
      ...whole,
      rows: [summarize(recording, result)],
      ...(shard && { shard }),
    }));
  });
}

function summarize(
  { options: { shard, for: budget }, workFlags }: ExploreRecording,
  result: ExploreResult,
): RunSummary {
  const { report, totals, saved, setup, range, shrunk, neverWorked } = result;
  const test = planTest(setup, setup.request.seed);
  const identity = {
    ...identifyTest(test, repeatCommand(test, programName()), setup.request.nemesis?.join(',')),
    repeat: fullCommandOf(result)(totals.count === 0 ? range.first : representativeSeed(report, totals)),
  };
  const missing = budget === undefined && neverWorked === undefined ? range.count - totals.count : 0;
  const rest =
    shard === undefined ? { seed: range.first + totals.count, seeds: missing } : { shard: formatShard(shard) };
  const left = missing === 0 ? null : { count: missing, why: '', repeat: formatCommand('explore', workFlags, rest) };
  const kept = savedRunRow(saved.find(({ run }) => run !== null)?.run ?? neverWorked ?? null);
  const row = campaignRow({ ...result, shrunk: shrunk?.summary, identity, kept, left });
  // The totals have no first seed until one has finished.
  const seeds = totals.count === 0 ? { ...row.seeds, first: range.first } : row.seeds;
  return { ...row, seeds, plan: `explore ${row.plan}`, hasOpenBug: setup.comparison?.hasOpenBug };
}

/** A write error is reported rather than thrown, so that the shard still shows its verdict. */
function saveShardResult(recording: ExploreRecording, result: ExploreResult): void {
  try {
    writeResult(recording, result);
  } catch (error) {
    recording.rows.lose(
      'result of this shard',
      `${messageOf(error)} Without the saved result, harness merge cannot use this shard.`,
    );
  }
}

function writeResult({ options, rows, workFlags }: ExploreRecording, result: ExploreResult): void {
  const { totals, seconds, isOutOfTime } = result;
  writeShardResult(result.setup.store, rows.id, {
    asked: workFlags,
    wanted: result.range.wanted,
    keepGoing: options.keepGoing === true,
    ...(options.failOn?.includes('unreached') === true && { needsReach: true }),
    checksDeterminism: (options.checkDeterminism ?? 0) > 0,
    neverWorked: result.neverWorked?.report.outcome,
    seconds,
    totals,
    isOutOfTime,
    systemHash: result.systemHash,
    commands: Object.fromEntries(listSeenSeeds(totals).map((seed) => [seed, fullCommandOf(result)(seed)])),
  });
}
