/**
 * Searches the results folder and the console output for the values of secret options. Each command has its own process,
 * because a process never forgets a secret, and would mask it in the runs of later tests.
 */
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { startIdleServer } from '../fixtures/idle-server.ts';
import { type CommandResult, TempProject } from './temp-project.ts';

const password = 'c0rrect"horse/battery';
const pin = 'p1n-4711';
const token = 'the-default-t0ken';

/** The client quotes its credentials in the errors of every third call. */
function createProject(): TempProject {
  const project = new TempProject();
  onTestFinished(() => void (project[Symbol.dispose](), vi.unstubAllEnvs()));
  writeFileSync(
    project.path('kv.mjs'),
    `const values = new Map();
let calls = 0;
export default {
  name: 'kv',
  claim: 'linearizable',
  functions: ['read', 'write'],
  options: { password: '', apiToken: '${token}', pin: { value: '', secret: true, summary: '' } },
  ready: async () => true,
  async setup(_, { options }) {
    if (options.pin === 'wrong-pin') throw new Error('no user has the PIN ' + options.pin);
  },
  client: ({ options }) => ({
    read: async (key) => values.get(key) ?? null,
    async write(key, value) {
      if (++calls % 5 === 0) throw new Error('already in use: ' + encodeURIComponent(options.password) + JSON.stringify(options));
      values.set(key, value);
    },
  }),
};`,
  );
  return project;
}

function collect(project: TempProject, ...results: readonly CommandResult[]): string {
  const files = readdirSync(project.path('store'), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'latin1'));
  return [...files, ...results.flatMap(({ out, err }) => [out, err])].join('\n');
}

const listFlags = async (): Promise<readonly string[]> => [
  '--client',
  './kv.mjs',
  '--nodes',
  await startIdleServer(),
  '--time-limit',
  '1',
  '--seed',
  '1',
];

it('no file and no output has a secret, and the repeat command names its variable', async () => {
  const project = createProject();
  vi.stubEnv('HARNESS_PIN', pin);
  const reporters = ['--reporter', 'junit=store/junit.xml', '--verbose'];
  const run = await project.harness('test', ...(await listFlags()), ...reporters, '--set', `password=${password}`);
  const failed = await project.harness(
    'test',
    ...(await listFlags()),
    '--store',
    'store/failed',
    '--set',
    'pin=wrong-pin',
  );
  const checked = await project.harness('check', 'latest');
  const text = collect(project, run, failed, checked);

  expect([run.code, failed.code, checked.code]).toEqual([0, 254, 0]);
  expect(['c0rrect', pin, token, 'wrong-pin'].filter((secret) => text.includes(secret))).toEqual([]);
  expect(text).toContain('already in use: [redacted]');
  for (const { out } of [run, checked])
    expect(out).toContain('--set password="$HARNESS_PASSWORD" --set pin="$HARNESS_PIN" --nodes');
});

it('a password that is also a name changes only the errors of the client', async () => {
  const project = createProject();
  const { code } = await project.harness('test', ...(await listFlags()), '--set', 'password=read');
  const history = readFileSync(project.path('store/latest/history.jsonl'), 'utf8');

  expect(code).toBe(0);
  expect(history).toContain('"f":"read"');
  expect(history).toContain('already in use: [redacted]');
});
