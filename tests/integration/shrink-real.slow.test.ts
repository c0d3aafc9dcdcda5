/** Tests `harness shrink` and `harness replay` on local processes. */
import { readFileSync, readdirSync, readlinkSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { RunReport } from '../../src/report/run-report.ts';
import { TempProject } from './temp-project.ts';

/** With quorums of one, the two sides of a partition miss each other's writes. */
const test = 'test --env local --system quorum --node-count 2 --set read=1,write=1,keys=1 --claim linearizable';
const cut = [
  ['n1', 'n2'],
  ['n2', 'n1'],
];
const schedule = { timesFrom: 'main-phase', faults: [{ fault: { kind: 'partition', cut }, begunAt: 2e8 }] };

it('an interrupted shrink saves only its smallest failing run, which can be replayed', async () => {
  using project = new TempProject();
  writeFileSync(project.path('faults.json'), JSON.stringify(schedule));
  const found = await project.inProcess(...`${test} --schedule faults.json --time-limit 2 --json`.split(' '));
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
  expect([replayed.code, JSON.parse(replayed.out).headline]).toEqual([1, 'The failure recurred in 1 of 1 run.']);
});
