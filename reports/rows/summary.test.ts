import { expect, test } from 'vitest';
import type { RunSummary } from '../../src/report/run-summary.ts';
import { crashed, shrunkViolation, stuck } from '../testing/incident-runs.ts';
import { inconclusive, missed, valid, violated } from '../testing/runs.ts';
import { briefText, formatSentence } from './brief.ts';
import { summarizeRun } from './summary.ts';

const brief = (make: typeof valid): readonly string[] => briefText(summarizeRun(make().run), 'reports').split('\n');

test('the row of a shrunk run states the cause instead of listing the needed faults', () => {
  const row = summarizeRun(shrunkViolation().run);
  expect(formatSentence(row)).toMatch(/\. The failure needs a partition that cuts n1 and n2 off from n3, n4 and n5\.$/);
  expect(row.during).not.toContain('partition');
  expect(summarizeRun(violated().run)).not.toHaveProperty('cause');
});

test('a passing run takes one line', () => {
  expect(brief(valid)).toMatchInlineSnapshot(`
    [
      "✓ raft × partition,kill,pause   linearizability holds, 9,787 operations",
    ]
  `);
});

test('a sentence notes the number of failures and of seeds run', () => {
  const format = (failures: number, seeds: Partial<RunSummary['seeds']>): string =>
    formatSentence({ sentence: 'It broke.', failures, seeds: { first: 1, count: 1, failed: 1, ...seeds } });

  expect([
    format(3, { count: 20, failed: 3 }),
    format(3, { count: 7, wanted: 20 }),
    format(1, { wanted: 20 }),
    format(3, {}),
    format(1, {}),
    format(1, { count: 7, left: 13 }),
  ]).toEqual([
    'It broke. (first of 3 failed seeds; 20 seeds run)',
    'It broke. (first of 3 failures; 7 of 20 seeds run)',
    'It broke. (1 of 20 seeds run)',
    'It broke. (first of 3 failures)',
    'It broke.',
    'It broke.',
  ]);
});

test('a failure takes five lines: verdict, sentence, circumstances, command and report', () => {
  expect(brief(violated)).toMatchInlineSnapshot(`
    [
      "✗ raft × partition,kill,pause   linearizability violated",
      "  Process 7 read 41 from key 17 at node n1, which a partition had cut off, 431 ms after process 3’s write of 42 was acknowledged. (first of 2 failures)",
      "  during: partition n1 (primary) n2 | n3 n4 n5; n3 is the leader (since 18.45 s), n1 still acts as leader",
      "  repeat: harness test --system raft --nemesis partition,kill,pause --time-limit 60 --env local --seed 42",
      "  report: reports/raft-register-partition+kill+pause/20261120T134502.123Z/index.html",
    ]
  `);
  expect(brief(crashed)).toMatchInlineSnapshot(`
    [
      "✗ raft × partition,kill,pause   n5 failed",
      "  n5 crashed 92 ms after it was restarted: entry 811 would be replaced, but all up to 811 are committed.",
      "  during: kill n2 n5, ended 372 ms earlier; n3 is the leader (since 18.45 s)",
      "  repeat: harness test --system raft --nemesis partition,kill,pause --time-limit 60 --env local --seed 42",
      "  report: reports/raft-register-partition+kill+pause/20261120T134502.123Z/index.html",
    ]
  `);
  expect(brief(stuck)).toMatchInlineSnapshot(`
    [
      "✗ craq × partition,kill,pause   no progress",
      "  No operation succeeded in the 36.4 s after n2 and n5 had been killed: term 13 has no leader.",
      "  during: kill n2 n5, ended 31.4 s earlier",
      "  repeat: harness test --system raft --nemesis partition,kill,pause --time-limit 60 --env local --seed 42",
      "  report: reports/raft-register-partition+kill+pause/20261120T134502.123Z/index.html",
    ]
  `);
});

test('an inconclusive run shows what is missing', () => {
  expect(brief(inconclusive)).toMatchInlineSnapshot(`
    [
      "? raft × partition,kill,pause   inconclusive",
      "  The history is linearizable, but coverage was too low.",
      "  repeat: harness test --system raft --nemesis partition,kill,pause --time-limit 60 --env local --seed 42",
      "  report: reports/raft-register-partition+kill+pause/20261120T134502.123Z/index.html",
    ]
  `);
  expect(brief(missed)).toMatchInlineSnapshot(`
    [
      "? raft (bug stale-read) × partition,kill,pause   bug not found",
      "  The planted bug stale-read was not found.",
      "  repeat: harness test --system raft --nemesis partition,kill,pause --time-limit 60 --env local --seed 42",
      "  report: reports/raft-register-partition+kill+pause/20261120T134502.123Z/index.html",
    ]
  `);
});

test('output from a store stays on one printable line', () => {
  const { run } = inconclusive();
  const reasons = ['::error::x\u001b[31m\nsecond line'];
  expect(briefText(summarizeRun({ ...run, outcome: { ...run.outcome, reasons } }), 's').split('\n')[1]).toBe(
    String.raw`  ::error::x\u001b[31m`,
  );
});

test('a row takes its identity from the report, whatever the command', () => {
  const identity = { plan: '--system raft --set keys=2 --env sim', set: 'keys=2' };
  expect(summarizeRun({ ...valid().run, identity, command: 'anything' })).toMatchObject(identity);
});

test('the duration of a simulated run excludes virtual time', () => {
  const run = { ...valid().run, durations: { setup: 1, run: 60, check: 2 } };
  const secondsIn = (environment: string): number =>
    summarizeRun({ ...run, plan: { ...run.plan, environment } }).seconds;
  expect([secondsIn('local'), secondsIn('sim')]).toEqual([63, 3]);
});

test('a script that passes with its planted bug has the exit code of its replay', () => {
  const { run } = missed();
  expect(summarizeRun({ ...run, planCommand: run.command })).toMatchObject({
    exitCode: 0,
    brief: 'linearizability holds',
    sentence: 'The planted bug stale-read was not found.',
  });
});
