/** Describes how much smaller shrinking made a run. */
import { pluralize } from '../src/core/format.ts';
import type { RunSize, Shrinkage } from '../src/report/shrinkage.ts';
import { formatDuration } from './wording.ts';

/** Returns the sizes before and after, and a remark if a smaller run may exist. */
export function shrinkageLines({ before, after, isComplete }: Shrinkage): readonly string[] {
  const hasDisturbances = before.disturbances + after.disturbances > 0;
  const format = ({ faults, disturbances, operations, clients, nodes, seconds }: RunSize): string =>
    [
      pluralize(faults, 'fault'),
      ...(hasDisturbances ? [pluralize(disturbances, 'network or clock event')] : []),
      pluralize(operations, 'operation'),
      pluralize(clients, 'client'),
      pluralize(nodes, 'node'),
      formatDuration(Math.round(seconds * 1e9)),
    ].join(', ');
  return [
    `from ${format(before)}`,
    `to   ${format(after)}`,
    ...(isComplete ? [] : ['shrinking stopped early, so a smaller run may exist']),
  ];
}
