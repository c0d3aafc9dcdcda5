/** Arranges the incidents, faults and leaders of a run in rows above the plots. */
import { lowerBound } from '../operations/first-from.ts';
import type { PlottedRun } from './plotted-run.ts';

export interface Annotation {
  readonly kind: 'incident' | 'fault' | 'leader';
  readonly from: number;
  readonly to: number;
  /** The candidate labels, longest first. */
  readonly names: readonly string[];
  /** The kind of fault, or '' for other annotations. */
  readonly fault: string;
}

export interface Row {
  /** The label to the left of the row. */
  readonly title: string;
  readonly items: readonly Annotation[];
}

/** The maximum number of rows for overlapping items. */
const maxRows = { fault: 3, leader: 2 } as const;

export function annotationRows({ incidents, faults, leaders, end }: PlottedRun): readonly Row[] {
  const ofIncidents = incidents.map(({ from, to, name }): Annotation => ({
    kind: 'incident',
    from,
    to,
    names: [name],
    fault: '',
  }));
  const ofFaults = faults.map(({ from, to, kind, name }): Annotation => {
    const [first = ''] = name.split(' ');
    return { kind: 'fault', from, to: to ?? end, names: [name, first], fault: kind };
  });
  const ofLeaders = leaders.map(({ from, to, node }): Annotation => ({
    kind: 'leader',
    from,
    to: to ?? end,
    names: [node],
    fault: '',
  }));
  return [
    ...(ofIncidents.length === 0 ? [] : [{ title: 'incidents', items: ofIncidents }]),
    ...stackInRows(ofFaults, maxRows.fault).map((items, index) => ({ title: index === 0 ? 'faults' : '', items })),
    ...stackInRows(ofLeaders, maxRows.leader).map((items, index) => ({
      title: index === 0 ? (leaders[0]?.role ?? '') : '',
      items,
    })),
  ];
}

/**
 * Puts each item into the first free row, or into the last row if none is free. `items` must be sorted by start time.
 */
function stackInRows(items: readonly Annotation[], limit: number): readonly (readonly Annotation[])[] {
  const rows: Annotation[][] = [];
  for (const item of items) {
    const free = rows.find((row) => (row.at(-1)?.to ?? 0) <= item.from);
    if (free !== undefined) free.push(item);
    else if (rows.length < limit) rows.push([item]);
    else rows.at(-1)?.push(item);
  }
  return rows;
}

/** Returns the maximum number of concurrent faults. `faults` must be sorted by start time. */
export function maxConcurrent(faults: PlottedRun['faults']): number {
  const ends = Float64Array.from(faults, ({ to }) => to ?? Infinity).toSorted();
  return Math.max(0, ...faults.map(({ from }, index) => index + 1 - lowerBound(ends, from)));
}
