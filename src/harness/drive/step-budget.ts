import type { Cluster } from '../../environments/environment.ts';
import type { RunPlan } from '../plan/plan.ts';
import type { Phase, Progress } from './progress.ts';

/** A typical run takes about 100 steps per move for every three nodes, including operations. */
const steps = { base: 100_000, perMove: 1000, perOperation: 50 };

/**
 * Returns the reason to end a run with quorum churn that has exceeded its step budget, or null.
 *
 * Such runs have a fast network, so nodes that bounce a message back and forth forever would take minutes of CPU time
 * to reach a deadline, while staying below the limit for a message storm. A high step count violates no claim, so the
 * history is checked as recorded and no finding is added. Seeds with a slower network do reach the deadline.
 */
export function checkStepBudget(
  { shifts, nodes }: RunPlan,
  phase: Phase,
  { ok, fail, info }: Progress['counts'],
  cluster: Pick<Cluster, 'trace'>,
): string | null {
  // Replicas get their full time to converge. Stopping early could report a false divergence.
  if (shifts === undefined || phase === 'converge') return null;
  const budget = steps.base + nodes.length * (steps.perMove * shifts + steps.perOperation * (ok + fail + info));
  if ((cluster.trace()?.events ?? 0) <= budget) return null;
  return `The run was stopped after more than ${budget.toLocaleString('en')} steps, far more than its quorum changes and operations should need. If this many messages are expected, raise --quorum-churn`;
}
