import { describe, expect, it } from 'vitest';
import type { RunSeed } from '../seeds/run-seeds.ts';
import type { SeedResult } from '../seed-result.ts';
import { type BugTarget, type Entry, type ScoreboardPlan, runScoreboard } from './scoreboard.ts';
import { fakeSeedResult } from '../testing/seed-results.ts';

interface Tried {
  readonly buggy: number[];
  readonly blind: number[];
  readonly correct: number[];
}

const repeat = { buggy: (seed: number) => `buggy --seed ${seed}`, correct: (seed: number) => `correct --seed ${seed}` };

const target = (
  bug: string,
  tried: Tried,
  buggy: (seed: number) => Partial<SeedResult>,
  correct: (seed: number) => Partial<SeedResult> = () => ({}),
): BugTarget => {
  const runner =
    (seeds: number[], more: (seed: number) => Partial<SeedResult>): RunSeed =>
    async (seed) => {
      await new Promise((resume) => setImmediate(resume));
      seeds.push(seed);
      return fakeSeedResult(seed, more(seed));
    };
  // Without assertions, only client-visible failures remain.
  const seen = (seed: number): Partial<SeedResult> => (buggy(seed).kind === 'finding' ? {} : buggy(seed));
  return {
    system: 'ledger',
    bug,
    buggy: [runner(tried.buggy, buggy)],
    blind: [runner(tried.blind, seen)],
    correct: [runner(tried.correct, correct)],
    repeat,
  };
};

const violated = { kind: 'violated' as const, headline: 'Broken.' };
const every = (nth: number) => (seed: number) => (seed % nth === 0 ? violated : {});
const nothing = (): Tried => ({ buggy: [], blind: [], correct: [] });

async function runBoard(targets: readonly BugTarget[], more: Partial<ScoreboardPlan> = {}) {
  const notes: string[] = [];
  const saved: (readonly Entry[])[] = [];
  const entries = await runScoreboard({
    targets,
    campaigns: 3,
    seed: 1,
    campaignSeconds: 60,
    twinRuns: 300,
    entries: [],
    save: (now) => void saved.push(now),
    note: (text) => void notes.push(text),
    clock: () => 0,
    after: () => new AbortController().signal,
    signal: new AbortController().signal,
    ...more,
  });
  return { entries, notes, saved };
}

describe('the scoreboard', () => {
  it('repeats a campaign without assertions only if it ended in a finding', async () => {
    const tried = nothing();
    const asserted = { kind: 'finding' as const, headline: 'Crashed.', findings: ['crash'] };
    const buggy = (seed: number): Partial<SeedResult> => (seed % 10 === 3 ? asserted : seed % 10 === 8 ? violated : {});
    const { entries } = await runBoard([target('blot', tried, buggy)], { campaigns: 1, twinRuns: 1 });
    expect(entries[0]?.campaigns[0]).toMatchObject({ runs: 3, found: { kind: 'finding' } });
    expect(entries[0]?.blind[0]).toMatchObject({ runs: 8, found: { kind: 'violation' } });

    const seen = nothing();
    const { entries: others } = await runBoard([target('smear', seen, every(4))], { campaigns: 1, twinRuns: 1 });
    expect(others[0]?.blind).toEqual(others[0]?.campaigns);
    expect(seen.blind).toEqual([]);
  });

  it('reuses the control runs of a bug with the same options, if there are enough of them', async () => {
    const bugs = (
      [
        ['a', 2],
        ['a', 3],
        ['b', 2],
        ['a', 9],
      ] as const
    ).map(([controlKey, seed], index) => {
      const tried = nothing();
      return { ...target(`bug-${index}`, tried, every(seed)), controlKey, tried };
    });
    const { entries } = await runBoard(bugs, { campaigns: 1, twinRuns: 5 });
    expect(bugs.map(({ tried }) => tried.correct.length)).toEqual([5, 0, 5, 9]);
    expect(entries.map(({ twins }) => twins[0]?.runs)).toEqual([5, 5, 5, 9]);
  });

  it('uses new seeds for each campaign and stops at the first failure', async () => {
    const tried = nothing();
    const { entries, notes } = await runBoard([target('blot', tried, every(7))]);
    expect(entries[0]?.campaigns).toEqual([
      { first: 1, runs: 7, seconds: 0, found: { seed: 7, kind: 'violation', headline: 'Broken.' } },
      { first: 1_000_001, runs: 6, seconds: 0, found: { seed: 1_000_006, kind: 'violation', headline: 'Broken.' } },
      { first: 2_000_001, runs: 5, seconds: 0, found: { seed: 2_000_005, kind: 'violation', headline: 'Broken.' } },
    ]);
    expect(new Set(tried.buggy).size).toBe(18);
    expect(notes[0]).toBe(
      'ledger blot, campaign 1 of 3: found by seed 7 after 7 runs, 0 s (violation)\n  buggy --seed 7',
    );
  });

  it('makes control runs with the same seeds, at least the minimum number and as many as the campaign needed', async () => {
    const tried = nothing();
    const { entries } = await runBoard([target('blot', tried, every(130))]);
    expect(entries[0]?.campaigns.map(({ runs }) => runs)).toEqual([130, 90, 50]);
    expect(entries[0]?.twins.map(({ first, runs }) => [first, runs])).toEqual([
      [1, 130],
      [1_000_001, 100],
      [2_000_001, 100],
    ]);
    expect(tried.correct.slice(0, 130)).toEqual(tried.buggy.slice(0, 130));
  });

  it('counts every false positive without stopping', async () => {
    const { entries, notes } = await runBoard([target('blot', nothing(), every(2), every(50))], { campaigns: 1 });
    expect(entries[0]?.twins).toEqual([
      { first: 1, runs: 300, accused: [50, 100, 150, 200, 250, 300], conclusiveShare: 1 },
    ]);
    expect(notes[1]).toMatchInlineSnapshot(`
      "ledger blot, campaign 1 of 1: FALSE POSITIVES in 6 of 300 control runs: seeds 50, 100, 150, 200, 250, 300
        correct --seed 50
        correct --seed 100
        correct --seed 150"
    `);
  });

  it('ends only the current campaign at its time limit', async () => {
    const limits: number[] = [];
    const cap = new AbortController();
    const slow = (seed: number): Partial<SeedResult> => {
      if (seed === 5) cap.abort();
      return {};
    };
    const { entries, notes } = await runBoard([target('blot', nothing(), slow)], {
      campaigns: 1,
      campaignSeconds: 60,
      after: (seconds) => {
        limits.push(seconds);
        return cap.signal;
      },
    });
    expect(limits).toEqual([60]);
    expect(entries[0]?.campaigns).toEqual([{ first: 1, runs: 5, seconds: 0, found: null }]);
    expect(notes[0]).toBe('ledger blot, campaign 1 of 1: NOT FOUND in 5 runs, 0 s');
    // A missed bug does not increase the number of control runs.
    expect(entries[0]?.twins[0]?.runs).toBe(300);
  });

  it('records how a bug was detected', async () => {
    const wrong = (findings: readonly string[]) => (): Partial<SeedResult> => ({ kind: 'finding', findings });
    const detect = async (first: () => Partial<SeedResult>) => {
      const buggy = (seed: number) => (seed === 1 ? first() : violated);
      const { entries } = await runBoard([target('blot', nothing(), buggy)], { campaigns: 1, twinRuns: 1 });
      return entries[0]?.campaigns[0]?.found?.kind;
    };
    expect(await detect(() => ({ kind: 'violated', findings: ['liveness'] }))).toBe('violation');
    expect(await detect(wrong(['liveness', 'liveness']))).toBe('liveness');
    expect(await detect(wrong(['crash', 'liveness']))).toBe('finding');
    expect(await detect(wrong([]))).toBe('finding');
  });

  it('resumes after an interruption without repeating work', async () => {
    const whole = nothing();
    const again = nothing();
    const controller = new AbortController();
    const first = await runBoard([target('blot', whole, every(7))], {
      signal: controller.signal,
      note: (text) => {
        if (text.includes('campaign 2 of 3: found')) controller.abort();
      },
    });
    expect(first.entries[0]?.campaigns).toHaveLength(2);
    expect(first.entries[0]?.twins).toHaveLength(1);
    expect(first.saved.at(-1)).toEqual(first.entries);
    const second = await runBoard([target('blot', again, every(7))], { entries: first.entries });
    expect(again.buggy[0]).toBe(2_000_001);
    expect(again.correct[0]).toBe(1_000_001);
    const straight = await runBoard([target('blot', nothing(), every(7))]);
    expect(second.entries).toEqual(straight.entries);
  });
});
