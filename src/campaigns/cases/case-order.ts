/**
 * Divides the cases of a disk sweep into stages, and orders each stage so that the cases most likely to find a bug run
 * first.
 */
import type { SweepCase } from './disk-cases.ts';

/**
 * A disk sweep runs its test cases in three stages:
 * 1. At least one fault at each place in the store's code that changes the disk after startup.
 * 2. The remaining faults at those places, such as the same fault on fewer nodes.
 * 3. Faults during a node's first start. This stage also repeats the earlier cases that reused an installed data
 *    folder. It installs the store from scratch for them, which is slower.
 */
export const stageNumbers = [1, 2, 3] as const;

export type Stage = (typeof stageNumbers)[number];

export interface StagedCase extends SweepCase {
  readonly stage: Stage;
}

/**
 * The amount added to a case's rank for each similar case ahead of it. Higher ranks run later. Without this penalty,
 * many writes to one log file, for example, would all be tested in a row.
 */
const repetitionPenalty = 0.25;

const isLast = ({ problem, hasPreparedCopy }: SweepCase): boolean =>
  problem.atStart === true || hasPreparedCopy === true;

const byRank = (one: SweepCase, other: SweepCase): number => one.rank - other.rank;

/** Returns all cases in the order in which they run. */
export function assignStages(cases: readonly SweepCase[]): readonly StagedCase[] {
  const ranked = cases.toSorted(byRank);
  const running = ranked.filter((one) => !isLast(one));
  const sitesOfOneNode = new Set(running.flatMap(({ scope, siteId }) => (scope === 'alone' ? siteId : [])));
  const crashStates = new Set<string>();
  const stageOf = (one: SweepCase): Stage => {
    const { problem, scope, siteId, isOtherContext, crashState } = one;
    if (isLast(one)) return 3;
    // `power-hung` blocks an fsync and then cuts the power. Test it early if only one node, such as the leader, makes
    // this fsync call.
    if (problem.effect === 'power-hung') return one.isOfOneNode && !isOtherContext ? 1 : 2;
    if (
      problem.failsRetry === true ||
      isOtherContext ||
      (scope !== 'alone' && (scope !== 'all' || sitesOfOneNode.has(siteId)))
    )
      return 2;
    if (crashState === null) return 1;
    const isNew = !crashStates.has(crashState);
    crashStates.add(crashState);
    return isNew ? 1 : 2;
  };
  const staged = ranked.map((one) => ({ ...one, stage: stageOf(one) }));
  return stageNumbers.flatMap((stage) => interleave(staged.filter((one) => one.stage === stage)));
}

/**
 * Reorders the cases so that different files and kinds of call take turns. Cases with the same stack are spread out
 * too, because one place in the code may write many temporary files with different names.
 */
function interleave(ranked: readonly StagedCase[]): readonly StagedCase[] {
  const counts = new Map<string, number>();
  const countEarlier = (key: string): number => {
    const count = counts.get(key) ?? 0;
    counts.set(key, count + 1);
    return count;
  };
  const delayed = ranked.map((one) => {
    const { call, file, stack, functions } = one.problem.site;
    // Ignore a stack trace without function names. In an interpreter, unrelated disk calls share such a trace.
    const keys = [`${call} file ${file}`, ...(functions.length === 0 ? [] : [`${call} stack ${stack}`])];
    return { ...one, rank: one.rank + repetitionPenalty * Math.max(...keys.map(countEarlier)) };
  });
  return delayed.toSorted(byRank);
}
