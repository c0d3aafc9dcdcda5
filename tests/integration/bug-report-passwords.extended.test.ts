/** The bug reports of a store whose password comes from harness's environment, and which its files, log, steps and script all contain. */
import { globSync, readFileSync } from 'node:fs';
import { beforeEach, expect, it, vi } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { ApiProject } from './api-project.ts';
import { replaceText } from './simulated-stores.ts';

beforeEach(({ skip }) => {
  skip(whyNoServers !== null, whyNoServers ?? '');
  vi.stubEnv('LISTS_LOGIN', 'sunshine-and-rain');
});

const read = (name: string): string =>
  readFileSync(new URL(`../../examples/commands/${name}`, import.meta.url), 'utf8');

function createProject(): ApiProject {
  const project = new ApiProject({ 'lists.mjs': read('lists.mjs'), 'server.mjs': read('server.mjs') });
  const edit = (old: string, text: string): void => replaceText(project, 'lists.mjs', old, text);
  edit('const bugs', 'const password = process.env.LISTS_LOGIN;\nconst bugs');
  edit("'server.mjs': server", "'server.mjs': server, 'lists.conf': `login admin ${password}`");
  edit('BUG: me', 'LOGIN: password, BUG: me');
  edit('isAtomic:', 'format: (command) => `${command} as ${password}`, script: () => `login ${password}`, isAtomic:');
  return project;
}

/** Makes the server crash after a sort, with the password in its error. */
function plantCrash(project: ApiProject): void {
  const crash = "if (command.startsWith('sort')) throw new Error(`cannot bind with ${process.env.LOGIN}`);";
  replaceText(
    project,
    'server.mjs',
    "if (BUG === 'stuck-pop'",
    `setImmediate(() => { ${crash} });\n  if (BUG === 'stuck-pop'`,
  );
}

const readReports = (project: ApiProject): readonly string[] =>
  globSync(project.path('store/**/bug-report.md')).map((path) => readFileSync(path, 'utf8'));

it('the report of a shrunk crash shows the password nowhere', async () => {
  using project = createProject();
  plantCrash(project);
  const flags = '--system ./lists.mjs --workload commands --env sim --node-count 1 --seed 1 --nemesis none';
  expect((await project.harness('test', ...flags.split(' '))).code).toBe(1);
  await project.harness('shrink');
  const report = readFileSync(project.path('store/latest/bug-report.md'), 'utf8');
  for (const text of ['cannot bind with ', 'as ', '```sh\nlogin ', 'LOGIN='])
    expect(report).toContain(`${text}\${LISTS_LOGIN}`);
  expect(report).toMatch(/## Files to attach[^]+`lists.mjs`[^]+`lists.conf`/);
  const log = readFileSync(project.path('store/latest/nodes/n1/node.log'), 'utf8');
  expect(log).toContain('cannot bind with ${LISTS_LOGIN}');
  expect(readFileSync(project.path('store/latest/nodes/n1/data/lists.conf'), 'utf8')).toContain('sunshine');
  expect(readReports(project).join('\n')).not.toContain('sunshine');
});

it('the report of a disk sweep shows the password nowhere', async () => {
  using project = createProject();
  replaceText(project, 'server.mjs', '${FOLDER}/next', '${FOLDER}/log');
  const flags = 'sweep disk --system ./lists.mjs --workload commands --node-count 1 --seed 1 --stages 1 --no-shrink';
  expect((await project.harness(...flags.split(' '), '--site', 'truncate')).code).toBe(1);
  const reports = readReports(project).join('\n');
  expect(reports).toContain('Injecting the fault with strace');
  expect(reports).toContain('LOGIN=${LISTS_LOGIN}');
  expect(reports).not.toContain('sunshine');
});

it('the bug report and the logs of a search show the password nowhere, although a worker recorded the run', async () => {
  using project = createProject();
  plantCrash(project);
  const flags = '--node-count 1 --seed 1 --seeds 4 --keep-going';
  expect((await project.harness('explore', '--system', './lists.mjs', ...flags.split(' '))).code).toBe(1);
  const reports = readReports(project).join('\n');
  expect(reports).toContain('as ${LISTS_LOGIN}');
  const logs = globSync(project.path('store/**/node.log')).map((path) => readFileSync(path, 'utf8'));
  expect(logs.length).toBeGreaterThan(1);
  expect([reports, ...logs].join('\n')).not.toContain('sunshine');
});
