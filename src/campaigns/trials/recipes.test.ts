import { expect, it } from 'vitest';
import { describePasses } from './recipes.ts';

it.each([
  [3, { seeds: 16, failures: 15 }, 'failed 15 of 16, so the chance of missing the bug is below 1%.'],
  [2, { seeds: 16, failures: 15 }, 'failed 15 of 16, and the budget ended with a 2% chance'],
  [2, { seeds: 1, failures: 1 }, 'failed 1 of 1, and the budget ended with a 17% chance'],
  [8, { seeds: 16, failures: 0 }, 'that shows little, because the buggy build also passed all 16'],
  [8, undefined, 'how often they failed on the buggy build is not known.'],
])('%i passes at the rate %j say how much they show', (passes, rate, text) => {
  expect(describePasses({ passes, rate, otherFailures: 0 })).toContain(text);
});

it('discloses the seeds that failed in another way', () => {
  expect(describePasses({ passes: 3, otherFailures: 2 })).toContain('2 seeds failed in another way');
});
