/** What the line below the plots says. */
import { formatCount, pluralize } from '../../../../src/core/format.ts';
import { firstFrom } from '../../../operations/first-from.ts';
import type { PlottedRun, TimeSpan } from '../../../plots/plotted-run.ts';
import { moment } from '../../../wording.ts';
import { leadersAt } from '../operations/leaders-at.ts';

/** What was going on at a time: `18.9340 s · partition n1 | n2 n3 · n3 leader of term 4`. */
export function momentText({ faults, leaders }: PlottedRun, time: number): string {
  const active = faults.filter(({ from, to }) => from <= time && time < (to ?? Infinity)).map(({ name }) => name);
  const leading = leadersAt(leaders, time).map(
    ({ node, role, term }) => `${node} ${role}${term === null ? '' : ` of term ${term}`}`,
  );
  return [moment(time * 1e9), ...active, ...leading].join(' · ');
}

/** How many operations the latency plot stands for. `marks`: those that it draws. */
export function noteOn({ operations: { invoked }, total }: PlottedRun, { from, to }: TimeSpan, marks: number): string {
  const shown = firstFrom(invoked, to) - firstFrom(invoked, from);
  const all =
    marks === shown
      ? `${pluralize(marks, 'operation')} in view.`
      : `${formatCount(shown)} operations in view as ${formatCount(marks)} marks: away from incidents, one stands for all of the same kind on the same spot. Zoom in to see each.`;
  return invoked.length === total
    ? all
    : `${all} The page holds ${formatCount(invoked.length)} of ${formatCount(total)}; quantiles and rates are those of all.`;
}
