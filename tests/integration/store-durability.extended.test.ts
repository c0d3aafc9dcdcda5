/** The verdicts on a store that does not start again, or cannot read its data, after its faults have healed. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { beforeEach, expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { replaceText, simulate } from './simulated-stores.ts';
import { smallStores } from './small-stores.ts';
import type { TempProject } from './temp-project.ts';

beforeEach(({ skip }) => skip(whyNoServers !== null, whyNoServers ?? ''));

/** For `seconds` after its first restart, the store on SQLite behaves like this. */
const behaviors = {
  exit: 'if is_failing(): raise SystemExit("fatal: the lock is held")',
  hang: 'while is_failing(): time.sleep(5)',
  error: `read = execute
execute = lambda sql, *values: "error: bad block" if is_failing() and values[0].endswith("k1") else read(sql, *values)`,
};

const faults = {
  kill: { kind: 'kill', nodes: ['n1'] },
  power: { kind: 'kill', nodes: ['n1'], power: true },
  full: { kind: 'disk', nodes: ['n1'], trouble: { type: 'full' } },
  clock: { kind: 'clock', nodes: ['n1'], skew: { type: 'bump', by: 1e9 } },
};

interface Case {
  readonly behavior: keyof typeof behaviors;
  readonly seconds?: number;
  readonly faults?: readonly (keyof typeof faults)[];
  /** More fields of the definition. */
  readonly fields?: string;
}

function prepare({ behavior, seconds = 1e6, faults: names = ['kill'], fields = '' }: Case): TempProject {
  const project = smallStores();
  const prologue = `import os, time
if os.path.exists("started") and not os.path.lexists("restarted"):
    os.symlink(str(time.time()), "restarted")
open("started", "a"), os.sync()
is_failing = lambda: os.path.lexists("restarted") and time.time() < float(os.readlink("restarted")) + ${seconds}`;
  replaceText(project, 'sqlite.py', '\nserve(', `\n${prologue}\n${behaviors[behavior]}\nserve(`);
  replaceText(project, 'harness.config.mjs', "python('sqlite.py'), { admin }", `python('sqlite.py'), { ${fields} }`);
  const scheduled = names.map((name) => ({ fault: faults[name], begunAt: 0.6e9, endAt: 0.9e9 }));
  writeFileSync(project.path('faults.json'), JSON.stringify({ timesFrom: 'main-phase', faults: scheduled }));
  return project;
}

const flags = '--system sqlite --schedule faults.json --time-limit 1.5 --rate 30 --set keys=2 --seed 1';

async function run(given: Case): Promise<RunReport> {
  using project = prepare(given);
  return (await simulate(project, flags)).report;
}

it.each<[string, Case]>([
  ['exits at every start after a kill', { behavior: 'exit' }],
  ['hangs after a power loss', { behavior: 'hang', faults: ['power'] }],
  ['cannot read a key after a kill', { behavior: 'error' }],
  ['cannot read a key after a full disk', { behavior: 'error', faults: ['full'] }],
  [
    'starts, but cannot read a key, although it may need a repair',
    { behavior: 'error', fields: 'mayNeedRepair: true' },
  ],
])('a store that %s has a finding', async (_, given) => {
  const report = await run(given);
  const anomaly = given.behavior === 'error' ? 'unreadable data' : 'no restart';
  expect(report).toMatchObject({ outcome: { kind: 'finding' }, incidents: [{ anomaly }] });
});

it.each<[string, Case]>([
  ['exits at every start after a full disk', { behavior: 'exit', faults: ['full'] }],
  ['hangs after a full disk', { behavior: 'hang', faults: ['full'] }],
  ['exits and may need a repair', { behavior: 'exit', fields: 'mayNeedRepair: true' }],
  [
    'exits after a power loss, which it need not survive',
    { behavior: 'exit', faults: ['power'], fields: "survives: 'kill'" },
  ],
])('a store that %s refuses to start', async (_, given) => {
  const report = await run(given);
  expect([report.outcome.kind, report.refusedToStart]).toEqual(['inconclusive', ['n1']]);
});

it('a store that may stay down, and does, fails with --fail-on down', async () => {
  using project = prepare({ behavior: 'exit', faults: ['full'] });
  const excused = await simulate(project, flags);
  const failed = await simulate(project, `${flags} --fail-on down`);
  expect(excused.report).toMatchObject({ findings: [], excuses: [{ kind: 'down' }] });
  expect(failed.report).toMatchObject({ outcome: { exitCode: 1 }, findings: [{ kind: 'no-restart', node: 'n1' }] });
});

it('a crash after a failed sync is shown, and fails the run with --fail-on crash', async () => {
  using project = smallStores();
  replaceText(project, 'short-write.c', 'fsync(log_fd)', '(fsync(log_fd) == 0 ? 0 : *(volatile int *)0)');
  execFileSync('cc', ['-o', 'short-write', 'short-write.c'], { cwd: project.folder });
  const words = '--system short-write --nemesis disk:sync-error --nemesis-interval 1 --time-limit 4 --rate 20 --seed 1';
  const text = 'SIGSEGV';
  expect((await simulate(project, words)).report).toMatchObject({
    outcome: { exitCode: 0 },
    caveats: expect.arrayContaining([expect.objectContaining({ kind: 'crash-after-disk-error' })]),
    excuses: [{ kind: 'crash', text: expect.stringContaining(text) }],
  });
  expect((await simulate(project, `${words} --fail-on crash`)).report.findings[0]).toMatchObject({
    kind: 'exit',
    node: 'n1',
    text: expect.stringContaining(text),
  });
});

it('a node that keeps exiting is started less often, and for the last time at the deadline', async () => {
  const { findings } = await run({ behavior: 'exit' });
  expect(findings[0]?.text).toMatch(/within (?:120|2 min)\b.*, in [4-8] attempts/);
});

const ownReady = "ready: (_, address) => call(address, 'get k').then(() => true)";

it('a node that can start only after its peer gets another start when that peer has come back', async () => {
  const fields = `nodeCount: 2, ${ownReady},
client: ({ nodes: [first] }) => ({
  read: (key) => call(first, \`get \${key}\`),
  write: (key, value) => call(first, \`set \${key} \${value}\`),
}),
environment: ({ name }) => ({ SECONDS: name === 'n1' ? '110' : '125' })`;
  using project = prepare({ behavior: 'exit', fields });
  replaceText(project, 'sqlite.py', '+ 1000000', '+ int(os.environ["SECONDS"])');
  replaceText(project, 'faults.json', '["n1"]', '["n1","n2"]');
  expect((await simulate(project, flags)).report.findings).toEqual([]);
});

it('a store passes if the other nodes serve while one refuses to start', async () => {
  const fields = `mayNeedRepair: true, nodeCount: 2, ${ownReady},
client: ({ nodes: [, second] }) => ({
  read: (key) => call(second, \`get \${key}\`),
  write: (key, value) => call(second, \`set \${key} \${value}\`),
})`;
  expect(await run({ behavior: 'exit', fields })).toMatchObject({ outcome: { kind: 'valid' }, refusedToStart: ['n1'] });
});

/** All connections share a driver, which stays closed after its first error. */
const stuckClient = `client(address) {
  const close = (error) => Promise.reject((globalThis.closed = error));
  const send = (line) => (globalThis.closed ? close(globalThis.closed) : call(address, line));
  return { read: (key) => send(\`get \${key}\`), write: (key, value) => send(\`set \${key} \${value}\`).catch(close) };
}`;

it.each<[string, Case]>([
  ['exits for a minute', { behavior: 'exit', seconds: 60 }],
  ['exits until just before the deadline', { behavior: 'exit', seconds: 115 }],
  ['hangs for a minute', { behavior: 'hang', seconds: 60 }],
  ['cannot read a key for 100 s', { behavior: 'error', seconds: 100 }],
  ['cannot read a key after a clock fault', { behavior: 'error', faults: ['kill', 'clock'] }],
  ['cannot read a key that it need not keep', { behavior: 'error', faults: ['power'], fields: "survives: 'kill'" }],
  ['hangs while afterRestart fails', { behavior: 'hang', fields: 'afterRestart: (client) => client.read("k")' }],
  ['has a client that never reconnects', { behavior: 'exit', seconds: 0, fields: stuckClient }],
  [
    'is ready, but its client never reconnects',
    { behavior: 'exit', seconds: 0, fields: `${stuckClient}, ${ownReady}` },
  ],
])('a store that %s has no finding', async (_, given) => {
  const { findings, refusedToStart } = await run(given);
  expect([findings, refusedToStart]).toEqual([[], undefined]);
});
