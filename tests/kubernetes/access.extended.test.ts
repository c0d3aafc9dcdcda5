import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { needs } from '../../src/environments/testing/needs.ts';
import { ApiProject } from '../integration/api-project.ts';
import { TempProject } from '../integration/temp-project.ts';
import { context, createNamespace, kubectl, whyNoCluster } from './cluster.ts';
import { allowed, hasNamespace, images, targetFlags } from './store.ts';

const etcdFlags = '--client etcd --claim linearizable --rate 20 --time-limit 8'.split(' ');

/** Starts clusters of one member as a Deployment. Each keeps its data in the container, and has an unused emptyDir. */
async function deploySingle(namespace: Awaited<ReturnType<typeof createNamespace>>, replicas = 1) {
  const command =
    'etcd --data-dir=/etcd-data --listen-client-urls=http://0.0.0.0:2379 --advertise-client-urls=http://db:2379'.split(
      ' ',
    );
  const container = {
    name: 'etcd',
    image: 'localhost/etcd:test',
    imagePullPolicy: 'Never',
    command,
    volumeMounts: [{ name: 'logs', mountPath: '/logs' }],
  };
  const pod = { containers: [container], volumes: [{ name: 'logs', emptyDir: {} }], terminationGracePeriodSeconds: 1 };
  const labels = { app: 'db' };
  const deployment = { replicas, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod } };
  const input = JSON.stringify({
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'db' },
    spec: deployment,
  });
  await namespace.kubectl(['create', '--filename', '-'], { input });
  await namespace.kubectl(['rollout', 'status', 'deployment/db']);
}

describe('a namespace', needs(whyNoCluster), () => {
  it('without the label is refused, with the command that adds it', async () => {
    await using namespace = await createNamespace();
    using project = new TempProject();
    const { code, err } = await project.harness('test', ...targetFlags(namespace.name), ...etcdFlags);

    expect([code, err.split('\n')[1]]).toEqual([
      254,
      `  kubectl --context ${context} label --overwrite namespace ${namespace.name} harness-ts/faults=allowed`,
    ]);
    expect(await hasNamespace(`harness-${namespace.name}`)).toBe(false);
  });

  it('is refused for a user without permissions, and works with those of the example', async () => {
    await using namespace = await createNamespace(allowed);
    await deploySingle(namespace);
    const config = JSON.parse(await kubectl(['config', 'view', '--raw', '--minify', '--flatten', '--output=json']));
    config.users[0].user.as = namespace.name;
    using files = new TempProject();
    writeFileSync(files.path('config'), JSON.stringify(config));
    using project = new TempProject({ KUBECONFIG: files.path('config') });
    const run = () => project.harness('test', ...targetFlags(namespace.name), ...etcdFlags);

    const { code, err } = await run();
    expect(code).toBe(254);
    expect(err.replaceAll(namespace.name, 'db')).toMatch(
      /in db: .*pods \(list, watch, get, delete\).*in default: endpointslices.*in harness-db: .*pods\/exec.*rbac\.yaml/s,
    );
    expect(await hasNamespace(`harness-${namespace.name}`)).toBe(false);

    const example = readFileSync(join(import.meta.dirname, '../../examples/kubernetes/rbac.yaml'), 'utf8');
    const input = example.replaceAll(/NAMESPACE|SUBJECT/g, namespace.name);
    await kubectl(['apply', '--filename', '-'], { input });
    onTestFinished(
      async () => void (await kubectl(['delete', '--ignore-not-found', '--filename', '-'], { input })),
      120_000,
    );
    expect(await run()).toMatchObject({ code: 0, out: expect.stringContaining('n1 is db-1:2379') });
    expect(await kubectl(['get', 'pods,configmaps', '--namespace', `harness-${namespace.name}`, '--output=name'])).toBe(
      'configmap/kube-root-ca.crt',
    );

    await kubectl([
      'label',
      '--overwrite',
      'namespace',
      `harness-${namespace.name}`,
      'pod-security.kubernetes.io/enforce=baseline',
    ]);
    expect(await run()).toMatchObject({
      code: 254,
      err: expect.stringMatching(/does not admit the pods of harness.*PodSecurity/),
    });
  });

  it('whose store would lose its data gets no such fault, unless that is intended', async () => {
    await using namespace = await createNamespace(allowed);
    await deploySingle(namespace);
    using project = new TempProject();
    const run = (more: string) =>
      project.harness(
        'test',
        ...targetFlags(namespace.name),
        ...etcdFlags,
        ...`--services db-1:2379 --nemesis-interval 2 ${more}`.split(' '),
      );

    expect(await run('--nemesis stop')).toMatchObject({
      code: 254,
      err: expect.stringContaining('db-1 has no volume that survives its deletion'),
    });
    expect(await run('--nemesis kill')).toMatchObject({
      code: 2,
      out: expect.stringMatching(/refused, because the pod db-1 writes \/etcd-data\//),
    });
    const options = { env: 'kubernetes', context, namespace: namespace.name, ...images, store: project.path('store') };
    const intended = { nemesis: ['stop'], allowDataLoss: true, timeLimit: 20, nemesisInterval: 3, rate: 20 };
    const store = { client: 'etcd', claim: 'linearizable', services: ['db-1:2379'] };
    using api = new ApiProject();
    const result = await api.evaluate(`return await test(${JSON.stringify({ ...options, ...intended, ...store })});`);
    expect(result).toMatchObject({ exitCode: 1 });
  });

  it('gets no partition from agents without iptables, but other faults', async () => {
    await using namespace = await createNamespace(allowed);
    await deploySingle(namespace, 2);
    using project = new TempProject();
    const flags = targetFlags(namespace.name).map((word) => word.replace(images.agentImage, 'localhost/no-rules:test'));
    const run = (nemesis: string) =>
      project.harness('test', ...flags, ...etcdFlags, '--services=db-1:2379,db-2:2379:faults', `--nemesis=${nemesis}`);
    const cause = /the agent's\s+image\s+has\s+no\s+iptables\s+that\s+works[^]*command\s+not\s+found[^]*--agent-image/;

    expect(await run('partition')).toMatchObject({ code: 254, err: expect.stringMatching(cause) });
    expect(await hasNamespace(`harness-${namespace.name}`)).toBe(false);
    expect((await project.harness('doctor', ...flags)).out).toMatch(cause);
    expect((await run('pause')).out).toContain('confirmed and healed');
  });

  it('whose pods use the network of their machine is refused', async () => {
    await using namespace = await createNamespace(allowed);
    const overrides = JSON.stringify({ spec: { hostNetwork: true, terminationGracePeriodSeconds: 1 } });
    await namespace.kubectl([
      'run',
      'db',
      '--image=localhost/tools:test',
      '--image-pull-policy=Never',
      `--overrides=${overrides}`,
      '--',
      'sleep',
      '600',
    ]);
    await namespace.kubectl(['wait', '--for=condition=Ready', 'pod/db']);
    using project = new TempProject();

    expect(await project.harness('test', ...targetFlags(namespace.name), ...etcdFlags)).toMatchObject({
      code: 254,
      err: expect.stringContaining('The pod db uses the network of its machine'),
    });
  });
});
