/** Lists the jobs that run on the stand-in for a runner. The other jobs are checked only by actionlint. */
import type { Strings } from './workflow.ts';

export interface JobCase {
  readonly file: string;
  readonly job: string;
  /** The event that starts the workflow. The default is a manual run. */
  readonly trigger?: 'pull_request' | 'schedule';
  /** The entry of the job's matrix to run. */
  readonly matrix?: Strings;
  /** Variables that shorten the job. They replace those of the workflow. */
  readonly budgets?: Strings;
  /** For each artifact, a file that it must contain. */
  readonly uploads?: Strings;
}

const nightly = '.github/workflows/nightly.yml';
const report = 'store/index.html';

/** The variables that shorten the templates in examples/ci. */
export const templateBudgets: Strings = { SEARCH_TIME: '30s' };

/** The shortest jobs come first. */
export const jobCases: readonly JobCase[] = [
  { file: nightly, job: 'plan' },
  { file: 'examples/ci/github.yml', job: 'replay', trigger: 'pull_request' },
  {
    file: 'examples/ci/github.yml',
    job: 'nightly',
    trigger: 'schedule',
    budgets: templateBudgets,
    uploads: { 'harness-runs': report },
  },
  {
    file: nightly,
    job: 'systems',
    matrix: { system: 'quorum' },
    budgets: { SEARCH_TIME: '5s', TIME_LIMIT: '15', SEEDS: '8' },
    uploads: { 'reports-quorum': report },
  },
];
