/** The reports of simulated stores agree with their histories under random faults. Needs the stores' servers. */
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { simulate } from '../integration/simulated-stores.ts';
import { TempProject } from '../integration/temp-project.ts';
import { findContradictions } from './contradictions.ts';
import { readRun } from './recorded-facts.ts';

beforeEach(({ skip }) => skip(whyNoServers !== null, whyNoServers ?? ''));

it.each([
  'redis --nemesis partition,kill,pause --claim linearizable --time-limit 30 --nemesis-interval 5 --seed 1',
  'etcd --node-count 3 --nemesis stop,pause --set reads=serializable --claim linearizable --time-limit 12 --nemesis-interval 2 --seed 2',
])('%s', async (flags) => {
  using project = new TempProject();
  const { report } = await simulate(project, `--system ${flags} --rate 30`);
  expect(report.faults).not.toEqual([]);
  expect(findContradictions(await readRun(report, project.path('store', report.name)))).toEqual([]);
});

it('a failure of commands, which has rejections, and shows its commands instead of its polls', async () => {
  using project = new TempProject();
  const store = join(import.meta.dirname, '../../examples/commands/lists.mjs');
  const { report } = await simulate(project, `--system ${store} --set mistake=unlogged-sort,rounds=3 --seed 1`);
  const run = await readRun(report, project.path('store', report.name));
  expect(report.counts.rejected).toBeGreaterThan(0);
  expect(report.messageTrace).toBeUndefined();
  expect(report.commandEvidence?.breach?.steps).toContainEqual(expect.objectContaining({ type: 'command' }));
  expect(findContradictions(run)).toEqual([]);
});
