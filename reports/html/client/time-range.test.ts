import { expect, test } from 'vitest';
import { drag, pan, padRange, clampRange, zoom } from './time-range.ts';

const whole = { from: 0, to: 60 };

test('the range stays within the run and keeps its length at the ends', () => {
  expect(clampRange({ from: -5, to: 5 }, whole, 1e-3)).toEqual({ from: 0, to: 10 });
  expect(clampRange({ from: 55, to: 65 }, whole, 1e-3)).toEqual({ from: 50, to: 60 });
  expect(clampRange({ from: -5, to: 90 }, whole, 1e-3)).toEqual(whole);
  const { from, to } = clampRange({ from: 30, to: 30 }, whole, 1e-3);
  expect(to - from).toBeCloseTo(0.001, 6);
});

test('zooming keeps the time under the pointer in place', () => {
  expect(zoom({ from: 10, to: 20 }, 0.5, 12)).toEqual({ from: 11, to: 16 });
  expect(zoom({ from: 10, to: 20 }, 2)).toEqual({ from: 5, to: 25 });
  expect(pan({ from: 10, to: 20 }, -0.2)).toEqual({ from: 8, to: 18 });
  expect(padRange({ from: 10, to: 20 })).toEqual({ from: 7.5, to: 22.5 });
  expect(padRange({ from: 10, to: 10 })).toEqual({ from: 9.9, to: 10.1 });
});

test('one finger pans, and two fingers zoom', () => {
  const shown = { from: 10, to: 20 };
  expect(drag(shown, [])).toEqual(shown);
  // The time 12 was at 0.2 and is now at 0.5.
  expect(drag(shown, [{ time: 12, position: 0.5 }])).toEqual({ from: 7, to: 17 });
  const fingers = [
    { time: 14, position: 0.2 },
    { time: 16, position: 0.7 },
  ];
  expect(drag(shown, fingers)).toEqual({ from: 13.2, to: 17.2 });
  expect(drag(shown, fingers.toReversed())).toEqual({ from: 13.2, to: 17.2 });
});
