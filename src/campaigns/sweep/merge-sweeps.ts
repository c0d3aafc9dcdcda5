/** Merges the results of the shards of a sweep. */
import { groupBy } from '../../core/group-by.ts';
import { hasNewFailure } from '../../report/known-failures.ts';
import type { RunOutcome } from '../../report/run-report.ts';
import { type CaseResult, isMessageResult, type SweepResults, findUnread, sum } from './results.ts';
import { judgeSweep } from './sweep-verdict.ts';

const orderOf = (one: CaseResult): number => (isMessageResult(one) ? one.order : undefined) ?? Number.MAX_SAFE_INTEGER;

interface ShardOfSweep {
  readonly sweep?: SweepResults | undefined;
  /**
   * Set if the shard stopped before it had planned which faults to test, for example because the store failed even without
   * faults. It holds the shard's verdict, and `sweep.planned` is then 0.
   */
  readonly neverWorked?: RunOutcome | undefined;
}

/**
 * Merges the results of a sweep's shards, and returns them with the overall verdict. `shardCount` is the total number
 * of shards, including any whose results are missing.
 */
export function mergeSweeps(
  shards: readonly ShardOfSweep[],
  shardCount: number,
  gap?: string,
): { readonly results: SweepResults; readonly outcome: RunOutcome } {
  const sweeps = shards.flatMap(({ sweep }) => sweep ?? []);
  const stages = groupBy(
    sweeps.flatMap((sweep) => sweep.stages ?? []),
    ({ stage }) => stage,
  );
  // Compare only the shards that listed their cases.
  const isMixed = new Set(shards.flatMap(({ sweep, neverWorked }) => (neverWorked ? [] : [sweep?.listId]))).size > 1;
  const results: SweepResults = {
    cases: sweeps.flatMap(({ cases }) => cases).toSorted((one, other) => orderOf(one) - orderOf(other)),
    planned: sum(sweeps.map(({ planned }) => planned)),
    isOutOfTime: sweeps.some(({ isOutOfTime }) => isOutOfTime),
    stages: Array.from(stages, ([stage, own]) => {
      const isComplete = !isMixed && own.filter(({ status }) => status === 'complete').length === shardCount;
      const status = own[0].status === 'skipped' ? 'skipped' : isComplete ? 'complete' : 'incomplete';
      // The shards run in parallel, so the slowest one determines the remaining time.
      const times = own.flatMap(({ secondsLeft }) => secondsLeft ?? []);
      return {
        stage,
        planned: sum(own.map(({ planned }) => planned)),
        status,
        ...(times.length > 0 && { secondsLeft: Math.max(...times) }),
      };
    }),
    selectsSites: sweeps[0]?.selectsSites,
    failOn: sweeps[0]?.failOn,
    tested: sweeps[0]?.tested,
    unread: findUnread(sweeps.flatMap(({ cases }) => cases)),
  };
  const mixed =
    'The shards listed different cases, so some were not run. Give all of them the same harness and the same build of the store.';
  const judged = judgeSweep(results, gap ?? (isMixed ? mixed : undefined));
  const [unstarted = judged] = shards.flatMap(({ neverWorked }) => neverWorked ?? []);
  return {
    results,
    outcome: judged.exitCode === 1 && (hasNewFailure(judged) || !hasNewFailure(unstarted)) ? judged : unstarted,
  };
}
