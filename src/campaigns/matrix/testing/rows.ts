import type { RunSummary } from '../../../report/run-summary.ts';

/** Returns the row of a passing cell, with the given overrides. */
export const fakeRow = (title: string, overrides: Partial<RunSummary> = {}): RunSummary => ({
  title,
  system: 'raft',
  bug: null,
  set: '',
  workload: 'register',
  nemesis: 'kill',
  environment: 'sim',
  plan: `--plan ${title}`,
  seeds: { first: 1, count: 20, failed: 0 },
  startedAt: '2026-12-01T02:00:00.000Z',
  seconds: 400,
  kind: 'valid',
  exitCode: 0,
  brief: 'linearizability holds',
  sentence: null,
  failures: 0,
  during: null,
  repeat: `harness test --plan ${title} --seed 1`,
  folder: null,
  holds: ['linearizable'],
  figures: { operations: 42_104, ok: 41_000, worked: 400, served: { ok: 991, all: 1000 }, recovery: 1.2e9 },
  ...overrides,
});
