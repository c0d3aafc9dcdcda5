/**
 * Limits the steps of a run with shifts. Its network is fast, so nodes that pass a message back and forth without end take
 * minutes of processor time to reach a deadline, long before they make a storm. Many steps break no promise, so what was
 * recorded is judged, and nothing else is held against the system. Seeds with a slower network reach the deadline.
 */
import type { Cluster } from '../../environments/environment.ts';
import type { RunPlan } from '../plan/plan.ts';
import type { Phase, Progress } from './progress.ts';

/** An ordinary run takes about 100 steps for each move and each three nodes, operations included. */
const steps = { base: 100_000, perMove: 1000, perOperation: 50 };

/** Says why the run must end, for people. Null while it is within its budget. */
export function overrun(
  { shifts, nodes }: RunPlan,
  phase: Phase,
  { ok, fail, info }: Progress['counts'],
  cluster: Pick<Cluster, 'trace'>,
): string | null {
  // Replicas are compared for as long as was promised, or they could be taken for diverged.
  if (shifts === undefined || phase === 'converge') return null;
  const budget = steps.base + nodes.length * (steps.perMove * shifts + steps.perOperation * (ok + fail + info));
  if ((cluster.trace()?.events ?? 0) <= budget) return null;
  return `The run was ended after more than ${budget.toLocaleString('en')} steps, far more than its moves and operations explain. If the nodes are right to exchange so many messages, raise --shifts`;
}
