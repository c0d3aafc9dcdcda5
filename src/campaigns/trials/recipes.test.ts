import { expect, it } from 'vitest';
import { describePasses } from './recipes.ts';

it.each([
  [3, { seeds: 16, failures: 15 }, 'the buggy build failed 15 of 16, so a miss has a chance below 1%.'],
  [
    2,
    { seeds: 16, failures: 15 },
    'the buggy build failed 15 of 16, and the budget ended while a miss still had a chance of 2%.',
  ],
  [
    2,
    { seeds: 1, failures: 1 },
    'the buggy build failed 1 of 1, and the budget ended while a miss still had a chance of 17%.',
  ],
  [8, undefined, 'how often they failed on the buggy build is not known.'],
])('%i passes at the rate %j say how much they show', (passes, rate, text) => {
  expect(describePasses({ passes, rate })).toBe(`${passes} seeds of its scenarios passed; ${text}`);
});
