/**
 * Downsamples the latency plot without changing its appearance, by drawing only one operation of each kind per grid
 * cell. Marked operations and operations near incidents are always drawn. Unsuccessful operations are all drawn too,
 * unless there are too many.
 */
import { type OperationColumns, isAnomalous, outcomes } from '../operations/columns.ts';
import { lowerBound } from '../operations/lower-bound.ts';
import type { PlottedRun, TimeSpan } from './plotted-run.ts';

/** A grid whose cells are the size of a point in the plot. */
export interface Grid {
  readonly columns: number;
  readonly rows: number;
  /** The latencies at the bottom and top edges, in seconds. The scale is logarithmic. */
  readonly lowest: number;
  readonly highest: number;
}

/** Up to this many operations are drawn without downsampling. */
const fewOperations = 5000;

/** Operations within this many seconds of the end of an incident are always drawn. */
const incidentMargin = 0.5;

/** Operation types beyond this number share grid cells with other types. */
const maxFunctions = 16;

/** Returns the indexes of the operations to draw, in invocation order. Tests may override the threshold `few`. */
export function downsample(
  { operations, incidents }: Pick<PlottedRun, 'operations' | 'incidents'>,
  { from, to }: TimeSpan,
  { columns, rows, lowest, highest }: Grid,
  few: number = fewOperations,
): Uint32Array {
  const { invoked, latency, f, type } = operations;
  const start = lowerBound(invoked, from);
  const end = lowerBound(invoked, to);
  const found = new Uint32Array(end - start);
  if (end - start <= few) return found.map((_, offset) => start + offset);
  const required = mustDraw(operations, incidents, start, end, few);
  const taken = new Uint8Array(maxFunctions * outcomes.length * columns * rows);
  const height = Math.log(highest / lowest);
  let count = 0;
  for (let index = start; index < end; index++) {
    const x = Math.floor((((invoked[index] as number) - from) / (to - from)) * columns);
    const y = Math.floor((Math.log((latency[index] as number) / lowest) / height) * rows);
    const kind = ((f.index[index] as number) % maxFunctions) * outcomes.length + (type[index] as number);
    const spot = (kind * rows + Math.max(0, Math.min(y, rows - 1))) * columns + x;
    if (taken[spot] === 1 && required[index - start] === 0) continue;
    taken[spot] = 1;
    found[count++] = index;
  }
  return found.subarray(0, count);
}

/**
 * Returns a flag for each operation from `start` to `end`, which is nonzero if the operation must be drawn. Marked
 * operations and those near an incident must be drawn. So must the unsuccessful operations, if there are at most `few`.
 */
function mustDraw(
  { invoked, type, marked }: OperationColumns,
  incidents: PlottedRun['incidents'],
  start: number,
  end: number,
  few: number,
): Uint8Array {
  const required = marked.subarray(start, end).map((one) => Number(isAnomalous(one)));
  for (const { to } of incidents) {
    const first = lowerBound(invoked, to - incidentMargin);
    const last = lowerBound(invoked, to + incidentMargin);
    if (last > start) required.fill(1, Math.max(0, first - start), last - start);
  }
  const outcomesInView = type.subarray(start, end);
  const ok = outcomes.indexOf('ok');
  if (outcomesInView.filter((outcome) => outcome !== ok).length > few) return required;
  return required.map((flag, offset) => (outcomesInView[offset] === ok ? flag : 1));
}
