/** Tests the examples of docs/guides/nightly-search.md and docs/guides/ci.md, without a cluster. */
import { existsSync, mkdirSync, readFileSync, readdirSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import dockerignore from '@balena/dockerignore';
import { execa } from 'execa';
import { CronJob } from 'kubernetes-models/batch/v1/CronJob';
import { PersistentVolumeClaim } from 'kubernetes-models/v1/PersistentVolumeClaim';
import { Pod } from 'kubernetes-models/v1/Pod';
import { expect, it } from 'vitest';
import { firstOutput } from '../../src/environments/testing/first-output.ts';
import { parse, parseAllDocuments } from 'yaml';
import { TempProject } from '../integration/temp-project.ts';
import { openOverlay, root } from './program.ts';

const read = (name: string): string => readFileSync(join(root, 'examples/campaign', name), 'utf8');
const [claim, cronJob] = parseAllDocuments(read('kubernetes.yaml')).map((document) => document.toJS());
const resultsPod = parse(read('kubernetes-results.yaml'));
const job = cronJob.spec.jobTemplate.spec;
const [container] = job.template.spec.containers;

it('Kubernetes accepts the manifests', () => {
  new PersistentVolumeClaim(claim).validate();
  new CronJob(cronJob).validate();
  new Pod(resultsPod).validate();
  // The published schema allows unknown fields, so it would miss a misspelled one. The types catch it.
  const path = 'tests/layers/manifest.ts';
  const text = `
    import type { ICronJob } from 'kubernetes-models/batch/v1/CronJob';
    import type { IPersistentVolumeClaim } from 'kubernetes-models/v1/PersistentVolumeClaim';
    import type { IPod } from 'kubernetes-models/v1/Pod';
    export const claim: IPersistentVolumeClaim = ${JSON.stringify(claim)};
    export const cronJob: ICronJob = ${JSON.stringify(cronJob)};
    export const pod: IPod = ${JSON.stringify(resultsPod)};`;
  using program = openOverlay([{ path, text }]);
  expect(program.errorsIn(path)).toEqual([]);
});

it('the Job has one pod for each shard, and all pods mount the claim', () => {
  expect(container.env).toContainEqual({ name: 'SHARDS', value: String(job.completions) });
  for (const { volumes } of [job.template.spec, resultsPod.spec])
    expect(volumes[0].persistentVolumeClaim.claimName).toBe(claim.metadata.name);
});

it("the image omits what the project's .dockerignore files exclude, except for the files of the search", async () => {
  using project = new TempProject();
  const files = {
    'Dockerfile.harness': '',
    '.dockerignore': '.npmrc\n*.tar\n*.yaml\nlib\n*.pem',
    'api/.dockerignore': '# keys\r\n/token\r\n!../key.pem\r\n',
    docker: '#!/bin/sh\ncat "$3.dockerignore"',
  };
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(project.path(name)), { recursive: true });
    writeFileSync(project.path(name), text, { mode: 0o755 });
  }
  const script = join(root, 'examples/campaign/build-image.sh');
  const env = { PATH: `${project.folder}:/usr/bin:/bin` };

  const { stdout } = await execa('sh', [script, 'image', 'lib/login.mjs'], { cwd: project.folder, env });

  const kept = ['store.tar', 'compose.yaml', 'lib/login.mjs', 'api/server.mjs'];
  const omitted = ['.npmrc', 'key.pem', 'other.tar', 'lib/other.mjs', 'api/token', 'api/.env'];
  expect(
    dockerignore
      .default()
      .add(stdout)
      .filter([...kept, ...omitted]),
  ).toEqual(kept);
});

/** Runs the pod of one of two shards, with a shell script in place of harness and the project as its volume. */
function runPod(volume: TempProject, index: number, script: string) {
  writeFileSync(volume.path('harness'), `#!/bin/sh\n${script}`, { mode: 0o755 });
  const env = {
    PATH: `${volume.folder}:/usr/bin:/bin`,
    FLAGS: '--system raft',
    SHARDS: '2',
    KEEP_DAYS: '14',
    MERGE_WAIT_SECONDS: '1',
    JOB_NAME: 'harness-1',
    JOB_UID: 'ab-cd',
    JOB_COMPLETION_INDEX: String(index),
  };
  const [shell, flags] = container.command;
  return execa(shell, [flags, container.args[0].replaceAll('/results', volume.folder)], { env, reject: false });
}

const night = 'nights/harness-1-ab';

it("the shards share the first pod's seed, and only the first one merges", async () => {
  using volume = new TempProject();
  const folder = volume.path(night);

  const first = await runPod(volume, 1, 'echo "$@"');
  expect(first.stdout).toMatch(/^explore --system raft --seed 2\d{7}000000 --shard 2\/2 --resume .*\/shards\/2$/);

  using later = new TempProject();
  mkdirSync(later.path(night), { recursive: true });
  symlinkSync('19991231000000', later.path(night, 'seed'));
  expect((await runPod(later, 0, 'echo "$@"')).stdout).toContain('--seed 19991231000000 --shard 1/2');

  const last = await runPod(volume, 0, 'echo "$@"');
  const merge = `merge ${folder}/shards/* --store ${folder}/store --past-results ${volume.path('history')}`;
  expect(last.stdout.split('\n')[1]).toBe(merge);
  expect(readFileSync(volume.path('latest/summary.txt'), 'utf8')).toBe(`${merge}\n`);
});

it.for([
  { explore: 1, merge: 1, exitCodes: [0, 1] },
  { explore: 2, merge: 0, exitCodes: [0, 0] },
  { explore: 254, merge: 2, exitCodes: [254, 2] },
  { explore: 137, merge: 0, exitCodes: [137, 137] },
])(
  'the pods exit with $exitCodes if explore gives $explore and merge $merge',
  async ({ explore, merge, exitCodes }) => {
    using volume = new TempProject();
    const script = `[ "$1" = merge ] && exit ${merge}; exit ${explore}`;
    const pods = [await runPod(volume, 1, script), await runPod(volume, 0, script)];
    expect(pods.map(({ exitCode }) => exitCode)).toEqual(exitCodes);
  },
);

it('the first shard merges even if another never finishes, so that the Job cannot pass without a verdict', async () => {
  using volume = new TempProject();
  expect(await runPod(volume, 0, '[ "$1" = explore ] || exit 2')).toMatchObject({ exitCode: 2 });
});

it('the merging pod deletes only the nights that are too old', async () => {
  using volume = new TempProject();
  for (const days of [13, 16]) {
    const time = new Date(Date.now() - days * 86_400_000);
    mkdirSync(volume.path(`nights/${days}/store`), { recursive: true });
    utimesSync(volume.path(`nights/${days}`), time, time);
  }
  for (const index of [1, 0]) await runPod(volume, index, '');
  expect(readdirSync(volume.path('nights'))).toEqual(['13', 'harness-1-ab']);
});

it('a terminated pod lets harness save its results, and exits with a code that is retried', async () => {
  using volume = new TempProject();
  const script = `trap 'echo saved; exit 2' TERM; echo started; for _ in $(seq 600); do sleep 0.1; done`;
  const pod = runPod(volume, 0, script);
  await firstOutput(pod.stdout);

  pod.kill('SIGTERM');

  expect(await pod).toMatchObject({ exitCode: 143, stdout: 'started\nsaved' });
  expect(existsSync(volume.path(night, 'done/1'))).toBe(false);
  expect(job.podFailurePolicy.rules).toMatchObject([
    { action: 'Ignore' },
    { action: 'FailIndex', onExitCodes: { operator: 'In', values: [1, 2, 254, 255] } },
  ]);
});

it('the GitHub jobs run every shard once, and the last job merges them', () => {
  const { explore, merge } = parse(read('github.yml')).jobs;
  const { shard } = explore.strategy.matrix;
  expect(shard).toEqual(Array.from(shard, (_, index) => index + 1));
  const commands = [explore, merge].map(({ steps }) => steps.flatMap(({ run = [] }) => run).at(-1));
  expect(commands).toEqual([
    'npx --no -- harness explore --system raft --nemesis all --for 1h --seed ${{ github.run_number }}000000 --shard ${{ matrix.shard }}/${{ strategy.job-total }} --keep-going --keep-data never --store shards/${{ matrix.shard }}',
    'npx --no -- harness merge shards/*',
  ]);
  expect(merge.needs).toBe('explore');
});

it("each shard's artifact contains its folder, so that the layout does not depend on how many were uploaded", () => {
  const { explore, merge } = parse(read('github.yml')).jobs;
  const inputsOf = ({ steps }: typeof explore, action: string): unknown =>
    steps.find(({ uses = '' }) => uses.includes(action)).with;
  expect([inputsOf(explore, 'upload-artifact'), inputsOf(merge, 'download-artifact')]).toEqual([
    { name: 'shard-${{ matrix.shard }}', path: 'shards\n!shards/**/nodes/*/data\n' },
    { pattern: 'shard-*', path: 'shards', 'merge-multiple': true },
  ]);
});
