/** Tests `harness shrink` and `harness replay` on local processes. */
import { readFileSync, readdirSync, readlinkSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { RunReport } from '../../src/report/run-report.ts';
import { TempProject } from '../integration/temp-project.ts';

/**
 * After a restart, this server answers reads with a value that was never written. A run therefore fails if and only if
 * it has a kill, however slow the machine is, because the final reads follow the restart.
 */
const server = `
  import { existsSync, writeFileSync } from 'node:fs';
  import { createServer } from 'node:http';
  const [host, port] = process.argv[2].split(':');
  const marker = new URL('started', import.meta.url);
  const isRestarted = existsSync(marker);
  writeFileSync(marker, '');
  const data = new Map();
  createServer(async (request, response) => {
    let body = '';
    for await (const chunk of request) body += chunk;
    if (request.method === 'PUT') data.set(request.url, body);
    response.end(isRestarted ? '-1' : (data.get(request.url) ?? 'null'));
  }).listen(Number(port), host);`;
const test = 'test --env local --node-count 1 --schedule faults.json --time-limit 1 --json';
const schedule = { timesFrom: 'main-phase', faults: [{ fault: { kind: 'kill', nodes: ['n1'] }, begunAt: 2e8 }] };

it('an interrupted shrink saves only its smallest failing run, which can be replayed', async () => {
  using project = new TempProject();
  await project.inProcess('init');
  writeFileSync(project.path('store.mjs'), server);
  writeFileSync(project.path('faults.json'), JSON.stringify(schedule));
  const found = await project.inProcess(...test.split(' '));
  const original = JSON.parse(found.out) as RunReport;
  expect(original.outcome.kind).toBe('violated');

  const { code, out } = await project.interrupted('the failure recurred', 'shrink', '--json');
  const { name, shrunk, command } = JSON.parse(out) as RunReport;
  expect([code, readlinkSync(project.path('store/latest'))]).toEqual([1, name]);
  expect(shrunk).toMatchObject({ from: original.name, after: { faults: 1 }, isComplete: false, neededFaults: [] });
  expect(command).toContain(`--schedule store/${name}/schedule.json --match-roles`);
  expect(JSON.parse(readFileSync(project.path('store/latest/test.json'), 'utf8')).plan.shrunk).toEqual(shrunk);
  const entries = readdirSync(project.path('store'), { recursive: true, withFileTypes: true });
  expect(entries.filter((entry) => entry.isDirectory() && /^(?:\d{8}T|\.shrink)/.test(entry.name))).toHaveLength(2);

  const replayed = await project.inProcess('replay', '--json');
  expect([replayed.code, JSON.parse(replayed.out).headline]).toEqual([1, expect.stringContaining('1 of 1')]);
});
