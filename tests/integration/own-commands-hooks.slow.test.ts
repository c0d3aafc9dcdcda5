/** The workload `commands` for a service, with mistakes in its hooks, and in `matrix` and the API. */
import { readFileSync } from 'node:fs';
import { beforeEach, expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { ApiProject } from './api-project.ts';
import { lists, testCommands } from './own-commands.ts';
import { TempProject } from './temp-project.ts';

beforeEach(({ skip }) => skip(whyNoServers !== null, whyNoServers ?? ''));

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');
const service = './service.mjs';
const serviceFiles = {
  'service.mjs': read('../fixtures/lists-service.mjs.txt'),
  'server.mjs': read('../../examples/commands/server.mjs'),
};

it.each([
  ['none', 0, undefined],
  ['unlogged-sort', 1, 'data changed (object items)'],
])('a service with operations and a dump, and the mistake %s, exits with %i', async (mistake, exitCode, name) => {
  using project = new ApiProject(serviceFiles);
  const { code, anomaly } = await testCommands(
    project,
    service,
    `--env sim --seed 1 --set mistake=${mistake},deadline=1`,
  );
  expect([code, anomaly]).toEqual([exitCode, name]);
});

it.each([
  ['not-json', 'must return JSON'],
  ['too-large', 'the limit is 10000'],
  ['restless', 'polls'],
])('a dump that is %s is blamed on the definition', async (dump, text) => {
  using project = new ApiProject(serviceFiles);
  const { code, out, err } = await project.inProcess(
    'test',
    '--system',
    service,
    '--env',
    'sim',
    '--set',
    `dump=${dump}`,
  );
  expect([code, out + err]).toEqual([254, expect.stringContaining(text)]);
});

it('a matrix runs the workload', async () => {
  using project = new TempProject();
  const flags =
    '--workload commands --nemesis stop --env sim --seed 1 --seeds 1 --no-shrink --set mistake=wrong-count,rounds=1,burst=40';
  const { code, out } = await project.inProcess('matrix', '--system', lists, ...flags.split(' '));
  expect([code, out]).toEqual([1, expect.stringMatching(/✗.*× stop.*data integrity violated/)]);
});

it('the API runs the workload', async () => {
  using project = new ApiProject();
  const options = {
    system: lists,
    workload: 'commands',
    env: 'sim',
    seed: 1,
    nodeCount: 1,
    nemesis: ['none'],
    set: { mistake: 'wrong-count', rounds: 1, burst: 40 },
  };
  const result = await project.evaluate(`return await test(${JSON.stringify(options)});`);
  expect(result).toMatchObject({ exitCode: 1, headline: expect.stringContaining('failed integrity check') });
});

it('Ctrl-C ends a run that waits for equal dumps', async () => {
  using project = new ApiProject(serviceFiles);
  const flags = '--env local --nemesis none --set deadline=3600';
  const { out } = await project.interrupted('for equal dumps', 'test', '--system', service, ...flags.split(' '));
  expect(out).toContain('interrupted');
});

it('a description of the commands that cannot be read is the reason for an inconclusive run', async () => {
  using project = new ApiProject({
    'store.mjs': `import { clients, defineStore } from 'harness-ts';
      export default defineStore({
        ...clients.redis,
        name: 'plain',
        claim: 'eventual',
        options: { commandDocs: { value: 'missing.json', summary: 'A file.' } },
        nodeCount: 1,
        ports: { client: 6379 },
        command: ({ client }) => ['redis-server', '--protected-mode', 'no', '--port', client.split(':')[1]],
      });`,
  });
  const { code, out } = await project.inProcess(
    ...'test --system ./store.mjs --workload commands --env sim'.split(' '),
  );
  expect([code, out]).toEqual([2, expect.stringMatching(/which commands it has.*Cannot read the option commandDocs/s)]);
});

it('a search whose seeds accept too few commands says so, and does not blame the checker', async () => {
  using project = new ApiProject(serviceFiles);
  const flags = '--workload commands --seeds 2 --seed 1 --set rounds=1,burst=2,deadline=1,avoid=push';
  const { code, out } = await project.inProcess('explore', '--system', service, ...flags.split(' '));
  expect([code, out]).toEqual([2, expect.stringContaining('the store accepted only 0 commands')]);
  expect(out).not.toContain('No checker');
});

it('a failure on local processes recurs in a replay, and is shrunk to a script for the simulation', async () => {
  using project = new TempProject();
  const flags = '--env local --node-count 1 --seed 1 --nemesis none --set mistake=wrong-count,rounds=1,burst=40';
  expect((await testCommands(project, lists, flags)).anomaly).toBe('failed integrity check');
  expect((await project.inProcess('replay', 'store/latest')).out).toContain('The failure recurred in 1 of 1 run.');
  const { out, err } = await project.inProcess('shrink', 'store/latest');
  expect(err).not.toContain('cannot run');
  expect(readFileSync(project.path('store/latest/script.json'), 'utf8')).toContain('"environment": "sim"');
  expect(out).toMatch(/commands +push [^\n]+\n +drop /);
});
