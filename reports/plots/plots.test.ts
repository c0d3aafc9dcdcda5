import { describe, expect, test } from 'vitest';
import { colors } from '../colors.ts';
import type { Plot } from './frame.ts';
import { latencyPlot } from './latency-plot.ts';
import { quantilesPlot } from './quantiles-plot.ts';
import { ratePlot } from './rate-plot.ts';
import { plotted, read, wholeRun, write } from './testing/plotted.ts';

const legend = (plot: Plot): unknown => {
  const labels = plot.options?.plugins?.legend?.labels?.generateLabels;
  return labels?.call({} as never, {} as never).map(({ text }) => text);
};

const series = ({ data }: Plot): object =>
  Object.fromEntries(data.datasets.map(({ label, data: points }) => [label, points]));

const operations = [
  write(1, 1, 1.002),
  read(2, 2, 2.02),
  read(3, 3, 3.2, 'fail'),
  write(1, 4, 9, 'info'),
  read(2, 5, 5.001),
  read(3, 6, null, 'info'),
];

test('the legend names an upgrade, although it has the color of a kill', () => {
  const faults = [{ from: 1, to: 2, kind: 'kill', legend: 'upgrade', name: 'upgrade n1' }];
  expect(legend(latencyPlot({ ...plotted(operations), faults }, wholeRun))).toContain('upgrade');
});

describe('the latency plot', () => {
  test('has a point per operation: color shows the type, shape the outcome, and red an impossible operation', () => {
    const { data } = latencyPlot(plotted(operations, { impossible: [4] }), wholeRun);
    const red = colors.bad[0];
    const blue = colors.read[0];
    const ochre = colors.write[0];
    const seen = data.datasets.map(({ data: points, ...style }) => {
      const { borderColor, pointStyle } = style as { borderColor: string; backgroundColor: string; pointStyle: string };
      return [pointStyle, borderColor.slice(0, 7), points];
    });
    expect(seen).toEqual([
      ['triangle', colors.card[0], [{ x: 5, y: 0.001, operation: 4 }]],
      ['triangle', blue, [{ x: 6, y: 5, operation: 5 }]],
      ['triangle', ochre, [{ x: 4, y: 5, operation: 3 }]],
      ['crossRot', blue, [{ x: 3, y: 0.2, operation: 2 }]],
      ['circle', blue, [{ x: 2, y: 0.02, operation: 1 }]],
      ['circle', ochre, [{ x: 1, y: 0.002, operation: 0 }]],
    ]);
    expect(data.datasets[0]).toMatchObject({ backgroundColor: `${red}ff` });
  });

  test('shows a stale read as impossible only if it is marked as such, like the list of operations', () => {
    const stale = { stale: [1], impossible: [1] };
    expect(legend(latencyPlot(plotted(operations, stale), wholeRun))).toEqual([
      'read',
      'write',
      'failed',
      'indeterminate',
      'impossible',
    ]);
    const allowed = latencyPlot(plotted(operations, { stale: [1] }), wholeRun);
    expect(legend(allowed)).toEqual(['read', 'write', 'failed', 'indeterminate', 'stale']);
    expect(Object.keys(series(allowed))).toContain('stale');
  });

  test('keeps the latency scale when zoomed in', () => {
    const run = plotted(operations);
    const part = latencyPlot(run, { ...wholeRun, from: 1.5, to: 2.5 });
    expect(series(part)).toEqual({ '1 0': [{ x: 2, y: 0.02, operation: 1 }] });
    expect(part.options?.scales?.['y']).toMatchObject({ min: 0.001, max: 6.25 });
    expect(part.options?.scales?.['x']).toMatchObject({ min: 1.5, max: 2.5 });
  });
});

test('each quantile has a line that is constant within a bucket', () => {
  const level = (y: number): object[] => [
    { x: 0, y },
    { x: 10, y },
  ];
  expect(series(quantilesPlot(plotted(operations), wholeRun))).toEqual({
    p50: level(0.002),
    p95: level(0.02),
    p99: level(0.02),
    max: level(0.02),
  });
});

test('the rate plot has a line per operation type and outcome, and an availability row per type', () => {
  const level = (y: number): object[] => [
    { x: 0, y },
    { x: 10, y },
  ];
  const plot = ratePlot(plotted(operations), wholeRun);
  expect(series(plot)).toMatchObject({
    'read ok': level(0.2),
    'read fail': level(0.1),
    'write ok': level(0.1),
    'write info': level(0.1),
  });
  expect(Object.keys(plot.options?.scales ?? {})).toEqual(['x', 'rows', 'availability-0', 'availability-1', 'y']);
  expect(legend(plot)).toEqual(['read', 'write', 'ok', 'failed', 'indeterminate']);
});

test('final reads do not set the scale of the throughput', () => {
  const steady = Array.from({ length: 180 }, (_, index) => write(index, index / 20, index / 20 + 0.01));
  const burst = Array.from({ length: 200 }, (_, index) => read(200 + index, 9.6, 9.7));
  const max = (finalReadsAt?: number) =>
    ratePlot(plotted([...steady, ...burst], { finalReadsAt }), wholeRun).options?.scales?.['y']?.max;
  expect([max(9.5), max()]).toEqual([25, undefined]);
});
