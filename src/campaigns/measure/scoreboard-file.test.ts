import { describe, expect, it } from 'vitest';
import { type ResumeRequest, resume, type FoundScoreboard, type ScoreboardSettings } from './scoreboard-file.ts';
import type { Entry } from './scoreboard.ts';

const settings: ScoreboardSettings = { code: 'c0de', seed: 9, campaignSeconds: 120, twinRuns: 300, nemesis: null };
const entry = (bug: string): Entry => ({
  system: 'ledger',
  bug,
  campaigns: [{ first: 9, runs: 3, seconds: 1, found: null }],
  blind: [],
  twins: [],
});
const blot = { system: 'ledger', bug: 'blot' };
const ours: FoundScoreboard = {
  kind: 'ours',
  board: { schema: 2, settings, entries: [entry('blot'), entry('smear')] },
};
const request = (more: Partial<ResumeRequest> = {}): ResumeRequest => ({
  ...settings,
  seed: undefined,
  newSeed: () => 77,
  fresh: false,
  targets: [blot],
  path: 'scoreboard.json',
  ...more,
});
const bugs = (entries: readonly Entry[]): readonly string[] => entries.map(({ bug }) => bug);

describe('resuming a scoreboard', () => {
  it('continues with the stored seed', () => {
    const { settings: now, entries, note } = resume(ours, request());
    expect(now).toEqual(settings);
    expect(bugs(entries)).toEqual(['blot', 'smear']);
    expect(note).toMatchInlineSnapshot(`"Resuming scoreboard.json after one campaign. Use --fresh to start over."`);
  });

  it('starts over if the scoreboard was made by different code', () => {
    for (const code of ['0123456789abcdef', null]) {
      const { settings: now, entries, note } = resume({ kind: 'foreign', code }, request());
      expect(now).toEqual({ ...settings, seed: 77 });
      expect(entries).toEqual([]);
      const theirs = code === null ? 'unknown' : '0123456789ab';
      expect(note).toBe(`scoreboard.json was made by different code (${theirs}; this is c0de). Starting over.`);
    }
  });

  it.each([
    ['--seed', { seed: 10 }],
    ['--campaign-seconds', { campaignSeconds: 5 }],
    ['--control-runs', { twinRuns: 10 }],
    ['--nemesis', { nemesis: 'none' }],
  ])('refuses a different %s', (name, other) => {
    expect(() => resume(ours, request(other))).toThrow(
      new RegExp(`^scoreboard\\.json has different settings: its ${name} is .* Start over with --fresh for all bugs`),
    );
  });

  it('discards only the selected bugs with --fresh', () => {
    const one = resume(ours, request({ fresh: true }));
    expect(bugs(one.entries)).toEqual(['smear']);
    expect(one.settings).toEqual(settings);
    expect(one.note).toBeNull();
    // The remaining entries were measured with the stored seed.
    expect(() => resume(ours, request({ fresh: true, seed: 10 }))).toThrow('its --seed is 9, not 10');
    const all = resume(ours, request({ fresh: true, targets: [blot, { system: 'ledger', bug: 'smear' }] }));
    expect(all).toEqual({ settings: { ...settings, seed: 77 }, entries: [], note: null });
  });

  it('uses the requested settings if no scoreboard is stored', () => {
    expect(resume({ kind: 'none' }, request()).settings.seed).toBe(77);
    expect(resume({ kind: 'none' }, request({ seed: 5 })).settings.seed).toBe(5);
  });
});
