/** Registers only the parts of chart.js that the plots need, because every page embeds them. */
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
import type { PageElement } from '../dom.ts';

Chart.register(Filler, Legend, LineController, LineElement, LinearScale, LogarithmicScale, PointElement);

export type PageChart = Chart<'line'>;

export const createChart = (canvas: PageElement, plot: Plot): PageChart => new Chart(canvas, plot);
