/** The schedule of the faults of a run. */
import type { NodeId } from '../../core/ids.ts';
import { seeded } from '../../core/random.ts';
import { nanoseconds } from '../../core/time.ts';
import { Schedule, type Strikes } from '../../nemesis/schedule.ts';
import { assumptionsOf } from '../judge/assumptions.ts';
import { type Test, claimsOf } from '../plan/plan.ts';

export const scheduleOf = (test: Test, nodes: readonly NodeId[]): Schedule =>
  new Schedule({
    selections: test.selections,
    nodes,
    interval: test.plan.nemesisInterval,
    random: seeded(test.plan.seed).fork('nemesis'),
    assumes: assumptionsOf(claimsOf(test)),
    strikes: strikesOf(test),
    script: test.plan.schedule?.faults,
  });

/** In multiples of the pace: at the end of the main phase, operations must be able to succeed without a fault. */
const quiet = 4;

function strikesOf({ plan, workload }: Test): Strikes | undefined {
  const { strikes: pace, shifts: moves, timeLimit, workloadOptions } = plan;
  if (pace === undefined) return undefined;
  // Shifts have their quiet time at the beginning.
  if (moves !== undefined)
    return { pace, within: timeLimit, shifts: { moves, functions: workload.functions(workloadOptions) } };
  return { pace, within: nanoseconds(Math.max(timeLimit / 2, timeLimit - quiet * pace)) };
}
