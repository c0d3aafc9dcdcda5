/**
 * Downsamples the latency plot without changing its appearance: of several operations of the same kind in the same grid
 * cell, only one is drawn. Marked operations and operations near incidents are always drawn, as are failures unless
 * there are too many.
 */
import { type OperationColumns, outcomes } from '../operations/columns.ts';
import { firstFrom } from '../operations/first-from.ts';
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
const closeBy = 0.5;

/** Operation types beyond this number share grid cells with other types. */
const mostFunctions = 16;

/** Returns the indexes of the operations to draw, in invocation order. Tests may override the threshold `few`. */
export function distinctSpots(
  { operations, incidents }: Pick<PlottedRun, 'operations' | 'incidents'>,
  { from, to }: TimeSpan,
  { columns, rows, lowest, highest }: Grid,
  few: number = fewOperations,
): Uint32Array {
  const { invoked, latency, f, type } = operations;
  const [begin, end] = [firstFrom(invoked, from), firstFrom(invoked, to)];
  const found = new Uint32Array(end - begin);
  if (end - begin <= few) return found.map((_, place) => begin + place);
  const matters = importance(operations, incidents, begin, end, few);
  const taken = new Uint8Array(mostFunctions * outcomes.length * columns * rows);
  const height = Math.log(highest / lowest);
  let count = 0;
  for (let index = begin; index < end; index++) {
    const x = Math.floor((((invoked[index] as number) - from) / (to - from)) * columns);
    const y = Math.floor((Math.log((latency[index] as number) / lowest) / height) * rows);
    const kind = ((f.index[index] as number) % mostFunctions) * outcomes.length + (type[index] as number);
    const spot = (kind * rows + Math.max(0, Math.min(y, rows - 1))) * columns + x;
    if (taken[spot] === 1 && matters[index - begin] === 0) continue;
    taken[spot] = 1;
    found[count++] = index;
  }
  return found.subarray(0, count);
}

/**
 * Returns a flag for each operation in the index range. It is nonzero if the operation is marked, is near an incident,
 * or is one of at most `few` unsuccessful operations.
 */
function importance(
  { invoked, type, marked }: OperationColumns,
  incidents: PlottedRun['incidents'],
  begin: number,
  end: number,
  few: number,
): Uint8Array {
  const matters = marked.slice(begin, end);
  for (const { to } of incidents) {
    const [first, last] = [firstFrom(invoked, to - closeBy), firstFrom(invoked, to + closeBy)];
    if (last > begin) matters.fill(1, Math.max(0, first - begin), last - begin);
  }
  const outcomesInView = type.subarray(begin, end);
  const ok = outcomes.indexOf('ok');
  if (outcomesInView.filter((outcome) => outcome !== ok).length > few) return matters;
  return matters.map((flag, place) => (outcomesInView[place] === ok ? flag : 1));
}
