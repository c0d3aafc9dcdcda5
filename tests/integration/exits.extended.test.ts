/** Shows that the exits of live nodes reach `judgeExit`. The data and the member list live in the store's client. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { RunReport } from '../../src/report/run-report.ts';
import { TempProject } from './temp-project.ts';

const project = new TempProject();
afterAll(() => project[Symbol.dispose]());
beforeAll(() => {
  execFileSync('cc', ['-o', project.path('server'), join(import.meta.dirname, '../fixtures/rejoining-server.c')]);
  writeFileSync(
    project.path('kv.mjs'),
    `import { connect } from 'node:net';
import { defineStore } from 'harness-ts';
const values = new Map();
let members = ['n1', 'n2', 'n3'];
export default defineStore({
  name: 'kv',
  claim: 'linearizable',
  nodeCount: 3,
  ports: { client: 7000 },
  options: { ending: 'segfault', survives: 'kill' },
  survives: ({ survives }) => survives,
  command: ({ folder, client, joins, options }) =>
    [${JSON.stringify(project.path('server'))}, folder, ...client.split(':'), String(joins), options.ending],
  client({ host, port }) {
    async function ping() {
      if ((await connect(port, host).toArray()).length === 0) throw new Error('no reply');
    }
    return {
      ping,
      read: (key) => ping().then(() => values.get(key) ?? null),
      write: (key, value) => ping().then(() => void values.set(key, value)),
    };
  },
  members: (client) => client.ping().then(() => members),
  setMembers: async (_, wanted) => void (members = wanted.map(({ name }) => name)),
});`,
  );
});

async function run(flags: string): Promise<RunReport> {
  const line = `test --system ./kv.mjs --seed 1 --rate 20 --time-limit 6 --nemesis-interval 2 --json ${flags}`;
  return JSON.parse((await project.harness(...line.split(' '))).out) as RunReport;
}

it.each([
  ['--env sim --nemesis membership', 'memory-error', 'rejoin'],
  ['--env local --nemesis membership', 'memory-error', 'rejoin'],
  ['--env sim --nemesis kill', 'memory-error', 'restart'],
  ['--env sim --nemesis membership --set ending=assertion --fail-on crash', 'assertion', 'rejoin'],
])('with %s, a run fails on the %s during a %s', async (flags, kind, circumstance) => {
  const { outcome, findings } = await run(flags);
  expect([outcome.exitCode, findings[0]?.exit]).toMatchObject([
    1,
    { kind, circumstances: expect.arrayContaining([circumstance]) },
  ]);
});

it('a reference system that stops on a full disk is excused, and fails with --fail-on crash', async () => {
  const line = 'test --env sim --system raft --nemesis disk:full --time-limit 20 --seed 1 --json'.split(' ');
  const plain = await project.inProcess(...line);
  const strict = await project.inProcess(...line, '--fail-on', 'crash');
  expect([plain.code, JSON.parse(plain.out).excuses, strict.code]).toMatchObject([0, [{ kind: 'crash' }], 1]);
});

it.each([
  ['--nemesis membership --set ending=assertion', 'Assertion'],
  ['--nemesis kill --set survives=nothing', 'SIGSEGV'],
])('with %s, the exit is excused and shown', async (flags, text) => {
  const { outcome, findings, excuses } = await run(`--env sim ${flags}`);
  expect([findings, excuses]).toMatchObject([[], [{ kind: 'crash' }]]);
  expect(outcome.reasons.join()).toContain(text);
});
