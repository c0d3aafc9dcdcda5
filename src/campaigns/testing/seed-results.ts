import type { SeedResult } from '../seed-result.ts';

/** Returns the result of a passing seed, with the given overrides. */
export const fakeSeedResult = (seed: number, overrides: Partial<SeedResult> = {}): SeedResult => ({
  seed,
  kind: 'valid',
  headline: 'Kept.',
  reasons: [],
  counts: { ok: 10, fail: 0, info: 0 },
  figures: { operations: 10, ok: 10, worked: 20, served: { ok: 0, all: 0 }, recovery: null },
  leaderChanges: 1,
  nemeses: ['kill'],
  proven: { kill: 2 },
  provenVariants: { 'kill:one': 2 },
  coverage: [{ name: 'read ok', met: true }],
  undecidable: [],
  inputs: { 'append > follower': 5 },
  findings: [],
  trace: { events: 100, hash: `hash of ${seed}` },
  compared: false,
  ...overrides,
});
