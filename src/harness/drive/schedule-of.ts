import type { NodeId } from '../../core/ids.ts';
import { seeded } from '../../core/random.ts';
import { nanoseconds } from '../../core/time.ts';
import { Schedule, type ShortFaultOptions } from '../../nemesis/schedule.ts';
import { assumptionsOf } from '../judge/assumptions.ts';
import type { ChurnOptions } from '../../nemesis/churn/scheduler.ts';
import { type Test, claimsOf } from '../plan/plan.ts';
import { primaryTargets } from '../plan/primary-targets.ts';
import { injectedFaults } from '../plan/scheduled-faults.ts';

/** Creates the fault schedule of a test. */
export const createSchedule = (test: Test, nodes: readonly NodeId[]): Schedule =>
  new Schedule({
    selections: test.selections,
    nodes,
    interval: test.plan.nemesisInterval,
    random: seeded(test.plan.seed).fork('nemesis'),
    assumes: assumptionsOf(claimsOf(test)),
    stopsRemoved: test.system.kind === 'service',
    awaitsLeader: primaryTargets(test),
    shortFaults: strikesOf(test),
    script: test.plan.schedule && ((start) => injectedFaults(test.plan, start)),
  });

/** The fault-free time at the end of the main phase, in which operations can succeed. In multiples of the pace. */
const quiet = 4;

function strikesOf({ plan, system, workload }: Test): ShortFaultOptions | undefined {
  const { strikes: pace, shifts: moves, timeLimit, workloadOptions } = plan;
  if (pace === undefined) return undefined;
  // Quorum churn has its fault-free time at the start instead.
  const shifts = { functions: workload.functions(workloadOptions), membership: membershipOf(system, plan.nodes) };
  if (moves !== undefined) return { pace, within: timeLimit, churn: { transitions: moves, ...shifts } };
  return { pace, within: nanoseconds(Math.max(timeLimit / 2, timeLimit - quiet * pace)) };
}

function membershipOf(system: Test['system'], nodes: readonly NodeId[]): ChurnOptions['membership'] {
  const membership = system.kind === 'protocol' ? system.membership : undefined;
  return (
    membership && {
      members: (inspection) => membership.members(inspection),
      fewest: membership.fewest ?? Math.ceil(nodes.length / 2),
    }
  );
}
