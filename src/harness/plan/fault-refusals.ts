/** Throws a UsageError for strikes, shifts or a schedule that do not fit the rest of a plan. */
import { UsageError } from '../../core/errors.ts';
import { affectedNodes } from '../../environments/faults.ts';
import type { Test } from './plan.ts';

export function refuseStrikes({ plan, selections }: Test): void {
  if (plan.strikes === undefined && plan.shifts !== undefined)
    throw new UsageError('--shifts needs the longest timeout of the system in seconds. Add --strikes 1, for example.');
  if (plan.strikes === undefined) return;
  if (plan.environment !== 'sim')
    throw new UsageError('--strikes works only in simulation. Add --env sim, or leave --strikes out.');
  const able = selections.filter(({ nemesis }) => nemesis.strike !== undefined).map(({ nemesis }) => nemesis.name);
  if (able.length === 0)
    throw new UsageError(
      'No selected nemesis supports --strikes. Select partition, pause, kill or packets, for example.',
    );
  if (plan.shifts !== undefined && plan.nodes.length < 3)
    throw new UsageError('--shifts needs at least 3 nodes, so that a majority can change. Raise --node-count.');
  if (plan.shifts !== undefined && !selections.some(({ nemesis }) => nemesis.shifts?.sideline !== undefined))
    throw new UsageError('--shifts needs a nemesis that keeps nodes away. Add partition, pause, kill or packets.');
  const variant = plan.nemeses.find((name) => able.some((one) => name.startsWith(`${one}:`)));
  if (variant !== undefined)
    throw new UsageError(
      `Strikes choose their own targets. Write ${variant.replace(/:.*/, '')} instead of ${variant}.`,
    );
}

export function refuseSchedule({ plan, selections }: Test): void {
  if (plan.schedule === undefined) return;
  const { file, faults } = plan.schedule;
  if (plan.strikes !== undefined)
    throw new UsageError('--schedule says exactly which faults there are. Leave --strikes out.');
  const names = selections.map(({ nemesis }) => nemesis.name);
  const strange = faults.find(({ nemesis }) => !names.includes(nemesis));
  if (strange !== undefined)
    throw new UsageError(`${file} has faults of ${strange.nemesis}. Leave --nemesis out, or name it there, too.`);
  const missing = faults.flatMap(({ fault }) => affectedNodes(fault)).find((node) => !plan.nodes.includes(node));
  if (missing !== undefined)
    throw new UsageError(`${file} breaks the node ${missing}, and there are ${plan.nodes.length}. Set --node-count.`);
}
