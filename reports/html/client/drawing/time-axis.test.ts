import { describe, expect, test } from 'vitest';
import { TimeAxis } from './time-axis.ts';

const positions = (axis: TimeAxis, instants: readonly number[]): readonly number[] =>
  instants.map((instant) => Math.round(axis.x(instant)));

describe('the time axis', () => {
  test('is linear if that keeps all instants apart', () => {
    const axis = new TimeAxis([10, 12, 15, 20], [], 0, 1000);
    const scale = (from: number, to: number): number => (axis.x(to) - axis.x(from)) / (to - from);
    expect(axis.breaks).toEqual([]);
    expect(scale(10, 12) / scale(15, 20)).toBeCloseTo(1, 0);
    expect(positions(axis, [10, 20])).toEqual([0, 1000]);
  });

  test('keeps instants in order and apart, even if they differ by a thousandth of the range', () => {
    const instants = [0.1, 0.102, 1.2, 1.5, 1.62, 6.3, 6.302];
    const axis = new TimeAxis(instants, [], 0, 300);
    const gaps = positions(axis, instants).map((x, index, all) => x - (all[index - 1] ?? -100));
    expect(Math.min(...gaps)).toBeGreaterThanOrEqual(10);
    expect(positions(axis, [0.1, 6.302])).toEqual([0, 300]);
  });

  test('cuts idle intervals and reports their length', () => {
    const axis = new TimeAxis([1, 2, 60, 61], [{ from: 2.5, to: 59 }], 0, 1000);
    expect(axis.breaks.map(({ length }) => length)).toEqual([58]);
    expect(axis.x(60) - axis.x(2)).toBeLessThan(axis.x(2) - axis.x(1));
  });

  test('interpolates between instants', () => {
    const axis = new TimeAxis([1, 3], [], 100, 300);
    expect(positions(axis, [0, 1, 2, 3, 4])).toEqual([100, 100, 200, 300, 300]);
  });
});
