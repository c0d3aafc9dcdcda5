import { expect, test } from 'vitest';
import { downsample } from './downsample.ts';
import { plotted, read, write } from './testing/plotted.ts';

const grid = { columns: 10, rows: 3, lowest: 0.001, highest: 1 };

test('overlapping operations of the same kind are drawn once', () => {
  const run = plotted([
    read(1, 0.1, 0.102),
    read(2, 0.5, 0.509),
    write(3, 0.6, 0.605),
    read(4, 0.7, 0.705, 'fail'),
    read(5, 0.8, 0.82),
    read(6, 1.1, 1.102),
  ]);
  expect([...downsample(run, { from: 0, to: 10 }, grid, 0)]).toEqual([0, 2, 3, 4, 5]);
});

test('all marked operations in view are drawn', () => {
  const same = Array.from({ length: 6 }, (_, process) => read(process, 2 + process / 100, 2.05 + process / 100));
  const run = plotted([read(9, 0.1, 0.2), ...same], { impossible: [3], stale: [4, 5] });
  expect([...downsample(run, { from: 1, to: 11 }, grid, 0)]).toEqual([1, 3, 4, 5]);
});

test('incomplete and out-of-range operations are clamped to the edges', () => {
  const run = plotted([
    read(1, 0.1, null, 'info'),
    read(2, 0.2, 8.2, 'info'),
    read(3, 0.3, 0.3, 'info'),
    read(4, 0.4, 0.402, 'info'),
  ]);
  expect([...downsample(run, { from: 0, to: 10 }, grid, 0)]).toEqual([0, 2]);
});

test('all operations near incidents are drawn, and all failures if there are few', () => {
  const same = (time: number): ReturnType<typeof read>[] =>
    [1, 2, 3].map((process) => read(process, time, time + 0.01));
  const failed = [4, 5].map((process) => read(process, 5, 5.01, 'fail'));
  const run = plotted([...same(1), ...same(5), ...same(9), ...failed], {
    incidents: [{ from: 0, to: 4.8, name: 'key x' }],
  });
  const whole = { from: 0, to: 10 };
  expect(downsample(run, whole, grid, 2)).toHaveLength(1 + 3 + 1 + 2);
  const healthy = { ...run, incidents: [] };
  expect([2, 1].map((few) => downsample(healthy, whole, grid, few).length)).toEqual([5, 4]);
});
