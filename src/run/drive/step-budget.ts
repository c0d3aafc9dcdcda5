/** Limits the steps of a simulated run with quorum churn. */
import type { Observation } from '../../core/observed/observations.ts';
import type { Duration } from '../../core/time.ts';
import type { Cluster } from '../../environments/environment.ts';
import type { Phase } from '../history/phase.ts';
import type { RunPlan } from '../plan/plan.ts';
import type { Progress } from './progress.ts';

/**
 * The step budget of a run with quorum churn. `perTransition` and `perOperation` apply per node. For comparison, a
 * typical run with three nodes takes about 100 steps per quorum change, including its operations.
 */
const steps = { base: 100_000, perTransition: 1000, perOperation: 50 };

/**
 * The number of steps after which the liveness phase is suspected of stalling. From then on, the steps of the whole
 * phase are extrapolated and compared with the budget. A recovery usually takes only a few hundred steps.
 */
const minStalledSteps = 25_000;

/** The time that has passed in the liveness phase, and the number of steps that the run took before that phase. */
export interface LivenessProgress {
  readonly elapsed: Duration;
  readonly stepsBefore: number;
}

/**
 * Returns the reason to end a run with quorum churn that has exceeded its step budget, or null.
 *
 * These runs have a fast network, so simulated time advances little with each message. If nodes bounce a message back
 * and forth forever, the run needs minutes of CPU time to reach a deadline, yet it stays below the limit for a message
 * storm. A high step count violates no claim, so the history is checked as recorded and no finding is added. Seeds with
 * a slower network do reach the deadline.
 *
 * Node programs and stores need more CPU time per step. Their liveness phase therefore ends as soon as the extrapolated
 * number of steps exceeds the budget.
 */
export function checkStepBudget(
  { pattern, nodes, stallTime }: RunPlan,
  phase: Phase,
  { ok, fail, info }: Progress['counts'],
  cluster: Pick<Cluster, 'virtualTime'>,
  liveness?: LivenessProgress,
): Observation | null {
  // Replicas get their full time to converge. Stopping early could report a false divergence.
  if (pattern.kind !== 'churn' || phase === 'converge') return null;
  const budget =
    steps.base + nodes.length * (steps.perTransition * pattern.changes + steps.perOperation * (ok + fail + info));
  const taken = cluster.virtualTime?.trace().events ?? 0;
  if (phase === 'liveness' && stallTime !== undefined && liveness !== undefined) {
    const stalled = taken - liveness.stepsBefore;
    const expected = liveness.stepsBefore + stalled * Math.max(1, stallTime / liveness.elapsed);
    if (stalled > minStalledSteps && expected > budget)
      return { kind: 'message-loop', steps: stalled, elapsed: liveness.elapsed };
  }
  return taken <= budget ? null : { kind: 'step-budget', steps: budget };
}
