import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { judgeExploration } from '../campaigns/explore/exploration.ts';
import { batchReport } from '../campaigns/seeds/batch.ts';
import type { SeedResult } from '../campaigns/seed-result.ts';
import { addUp } from '../campaigns/testing/add-up.ts';
import { fakeSeedResult } from '../campaigns/testing/seed-results.ts';
import { shrunkOf } from '../report/testing/rows.ts';
import {
  type ExplorationDetails,
  formatBatch,
  formatDetails,
  formatSaveWarnings,
  formatVerdict,
} from './campaign-text.ts';

function output(results: readonly SeedResult[], overrides: Partial<ExplorationDetails> = {}): string {
  const { requested = results.length } = overrides;
  const report = judgeExploration(addUp(results), requested);
  const details = formatDetails({
    exploration: report,
    requested,
    seconds: 2.5,
    checksDeterminism: false,
    verbose: false,
    summary: '',
    runCommand: (command, path) => `harness ${command} ${path}`,
    saved: new Map([[2, { path: 'store/raft/run', cause: 'Process 0 read a stale value from n1.' }]]),
    shortCommand: (seed) => `harness explore --system raft --seed ${seed} --seeds 1`,
    fullCommand: (seed) => `harness test --system raft --rate 180 --env sim --seed ${seed}`,
    ...overrides,
  });
  return `${formatVerdict(report)}\n${details}`;
}

const passed = fakeSeedResult(1);
const violated = fakeSeedResult(2, { kind: 'violated', headline: 'Raft violated linearizability.' });
const crashed = fakeSeedResult(3, {
  kind: 'finding',
  headline: 'Raft crashed.',
  identity: 'crash',
  reasons: ['n2 crashed:\n  log gap'],
});

it('marks the verdict of test --seeds like that of a single run', () => {
  const headline = (second: SeedResult) =>
    formatBatch(batchReport(addUp([passed, second]), 2, []), 2.5, 'none', null).split('\n')[1];
  expect(headline(fakeSeedResult(2))).toBe('✓ All 2 seeds passed.');
  expect(headline(violated)).toBe('✗ Seed 2: Raft violated linearizability.');
});

describe('the output of explore', () => {
  it('divides the CPU time by the runs, including repeats', () => {
    const results = [passed, fakeSeedResult(2, { compared: true })];
    expect(
      output(results, { verbose: true, cpuSeconds: { own: 3, supervised: 6 } })
        .split('\n')
        .at(-1),
    ).toBe('  CPU         3.00 s per seed, of which 2.00 s in supervised processes');
  });

  it('is short if all seeds pass', () => {
    expect(output([passed, fakeSeedResult(2)])).toMatchInlineSnapshot(`
      "✓ All 2 seeds passed.
      Ran 2 seeds in 2.50 s: 2 valid; 100.0% of 20 operations succeeded. Add --verbose for statistics."
    `);
  });

  it('shows the verdict, cause, replay command and report of a failure', () => {
    expect(output([passed, violated], { requested: 1000 })).toMatchInlineSnapshot(`
      "✗ Seed 2: Raft violated linearizability.
        incident    Process 0 read a stale value from n1.
        replay      harness replay store/raft/run
      Ran 2 of 1,000 seeds in 2.50 s: 1 valid, 1 violated; 100.0% of 20 operations succeeded. Add --verbose for statistics."
    `);
  });

  it('leads with the shrunk run, and links to the original', () => {
    const shrunk = { ...shrunkOf('raft/small'), path: 'store/raft/small' };
    const saved = new Map([[2, { path: 'store/raft/run', cause: 'Process 0 read a stale value from n1.', shrunk }]]);
    expect(output([passed, violated], { saved })).toMatchInlineSnapshot(`
      "✗ Seed 2: Raft violated linearizability.
        incident    Process 1 read null from key k1.
        cause       The failure needs a kill of n1.
        shrunk      from 70 faults and 270 operations to 1 fault and 2 operations
        replay      harness replay store/raft/small
      Ran 2 seeds in 2.50 s: 1 valid, 1 violated; 100.0% of 20 operations succeeded. Add --verbose for statistics."
    `);
  });

  it('shows a short explore command for a failure that was not saved', () => {
    expect(output([passed, violated, crashed])).toMatchInlineSnapshot(`
      "✗ Seed 2: Raft violated linearizability.
        incident    Process 0 read a stale value from n1.
        replay      harness replay store/raft/run

      ✗ Seed 3: Raft crashed.
        incident    n2 crashed:
                      log gap
        repeat      harness explore --system raft --seed 3 --seeds 1

      Ran 3 seeds in 2.50 s: 1 valid, 1 violated, 1 finding; 100.0% of 30 operations succeeded. Add --verbose for statistics."
    `);
  });

  it('shows each symptom once, so that a rare one is not cut off', () => {
    const frequent = Array.from({ length: 30 }, (_, index) => ({ ...violated, seed: 2 + index }));
    const warnings = [{ kind: 'double-vote', at: 0, nodes: ['n1'], term: 2, text: 'n1 voted twice.' }] as const;
    expect(output([...frequent, { ...violated, seed: 32, warnings }])).toMatchInlineSnapshot(`
      "✗ Seed 2: Raft violated linearizability.
        incident    Process 0 read a stale value from n1.
        replay      harness replay store/raft/run
        similar     29 more seeds: 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, ... (--json lists every failure)

      ✗ Seed 32: Raft violated linearizability.
        warning     n1 voted twice.
        repeat      harness explore --system raft --seed 32 --seeds 1

      Ran 31 seeds in 2.50 s: 31 violated; 100.0% of 310 operations succeeded. Add --verbose for statistics."
    `);
  });

  it('explains an inconclusive result', () => {
    expect(output([passed], { requested: 5 })).toMatchInlineSnapshot(`
      "? The batch was inconclusive.
        Only 1 of 5 seeds were run.
      Ran 1 of 5 seeds in 2.50 s: 1 valid; 100.0% of 10 operations succeeded. Add --verbose for statistics."
    `);
  });

  it('adds full commands and statistics with --verbose', () => {
    const inconclusive = fakeSeedResult(4, {
      kind: 'inconclusive',
      reasons: ['No cas succeeded.'],
      inputs: { 'vote > leader': 1 },
    });
    expect(output([passed, violated, crashed, inconclusive], { verbose: true, checksDeterminism: true }))
      .toMatchInlineSnapshot(`
        "✗ Seed 2: Raft violated linearizability.
          incident    Process 0 read a stale value from n1.
          replay      harness replay store/raft/run
          repeat      harness test --system raft --rate 180 --env sim --seed 2

        ✗ Seed 3: Raft crashed.
          incident    n2 crashed:
                        log gap
          repeat      harness test --system raft --rate 180 --env sim --seed 3

          seeds       4 (1 to 4): 1 valid, 1 violated, 1 inconclusive, 1 finding
          conclusive  75.0% of the seeds
                      1 inconclusive, such as seed 4: No cas succeeded.
          run twice   0 seeds, to check determinism
          operations  40 ok, 0 fail, 0 info
                      100.0% of 40 operations succeeded
          faults      confirmed: kill:one 8
          inputs      2 (input > role) pairs seen; rarest: vote > leader 1, append > follower 15
          not seen    2 pairs: append > leader, vote > follower
          leaders     4 changes
          speed       1.6 seeds/s, 160 events/s, 2.50 s in total"
      `);
  });
});

it('warns about a run that was not saved, and about a rerun with a different trace', () => {
  const run = { report: { outcome: violated, coverage: [], trace: violated.trace } };
  expect(
    [
      { result: violated, run, error: null },
      { result: violated, run: null, error: 'The disk is full.' },
      { result: crashed, run, error: null },
    ].map(formatSaveWarnings),
  ).toMatchInlineSnapshot(`
    [
      [],
      [
        "The run of seed 2 could not be saved: The disk is full.",
      ],
      [
        "Seed 3 produced a different trace when it was rerun. Use --check-determinism to find the first difference.",
      ],
    ]
  `);
});

it('names the page of a saved failure only if it has been written', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'saved-'));
  const page = join(folder.path, 'index.html');
  const saved = new Map([[2, { path: folder.path, cause: null }]]);
  expect(output([violated], { saved })).not.toContain(page);
  writeFileSync(page, '');
  expect(output([violated], { saved })).toContain(`report      ${page}`);
});

it('counts a rejected command as answered, and not as a failed operation', () => {
  const counts = { ok: 71, fail: 0, info: 0, rejected: 57 };
  expect(output([fakeSeedResult(1, { counts })])).toContain(
    '100.0% of 71 operations were answered, including 57 rejected commands',
  );
});
