import { expect, test } from 'vitest';
import { plotted, read } from '../../../plots/testing/plotted.ts';
import { assignLanes, sampleTrack } from './lanes.ts';

test('many processes share lanes, and a client keeps its lane when it continues as a new process', () => {
  const written = Array.from({ length: 30 }, (_, process) => {
    const from = Math.floor(process / 3) + (2 - (process % 3)) / 10;
    return read(process, from, from + 0.5, 'info');
  });
  const { count, ofProcess } = assignLanes(plotted(written).operations, 3);
  expect([count, written.map(({ process }) => ofProcess.get(process))]).toEqual([
    3,
    written.map(({ process }) => process % 3),
  ]);
});

test('sampling visits one operation per cell, and never skips a long one', () => {
  const starts = [...Array.from({ length: 10_000 }, (_, index) => index / 1000), 20];
  const latency = new Float64Array(starts.length).fill(0.0005);
  latency[9_999] = 5;
  const visited: number[] = [];
  sampleTrack({ starts, operations: [...starts.keys()] }, latency, { from: 6.5, to: 15 }, 1, (index) =>
    visited.push(index),
  );
  expect(visited).toEqual([6_499, 7_000, 8_000, 9_000, 9_999]);
});
