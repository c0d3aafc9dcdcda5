import { expect, test } from 'vitest';
import type { TimeSpan } from './plotted-run.ts';
import { quantilesIn, ratesIn, bucketWidth, bucketLocator, bucketEdges } from './summary.ts';
import { plotted, read, write } from './testing/plotted.ts';

const whole: TimeSpan = { from: 0, to: 10 };
const seconds = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10];

/** Returns 25 reads per second, except from 3 s to 5 s, when a single read is in flight. */
const reads = (): ReturnType<typeof read>[] =>
  Array.from({ length: 250 }, (_, index) => index * 0.04)
    .filter((at) => at <= 3 || at >= 5)
    .map((at) => read(1, at, at === 3 ? 4.999 : at + 0.01));

test('operations are counted at completion, and availability is 0 while clients only wait', () => {
  const { edges, completed, availability } = ratesIn(plotted(reads()), whole);
  expect(edges).toEqual(seconds);
  expect(completed).toEqual([[[25, 25, 25, 0, 1, 25, 25, 25, 25, 25], Array(10).fill(0), Array(10).fill(0)]]);
  // The slow read completed in the last tenth of the fifth second.
  expect(availability).toEqual([[1, 1, 1, 0, 0.1, 1, 1, 1, 1, 1]]);
});

test('latencies are bucketed by invocation time and cover only successful operations', () => {
  const failed = Array.from({ length: 30 }, (_, index) => read(2, index * 0.3, index * 0.3 + 0.2, 'fail'));
  const { latencies } = quantilesIn(plotted([...reads(), ...failed]), whole);
  const usual = [0.01, 0.01, 0.01, 1.999, null, 0.01, 0.01, 0.01, 0.01, 0.01];
  expect(latencies).toEqual([usual, usual, usual, usual]);
});

test('p95 of 100 operations is the 95th lowest latency', () => {
  const hundred = Array.from({ length: 100 }, (_, index) => read(index, 1, 1 + (index + 1) / 1000));
  const { edges, latencies } = quantilesIn(plotted(hundred), whole);
  expect(edges).toEqual([0, 2, 4, 6, 8, 10]);
  expect(latencies.map(([first]) => first)).toEqual([0.05, 0.095, 0.099, 0.1]);
});

test('an incomplete operation waits until the end of the run, and failures count as unavailable', () => {
  const writes = [
    write(2, 0.95, null, 'info'),
    ...Array.from({ length: 9 }, (_, at) => write(3, at + 1.02, at + 1.04, 'fail')),
  ];
  const { completed, availability } = ratesIn(plotted([...reads(), ...writes]), whole);
  const none = Array(10).fill(0);
  expect(completed[1]).toEqual([none, [0, 1, 1, 1, 1, 1, 1, 1, 1, 1], none]);
  expect(availability[1]).toEqual([null, 0, 0, 0, 0, 0, 0, 0, 0, 0]);
});

test('a run with only some of its operations uses the precomputed summary', () => {
  const summary = {
    edges: [0, 10],
    completed: [[[1000], [0], [0]]],
    availability: [[1]],
    latencies: [[0.1], [0.2], [0.3], [0.4]],
  };
  const run = plotted(reads(), { summary });
  expect([ratesIn(run, { from: 1, to: 2 }), quantilesIn(run, { from: 1, to: 2 })]).toEqual([summary, summary]);
});

test('there are at most 125 buckets, with a round width and 20 operations on average', () => {
  expect(bucketWidth(whole, 1000)).toBe(0.2);
  expect(bucketWidth(whole, 1_000_000)).toBe(0.1);
  expect(bucketWidth({ from: 0, to: 600.003 }, 300_000)).toBe(5);
  expect(bucketWidth({ from: 18.2, to: 18.3 }, 0)).toBe(0.1);
});

test('buckets stay fixed while panning, and the last one absorbs the remainder', () => {
  expect(bucketEdges({ from: 2.5, to: 5.2 }, 100, 1)).toEqual([2, 3, 4, 5, 6]);
  expect(bucketEdges({ from: 98.1, to: 100.3 }, 100.3, 1)).toEqual([98, 99, 100.3]);
  expect(bucketEdges({ from: 98.1, to: 100.7 }, 100.7, 1)).toEqual([98, 99, 100, 100.7]);
  expect(bucketEdges({ from: 0, to: 0.3 }, 0.3, 1)).toEqual([0, 0.3]);
  const position = bucketLocator([2, 3, 4, 5]);
  expect([1.5, 2, 2.25, 4.99, 6].map((time) => Math.round(100 * position(time)) / 100)).toEqual([
    -0.5, 0, 0.25, 2.99, 4,
  ]);
});
