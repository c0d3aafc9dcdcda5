import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { findChanges } from '../../../src/report/changes.ts';
import type { CommandRecord, RunSummary } from '../../../src/report/run-summary.ts';
import { parseWorkflowCommands } from '../../testing/github-runner.ts';
import { type Fixture, inconclusive, valid, violated } from '../../testing/runs.ts';
import { summarizeRun } from '../summary.ts';
import { withoutCommands } from './commands.ts';
import { githubReporter } from './reporter.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'harness-github-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const rowOf = (make: () => Fixture, changes: Partial<RunSummary> = {}): RunSummary => ({
  ...summarizeRun(make().run),
  ...changes,
});
const failures = (number: number, changes: Partial<RunSummary> = {}): readonly RunSummary[] =>
  Array.from({ length: number }, (_, index) => rowOf(violated, { title: `raft × fault-${index}`, ...changes }));

/** Runs the reporter for one command, and returns the step's log and summary. */
async function shown(
  rows: readonly RunSummary[],
  details = '',
  earlier: readonly CommandRecord[] = [],
): Promise<{ log: string; summary: string }> {
  if (githubReporter.kind !== 'log') throw new Error('The reporter shows no log.');
  const lines: string[] = [];
  const path = join(folder, 'summary.md');
  const reporter = githubReporter.make({
    print: (text) => void lines.push(withoutCommands(text)),
    command: (line) => void lines.push(line),
    variables: { GITHUB_STEP_SUMMARY: path, HARNESS_ARTIFACT: 'reports' },
    store: 'store',
  });
  for (const row of rows) reporter.row(row, details);
  const startedAt = '2026-11-20T13:45:02.123Z';
  const exitCode = Math.max(0, ...rows.map((row) => row.exitCode));
  const record = { schema: 1, id: 'x', command: 'matrix', startedAt, seconds: 1, exitCode, rows, skipped: [] } as const;
  await reporter.end(record, findChanges([...earlier, record]));
  return { log: lines.join('\n'), summary: readFileSync(path, 'utf8') };
}

test('each run is a log group, and runs that did not pass are annotated', async () => {
  const { log } = await shown(
    [valid, violated, inconclusive].map((make) => rowOf(make)),
    'long text',
  );
  expect(
    parseWorkflowCommands(log).map(({ command, properties, data }) => [command, properties, data.split('\n')[0]]),
  ).toEqual([
    ['group', '', '✓ raft × partition,kill,pause   linearizability holds, 9,787 operations'],
    ['endgroup', '', ''],
    ['group', '', '✗ raft × partition,kill,pause   linearizability violated'],
    ['endgroup', '', ''],
    ['group', '', '? raft × partition,kill,pause   inconclusive'],
    ['endgroup', '', ''],
    [
      'error',
      'title=raft × partition,kill,pause: linearizability violated',
      'Process 7 read 41 from key 17 at node n1, which a partition had cut off, 431 ms after process 3’s write of 42 was acknowledged. (first of 2 failures)',
    ],
    [
      'warning',
      'title=raft × partition,kill,pause: inconclusive',
      'The history is linearizable, but coverage was too low.',
    ],
  ]);
  expect(log.match(/^long text$/gm)).toHaveLength(3);
});

test('output from a store cannot issue workflow commands', async () => {
  const hostile = '::error::a\n  ::set-env name=A::b\n##[add-mask]c ##[endgroup]%0A::warning::d\r::stop-commands::e';
  const row = rowOf(violated, { title: hostile, brief: hostile, sentence: hostile, during: hostile, repeat: hostile });
  const { log } = await shown([row, { ...row, kind: 'valid', exitCode: 0 }], hostile);
  expect(parseWorkflowCommands(log).map(({ command }) => command)).toEqual([
    'group',
    'endgroup',
    'group',
    'endgroup',
    'error',
  ]);
  expect(parseWorkflowCommands(withoutCommands(hostile.replaceAll('\r', '\n')))).toEqual([]);
  expect(parseWorkflowCommands(hostile).map(({ command }) => command)).toEqual(['error', 'set-env', 'add-mask']);
});

test('escaping workflow commands preserves the meaning of JSON', () => {
  const value = { text: '##[error]x ::error::y' };
  const text = withoutCommands(JSON.stringify(value, null, 2));
  expect(parseWorkflowCommands(text)).toEqual([]);
  expect(JSON.parse(text)).toEqual(value);
});

test('with more than ten annotations, the tenth lists the rest', async () => {
  const titles = async (number: number): Promise<readonly string[]> =>
    parseWorkflowCommands((await shown(failures(number))).log).map(({ properties }) => properties.replace(/: .*/, ''));
  expect(await titles(10)).toEqual(Array.from({ length: 10 }, (_, index) => `title=raft × fault-${index}`));
  expect(await titles(12)).toEqual([
    ...Array.from({ length: 9 }, (_, index) => `title=raft × fault-${index}`),
    'title=and 3 more failures',
  ]);
});

test('new failures come first, in the annotations and in the summary', async () => {
  const [old, fresh] = ['old', 'fresh'].map((plan) =>
    rowOf(violated, { title: plan, plan, startedAt: '2026-11-20T13:45:02.123Z' }),
  ) as [RunSummary, RunSummary];
  const before = { ...old, startedAt: '2026-11-19T13:45:02.123Z' };
  const record = {
    schema: 1,
    id: 'a',
    command: 'matrix',
    startedAt: '',
    seconds: 1,
    exitCode: 1,
    skipped: [],
  } as const;
  const { log, summary } = await shown([old, fresh], '', [{ ...record, rows: [before] }]);
  expect(parseWorkflowCommands(log).map(({ properties }) => properties)).toEqual([
    'title=fresh: linearizability violated',
    'title=old: linearizability violated',
  ]);
  expect(summary.match(/^(?:#### . \w+|\*\*.*?\*\*)/gm)).toEqual([
    '#### ✗ fresh',
    '**New:**',
    '#### ✗ old',
    '**2 times in a row since 19 Nov:**',
  ]);
});

test('the summary lists recovered plans', async () => {
  const before = rowOf(violated, { startedAt: '2026-11-19T13:45:02.123Z' });
  const record = { schema: 1, id: 'a', command: 'test', startedAt: '', seconds: 1, exitCode: 1, skipped: [] } as const;
  const { summary } = await shown([rowOf(valid)], '', [{ ...record, rows: [before] }]);
  expect(summary).toContain('- raft × partition,kill,pause: recovered\n');
});

test('the summary has a table of all runs and the details of each failure', async () => {
  const rows = [
    rowOf(valid, { title: 'raft × kill', nemesis: 'kill' }),
    rowOf(violated, { title: 'raft (bug x) × partition', nemesis: 'partition', bug: 'x' }),
    rowOf(valid, { title: 'craq × kill, counter', system: 'craq', workload: 'counter', nemesis: 'kill' }),
    rowOf(valid, { title: 'etcd, sweep', system: 'etcd', plan: 'sweep etcd', nemesis: 'kill' }),
    rowOf(valid, { title: 'raft (reads=local) × kill, script', set: 'reads=local', plan: 'replay x', nemesis: 'kill' }),
  ];
  expect((await shown(rows)).summary).toMatchInlineSnapshot(`
    "### ✗ harness matrix: 1 failed, 4 passed

    | system | kill | partition |
    | --- | :-: | :-: |
    | raft | ✓ | ✗ |
    | craq, counter | ✓ |  |
    | etcd, sweep | ✓ |  |
    | raft (reads=local), script | ✓ |  |

    #### ✗ raft (bug x) × partition: linearizability violated

    Process 7 read 41 from key 17 at node n1, which a partition had cut off, 431 ms after process 3’s write of 42 was acknowledged. (first of 2 failures)

    During: partition n1 (primary) n2 &#124; n3 n4 n5; n3 is the leader (since 18.45 s), n1 still acts as leader

    \`\`\`sh
    harness test --system raft --nemesis partition,kill,pause --time-limit 60 --env local --seed 42
    \`\`\`

    Report: raft-register-partition+kill+pause/20261120T134502.123Z/index.html in the artifact reports

    "
  `);
});

test('a nearly full summary drops details before it drops failures', async () => {
  const path = join(folder, 'summary.md');
  const limit = 2 ** 20;
  const many = failures(2_000);
  const { summary } = await shown(many);
  expect(Buffer.byteLength(summary)).toBeLessThanOrEqual(limit);
  expect(summary.match(/^- ✗ raft/gm)).toHaveLength(2_000);
  expect(summary.match(/^#### /gm)?.length).toBeGreaterThan(500);
  // A second command in the same step.
  const after = (await shown(many)).summary;
  expect(Buffer.byteLength(after)).toBeLessThanOrEqual(limit);
  writeFileSync(path, 'x'.repeat(limit - 2_000));
  const last = (await shown(many)).summary;
  expect(Buffer.byteLength(last)).toBeLessThanOrEqual(limit);
  expect(last).toMatch(/- 1,9\d\d more failures; see the log\n/);
});

test('a passing command leaves half of the summary for later failures', async () => {
  writeFileSync(join(folder, 'summary.md'), 'x'.repeat(2 ** 19));
  expect((await shown([rowOf(valid)])).summary).toHaveLength(2 ** 19);
  expect((await shown(failures(1))).summary).toContain('linearizability violated');
});
