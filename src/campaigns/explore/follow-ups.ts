/**
 * Follows up on seeds that have nearly shown a bug, by running them again with another ending:
 *
 * - If a leader overwrites a committed entry, later writes to the same key usually hide the loss before any client reads
 *   it, and the seed passes with a warning. The second run ends its main phase at the warning, so that the final reads
 *   come next.
 * - If the replicas of a store differ at the end, clients do not notice while a node with the right values leads. The
 *   second run has a tour (see tour.ts), which reads the differing keys from each leader in turn.
 */
import type { PlanRequest } from '../../run/plan/expand.ts';
import type { SeedResult } from '../seed-result.ts';

/**
 * Returns the request of the second run, or null if the seed needs none. `allowsTours` says whether the second run may
 * read from each leader in turn. That needs two failovers in the calibration run, and liveness checks that the user has
 * not turned off.
 */
export function planFollowUp(
  drawn: PlanRequest,
  { lostCommitAfter, hasDifferingReplicas, leaderChanges }: SeedResult,
  allowsTours: boolean,
): PlanRequest | null {
  // The second run must repeat the first up to the warning, but with a shorter time limit. Only under quorum churn does
  // that leave the times of the faults unchanged. Skip the liveness phase, because its writes could hide the loss.
  if (lostCommitAfter !== undefined && drawn.pattern?.name === 'churn')
    return { ...drawn, timeLimit: lostCommitAfter, liveness: false, recoveryTime: undefined, stallTime: undefined };
  // Turning `liveness` on adds a tour only if the run has partitions and a change of leader.
  const gainsTour = drawn.liveness !== true && drawn.nemesis?.includes('partition') === true && leaderChanges > 0;
  return hasDifferingReplicas && allowsTours && gainsTour ? { ...drawn, liveness: true } : null;
}
