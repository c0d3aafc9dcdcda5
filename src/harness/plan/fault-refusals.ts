import { UsageError } from '../../core/errors.ts';
import { affectedNodes } from '../../environments/faults.ts';
import type { Test } from './plan.ts';

/** Throws a UsageError if fault bursts or quorum churn conflict with the rest of the plan. */
export function validateFaultBursts({ plan, selections }: Test): void {
  if (plan.strikes === undefined && plan.shifts !== undefined)
    throw new UsageError(
      '--quorum-churn requires --fault-bursts with the longest timeout of the system in seconds. Add --fault-bursts 1, for example.',
    );
  if (plan.strikes === undefined) return;
  if (plan.environment !== 'sim')
    throw new UsageError('--fault-bursts works only in simulation. Add --env sim, or remove --fault-bursts.');
  const capable = selections.filter(({ nemesis }) => nemesis.strike !== undefined).map(({ nemesis }) => nemesis.name);
  if (capable.length === 0)
    throw new UsageError(
      'No selected nemesis supports --fault-bursts. Select partition, pause, kill or packets, for example.',
    );
  if (plan.shifts !== undefined && plan.nodes.length < 3)
    throw new UsageError('--quorum-churn needs at least 3 nodes, so that the majority can change. Raise --node-count.');
  if (plan.shifts !== undefined && !selections.some(({ nemesis }) => nemesis.shifts?.sideline !== undefined))
    throw new UsageError(
      '--quorum-churn needs a nemesis that can remove nodes from the quorum. Add partition, pause, kill or packets.',
    );
  const variant = plan.nemeses.find((name) => capable.some((one) => name.startsWith(`${one}:`)));
  if (variant !== undefined)
    throw new UsageError(
      `Fault bursts choose their own targets. Use ${variant.replace(/:.*/, '')} instead of ${variant}.`,
    );
}

/** Throws a UsageError if the schedule conflicts with the rest of the plan. */
export function validateSchedule({ plan, selections }: Test): void {
  if (plan.schedule === undefined) return;
  const { file, faults } = plan.schedule;
  if (plan.strikes !== undefined)
    throw new UsageError(
      '--schedule cannot be combined with --fault-bursts, because it lists every fault. Remove --fault-bursts.',
    );
  const names = selections.map(({ nemesis }) => nemesis.name);
  const unselected = faults.find(({ nemesis }) => !names.includes(nemesis));
  if (unselected !== undefined)
    throw new UsageError(
      `${file} contains faults of the nemesis ${unselected.nemesis}. Add it to --nemesis, or remove --nemesis.`,
    );
  const missing = faults.flatMap(({ fault }) => affectedNodes(fault)).find((node) => !plan.nodes.includes(node));
  if (missing !== undefined)
    throw new UsageError(
      `${file} targets node ${missing}, but the node count is ${plan.nodes.length}. Set --node-count.`,
    );
}
