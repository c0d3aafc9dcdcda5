/** The workload `races` on real stores, in a search, and for a service. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { beforeEach, expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { ApiProject } from '../integration/api-project.ts';

beforeEach(({ skip }) => skip(whyNoServers !== null, whyNoServers ?? ''));

const example = (path: string): string => fileURLToPath(new URL(`../../examples/${path}`, import.meta.url));

const harness = (project: ApiProject, command: string, system: string, flags: string, ...more: string[]) =>
  project.harness(command, '--system', system, ...`--workload races --seed 1 ${flags}`.split(' '), ...more);

it('a search finds a lost update, and its race repeats where it was found', async () => {
  using project = new ApiProject();
  const { code, out } = await harness(
    project,
    'explore',
    example('races/balances.mjs'),
    '--seeds 1 --set mistake=lost-update',
  );
  expect([code, out]).toEqual([1, expect.stringMatching(/no serial order \(deposit[^]*In the order/)]);
  expect(JSON.parse(readFileSync(project.path('store/latest/test.json'), 'utf8')).plan.environment).toBe('local');
  expect(await project.harness('replay', 'store/latest')).toMatchObject({ code: 1 });
});

it.each([
  ['none', 0],
  ['lost-update', 1],
])('a service with the mistake %s exits with %i', async (mistake, code) => {
  const operations = `operations: {
    deposit: { input: (random) => 1 + random.below(9), call: (client, amount) => client.send(\`deposit a \${amount}\`) },
  },
  reset: (client) => client.send('reset'),
  async dump`;
  using project = new ApiProject({
    'service.mjs': readFileSync(example('races/balances.mjs'), 'utf8').replace(
      /commands: \{[^]*async dump/,
      () => operations,
    ),
    'server.mjs': readFileSync(example('races/server.mjs'), 'utf8'),
  });
  expect(
    await harness(project, 'test', './service.mjs', `--env local --set mistake=${mistake},rounds=1,races=30`),
  ).toMatchObject({
    code,
  });
});

it.each([
  ['none', 'rounds=3', 0],
  ['torn-command', 'rounds=100', 1],
])('with kills, the mistake %s and %s exit with %i', async (mistake, rounds, code) => {
  using project = new ApiProject();
  const flags = `--env local --nemesis kill --set mistake=${mistake},${rounds},races=${code === 0 ? 10 : 1}`;
  const result = await harness(project, 'test', example('races/balances.mjs'), flags);
  expect(result).toMatchObject({ code, out: expect.stringMatching(/during (?:a fault|\d+ faults)/) });
});

it('a node that serves reads after it has been cut off is found', async () => {
  const store = readFileSync(new URL('../fixtures/replicated-balances.mjs.txt', import.meta.url), 'utf8');
  using project = new ApiProject({ 'store.mjs': store });
  const flags = '--env local --nemesis partition+stop --set mistake=stale-read,races=1,rounds=60';
  const result = await harness(project, 'test', './store.mjs', flags);
  expect(result).toMatchObject({ code: 1, out: expect.stringContaining('no serial order during a fault') });
});

it.each([
  ['redis', '--node-count 2'],
  ['etcd', '--node-count 3 --set rounds=1'],
  [example('commands/mariadb.mjs'), '--node-count 1 --set rounds=1'],
])('%s passes', async (system, flags) => {
  using project = new ApiProject();
  const { code, out } = await harness(project, 'test', system, `--env local ${flags}`);
  expect([code, out]).toEqual([0, expect.stringContaining('The order mattered')]);
});

it.each([
  ['serializable', 1],
  ['snapshot-isolation', 0],
])('PostgreSQL at repeatable read with the claim %s exits with %i', async (claim, code) => {
  using project = new ApiProject();
  const flags = `--env local --node-count 1 --claim ${claim}`;
  expect(await harness(project, 'test', 'postgres', flags, '--set', 'level=repeatable read')).toMatchObject({ code });
});
