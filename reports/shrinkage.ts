/** Describes how much smaller shrinking made a run. */
import { pluralize } from '../src/core/format.ts';
import type { RunSize, Shrinkage } from '../src/report/shrinkage.ts';
import { formatDuration } from './wording.ts';

/** Formats the size of a run before and after shrinking. */
export function formatSizes({ before, after }: Shrinkage): readonly [before: string, after: string] {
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
  return [format(before), format(after)];
}

/** Returns the sizes before and after, and a remark if a smaller run may exist. */
export function shrinkageLines(shrinkage: Shrinkage): readonly string[] {
  const [before, after] = formatSizes(shrinkage);
  return [
    `from ${before}`,
    `to   ${after}`,
    ...(shrinkage.isComplete ? [] : ['shrinking is incomplete, so a smaller run may exist']),
  ];
}
