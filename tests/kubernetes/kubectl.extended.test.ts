/** Reaches the test cluster as many users do: through a proxy that selects a cluster by its path, and with a kuberc. */
import { once } from 'node:events';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { type IncomingMessage, request as sendRequest } from 'node:http';
import { createServer } from 'node:https';
import { type AddressInfo, connect } from 'node:net';
import { delimiter } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { firstOutput } from '../../src/environments/testing/first-output.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { TempProject } from '../integration/temp-project.ts';
import { context, createNamespace, whyNoCluster } from './cluster.ts';
import { allowed, deployEtcd, listed, targetFlags } from './store.ts';

const prefix = '/k8s/clusters/test';
const versions = ['kubectl', 'kubectl-1.33'];

/** Resolves to the port of a `kubectl proxy`, which serves the test cluster under the prefix, without a login. */
async function serveCluster(): Promise<number> {
  const args = ['--context', context, 'proxy', '--port=0', `--api-prefix=${prefix}/`, '--reject-paths=^$'];
  const child = execa('kubectl', args, { reject: false });
  onTestFinished(() => void child.kill());
  return Number(/:(\d+)/.exec(await firstOutput(child.stdout))?.[1]);
}

/** Starts the proxy. Outside the prefix, it serves another cluster, in which every namespace allows faults. */
async function startProxy(files: TempProject, onRequest: (url: string) => void): Promise<string> {
  const port = await serveCluster();
  const words =
    'req -x509 -newkey rsa:2048 -nodes -subj /CN=proxy -addext subjectAltName=DNS:proxy.test -keyout key -out cert';
  await execa('openssl', words.split(' '), { cwd: files.folder });
  const server = createServer({ key: readFileSync(files.path('key')), cert: readFileSync(files.path('cert')) });
  server.on('request', (request, response) => {
    const { url: path = '', method, headers } = request;
    onRequest(path);
    if (!path.startsWith(`${prefix}/`)) {
      response.end(JSON.stringify({ metadata: { labels: allowed } }));
      return;
    }
    const forwarded = sendRequest({ host: '127.0.0.1', port, path, method, headers }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
    );
    request.pipe(forwarded.on('error', () => response.destroy()));
  });
  server.on('upgrade', ({ method, url = '', rawHeaders }: IncomingMessage, socket) => {
    onRequest(url);
    const upstream = connect(port, '127.0.0.1').on('error', () => socket.destroy());
    const headers = rawHeaders.map((word, index) => (index % 2 === 0 ? `${word}: ` : `${word}\r\n`));
    upstream.write(`${method} ${url} HTTP/1.1\r\n${headers.join('')}\r\n`);
    socket
      .on('error', () => upstream.destroy())
      .pipe(upstream)
      .pipe(socket);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Returns a project whose commands use that kubectl, the proxy and a kuberc. */
async function createUser(program: string) {
  const files = new TempProject();
  const urls: string[] = [];
  const hooks = { onRequest(): void {} };
  const origin = await startProxy(files, (url) => (urls.push(url), hooks.onRequest()));
  const writeConfig = (path: string): void => {
    const cluster = {
      server: origin + path,
      'certificate-authority': files.path('cert'),
      'tls-server-name': 'proxy.test',
    };
    const config = {
      contexts: [{ name: context, context: { cluster: 'proxy', user: 'me' } }],
      clusters: [{ name: 'proxy', cluster }],
      users: [{ name: 'me', user: { token: 'unused' } }],
    };
    writeFileSync(files.path('config'), JSON.stringify(config));
  };
  writeConfig(prefix);
  const defaults = [
    ['delete', 'interactive', 'true'],
    ['create', 'dry-run', 'client'],
    ['get', 'output', 'wide'],
    ['exec', 'container', 'other'],
    ['logs', 'prefix', 'true'],
    ['config view', 'flatten', 'true'],
  ].map(([command, name, value]) => ({ command, options: [{ name, default: value }] }));
  mkdirSync(files.path('.kube'));
  const kuberc = { apiVersion: 'kubectl.config.k8s.io/v1beta1', kind: 'Preference', defaults };
  writeFileSync(files.path('.kube/kuberc'), JSON.stringify(kuberc));
  symlinkSync((await execa('which', [program])).stdout, files.path('kubectl'));
  const project = new TempProject({
    HOME: files.folder,
    KUBECONFIG: files.path('config'),
    PATH: files.folder + delimiter + process.env['PATH'],
  });
  onTestFinished(() => [files, project].forEach((one) => one[Symbol.dispose]()));
  return { project, urls, hooks, writeConfig, strayUrls: () => urls.filter((url) => !url.startsWith(`${prefix}/api`)) };
}

describe('a user behind a proxy', needs(whyNoCluster), () => {
  let etcd: Awaited<ReturnType<typeof deployEtcd>>;
  beforeAll(async () => void (etcd = await deployEtcd()), 240_000);
  afterAll(() => etcd?.close(), 240_000);

  it.each(versions)('cannot test a namespace that allows faults only in another cluster, with %s', async (program) => {
    await using namespace = await createNamespace();
    const { project, strayUrls } = await createUser(program);

    const { code, err } = await project.harness(
      'test',
      ...targetFlags(namespace.name),
      '--client=etcd',
      '--claim=linearizable',
    );

    expect([code, err]).toEqual([254, expect.stringContaining('does not allow faults')]);
    expect(strayUrls()).toEqual([]);
  });

  it.each(versions)('runs a test with short URLs, and leaves nothing behind, with %s', async (program) => {
    const { project, urls, strayUrls } = await createUser(program);
    const flags = `--client etcd --claim linearizable --rate 20 ${listed} --time-limit 5`.split(' ');

    expect(await project.harness('test', ...etcd.flags, ...flags)).toMatchObject({ code: 0 });

    expect(urls.filter((url) => url.includes('/exec?'))).not.toEqual([]);
    expect([...strayUrls(), ...urls.filter((url) => url.length > 1_000)]).toEqual([]);
    expect(readFileSync(project.path('store/latest/nodes/n1/node.log'), 'utf8')).toContain('[etcd]');
    expect(await etcd.leftovers()).toEqual([]);
  });

  it('stays in the cluster that allowed faults if the kubeconfig changes', async () => {
    const { project, urls, hooks, writeConfig, strayUrls } = await createUser('kubectl');
    hooks.onRequest = () => {
      if (urls.at(-1) === `${prefix}/api/v1/namespaces/${etcd.namespace.name}`) writeConfig('/k8s/clusters/other');
    };

    expect(await project.harness('doctor', ...etcd.flags)).toMatchObject({ code: 0 });
    expect(strayUrls()).toEqual([]);
  });
});
