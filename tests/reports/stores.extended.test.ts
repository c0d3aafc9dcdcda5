/** The reports of simulated stores agree with their histories under random faults. Needs the stores' servers. */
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
