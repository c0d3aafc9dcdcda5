/** The table of what happened during and after each fault, as the console and the page show it. */
import { formatCount } from '../src/core/format.ts';
import { formatElapsed } from '../src/core/time-format.ts';
import type { FaultImpact, FaultReport, RunReport } from '../src/report/run-report.ts';
import { formatGroupCounts, formatGroups } from './groups.ts';
import { withObservedEnds } from './incidents.ts';

/** Returns the faults, each with the end time that the timeline shows. */
export const listFaultRows = ({ faults, disruptions }: RunReport): readonly FaultReport[] =>
  withObservedEnds(faults, { disruptions });

export interface ImpactColumn {
  readonly title: string;
  /** Returns the text of this column's cell for one fault, or null if the run did not measure the value. */
  readonly cell: (impact: FaultImpact) => string | null;
  /** Whether the cell shows that the store misbehaved, for example by losing writes. */
  readonly isBad?: (impact: FaultImpact) => boolean;
}

const counted = (title: string, name: 'lostWrites' | 'staleReads'): ImpactColumn => ({
  title,
  cell: ({ [name]: count, lostByGroup }) => {
    if (count === null || count === 0) return count === null ? null : 'none seen';
    return formatCount(count) + (name === 'lostWrites' ? formatGroupCounts(lostByGroup) : '');
  },
  isBad: (impact) => (impact[name] ?? 0) > 0,
});

const columns: readonly ImpactColumn[] = [
  {
    title: 'Counted until',
    cell: ({ until }) => (until === undefined ? null : until === null ? 'the end' : formatElapsed(until)),
  },
  { title: 'Counted in', cell: ({ groups }) => (groups === undefined ? null : formatGroups(groups)) },
  { title: 'New leader', cell: ({ newLeaders }) => newLeaders && (newLeaders.slice(0, 3).join(', ') || 'no') },
  {
    title: 'Write outage',
    cell: ({ writeGap: gap }) => gap && `${gap.hasEnded ? '' : '≥ '}${formatElapsed(gap.length)}`,
  },
  counted('Lost writes', 'lostWrites'),
  counted('Stale reads', 'staleReads'),
];

/** Returns the columns that the run has measured for some fault. */
export const impactColumns = (faults: readonly FaultReport[]): readonly ImpactColumn[] =>
  columns.filter(({ cell }) => faults.some(({ impact }) => impact !== undefined && cell(impact) !== null));

export const impactCell = ({ cell }: ImpactColumn, { impact }: FaultReport): string => (impact && cell(impact)) ?? '–';
