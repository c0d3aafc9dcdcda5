/** Lists the jobs of the workflows, and says how each one runs on the stand-in for a runner. */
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
  /** The steps to omit, each as a prefix of its name or command. All other steps run. */
  readonly omitted?: readonly string[];
  /** For each artifact, a file that it must contain. */
  readonly uploads?: Strings;
}

const [ci, nightly, release] = ['ci', 'nightly', 'release'].map((name) => `.github/workflows/${name}.yml`) as [
  string,
  string,
  string,
];
const upload = 'actions/upload-artifact';
const report = 'store/index.html';

/** The variables that shorten the templates in examples/ci. */
export const templateBudgets: Strings = { SEARCH_TIME: '30s' };

/** The shortest jobs come first. */
export const jobCases: readonly JobCase[] = [
  { file: nightly, job: 'plan' },
  { file: nightly, job: 'extended', omitted: ['sudo env "PATH=$PATH" "SAMPLES=$SAMPLES" .ci/run'] },
  { file: nightly, job: 'machine', omitted: ['sudo env "PATH=$PATH" .ci/run'] },
  // In the next three jobs, only omitted steps need `npm ci`, which is the same as in `plan`.
  { file: nightly, job: 'random', omitted: ['npm ci', 'npm run test:random'] },
  { file: ci, job: 'arm64', omitted: ['npm ci', '.ci/supervisor'] },
  {
    file: nightly,
    job: 'mongodb',
    omitted: ['npm ci', 'sudo env "PATH=$PATH:$RUNNER_TEMP/mongodb/bin"', 'sudo chown', upload],
  },
  {
    file: release,
    job: 'packages',
    omitted: ['npm run check', 'npm test', '.ci/lint-packages', '.ci/installed', 'for tarball'],
    uploads: { packages: 'harness-ts-' },
  },
  // kind pulls its node image from a public registry, which the stand-in cannot reach.
  { file: nightly, job: 'kubernetes', omitted: ['Start the cluster', '.ci/run'] },
  { file: nightly, job: 'etcd', budgets: { SEARCH_TIME: '10s' }, uploads: { 'reports-simulated-etcd': report } },
  { file: 'examples/ci/github.yml', job: 'replay', trigger: 'pull_request' },
  {
    file: 'examples/ci/github.yml',
    job: 'nightly',
    trigger: 'schedule',
    budgets: templateBudgets,
    uploads: { 'harness-runs': report },
  },
  { file: nightly, job: 'stores', matrix: { store: 'redis-cluster' }, uploads: { 'reports-redis-cluster': report } },
  {
    file: nightly,
    job: 'systems',
    matrix: { system: 'quorum' },
    budgets: { SEARCH_TIME: '5s', TIME_LIMIT: '15', SEEDS: '8' },
    uploads: { 'reports-quorum': report },
  },
  { file: nightly, job: 'smoke', budgets: { TIME_LIMIT: '15' }, uploads: { 'reports-smoke': report } },
  { file: ci, job: 'tests', matrix: { node: '26' } },
  { file: ci, job: 'everything' },
];
