/** Renders the plots of a run as PNG files, each with a title and a caption. */
import type { ChartConfiguration } from 'chart.js';
import type { HistoryEvent } from 'knossos-ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { runOperations } from '../operations/run-operations.ts';
import { latencyCaption, quantilesCaption, rateCaption } from './captions.ts';
import type { Plot, View } from './frame.ts';
import { latencyPlot } from './latency-plot.ts';
import { colour } from './appearance.ts';
import { plottedRun } from './plotted-run.ts';
import { PngPainter, fonts } from './png.ts';
import { quantilesPlot } from './quantiles-plot.ts';
import { ratePlot } from './rate-plot.ts';

export interface PlotFile {
  readonly path: string;
  readonly summary: string;
  readonly content: Uint8Array;
}

const size = { width: 1200, height: 500 } as const;

export function* plotFiles(report: RunReport, history: readonly HistoryEvent[]): Generator<PlotFile> {
  const run = plottedRun(report, runOperations(report, history));
  const view: View = {
    from: 0,
    to: run.end,
    look: { theme: 'light', font: fonts.regular },
    width: size.width,
    hasAnnotations: true,
  };
  const painter = new PngPainter(size);
  const { system, workload, seed } = report.plan;
  const draw = (plot: Plot, title: string, caption: string): Uint8Array =>
    painter.draw(addTitle(plot, [`${title} · ${system} · ${workload} · seed ${seed}`, caption], view));
  yield {
    path: 'latency-raw.png',
    summary: 'latency of every operation',
    content: draw(latencyPlot(run, view), 'Latency', latencyCaption(run)),
  };
  yield {
    path: 'latency-quantiles.png',
    summary: 'latency quantiles',
    content: draw(quantilesPlot(run, view), 'Latency quantiles', quantilesCaption(run, report)),
  };
  yield {
    path: 'rate.png',
    summary: 'throughput and availability',
    content: draw(ratePlot(run, view), 'Throughput and availability', rateCaption(report)),
  };
}

function addTitle(
  { options, ...plot }: Plot,
  [title, caption]: readonly [string, string],
  { look }: View,
): ChartConfiguration {
  const line = (text: string, name: 'ink' | 'ink-2', height: number, family: string, bottom: number) => ({
    display: true,
    text,
    align: 'start' as const,
    color: colour(look, name),
    font: { size: height, family, weight: 'normal' as const },
    padding: { top: 4, bottom },
  });
  return {
    ...plot,
    options: {
      ...options,
      plugins: {
        ...options?.plugins,
        title: line(title, 'ink', 15, fonts.bold, 2),
        subtitle: line(caption, 'ink-2', 13, fonts.regular, 6),
      },
    },
  };
}
