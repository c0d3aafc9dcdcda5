/** Plots the measured double-spend rates beside the two formulas. */
import type { ChartDataset } from 'chart.js';
import { PngPainter, fonts } from '../../reports/plots/png.ts';
import { groupBy } from '../../src/core/group-by.ts';

export interface Measurement {
  /** The attacker's percentage of the mining power. */
  readonly percent: number;
  readonly depth: number;
  readonly rate: number;
  readonly interval: readonly [low: number, high: number];
  readonly exact: number;
  readonly nakamoto: number;
}

const colors = ['#0072b2', '#d55e00'];

function buildSeries([percent, rows]: [number, readonly Measurement[]], index: number): ChartDataset[] {
  const color = colors[index] ?? 'black';
  const line = {
    borderColor: color,
    backgroundColor: color,
    borderWidth: 1.5,
    showLine: true,
    pointStyle: 'line',
    pointRadius: 0,
  };
  const points = (field: 'rate' | 'exact' | 'nakamoto') => rows.map((row) => ({ x: row.depth, y: 100 * row[field] }));
  return [
    {
      ...line,
      label: `Attacker with ${percent}% of the mining power`,
      data: points('rate'),
      showLine: false,
      pointStyle: 'circle',
      pointRadius: 2.5,
    },
    { ...line, data: points('exact') },
    { ...line, data: points('nakamoto'), borderDash: [5, 4] },
    ...rows.map(({ depth, interval }) => ({
      ...line,
      pointRadius: 5,
      data: interval.map((end) => ({ x: depth, y: 100 * end })),
    })),
  ];
}

export function drawPlot(rows: readonly Measurement[]): Uint8Array {
  const style = { font: { family: fonts.regular, size: 13 }, color: '#222' };
  const title = (text: string) => ({ ...style, display: true, text });
  return new PngPainter({ width: 720, height: 440 }).draw({
    type: 'scatter',
    data: { datasets: [...groupBy(rows, ({ percent }) => percent)].flatMap(buildSeries) },
    options: {
      scales: {
        x: { title: title('Confirmations'), offset: true, ticks: { ...style, stepSize: 1 }, grid: { display: false } },
        y: { title: title('Successful double spends (%)'), min: 0, ticks: style },
      },
      plugins: {
        title: title("Dots: measured, with confidence intervals. Solid: exact. Dashed: Nakamoto's formula."),
        legend: { labels: { ...style, usePointStyle: true, boxHeight: 7, filter: ({ text }) => Boolean(text) } },
      },
    },
  });
}
