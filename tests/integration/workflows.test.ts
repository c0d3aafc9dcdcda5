/** Checks the properties of this repository's workflows, and of the example workflows, that a linter cannot. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';

const root = join(import.meta.dirname, '..', '..');

interface Workflow {
  readonly permissions: { readonly [scope: string]: string };
  readonly jobs: { readonly [name: string]: Job };
}

interface Job {
  readonly 'runs-on': string;
  readonly 'timeout-minutes'?: number | string;
  readonly strategy?: { readonly matrix: { readonly [axis: string]: readonly (string | number)[] } };
  readonly steps: readonly { readonly uses?: string; readonly run?: string }[];
}

const folder = '.github/workflows';
const paths = [
  ...readdirSync(join(root, folder)).map((name) => join(folder, name)),
  'examples/ci/github.yml',
  'examples/campaign/github.yml',
];
const workflows = new Map(paths.map((path) => [path, parse(readFileSync(join(root, path), 'utf8')) as Workflow]));
const jobs = [...workflows.values()].flatMap((workflow) => Object.values(workflow.jobs));

const allowNamespaces = 'sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0';

test('every job runs on the same release of Ubuntu', () => {
  expect(new Set(jobs.map((job) => job['runs-on']))).toEqual(new Set(['ubuntu-24.04', 'ubuntu-24.04-arm']));
});

test("jobs allow user namespaces before they run tests, which would otherwise skip the supervisor's", () => {
  const scripts = jobs.map(({ steps }) => steps.flatMap(({ run }) => run ?? []).join('\n'));
  const restricted = scripts.map((script) => script.split(allowNamespaces)[0] ?? '');
  expect(restricted.filter((script) => /npm (?:run )?test|\.ci\/(?:run|installed|supervisor)/.test(script))).toEqual(
    [],
  );
});

test("every search has a time budget, because a number of seeds may not fit in the job's timeout", () => {
  const commands = jobs.flatMap(({ steps }) => steps.flatMap(({ run }) => run ?? []));
  expect(commands.filter((command) => command.includes('harness explore') && !command.includes(' --for '))).toEqual([]);
});

test('no workflow may write to the repository, and every job has a timeout', () => {
  expect([...workflows.values()].map(({ permissions }) => permissions)).toEqual(
    paths.map(() => ({ contents: 'read' })),
  );
  expect(jobs.filter((job) => job['timeout-minutes'] === undefined)).toEqual([]);
});

test('each action has the same version everywhere', () => {
  const used = jobs.flatMap(({ steps }) => steps.flatMap(({ uses }) => uses ?? []));
  // `actions/cache/save` belongs to `actions/cache`.
  const versions = new Set(used.map((action) => action.replace(/^([^/]+\/[^/@]+).*(?=@)/, '$1')));
  const names = [...versions].map((action) => action.replace(/@.*/, ''));
  expect(names.toSorted()).toEqual([...new Set(names)].toSorted());
});

test('every change is tested with the fast tests, and from a clean clone', () => {
  const { tests, everything } = workflows.get(join(folder, 'ci.yml'))?.jobs ?? {};
  const commands = [tests, everything].map((job) => job?.steps.flatMap(({ run }) => run ?? []));
  expect(commands).toEqual([
    [allowNamespaces, 'npm ci', 'npm test'],
    [allowNamespaces, 'sudo env "PATH=$PATH" .ci/run'],
  ]);
});

test('the nightly workflow runs every lane but "runner", and gives the lane "kubernetes" a cluster', () => {
  const { extended, release, kubernetes } = workflows.get(join(folder, 'nightly.yml'))?.jobs ?? {};
  const commands = [extended, release, kubernetes].map((job) =>
    job?.steps.flatMap(({ run = '' }) => /\.ci\/run .*/.exec(run) ?? []),
  );
  expect(commands).toEqual([
    ['.ci/run --extended'],
    ['.ci/run --release machine bugs setups'],
    ['.ci/run --release kubernetes'],
  ]);
  expect(kubernetes).toMatchObject({ env: { KIND_CLUSTER_NAME: 'harness', HARNESS_TEST_CONTEXT: 'kind-harness' } });
});

test('the smoke test runs every night, with four systems in containers and all in simulation', () => {
  const { smoke } = workflows.get(join(folder, 'nightly.yml'))?.jobs ?? {};
  expect(smoke).not.toHaveProperty('if');
  expect(smoke).not.toHaveProperty('needs');
  expect(
    smoke?.steps.flatMap(({ run = '' }) => run.match(/--(?:env|system) \S+|--fail-on-skip/g)?.join(' ') ?? []),
  ).toEqual(['--env docker --system raft,quorum,two-phase-commit,craq --fail-on-skip', '--env sim']);
});

test.for(['github', 'gitlab'])(
  'the example for %s fails if one of its faults is skipped, and uploads no node data',
  (service) => {
    const text = readFileSync(join(root, `examples/ci/${service}.yml`), 'utf8');
    expect(text).toMatch(/npx --no -- harness matrix .*--nemesis \S+ --fail-on-skip/);
    expect(text.match(/ --keep-data never\b/g)).toHaveLength(text.split('npx --no -- harness ').length - 1);
  },
);

test.for([
  ['v1.2.3', '1.2.3', 0, ''],
  ['v1.2.4', '1.2.4', 1, '::error::The tag is v1.2.4, but package.json has the version 1.2.3.\n'],
  ['v1.2.3', '1.2.2', 1, '::error::The tag is v1.2.3, but knossos-ts/package.json has the version 1.2.2.\n'],
] as const)(
  'a release of harness 1.2.3 compares the tag %s with its version and with knossos-ts %s',
  ([tag, version, status, stdout], { onTestFinished }) => {
    const cwd = mkdtempSync(join(tmpdir(), 'release-'));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    mkdirSync(join(cwd, 'knossos-ts'));
    writeFileSync(join(cwd, 'package.json'), '{ "version": "1.2.3" }');
    writeFileSync(join(cwd, 'knossos-ts/package.json'), JSON.stringify({ version }));
    const steps = workflows.get(join(folder, 'release.yml'))?.jobs['packages']?.steps ?? [];
    const [script = ''] = steps.flatMap(({ run }) => run ?? []);
    const env = { ...process.env, GITHUB_REF_NAME: tag };
    expect(spawnSync('bash', ['-ec', script], { cwd, env, encoding: 'utf8' })).toMatchObject({ status, stdout });
  },
);
