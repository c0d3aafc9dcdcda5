/** Arranges the incidents, faults and leaders of a run in rows above the plots. */
import { firstFrom } from '../operations/first-from.ts';
import type { PlottedRun } from './plotted-run.ts';

export interface Surrounding {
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
  readonly items: readonly Surrounding[];
}

/** The maximum number of rows for overlapping items. */
const mostRows = { fault: 3, leader: 2 } as const;

export function rowsOf({ incidents, faults, leaders, end }: PlottedRun): readonly Row[] {
  const ofIncidents = incidents.map(({ from, to, name }): Surrounding => ({
    kind: 'incident',
    from,
    to,
    names: [name],
    fault: '',
  }));
  const ofFaults = faults.map(({ from, to, kind, name }): Surrounding => {
    const [first = ''] = name.split(' ');
    return { kind: 'fault', from, to: to ?? end, names: [name, first], fault: kind };
  });
  const ofLeaders = leaders.map(({ from, to, node }): Surrounding => ({
    kind: 'leader',
    from,
    to: to ?? end,
    names: [node],
    fault: '',
  }));
  return [
    ...(ofIncidents.length === 0 ? [] : [{ title: 'incidents', items: ofIncidents }]),
    ...inRows(ofFaults, mostRows.fault).map((items, index) => ({ title: index === 0 ? 'faults' : '', items })),
    ...inRows(ofLeaders, mostRows.leader).map((items, index) => ({
      title: index === 0 ? (leaders[0]?.role ?? '') : '',
      items,
    })),
  ];
}

/**
 * Puts each item into the first free row, or into the last row if none is free. `items` must be sorted by start time.
 */
function inRows(items: readonly Surrounding[], most: number): readonly (readonly Surrounding[])[] {
  const rows: Surrounding[][] = [];
  for (const item of items) {
    const free = rows.find((row) => (row.at(-1)?.to ?? 0) <= item.from);
    if (free !== undefined) free.push(item);
    else if (rows.length < most) rows.push([item]);
    else rows.at(-1)?.push(item);
  }
  return rows;
}

/** Returns the maximum number of concurrent faults. `faults` must be sorted by start time. */
export function mostAtOnce(faults: PlottedRun['faults']): number {
  const ends = Float64Array.from(faults, ({ to }) => to ?? Infinity).toSorted();
  return Math.max(0, ...faults.map(({ from }, index) => index + 1 - firstFrom(ends, from)));
}
