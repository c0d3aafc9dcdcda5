/** harness and knossos-ts take the same durations. */
import { expect, it } from 'vitest';
import { parseDuration as parseInLibrary } from '../../knossos-ts/src/cli/duration.ts';
import { parseDuration } from '../../src/frontend/options/values.ts';

const seconds: readonly (readonly [text: string, seconds: number])[] = [
  ['30', 30],
  ['0.5', 0.5],
  ['1e3', 1_000],
  ['-5', -5],
  ['250ms', 0.25],
  ['30s', 30],
  ['5m', 300],
  ['5M', 300],
  ['1h', 3_600],
  ['1d', 86_400],
  ['1.5m', 90],
  ['.5m', 30],
  ['4.1m', 246],
  ['1m30s', 90],
  ['30s1m', 90],
  ['1h 30m', 5_400],
  ['1h2m3s4ms', 3_723.004],
  [' 2 minutes ', 120],
  ['90 sec', 90],
  ['10min', 600],
];
it.each(seconds)('"%s" is a duration', (text, expected) => {
  expect([parseDuration(text), parseInLibrary(text)]).toEqual([expected, expected]);
});

const others = ['', ' ', 'm', 'fast', '5x', '-5s', '1h30', '1h 5x', '1:30', '1,5m', '5 m s', 'NaN', 'Infinity'];
it.each(others)('"%s" is rejected as invalid or ambiguous', (text) => {
  expect([parseDuration(text), parseInLibrary(text)]).toEqual([null, null]);
});
