import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { type ScoreboardSettings, readScoreboard, writeScoreboard } from './scoreboard-file.ts';
import type { BugSearch, Entry, Detection, ControlRuns } from './scoreboard.ts';
import {
  recordPage,
  recordSection,
  describeProblem,
  scoreboardExitCode,
  isRepresentative,
  computeScore,
} from './track-record.ts';

const campaign = (runs: number, found = true): BugSearch => ({
  first: 1,
  runs,
  seconds: runs / 10,
  found: found ? { seed: runs, kind: 'violation', headline: 'Broken.' } : null,
});
const control = (more: Partial<ControlRuns> = {}): ControlRuns => ({
  first: 1,
  runs: 100,
  accused: [],
  conclusiveShare: 0.95,
  ...more,
});
const entry = (campaigns: readonly BugSearch[], twins: readonly ControlRuns[]): Entry => ({
  system: 'ledger',
  bug: 'blot',
  campaigns,
  blind: campaigns,
  twins,
});
const good = computeScore(entry([campaign(4), campaign(30), campaign(5)], [control(), control(), control()]));
const missed = computeScore(entry([campaign(4), campaign(900, false)], [control(), control()]));
const falsePositive = computeScore(entry([campaign(4), campaign(6)], [control(), control({ accused: [17] })]));
const inconclusive = computeScore(entry([campaign(4), campaign(6)], [control(), control({ conclusiveShare: 0.5 })]));
const never = computeScore(entry([campaign(900, false)], [control()]));

describe('a score', () => {
  it('has medians over all campaigns, with a missed bug counting as infinite', () => {
    expect(good).toEqual({
      system: 'ledger',
      bug: 'blot',
      found: 3,
      campaigns: 3,
      kinds: { violation: 3, finding: 0, liveness: 0 },
      medianRuns: 5,
      medianSeconds: 0.5,
      blind: { found: 3, medianSeconds: 0.5 },
      twins: 3,
      twinRuns: 300,
      accused: [],
      conclusiveShare: 0.95,
    });
    expect(falsePositive.medianRuns).toBe(5);
    const medians = [
      entry([campaign(4), campaign(900, false), campaign(8)], []),
      entry([campaign(4), campaign(900, false)], []),
      entry([campaign(900, false)], []),
      entry([], []),
    ].map((one) => [computeScore(one).medianRuns, computeScore(one).medianSeconds]);
    expect(medians).toEqual([
      [8, 0.8],
      [null, null],
      [null, null],
      [null, null],
    ]);
  });

  it('fails on a missed bug or a false positive, and is unknown if too few runs were made', () => {
    const wanted = (campaigns: number, twinRuns: number) => ({ campaigns, twinRuns });
    expect(scoreboardExitCode([good], wanted(3, 300))).toBe(0);
    expect(scoreboardExitCode([good, missed], wanted(2, 200))).toBe(1);
    expect(scoreboardExitCode([good, falsePositive], wanted(2, 200))).toBe(1);
    expect(scoreboardExitCode([good, inconclusive], wanted(2, 200))).toBe(2);
    expect(scoreboardExitCode([good], wanted(5, 300))).toBe(2);
    expect(scoreboardExitCode([inconclusive, never], wanted(1, 100))).toBe(1);
    expect([good, missed, falsePositive, inconclusive].map((score) => describeProblem(score, wanted(2, 200))))
      .toMatchInlineSnapshot(`
        [
          null,
          "ledger blot: not found in 1 of 2 campaigns.",
          "ledger blot: 1 false positive in 200 control runs (seed 17).",
          "ledger blot: only 72.5% of the control runs were conclusive.",
        ]
      `);
  });

  it('does not pass until all control runs have finished', () => {
    const wanted = { campaigns: 2, twinRuns: 200 };
    const interrupted = [
      entry([], []),
      entry([campaign(4)], []),
      entry([campaign(4)], [control()]),
      entry([campaign(4), campaign(5)], [control()]),
      entry([campaign(4), campaign(5)], [control(), control({ runs: 90 })]),
    ].map(computeScore);
    expect(interrupted.map((score) => [scoreboardExitCode([score], wanted), describeProblem(score, wanted)])).toEqual([
      [2, 'ledger blot: only 0 of 2 campaigns were run.'],
      [2, 'ledger blot: only 1 of 2 campaigns were run.'],
      [2, 'ledger blot: only 1 of 2 campaigns were run.'],
      [2, 'ledger blot: control runs finished in only 1 of 2 campaigns.'],
      [2, 'ledger blot: only 190 of 200 control runs were made.'],
    ]);
  });
});

describe('the track record', () => {
  it('shows a table and how to reproduce it', () => {
    const provenance = {
      command: './bin/harness bugs --seed 9',
      seed: 9,
      campaignSeconds: 120,
      code: '0123456789abcdef',
      machine: 'Node 20, 2 processors',
    };
    const found = (runs: number, kind: Detection): BugSearch => ({
      ...campaign(runs),
      found: { seed: runs, kind, headline: 'Broken.' },
    });
    const mixed = computeScore(
      entry([found(4, 'liveness'), found(5, 'finding'), found(6, 'finding')], [control(), control(), control()]),
    );
    const page = recordPage('', [recordSection('ledger', [good, mixed, never], provenance)], ['ledger']);
    expect(page.split('\n').slice(12)).toMatchInlineSnapshot(`
      [
        "",
        "## ledger",
        "",
        "| system | bug    | found  | detected as           | median runs | median seconds | without assertions | false positives | controls conclusive |",
        "| ------ | ------ | ------ | --------------------- | ----------- | -------------- | ------------------ | --------------- | ------------------- |",
        "| ledger | \`blot\` | 3 of 3 | violation             | 5           | 0.5            | 3 of 3, 0.5 s      | 0 in 300 runs   | 95.0%               |",
        "| ledger | \`blot\` | 3 of 3 | 2 finding, 1 liveness | 5           | 0.5            | 3 of 3, 0.5 s      | 0 in 300 runs   | 95.0%               |",
        "| ledger | \`blot\` | 0 of 1 | -                     | -           | -              | 0 of 1             | 0 in 100 runs   | 95.0%               |",
        "",
        "Time limit 120 s per campaign, first seed 9; code 0123456789ab; Node 20, 2 processors. To reproduce:",
        "",
        "    ./bin/harness bugs --seed 9",
        "",
      ]
    `);
    expect(page).toContain('<!-- Generated by `harness bugs` and `npm run bench:shrink`: do not edit. -->');
  });

  it('replaces only the sections of the systems that were run', () => {
    const first = recordPage(
      '# Old',
      [
        { system: 'ledger', text: 'one' },
        { system: 'abacus', text: 'two\n\n    x' },
      ],
      ['ledger', 'abacus'],
    );
    const second = recordPage(first, [{ system: 'ledger', text: 'three' }], ['abacus', 'ledger', 'chronicle']);
    expect(second.split('\n').slice(13)).toEqual([
      '## abacus',
      '',
      'two',
      '',
      '    x',
      '',
      '## ledger',
      '',
      'three',
      '',
    ]);
    expect(recordPage(second, [], ['abacus', 'ledger'])).toBe(second);
    expect(recordPage(second, [], ['ledger'])).not.toContain('abacus');
  });

  it('requires all bugs, their own nemeses, and at least the default effort', () => {
    const settings = { campaignSeconds: 120, nemesis: null };
    const five = Array.from({ length: 5 }, () => campaign(4));
    const whole = computeScore(
      entry(
        five,
        Array.from({ length: 5 }, () => control({ runs: 60 })),
      ),
    );
    expect(isRepresentative([whole, whole], 2, settings)).toBe(true);
    expect(isRepresentative([whole], 2, settings)).toBe(false);
    expect(isRepresentative([whole, whole], 2, { ...settings, nemesis: 'none' })).toBe(false);
    expect(isRepresentative([whole, whole], 2, { ...settings, campaignSeconds: 5 })).toBe(false);
    for (const weak of [good, { ...whole, twins: 4 }, { ...whole, twinRuns: 299 }])
      expect(isRepresentative([whole, weak], 2, settings)).toBe(false);
  });
});

describe('the scoreboard file', () => {
  it('round-trips, and rejects invalid content', () => {
    const folder = mkdtempSync(join(tmpdir(), 'scoreboard-'));
    try {
      const path = join(folder, 'bugs', 'scoreboard.json');
      expect(readScoreboard(path, 'c0de')).toEqual({ kind: 'none' });
      const settings: ScoreboardSettings = {
        code: 'c0de',
        seed: 9,
        campaignSeconds: 120,
        twinRuns: 300,
        nemesis: null,
      };
      const entries = [entry([campaign(4), campaign(9, false)], [control({ accused: [3] })])];
      writeScoreboard(path, { schema: 2, settings, entries });
      expect(readScoreboard(path, 'c0de')).toEqual({ kind: 'ours', board: { schema: 2, settings, entries } });
      expect(readScoreboard(path, 'c0ffee')).toEqual({ kind: 'foreign', code: 'c0de' });
      writeFileSync(path, readFileSync(path, 'utf8').slice(0, 40));
      expect(() => readScoreboard(path, 'c0de')).toThrow(/^Cannot resume .*Start over with --fresh\.$/s);
      const { code: _code, twinRuns: _runs, ...older } = settings;
      writeFileSync(path, JSON.stringify({ schema: 1, settings: { ...older, version: '1' }, entries: [] }));
      expect(readScoreboard(path, 'c0de')).toEqual({ kind: 'foreign', code: null });
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});
