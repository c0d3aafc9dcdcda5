/** Runs the manifests of examples/campaign on a real cluster, with the commands in docs/guides/nightly-search.md. */
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { needs } from '../../src/environments/testing/needs.ts';
import { composeFlags, copyExample } from '../docker/compose-example.ts';
import { TempProject } from '../integration/temp-project.ts';
import { type Namespace, createNamespace, whyNoCluster } from './cluster.ts';

/** Reads a manifest of the example, and replaces text in it. Throws if the manifest lacks one of the texts. */
function readExample(name: string, replacements: { readonly [text: string]: string }): string {
  let manifest = readFileSync(join(import.meta.dirname, '../../examples/campaign', name), 'utf8');
  for (const [text, replacement] of Object.entries(replacements)) {
    if (!manifest.includes(text)) throw new Error(`${name} does not contain "${text}".`);
    manifest = manifest.replaceAll(text, replacement);
  }
  return manifest;
}

const image = { 'registry.example.com/harness': 'localhost/harness:test' };
const slowly = { timeout: 1_500_000, interval: 1000 };
const nightTimeoutMs = 1_800_000;

/**
 * Returns the manifest with three shards. The test clusters have no shared volumes, so all pods run on the machine of a
 * local one. The project is on that volume too, because the tests cannot push an image. The schedule is suspended,
 * and the date is fixed, so that the test runs the same seeds every day.
 */
const readManifest = (flags: string): string =>
  readExample('kubernetes.yaml', {
    ...image,
    ReadWriteMany: 'ReadWriteOnce',
    'concurrencyPolicy: Forbid': 'suspend: true',
    '$(date -u +%Y%m%d)': '20270105',
    'completions: 10': 'completions: 3',
    "SHARDS, value: '10'": "SHARDS, value: '3'",
    'workingDir: /project': 'workingDir: /results/project',
    '--compose compose.yaml --client ./client.mjs --for 1h --jobs 2': `'${flags} --jobs 1'`,
    "requests: { cpu: '2', memory: 4Gi }": 'requests: { cpu: 100m, memory: 256Mi }',
  });

const onVolume = ({ kubectl }: Namespace, script: string): Promise<string> =>
  kubectl(['exec', 'harness-results', '--', 'sh', '-ec', script]);

/** Applies the manifests, and copies the project's files to the volume. */
async function install(namespace: Namespace, flags: string, project: TempProject, files: readonly string[] = []) {
  const { kubectl } = namespace;
  for (const input of [readManifest(flags), readExample('kubernetes-results.yaml', image)])
    await kubectl(['apply', '--filename', '-'], { input });
  await kubectl(['wait', 'pod/harness-results', '--for=condition=Ready', '--timeout=200s']);
  await onVolume(namespace, 'mkdir -p /results/project');
  for (const file of files) await kubectl(['cp', project.path(file), `harness-results:/results/project/${file}`]);
}

const startNight = ({ kubectl }: Namespace, job: string) =>
  kubectl(['create', 'job', job, '--from', 'cronjob/harness']);

/** Waits until a Job has completed or failed, and returns its status. */
async function waitForJob({ kubectl }: Namespace, job: string): Promise<unknown> {
  const read = async () => JSON.parse(await kubectl(['get', `job/${job}`, '--output', 'jsonpath={.status}']));
  await expect.poll(read, slowly).toHaveProperty('conditions');
  return await read();
}

/** Copies the merged results of the latest night into the project, and returns their rows. */
async function fetchResults({ kubectl }: Namespace, project: TempProject, folder: string) {
  await kubectl(['cp', 'harness-results:/results/latest/store', project.path(folder)]);
  return JSON.parse((await project.harness('runs', '--store', folder, '--json')).out);
}

describe('a nightly search on Kubernetes', needs(whyNoCluster), () => {
  test(
    'three shards find the stale read of an exported etcd, although a pod is deleted',
    async () => {
      using project = await copyExample('etcd');
      const services = ['--services', 'etcd1:2379,etcd2:2379,etcd3:2379'];
      expect(await project.harness('export', 'store.tar', ...composeFlags, ...services)).toMatchObject({ code: 0 });
      await using namespace = await createNamespace();
      const flags = `${composeFlags.join(' ')} --set serializable=true --seeds 60 --no-shrink`;
      await install(namespace, flags, project, ['store.tar', 'compose.yaml', 'client.mjs']);
      await startNight(namespace, 'night');
      const firstShard = ['--selector', 'batch.kubernetes.io/job-completion-index=0'];
      const readLog = () => namespace.kubectl(['logs', ...firstShard, '--tail', '-1']);
      await expect.poll(readLog, slowly).toMatch(/^(?:[5-9]|1\d) of 20 seeds, /m);

      await namespace.kubectl(['delete', 'pods', ...firstShard]);

      // The deleted pod has failed, and so has the one that gave the verdict.
      expect(await waitForJob(namespace, 'night')).toMatchObject({ succeeded: 2, failed: 2 });
      expect(await readLog()).toMatch(/^Resuming after (?:[5-9]|1\d) seeds/m);
      const summary = await onVolume(namespace, 'cat /results/latest/summary.txt');
      const rows = await fetchResults(namespace, project, 'night');
      expect(summary).toContain('stale read');
      expect(rows).toMatchObject([{ system: basename(project.folder), seeds: { count: 60 }, exitCode: 1 }]);
      // The host has the image in Docker, and does not use the export.
      const replayed = await project.harness('replay', join('night', rows[0].folder));
      expect(replayed).toMatchObject({ code: 1, out: expect.stringMatching(/steps +the same/) as string });
    },
    nightTimeoutMs,
  );

  test('a second night tolerates a known failure, adds to the trends, and deletes old results', async () => {
    using project = new TempProject();
    const flags = '--system raft --bug stale-read --nemesis partition --seeds 30 --no-shrink';
    await using namespace = await createNamespace();
    await install(namespace, flags, project);
    await onVolume(namespace, "mkdir -p /results/nights/old && touch -d '20 days ago' /results/nights/old");
    await startNight(namespace, 'first');
    expect(await waitForJob(namespace, 'first')).toMatchObject({ succeeded: 2, failed: 1 });
    const keep = 'harness keep "$run" --name stale --tolerate --no-shrink';
    await onVolume(namespace, `cd /results/project; for run in /results/latest/store/raft*/2*; do ${keep}; done`);

    await startNight(namespace, 'second');

    const status = await waitForJob(namespace, 'second');
    const summary = await onVolume(namespace, 'cat /results/nights/second-*/summary.txt');
    expect(status).toMatchObject({ succeeded: 3 });
    expect(summary).toContain('Tolerated');
    expect(await onVolume(namespace, 'ls /results/nights')).toMatch(/^first-\w+\nsecond-\w+$/);
    expect((await onVolume(namespace, 'find /results/history -name "2*.json"')).split('\n')).toHaveLength(2);
  });

  test.for([
    [
      'nothing',
      {},
      /stores run on virtual time on this machine\.(?: A seed may not repeat, because the CPU [^.]+\.)? To try a store/,
    ],
    ['its seccomp profile', { seccompProfile: { type: 'RuntimeDefault' } }, /seccompProfile\.type to Unconfined/],
    ['its volume at /tmp', { hasNoTmp: true }, /in an image cannot be simulated, .* mount a volume at \/tmp/],
  ] as const)('doctor names what is missing if a pod lacks %s', async ([, change, expected]) => {
    await using namespace = await createNamespace();
    const { spec } = parseAllDocuments(readManifest(''))[1]?.toJS().spec.jobTemplate.spec.template ?? {};
    const [container] = spec.containers;
    const hasTmp = !('hasNoTmp' in change);
    if (hasTmp) Object.assign(spec.securityContext, change);
    Object.assign(container, {
      workingDir: '/',
      env: [],
      args: ['harness doctor --env sim'],
      volumeMounts: container.volumeMounts.slice(hasTmp ? 1 : 2),
    });
    container.securityContext.readOnlyRootFilesystem = hasTmp;
    const pod = {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'doctor' },
      spec: { ...spec, volumes: spec.volumes.slice(1) },
    };
    await namespace.kubectl(['create', '--filename', '-'], { input: JSON.stringify(pod) });
    await namespace.kubectl(['wait', 'pod/doctor', '--for=jsonpath={.status.phase}=Succeeded', '--timeout=200s']);

    expect((await namespace.kubectl(['logs', 'doctor'])).replaceAll(/\s+/g, ' ')).toMatch(expected);
  });
});
