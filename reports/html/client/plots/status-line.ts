/** The text of the status line below the plots. */
import { formatTime } from '../../../../src/core/time-format.ts';
import { formatCount, pluralize } from '../../../../src/core/format.ts';
import { lowerBound } from '../../../operations/lower-bound.ts';
import type { RunOperations } from '../../../operations/run-operations.ts';
import type { PlottedRun, TimeSpan } from '../../../plots/plotted-run.ts';
import { leadersAt } from '../operations/details.ts';

/** Describes the cluster at a time: `18.93 s · partition n1 | n2 n3 · n3 leader in term 4`. */
export function describeTime({ faults, leaders, isUntimed }: Omit<RunOperations, 'operations'>, time: number): string {
  const active = faults.filter(({ from, to }) => from <= time && time < (to ?? Infinity)).map(({ name }) => name);
  const leading = leadersAt(leaders, time).map(
    ({ node, role, term, termName = 'term' }) => `${node} ${role}${term === null ? '' : ` in ${termName} ${term}`}`,
  );
  return [isUntimed === true ? `position ${Math.round(time)}` : formatTime(time * 1e9), ...active, ...leading].join(
    ' · ',
  );
}

/** Describes how many operations are in view. `marks` is the number of points that the latency plot draws. */
export function describeView(
  { operations: { invoked }, total }: PlottedRun,
  { from, to }: TimeSpan,
  marks: number,
): string {
  const shown = lowerBound(invoked, to) - lowerBound(invoked, from);
  const all =
    marks === shown
      ? `${pluralize(marks, 'operation')} in view.`
      : `${formatCount(shown)} operations in view, drawn as ${pluralize(marks, 'point')}. Overlapping points are merged, except near incidents. Zoom in to see them all.`;
  return invoked.length === total
    ? all
    : `${all} This page includes ${formatCount(invoked.length)} of ${formatCount(total)} operations; quantiles and rates cover all of them.`;
}
