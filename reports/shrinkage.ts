/** Describes how much smaller shrinking made a run. */
import { pluralize } from '../src/core/format.ts';
import type { RunSize, Shrinkage } from '../src/report/shrinkage.ts';

const formatCalls = ({ operations, unit }: RunSize): string => pluralize(operations, unit ?? 'operation');

/** Formats a size without `seconds`. That is the length of the script, which differs from the run's duration. */
export const formatRunSize = (size: RunSize, hasDisturbances: boolean = size.disturbances > 0): string =>
  [
    pluralize(size.faults, 'fault'),
    ...(hasDisturbances ? [pluralize(size.disturbances, 'network or clock event')] : []),
    formatCalls(size),
    pluralize(size.clients, 'client'),
    pluralize(size.nodes, 'node'),
  ].join(', ');

type Sizes = Pick<Shrinkage, 'before' | 'after' | 'anomaly' | 'isComplete'>;

/**
 * Returns a sentence with a leading space if shrinking changed the name of the anomaly. A verdict names the anomaly of
 * the original run, but links to the report of the shrunk run.
 */
export const describeAnomalyChange = ({ anomaly }: Sizes): string =>
  anomaly === undefined ? '' : ` Anomaly: ${anomaly.after} (${anomaly.before} in the original run).`;

/** Formats the size of a run before and after shrinking. */
export function formatSizes({ before, after }: Sizes): readonly [before: string, after: string] {
  const hasDisturbances = before.disturbances + after.disturbances > 0;
  return [formatRunSize(before, hasDisturbances), formatRunSize(after, hasDisturbances)];
}

/** Returns the sizes before and after, and a remark if a smaller run may exist. */
export function shrinkageLines(shrinkage: Sizes): readonly string[] {
  const [before, after] = formatSizes(shrinkage);
  return [
    `from ${before}`,
    `to   ${after}`,
    ...(shrinkage.anomaly === undefined ? [] : [describeAnomalyChange(shrinkage).trim()]),
    ...(shrinkage.isComplete ? [] : ['shrinking is incomplete, so a smaller run may exist']),
  ];
}

/** Whether shrinking ran out of budget with most of the faults or most of the operations left. */
function isBarelyShrunk({ before, after, isComplete }: Sizes): boolean {
  const isLarge = (part: 'faults' | 'operations', few: number): boolean =>
    after[part] > Math.max(few, before[part] * 0.75);
  return !isComplete && (isLarge('faults', 8) || isLarge('operations', 25));
}

/** Returns the label and the text of the console's line about shrinking. */
export function shrinkageRow(sizes: Sizes): readonly [label: string, text: string] {
  const [before, after] = [sizes.before, sizes.after].map(
    (size) => `${pluralize(size.faults, 'fault')} and ${formatCalls(size)}`,
  );
  const change = sizes.anomaly === undefined ? '' : `.${describeAnomalyChange(sizes)}`;
  if (isBarelyShrunk(sizes))
    return after === before
      ? ['not shrunk', `${after} remain${change}`]
      : ['shrunk', `partly, from ${before} to ${after}; a much smaller run may exist${change}`];
  return ['shrunk', `from ${before} to ${after}${sizes.isComplete ? '' : '; a smaller run may exist'}${change}`];
}

/** Returns the words that precede the size of the result in a sentence. */
export const shrunkTo = (sizes: Sizes): string => (isBarelyShrunk(sizes) ? 'Not shrunk: still' : 'Shrunk to');
