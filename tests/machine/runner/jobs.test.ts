/** Checks, without a machine, that the stand-in for a runner accounts for every job and step of the workflows. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { resolveStep } from './actions.ts';
import { jobCases } from './jobs.ts';
import { checkout, formatStep, readWorkflow } from './workflow.ts';

const folder = '.github/workflows';
const files = [...readdirSync(join(checkout, folder)).map((name) => `${folder}/${name}`), 'examples/ci/github.yml'];

test('jobs.ts lists every job', () => {
  const jobs = files.flatMap((file) => Object.keys(readWorkflow(file).jobs).map((job) => `${file} ${job}`));
  expect(jobCases.map(({ file, job }) => `${file} ${job}`).toSorted()).toEqual(jobs.toSorted());
});

test('each job has a folder of its own', () => {
  const folders = ['base', 'gitlab', 'lint', 'npm', 'project', ...jobCases.map(({ job }) => job)];
  expect([...new Set(folders)]).toEqual(folders);
});

test.for(jobCases)('each step of $job either runs or is omitted by name', ({ file, job, omitted = [] }) => {
  const steps = readWorkflow(file).jobs[job]?.steps ?? [];
  expect(() => steps.map(resolveStep)).not.toThrow();
  const matches = omitted.map((start) => [start, steps.filter((step) => formatStep(step).startsWith(start)).length]);
  expect(matches).toEqual(omitted.map((start) => [start, 1]));
});

test('an unknown action or input is an error', () => {
  expect(() => resolveStep({ uses: 'actions/setup-go@v6', with: {}, env: {} })).toThrow('has no stand-in');
  expect(() => resolveStep({ uses: 'actions/checkout@v7', with: { ref: 'x' }, env: {} })).toThrow(
    'lacks the input ref',
  );
});
