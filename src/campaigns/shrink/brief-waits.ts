/**
 * Shortens the wait for recovery while shrinking a stall, a failure in which the store stops serving. A livelock uses
 * CPU time for as long as it lasts, so few trials with the full wait would fit in the budget. With a short wait, a
 * store that is merely slow also looks stalled, so the result must be confirmed with the full wait.
 */
import { type Duration, instant, nanoseconds } from '../../core/time.ts';
import { type RunPlan, paceIn } from '../../run/plan/plan.ts';

/**
 * A shrinking trial waits this many failover times for the store to recover. The wait needs a margin, because the check in
 * tour.ts isolates the leader and allows only half of the wait for the failover.
 */
const briefPaces = 5;

/**
 * Returns the plan with a short wait for recovery, or null if its wait is already short. `settledAt` is the time at
 * which that wait starts. A scripted plan needs it to move the calls that follow the wait, and gets null without it.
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
