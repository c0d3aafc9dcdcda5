/** Assigns processes to lanes, and finds the operations of a lane that are in view. */
import { type OperationColumns, isAnomalous, outcomes } from '../../../operations/columns.ts';
import { lowerBound } from '../../../operations/lower-bound.ts';
import type { TimeSpan } from '../../../plots/plotted-run.ts';

/** Up to this many processes get a lane each. */
const maxOwnLanes = 24;

export interface Lanes {
  readonly count: number;
  readonly ofProcess: ReadonlyMap<number, number>;
}

/**
 * Returns the lane of each process. If there are many processes, a new process reuses the lane of a finished process,
 * preferably one of the same client. After an indeterminate operation, a client continues as process + concurrency.
 */
export function assignLanes({ process, invoked, latency }: OperationColumns, concurrency: number): Lanes {
  const lifetimes = new Map<number, { readonly from: number; to: number }>();
  process.forEach((number, index) => {
    const from = invoked[index] as number;
    const to = latency[index] === Infinity ? from : from + (latency[index] as number);
    const known = lifetimes.get(number);
    if (known === undefined) lifetimes.set(number, { from, to });
    else known.to = to;
  });
  const sorted = [...lifetimes.keys()].toSorted((one, other) => one - other);
  if (sorted.length <= maxOwnLanes)
    return { count: sorted.length, ofProcess: new Map(sorted.map((number, lane) => [number, lane])) };
  const ofProcess = new Map<number, number>();
  const lanes: { readonly first: number; end: number }[] = [];
  for (const [number, { from, to }] of lifetimes) {
    const free = lanes.findIndex(({ end }) => end < from);
    const lane = ofProcess.get(number - concurrency) ?? (free === -1 ? lanes.length : free);
    const isFree = (lanes[lane]?.end ?? from) <= from + (lifetimes.has(number - concurrency) ? rounding : 0);
    const chosen = isFree ? lane : lanes.length;
    (lanes[chosen] ??= { first: number, end: to }).end = to;
    ofProcess.set(number, chosen);
  }
  const byFirst = lanes.toSorted((one, other) => one.first - other.first);
  const ranks = new Map(byFirst.map((lane, rank) => [lane, rank]));
  for (const [number, lane] of ofProcess) ofProcess.set(number, ranks.get(lanes[lane]!) as number);
  return { count: lanes.length, ofProcess };
}

/** The maximum rounding error of the operation times embedded in the page, in seconds. */
const rounding = 2e-5;

/** Operations of one lane, in invocation order. They do not overlap. */
export interface Track {
  readonly operations: readonly number[];
  readonly starts: readonly number[];
}

/** The layers of a lane, from bottom to top. Rare operations have their own layers, so that sampling never hides them. */
export type Layers = readonly [all: Track, unsuccessful: Track, marked: Track];

interface GrowingTrack {
  readonly operations: number[];
  readonly starts: number[];
}

const emptyTrack = (): GrowingTrack => ({ operations: [], starts: [] });

export function fillLanes(columns: OperationColumns, lanes: Lanes, matching: Uint32Array): readonly Layers[] {
  const { process, invoked, type, marked } = columns;
  const all = Array.from({ length: lanes.count }, () => [emptyTrack(), emptyTrack(), emptyTrack()] as const);
  const ok = outcomes.indexOf('ok');
  const add = ({ operations, starts }: GrowingTrack, index: number): void => {
    operations.push(index);
    starts.push(invoked[index] as number);
  };
  for (const index of matching) {
    const layers = all[lanes.ofProcess.get(process[index] as number) as number]!;
    add(layers[0], index);
    if (type[index] !== ok) add(layers[1], index);
    if (isAnomalous(marked[index] as number)) add(layers[2], index);
  }
  return all;
}

/**
 * Calls `visit` for a sample of the track's operations that may be in view, with the start time of the following
 * operation. Time is divided into cells of width `resolution`. The sample has the first operation of each cell, and
 * also the last one if it lasts longer than `resolution`. The cost therefore depends on the width of the view, not on
 * the number of operations.
 */
export function sampleTrack(
  { operations, starts }: Track,
  latency: Float64Array,
  { from, to }: TimeSpan,
  resolution: number,
  visit: (operation: number, next: number) => void,
): void {
  for (let at = Math.max(0, lowerBound(starts, from) - 1); (starts[at] ?? Infinity) <= to;) {
    visit(operations[at] as number, starts[at + 1] ?? Infinity);
    // Cells are aligned to the history and not to the view, so that the sample does not change while panning.
    const next = Math.max(
      at + 1,
      lowerBound(starts, (Math.floor((starts[at] as number) / resolution) + 1) * resolution),
    );
    const isLastLong = next - 1 > at && (latency[operations[next - 1] as number] as number) > resolution;
    at = isLastLong ? next - 1 : next;
  }
}

/** Returns the operation nearest to `time`, or null if none is within `tolerance`. Upper layers take precedence. */
export function findOperation(layers: Layers, latency: Float64Array, time: number, tolerance: number): number | null {
  const nearest = layers.toReversed().map(({ operations, starts }) => {
    const after = lowerBound(starts, time);
    const end = (starts[after - 1] ?? -Infinity) + (latency[operations[after - 1] ?? -1] ?? 0);
    const toPrevious = Math.max(0, time - end);
    const toNext = (starts[after] ?? Infinity) - time;
    const distance = Math.min(toPrevious, toNext);
    return { operation: operations[toPrevious <= toNext ? after - 1 : after] ?? null, distance };
  });
  const best = Math.min(...nearest.map(({ distance }) => distance));
  return nearest.find(({ distance }) => distance <= Math.min(best + tolerance / 2, tolerance))?.operation ?? null;
}
