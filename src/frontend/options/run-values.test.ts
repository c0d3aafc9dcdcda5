import { expect, it } from 'vitest';
import { formatTiming } from '../../run/plan/timing.ts';
import { asTiming } from './run-values.ts';

it('--timing reads what a repeat command prints', () => {
  const timing = asTiming('restart=1m, latency=12ms,failover=none', 'timing');
  expect(timing).toEqual({ restart: 60e9, latency: 12e6, failover: null });
  expect(asTiming(formatTiming(timing), 'timing')).toEqual(timing);
});

it.each([
  ['30s', 'takes times such as failover=30s'],
  ['failovr=3', 'failover'],
  ['start=0', 'must be more than 0'],
  ['restart=none', 'must be a number of seconds'],
  ['start=1,start=2', 'lists start twice'],
])('--timing %s is rejected', (text, message) => {
  expect(() => asTiming(text, 'timing')).toThrow(message);
});
