import { expect, it } from 'vitest';
import { limitJobs } from './jobs.ts';

it('reserves two processors per run on real nodes, and explains a reduced job count', () => {
  expect(limitJobs('docker', 1, 1)).toEqual({ count: 1, reason: null });
  expect(limitJobs('docker', 3, 8)).toEqual({ count: 3, reason: null });
  expect(limitJobs('local', 8, 7)).toMatchInlineSnapshot(`
    {
      "count": 3,
      "reason": "Using 3 jobs instead of 8: each run needs 2 CPUs to confirm its faults in time, and this machine has 7.",
    }
  `);
  expect(limitJobs('docker', 2, 2).reason).toMatch(/^Using 1 job instead of 2: /);
});

it('runs one cell at a time on an attached cluster', () => {
  expect(limitJobs('attached', 4, 64)).toMatchInlineSnapshot(`
    {
      "count": 1,
      "reason": "Using 1 job, because all runs share the same cluster.",
    }
  `);
});
