/**
 * Creates the charts of the page. Only the needed parts of chart.js are registered, because every page embeds them.
 */
import {
  Chart,
  Filler,
  Legend,
  LineController,
  LineElement,
  LinearScale,
  LogarithmicScale,
  PointElement,
} from 'chart.js';
import type { Plot } from '../../../plots/frame.ts';
import type { Point } from '../../../plots/latency-plot.ts';
import type { PageElement } from '../dom.ts';

Chart.register(Filler, Legend, LineController, LineElement, LinearScale, LogarithmicScale, PointElement);

export type PageChart = Chart<'line'>;

export const createChart = (canvas: PageElement, plot: Plot): PageChart => new Chart(canvas, plot);

/** The maximum distance from the pointer to a point, in pixels. */
const maxDistance = 12;

export interface NearestPoint {
  readonly x: number;
  readonly y: number;
  /** The index of the operation. */
  readonly operation: number;
}

/** Returns the point of the latency plot that is nearest to (x, y), or null if none is within `maxDistance`. */
export function findNearestPoint({ data, scales }: PageChart, x: number, y: number): NearestPoint | null {
  let nearest: NearestPoint | null = null;
  let best = maxDistance;
  for (const { data: spots } of data.datasets) {
    for (const spot of spots as unknown as readonly Point[]) {
      const left = scales['x']?.getPixelForValue(spot.x) ?? NaN;
      if (Math.abs(left - x) > best) continue;
      const top = scales['y']?.getPixelForValue(spot.y) ?? NaN;
      const distance = Math.hypot(left - x, top - y);
      if (distance >= best) continue;
      best = distance;
      nearest = { x: left, y: top, operation: spot.operation };
    }
  }
  return nearest;
}
