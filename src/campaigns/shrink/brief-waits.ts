/**
 * Lets the trials that shrink a store's stall wait only briefly. A livelock costs CPU time for as long as it lasts, so few
 * trials with the whole recovery time would fit in the budget. A brief wait also catches a store that is merely slow, so the
 * result must be confirmed with the whole time.
 */
import { type Duration, instant, nanoseconds } from '../../core/time.ts';
import { type RunPlan, paceIn } from '../../run/plan/plan.ts';

/**
 * A shrinking trial waits this many failover times for the store to recover. The wait needs a margin, because the check in
 * tour.ts isolates the leader and allows only half of the wait for the failover.
 */
const briefPaces = 5;

/**
 * Returns null if the plan waits briefly anyway. A script needs `settledAt`, the time at which its recovery time starts,
 * because its later calls are timed for the whole wait.
 */
export function withBriefWait(plan: RunPlan, settledAt?: number): RunPlan | null {
  const brief = nanoseconds(briefPaces * (paceIn(plan) ?? plan.nemesisInterval));
  if (brief >= (plan.stallTime ?? 0) || (plan.pattern.kind === 'script' && settledAt === undefined)) return null;
  return { ...withStallTime(plan, brief, settledAt), fullStallTime: plan.stallTime };
}

export const withFullWait = ({ fullStallTime, ...plan }: RunPlan, settledAt?: number): RunPlan =>
  fullStallTime === undefined ? plan : withStallTime(plan, fullStallTime, settledAt);

/**
 * Clients pause during the second half of the recovery time, and their next calls show the stall. In a script, those calls
 * move with the end of the recovery time, and any earlier call that would fall into the new pause is dropped.
 */
function withStallTime(plan: RunPlan, stallTime: Duration, settledAt = Infinity): RunPlan {
  const { pattern, stallTime: before = 0 } = plan;
  if (pattern.kind !== 'script') return { ...plan, stallTime };
  const actions = pattern.script.actions.flatMap((action) => {
    const waited = action.at - settledAt;
    if (waited >= 0.75 * before) return { ...action, at: instant(action.at + stallTime - before) };
    return waited < stallTime / 2 ? action : [];
  });
  return { ...plan, stallTime, pattern: { ...pattern, script: { ...pattern.script, actions } } };
}
