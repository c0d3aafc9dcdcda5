import { expect, it } from 'vitest';
import { jobsFor } from './jobs.ts';

it('gives each run on real nodes two processors, and says why there are fewer at a time', () => {
  expect(jobsFor('docker', 1, 1)).toEqual({ count: 1, reason: null });
  expect(jobsFor('docker', 3, 8)).toEqual({ count: 3, reason: null });
  expect(jobsFor('local', 8, 7)).toMatchInlineSnapshot(`
    {
      "count": 3,
      "reason": "3 runs at a time instead of 8: each needs 2 processors, or its faults cannot be proven in time. There are 7.",
    }
  `);
  expect(jobsFor('docker', 2, 2).reason).toMatch(/^One run at a time instead of 2: /);
});

it('never runs two cells on a cluster that runs already', () => {
  expect(jobsFor('attached', 4, 64)).toMatchInlineSnapshot(`
    {
      "count": 1,
      "reason": "One run at a time, because all of them use the same cluster.",
    }
  `);
});
