/**
 * Runs every built-in store as local processes that share one network. Each run has its own network namespace, so that
 * all sockets in it belong to the run and a store that binds to all interfaces is not exposed.
 */
import { copyFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, test, vi } from 'vitest';
import { needs, whyNoLinux } from '../../src/environments/testing/needs.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { stores } from '../../systems/stores/index.ts';
import { listeningSockets } from '../fixtures/listening-sockets.ts';
import { TempProject, program } from '../integration/temp-project.ts';
import { root } from '../layers/program.ts';

const unshare = ['--net', ...(process.getuid?.() === 0 ? [] : ['--user', '--map-current-user', '--keep-caps'])];
/** Nothing listens at this address, so a client that used the proxy would fail. */
const proxy = 'http://127.0.0.1:1';

/** Runs a short test, sampling the listening sockets while the nodes are up. */
async function observedRun(project: TempProject, ...flags: readonly string[]) {
  const harness = [process.execPath, program, 'test', '--env', 'local', '--time-limit', '1', ...flags];
  const running = execa(
    'unshare',
    [...unshare, 'sh', '-c', 'ip link set lo up && echo && exec "$@"', 'sh', ...harness],
    {
      cwd: project.folder,
      env: { http_proxy: proxy, https_proxy: proxy, no_proxy: '', NO_PROXY: '', NO_COLOR: '1' },
      reject: false,
      all: true,
    },
  );
  const hosts = new Set<string>();
  let timer: NodeJS.Timeout | undefined;
  running.stdout.once('data', () => {
    timer = setInterval(() => {
      try {
        for (const { host } of listeningSockets(running.pid ?? 0)) hosts.add(host);
      } catch {
        // The process has exited.
      }
    }, 20);
  });
  const { exitCode, all } = await running.finally(() => clearInterval(timer));
  // Any verdict is acceptable: a one-second run may be inconclusive, and NATS has real anomalies.
  expect({ hasVerdict: [0, 1, 2].includes(exitCode ?? -1), all }).toMatchObject({ hasVerdict: true });
  const report = JSON.parse(readFileSync(project.path('store/latest/results.json'), 'utf8')) as RunReport;
  return { hosts: [...hosts], version: report.versions.store, output: all };
}

const expected = { hosts: ['127.0.0.1'], version: expect.stringMatching(/^\d+\.\d+/) as string };

// Galera spends most of its time waiting, and takes about as long as all other stores together.
vi.setConfig({ maxConcurrency: 2 });

describe.concurrent('listens on its own address, ignores the proxy and has a version:', needs(whyNoLinux), () => {
  // The second node of Galera opens the ports for state transfers.
  test.each(Object.keys(stores))('%s', async (name) => {
    using project = new TempProject();
    const nodes = ['nats', 'redis-cluster'].includes(name) ? '3' : '2';
    expect(await observedRun(project, '--system', name, '--node-count', nodes)).toMatchObject(expected);
  });

  test('examples/etcd.mjs', async () => {
    using project = new TempProject();
    copyFileSync(join(root, 'examples/etcd.mjs'), project.path('etcd.mjs'));
    expect(await observedRun(project, '--system', './etcd.mjs', '--node-count', '1')).toMatchObject(expected);
  });

  test('the store created by harness init, whose version appears in every report', async () => {
    using project = new TempProject();
    await project.harness('init');
    const { output, ...run } = await observedRun(project, '--node-count', '1', '--reporter', 'console,junit,json');
    expect(run).toEqual({ hosts: ['127.0.0.1'], version: '1.0.0' });
    const read = (path: string): string => readFileSync(project.path('store', path), 'utf8');
    expect(output).toMatch(/tested +mystore 1\.0\.0/);
    expect(read('latest/index.html')).toContain('version 1.0.0');
    expect(read('junit.xml')).toContain('Tested: mystore 1.0.0');
    expect(read('record.json')).toMatch(/"version": ?"1\.0\.0"/);
    expect((await project.harness('check')).out).toMatch(/tested +mystore 1\.0\.0/);
  });
});
