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
 * Returns the request for running a seed again with a different ending, or null if that would show nothing new.
 * `allowsTours` says whether the new run may force failovers, to read from each leader in turn. It may if the system
 * failed over twice while harness measured its timing, and the user has not turned off the liveness checks.
 */
export function planFollowUp(
  drawn: PlanRequest,
  { lostCommitAfter, hasDifferingReplicas, leaderChanges }: SeedResult,
  allowsTours: boolean,
): PlanRequest | null {
  // A node has warned that a committed entry was lost. Repeat the run, but end its main phase at that warning. This works
  // only with the fault pattern `churn`, because the others time their faults differently under a shorter time limit.
  // Skip the liveness phase, because its writes could hide the loss.
  if (lostCommitAfter !== undefined && drawn.pattern?.name === 'churn')
    return { ...drawn, timeLimit: lostCommitAfter, liveness: false, recoveryTime: undefined, stallTime: undefined };
  // The liveness phase cuts off each leader in turn (a tour), but only in a run with partitions and a change of leader.
  const gainsTour = drawn.liveness !== true && drawn.nemesis?.includes('partition') === true && leaderChanges > 0;
  return hasDifferingReplicas && allowsTours && gainsTour ? { ...drawn, liveness: true } : null;
}
