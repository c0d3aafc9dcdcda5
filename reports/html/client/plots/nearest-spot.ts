import type { Spot } from '../../../plots/latency-plot.ts';
import type { PageChart } from './charts.ts';

/** The maximum distance from the pointer to a point, in pixels. */
const reach = 12;

export interface NearestSpot {
  readonly x: number;
  readonly y: number;
  /** The index of the operation. */
  readonly operation: number;
}

/** Returns the point of the latency plot that is nearest to (x, y), or null if none is within `maxDistance`. */
export function nearestSpot({ data, scales }: PageChart, x: number, y: number): NearestSpot | null {
  let nearest: NearestSpot | null = null;
  let least = reach;
  for (const { data: spots } of data.datasets) {
    for (const spot of spots as unknown as readonly Spot[]) {
      const left = scales['x']?.getPixelForValue(spot.x) ?? NaN;
      if (Math.abs(left - x) > least) continue;
      const top = scales['y']?.getPixelForValue(spot.y) ?? NaN;
      const distance = Math.hypot(left - x, top - y);
      if (distance >= least) continue;
      least = distance;
      nearest = { x: left, y: top, operation: spot.operation };
    }
  }
  return nearest;
}
