/** The plot of latency quantiles of successful operations. */
import { latencyAxis, latencyRange } from './axes.ts';
import { type LegendEntry, type Plot, type View, plot } from './frame.ts';
import { colour } from './appearance.ts';
import type { PlottedRun } from './plotted-run.ts';
import { quantilesIn, steps } from './summary.ts';

/** The line styles, in the order of `quantiles`. */
const lines = [
  { text: 'p50', lineWidth: 2.25, colour: 'ink', dashes: [] },
  { text: 'p95', lineWidth: 1.5, colour: 'ink-2', dashes: [] },
  { text: 'p99', lineWidth: 1, colour: 'ink-3', dashes: [] },
  { text: 'max', lineWidth: 1, colour: 'ink-3', dashes: [1.5, 2.5] },
] as const;

export function quantilesPlot(run: PlottedRun, view: View): Plot {
  const { look } = view;
  const { edges, latencies } = quantilesIn(run, view);
  return plot(run, view, {
    datasets: lines.map(({ text, lineWidth, colour: own, dashes }, index) => ({
      label: text,
      data: steps(edges, latencies[index] ?? []),
      pointRadius: 0,
      borderWidth: lineWidth,
      borderColor: colour(look, own),
      borderDash: [...dashes],
    })),
    axes: { y: latencyAxis(latencyRange(run.operations), look) },
    legend: lines.map(({ text, lineWidth, colour: own, dashes }): LegendEntry => {
      return { text, lineWidth, pointStyle: 'line', lineDash: [...dashes], stroke: colour(look, own) };
    }),
  });
}
