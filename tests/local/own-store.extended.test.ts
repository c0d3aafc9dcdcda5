/** End-to-end tests of a user-defined store, from `harness init` to the verdict. */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { RunReport } from '../../src/report/run-report.ts';
import type { CommandRecord, RunSummary } from '../../src/report/run-summary.ts';
import { TempProject } from '../integration/temp-project.ts';

/** Replaces text in a file of the example. Fails if the text is missing. */
function edit(project: TempProject, file: string, ...changes: readonly (readonly [from: string, to: string])[]): void {
  let text = readFileSync(project.path(file), 'utf8');
  for (const [from, to] of changes) {
    expect(text).toContain(from);
    text = text.replace(from, to);
  }
  writeFileSync(project.path(file), text);
}

const run = ['test', '--env', 'local', '--time-limit', '3', '--seed', '1'];

it('harness init creates a store that passes, and never overwrites it', async () => {
  using project = new TempProject();
  const written = await project.harness('init');
  expect([written.code, written.out]).toEqual([0, expect.stringContaining('harness.config.mjs')]);
  const { code, out } = await project.harness(...run);
  expect([code, out]).toEqual([0, expect.stringContaining('✓ Mystore passed: the history is linearizable.')]);
  const listed = await project.harness('list', 'mystore');
  expect([listed.code, listed.out]).toEqual([0, expect.stringMatching(/^mystore \(system\)\n/)]);
  const again = await project.harness('init');
  expect([again.code, again.err]).toEqual([254, expect.stringMatching(/^harness\.config\.mjs already exists/)]);
});

it('finds stale local reads, even if the client throws outside of a call and leaks a timer', async () => {
  using project = new TempProject();
  await project.harness('init');
  edit(project, 'store.mjs', ['if (me !== first)', 'if (me !== first && request.method === "PUT")']);
  edit(project, 'harness.config.mjs', [
    'client: ({ url }) => ({',
    'client: ({ url }) => (setInterval(() => {}, 1000), setTimeout(() => { throw new Error("stray"); }, 500), {',
  ]);
  const { code, out } = await project.harness(...run);
  expect([code, out]).toEqual([1, expect.stringContaining('✗ Mystore violated linearizability')]);
});

it('a matrix reports the same command as harness test, without default options', async () => {
  using project = new TempProject({ CI: 'true' });
  await project.harness('init');
  const { code } = await project.harness('matrix', ...run.slice(1), '--nemesis', 'none', '--reporter', 'json');
  expect(code).toBe(0);
  const record = JSON.parse(readFileSync(project.path('store', 'record.json'), 'utf8')) as CommandRecord;
  const [{ folder, repeat, plan, set } = {}] = record.rows as readonly Partial<RunSummary>[];
  const report = JSON.parse(readFileSync(project.path('store', folder ?? '', 'results.json'), 'utf8')) as RunReport;
  expect([repeat, set]).toEqual([report.command, '']);
  expect(plan).toBe('--system mystore --node-count 3 --time-limit 3 --env local');
  const analyzed = await project.harness('check', `store/${folder}`, '--json');
  expect((JSON.parse(analyzed.out) as RunReport).command).toBe(report.command);
});

it('harness init keeps an existing store.mjs', async () => {
  using project = new TempProject();
  writeFileSync(project.path('store.mjs'), '// mine');
  const { code, out } = await project.harness('init');
  expect([code, out]).toEqual([0, expect.stringContaining('Your store.mjs was not changed')]);
  expect(readFileSync(project.path('store.mjs'), 'utf8')).toBe('// mine');
  expect(readFileSync(project.path('harness.config.mjs'), 'utf8')).toContain('defineStore');
});

const mistakes: readonly (readonly [what: string, from: string, to: string, message: RegExp])[] = [
  ['a misspelled field', 'claim:', 'clain:', /^Unknown field of the store mystore "clain"\. Did you mean claim\?/],
  ['a misspelled default', "'time-limit'", "'time-limt'", /^Unknown flag in the defaults .* Did you mean time-limit\?/],
  [
    'a default that is too long',
    "'node-count': 3",
    "'nemesis-interval': '48h'",
    /^--nemesis-interval must be from 0\.01 to 86400 seconds, for example 30s; got "48h"\.$/,
  ],
  [
    'a setup that fails',
    'claim:',
    "order: ['n1'], setup: async () => { throw new Error('no table'); }, claim:",
    /^The store's setup function failed: no table\.$/,
  ],
  ['an unknown node in the start order', 'claim:', "order: ['n9'], claim:", /^Unknown node in startFirst "n9"\./],
  ['a command that does not exist', "['node'", "['nodee'", /nodee/],
  [
    'a program that listens elsewhere',
    'me.client, all',
    "'127.0.0.1:1', all",
    /did not start[^]*accept clients at 127/,
  ],
];

it.each(mistakes)('%s is reported without a stack trace', async (_what, from, to, message) => {
  using project = new TempProject();
  await project.inProcess('init');
  edit(project, 'harness.config.mjs', [from, to], ["name: 'mystore',", "name: 'mystore', startWithin: 2,"]);
  const { code, err } = await project.harness(...run);
  expect(err).toMatch(message);
  expect(code).toBe(254);
  expect(err).not.toMatch(/\n {4}at /);
});

it('harness list reports an invalid configuration, and still lists the built-in parts', async () => {
  using project = new TempProject();
  writeFileSync(project.path('harness.config.mjs'), 'export default { sytems: [] };');
  const { code, out, err } = await project.harness('list', 'raft');
  expect([code, out]).toEqual([0, expect.stringContaining('raft')]);
  expect(err).toMatch(/^Unknown field of the configuration "sytems"\. Did you mean systems\?/);
});

it.each(['no environment', 'local', 'docker'])(
  'a user-defined protocol runs only in simulation, and is rejected with %s',
  async (name) => {
    using project = new TempProject();
    const system = `{ kind: 'protocol', name: 'lonely', claims: () => [], options: [], bugs: [], operations: ['read'] }`;
    writeFileSync(project.path('harness.config.mjs'), `export default { systems: [${system}] };`);
    const environment = name === 'no environment' ? [] : ['--env', name];
    const { code, out, err } = await project.harness('test', '--system', 'lonely', ...environment);
    const message = 'lonely runs only in simulation, because it is a protocol from your configuration. Use --env sim.';
    expect({ code, out, err }).toEqual({ code: 254, out: '', err: message });
  },
);
