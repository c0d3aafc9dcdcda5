/** Tests the Kubernetes and GitHub examples of docs/guides/ci.md. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { Job } from 'kubernetes-models/batch/v1/Job';
import { PersistentVolumeClaim } from 'kubernetes-models/v1/PersistentVolumeClaim';
import { expect, it, onTestFinished } from 'vitest';
import { firstOutput } from '../../src/environments/testing/first-output.ts';
import { parse } from 'yaml';
import { openOverlay, root } from './program.ts';

const read = (name: string): string => readFileSync(join(root, 'examples/campaign', name), 'utf8');
const claim = parse(read('kubernetes-volume.yaml'));
const job = parse(read('kubernetes.yaml'));
const mergeJob = parse(read('kubernetes-merge.yaml'));

it('Kubernetes accepts the manifests', () => {
  new PersistentVolumeClaim(claim).validate();
  for (const one of [job, mergeJob]) new Job(one).validate();
  // The published schema allows unknown fields, so it would miss a misspelled one. The types catch it.
  const path = 'tests/layers/manifest.ts';
  const text = `
    import type { IJob } from 'kubernetes-models/batch/v1/Job';
    import type { IPersistentVolumeClaim } from 'kubernetes-models/v1/PersistentVolumeClaim';
    export const claim: IPersistentVolumeClaim = ${JSON.stringify(claim)};
    export const jobs: readonly IJob[] = [${JSON.stringify(job)}, ${JSON.stringify(mergeJob)}];`;
  using program = openOverlay([{ path, text }]);
  expect(program.errorsIn(path)).toEqual([]);
});

/** Runs the command of a Job's container, with a shell script in place of harness. */
function runContainer({ spec }: typeof job, script: string, variables: { readonly [name: string]: string } = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'campaign-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'harness'), `#!/bin/sh\n${script}`, { mode: 0o755 });
  const [{ command, args }] = spec.template.spec.containers;
  const env = { PATH: `${folder}:/usr/bin:/bin`, CAMPAIGN: 'first', JOB_COMPLETION_INDEX: '0', ...variables };
  return execa(command[0], [...command.slice(1), ...args], { env, reject: false, timeout: 60_000 });
}

it("the pods run every shard once, in their campaign's folder", async () => {
  const { completions } = job.spec;
  const shards = [0, 1, completions - 1].map(async (index) => {
    const { stdout } = await runContainer(job, 'echo "$@"', { JOB_COMPLETION_INDEX: `${index}` });
    return /--shard (\S+) .*--store (\S+)$/.exec(stdout)?.slice(1);
  });
  expect(await Promise.all(shards)).toEqual([
    [`1/${completions}`, '/results/first/shards/0'],
    [`2/${completions}`, '/results/first/shards/1'],
    [`${completions}/${completions}`, `/results/first/shards/${completions - 1}`],
  ]);
});

it.for([0, 1, 2, 255])('a pod exits with %i if harness does', async (exitCode) => {
  expect(await runContainer(job, `exit ${exitCode}`)).toMatchObject({ exitCode });
});

it('a terminated pod lets harness save its results, and exits with a code that is retried', async () => {
  const script = `trap 'echo saved; exit 2' TERM; echo started; for _ in $(seq 600); do sleep 0.1; done`;
  const container = runContainer(job, script);
  await firstOutput(container.stdout);

  container.kill('SIGTERM');

  expect(await container).toMatchObject({ exitCode: 143, stdout: 'started\nsaved' });
  expect(job.spec.podFailurePolicy.rules).toMatchObject([
    { action: 'Ignore' },
    { action: 'FailIndex', onExitCodes: { operator: 'In', values: [1, 2] } },
  ]);
});

it('the merge job reads the shards of one campaign, and fails if none is named', async () => {
  expect(await runContainer(mergeJob, 'echo "$@"')).toMatchObject({
    stdout: 'merge /results/first/shards/* --store /results/first/all',
  });
  expect(await runContainer(mergeJob, 'echo "$@"', { CAMPAIGN: '' })).toMatchObject({ failed: true, stdout: '' });
});

it('the merge job mounts the volume that the pods write to', () => {
  const written = job.spec.template.spec;
  const reading = mergeJob.spec.template.spec;
  expect(reading.volumes).toEqual(written.volumes);
  expect(reading.containers[0].volumeMounts).toEqual(written.containers[0].volumeMounts);
  expect(written.volumes[0].persistentVolumeClaim.claimName).toBe(claim.metadata.name);
});

it('the GitHub jobs run every shard once, and the last job merges them', () => {
  const { explore, merge } = parse(read('github.yml')).jobs;
  const { shard } = explore.strategy.matrix;
  expect(shard).toEqual(Array.from(shard, (_, index) => index + 1));
  const commands = [explore, merge].map(({ steps }) => steps.flatMap(({ run = [] }) => run).at(-1));
  expect(commands).toEqual([
    'npx --no -- harness explore --system raft --nemesis all --for 1h --seed ${{ github.run_number }}000000 --shard ${{ matrix.shard }}/${{ strategy.job-total }} --keep-going --store shards/${{ matrix.shard }}',
    'npx --no -- harness merge shards/*',
  ]);
  expect(merge.needs).toBe('explore');
});

it("each shard's artifact contains its folder, so that the layout does not depend on how many were uploaded", () => {
  const { explore, merge } = parse(read('github.yml')).jobs;
  const inputsOf = ({ steps }: typeof explore, action: string): unknown =>
    steps.find(({ uses = '' }) => uses.includes(action)).with;
  expect([inputsOf(explore, 'upload-artifact'), inputsOf(merge, 'download-artifact')]).toEqual([
    { name: 'shard-${{ matrix.shard }}', path: 'shards' },
    { pattern: 'shard-*', path: 'shards', 'merge-multiple': true },
  ]);
});
