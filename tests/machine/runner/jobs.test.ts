/** Checks, without a machine, that the stand-in for a runner can run its jobs. */
import { expect, test } from 'vitest';
import { resolveStep } from './actions.ts';
import { jobCases } from './jobs.ts';
import { readWorkflow } from './workflow.ts';

test('each job has a folder of its own', () => {
  const folders = ['base', 'gitlab', 'lint', 'npm', 'project', ...jobCases.map(({ job }) => job)];
  expect([...new Set(folders)]).toEqual(folders);
});

test.for(jobCases)('each step of $job has a stand-in', ({ file, job }) => {
  const steps = readWorkflow(file).jobs[job]?.steps ?? [];
  expect(() => steps.map(resolveStep)).not.toThrow();
  expect(steps).not.toEqual([]);
});

test('an unknown action or input is an error', () => {
  expect(() => resolveStep({ uses: 'actions/setup-go@v6', with: {}, env: {} })).toThrow('has no stand-in');
  expect(() => resolveStep({ uses: 'actions/checkout@v7', with: { ref: 'x' }, env: {} })).toThrow(
    'lacks the input ref',
  );
});
