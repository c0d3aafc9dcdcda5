/**
 * Follows up on seeds that have nearly shown a bug, by running them again with another ending:
 *
 * - If a leader overwrites a committed entry, later writes to the same key usually hide the loss before any client
 *   reads it, and the seed passes with a warning. The second run ends its main phase at the warning, so that the final
 *   reads come next.
 * - If the replicas of a store differ at the end, clients do not notice as long as the leader has the right values. The
 *   second run forces failovers, and reads the differing keys from each new leader (see tour.ts).
 */
import type { PlanRequest } from '../../run/plan/expand.ts';
import type { SeedResult } from '../seed-result.ts';

/**
 * Returns the request for repeating a run with a different ending, or null if a repeat would show nothing new.
 * `allowsTours` says whether the repeat may force failovers, so that it can read from each leader in turn.
 */
export function planFollowUp(
  drawn: PlanRequest,
  { lostCommitAfter, hasDifferingReplicas, leaderChanges }: SeedResult,
  allowsTours: boolean,
): PlanRequest | null {
  // A node has warned that a committed entry was lost. Repeat the run, but stop the workload at that warning. Skip the
  // liveness check, because its writes could hide the loss. This needs the fault pattern `churn`: with any other pattern,
  // a shorter time limit would move the faults.
  if (lostCommitAfter !== undefined && drawn.pattern?.name === 'churn')
    return { ...drawn, timeLimit: lostCommitAfter, liveness: false, recoveryTime: undefined, stallTime: undefined };
  // The replicas may differ without any client noticing. The liveness check can expose that, because it cuts off each
  // leader in turn and reads from the next. Add that check only to a run with partitions and a change of leader.
  const gainsTour = drawn.liveness !== true && drawn.nemesis?.includes('partition') === true && leaderChanges > 0;
  return hasDifferingReplicas && allowsTours && gainsTour ? { ...drawn, liveness: true } : null;
}
