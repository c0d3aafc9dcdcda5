/**
 * Lets the trials that shrink a store's stall wait only briefly. A livelock costs CPU time for as long as it lasts, so few
 * trials with the whole recovery time would fit in the budget. A brief wait also catches a store that is merely slow, so the
 * result must be confirmed with the whole time.
 */
import { instant, nanoseconds } from '../../core/time.ts';
import { type RunPlan, paceIn } from '../../run/plan/plan.ts';

/** The recovery time of a trial, in failover times. The rounds of a tour must succeed within half of it. */
const briefPaces = 5;

/** Returns null if the plan waits briefly anyway, or has a script, whose calls are timed for the whole wait. */
export function withBriefWait(plan: RunPlan): RunPlan | null {
  const recoveryTime = nanoseconds(briefPaces * (paceIn(plan) ?? plan.nemesisInterval));
  if (plan.pattern.kind === 'script' || recoveryTime >= (plan.recoveryTime ?? 0)) return null;
  return { ...plan, recoveryTime, fullRecoveryTime: plan.recoveryTime };
}

/**
 * Restores the recovery time of a scripted plan, and postpones the calls that have shown the stall until after it. Those
 * calls follow a pause of the clients, which starts half a recovery time after `settledAt`.
 */
export function withFullWait({ fullRecoveryTime, ...plan }: RunPlan, settledAt: number = Infinity): RunPlan {
  const { pattern, recoveryTime = 0 } = plan;
  if (fullRecoveryTime === undefined || pattern.kind !== 'script') return plan;
  const actions = pattern.script.actions.map((action) =>
    action.at < settledAt + 0.75 * recoveryTime
      ? action
      : { ...action, at: instant(action.at + fullRecoveryTime - recoveryTime) },
  );
  return { ...plan, recoveryTime: fullRecoveryTime, pattern: { ...pattern, script: { ...pattern.script, actions } } };
}
