/** `--claim` asks for a model: in a run, for a saved run, and for a bare history. */
import { readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { RunReport } from '../../src/report/run-report.ts';
import { TempProject } from './temp-project.ts';

const project = new TempProject();
const harness = (command: string) => project.inProcess(...command.split(' '));
const simulate = (flags: string) => harness(`test --env sim --seed 1 --node-count 3 --rate 40 ${flags}`);

beforeAll(async () => {
  const faults = '--time-limit 6 --nemesis-interval 2 --nemesis partition:one';
  await simulate(`--system raft --set reads=local ${faults} --store stale`);
  await simulate(`--system quorum --bug lost-hint --set keys=100 ${faults} --store diverged`);
  await simulate(
    `--system quorum --bug lost-hint --workload register --claim regular --set keys=100 ${faults} --store brief`,
  );
});
afterAll(() => project[Symbol.dispose]());

it.each([
  ['stale', 'linearizable', 1],
  ['stale', 'sequential', 0],
  ['stale', 'eventual', 0],
  ['diverged', 'eventual', 1],
  // This run did not claim eventual consistency, so it gave its replicas only a second.
  ['brief', 'eventual', 2],
])('the run %s and its history agree on %s, and the saved files stay as they are', async (store, claim, code) => {
  const files = () =>
    readdirSync(project.path(store), { recursive: true, encoding: 'utf8' }).map((file) => [
      file,
      statSync(project.path(store, file)).mtimeMs,
    ]);
  const before = files();
  expect(await harness(`check --store ${store} --claim ${claim}`)).toMatchObject({ code });
  expect(await harness(`check ${store}/latest/history.jsonl --claim ${claim}`)).toMatchObject({ code });
  expect(files()).toEqual(before);
});

it('the check of a bare history mentions the claim of its run only if it leaves that out', async () => {
  expect((await harness('check diverged/latest/history.jsonl')).err).toContain('--claim eventual');
  expect((await harness('check diverged/latest/history.jsonl --claim eventual')).err).not.toContain('--claim');
});

it("the page of a history draws the same final values as its run's report", async () => {
  await harness('check diverged/latest/history.jsonl --claim eventual --html page.html');
  const values = (page: string) =>
    new Set(readFileSync(project.path(page), 'utf8').match(/n\d holds \w+ for key \w+/g));
  expect(values('page.html').size).toBe(3);
  expect(values('page.html')).toEqual(values('diverged/latest/index.html'));
});

it('a claim that cannot be checked is refused', async () => {
  const errors: string[] = [];
  for (const rest of [
    '/history.jsonl --claim evntual',
    '/history.jsonl --claim finality',
    '/history.jsonl --claim causal --models all',
    ' --claim fifo-queue',
  ]) {
    const { code, err } = await harness(`check stale/latest${rest}`);
    errors.push(`${code} ${err.replace(/(Available|Choose another).*/, '…')}`);
  }
  expect(errors).toMatchInlineSnapshot(`
    [
      "254 Unknown consistency model "evntual". Did you mean eventual? Known: at-least-once-jobs, at-least-once-log, atomicity, causal, causal-convergence, causal-memory, data-integrity, echo-integrity, eventual, exactly-once-jobs, fifo-queue, finality, invariants, linearizable, log-integrity, monotonic-reads, monotonic-writes, pram, read-atomic, read-committed, read-uncommitted, read-your-writes, regular, repeatable-read, sequential, serializable, session-serializable, snapshot-isolation, state-machine-safety, strict-serializable, strong-read-committed, strong-read-uncommitted, strong-session-read-committed, strong-session-read-uncommitted, strong-session-snapshot-isolation, strong-snapshot-isolation, total-queue, uniqueness, watch-integrity, writes-follow-reads.",
      "254 Only the workload that recorded a history can check finality. Pass the folder of its run instead.",
      "254 --claim and --models cannot be used together. Remove one of them.",
      "254 The workload register cannot check fifo-queue. …",
    ]
  `);
});

it('--liveness still tests progress with --claim', async () => {
  const { code, out } = await simulate('--system raft --time-limit 4 --liveness --claim sequential --json');
  expect(code).toBe(0);
  expect(readFileSync(project.path('store', (JSON.parse(out) as RunReport).name, 'history.jsonl'), 'utf8')).toContain(
    '"phase":"liveness"',
  );
});

it.each([
  ['sequential', true],
  ['linearizable', false],
])('--stop-early says that it cannot watch %s: %s', async (claim, isSaid) => {
  const { out, err } = await simulate(`--system raft --time-limit 1 --stop-early --claim ${claim}`);
  expect((out + err).includes('--stop-early cannot watch')).toBe(isSaid);
});

it.each([
  ['a lock that is held twice', 'linearizable', 1, 'acquire; acquire'],
  ['a stale read of a set', 'linearizable', 1, 'add 1; read []; read [1]'],
  ['a stale read of a list', 'linearizable', 1, 'append 1; read []'],
  ['a read of a whole row', 'sequential', 2, 'write 1; read {"v":1}'],
  ['an empty string for a missing key', 'sequential', 2, 'write "a"; read ""'],
] as const)('%s with --claim %s exits with %i', async (_, claim, code, calls) => {
  const events = calls
    .split('; ')
    .map((call) => [call.split(' ')[0], JSON.parse(call.split(' ')[1] ?? 'null')])
    .flatMap(([f, value], process) => [
      { process, type: 'invoke', f, value: f === 'read' ? null : value },
      { process, type: 'ok', f, value },
    ]);
  writeFileSync(project.path('calls.json'), JSON.stringify(events));
  expect(await harness(`check calls.json --claim ${claim}`)).toMatchObject({ code });
});
