import { describe, expect, it } from 'vitest';
import { judgeExploration } from '../../explore/exploration.ts';
import type { SeedResult } from '../../harness/seed-result.ts';
import { addUp } from '../../harness/testing/add-up.ts';
import { fakeSeedResult } from '../../harness/testing/seed-results.ts';
import { type ExplorationDetails, formatDetails, formatSaveWarnings, formatVerdict } from './campaign-text.ts';

function output(results: readonly SeedResult[], overrides: Partial<ExplorationDetails> = {}): string {
  const { requested = results.length } = overrides;
  const report = judgeExploration(addUp(results), requested);
  const details = formatDetails({
    exploration: report,
    requested,
    seconds: 2.5,
    checksDeterminism: false,
    verbose: false,
    program: 'harness',
    saved: new Map([[2, { path: 'store/raft/run', cause: 'Process 0 read a stale value from n1.' }]]),
    shortCommand: (seed) => `harness explore --system raft --seed ${seed} --seeds 1`,
    fullCommand: (seed) => `harness test --system raft --rate 180 --env sim --seed ${seed}`,
    ...overrides,
  });
  return `${formatVerdict(report)}\n${details}`;
}

const passed = fakeSeedResult(1);
const violated = fakeSeedResult(2, { kind: 'violated', headline: 'Raft violated linearizability.' });
const crashed = fakeSeedResult(3, { kind: 'finding', headline: 'Raft crashed.', reasons: ['n2 crashed:\n  log gap'] });

describe('the output of explore', () => {
  it('is short if all seeds pass', () => {
    expect(output([passed, fakeSeedResult(2)])).toMatchInlineSnapshot();
  });

  it('shows the verdict, cause, replay command and report of a failure', () => {
    expect(output([passed, violated], { requested: 1000 })).toMatchInlineSnapshot();
  });

  it('shows a short explore command for a failure that was not saved', () => {
    expect(output([passed, violated, crashed])).toMatchInlineSnapshot();
  });

  it('explains an inconclusive result', () => {
    expect(output([passed], { requested: 5 })).toMatchInlineSnapshot();
  });

  it('adds full commands and statistics with --verbose', () => {
    const inconclusive = fakeSeedResult(4, {
      kind: 'inconclusive',
      reasons: ['No cas succeeded.'],
      inputs: { 'vote > leader': 1 },
    });
    expect(
      output([passed, violated, crashed, inconclusive], { verbose: true, checksDeterminism: true }),
    ).toMatchInlineSnapshot();
  });
});

it('warns about a run that was not saved, and about a rerun with a different trace', () => {
  const run = { report: { trace: violated.trace } };
  expect(
    [
      { result: violated, run, error: null },
      { result: violated, run: null, error: 'The disk is full.' },
      { result: crashed, run, error: null },
    ].map(formatSaveWarnings),
  ).toMatchInlineSnapshot();
});
