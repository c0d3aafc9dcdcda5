/** Builds rows and records for tests. */
import type { CommandRecord, RunSummary, ShrunkSummary } from '../run-summary.ts';

/** Returns the time of a nightly run on the given day of January. */
export const night = (day: number): string => new Date(Date.UTC(2027, 0, day, 2)).toISOString();

export const rowOf = (row: Partial<RunSummary> = {}): RunSummary => ({
  title: 'raft × partition',
  system: 'raft',
  bug: null,
  set: '',
  workload: 'register',
  nemesis: 'partition',
  environment: 'sim',
  plan: '--system raft --nemesis partition --env sim',
  seeds: { first: 1, count: 1, failed: row.exitCode === 1 ? 1 : 0 },
  startedAt: night(1),
  seconds: 20,
  kind: (['valid', 'violated', 'inconclusive'] as const)[row.exitCode ?? 0],
  exitCode: 0,
  brief: (['linearizability holds', 'linearizability violated', 'inconclusive'] as const)[row.exitCode ?? 0],
  sentence: null,
  failures: row.exitCode === 1 ? 1 : 0,
  during: null,
  repeat: './bin/harness test --system raft --nemesis partition --env sim --seed 1',
  folder: null,
  holds: ['linearizable'],
  figures: { operations: 2000, ok: 1900, worked: 20, served: { ok: 900, all: 1000 }, recovery: 6e8 },
  ...row,
});

/** The summary of a shrunk run, for `RunSummary.shrunk`. */
export const shrunkOf = (folder: string): ShrunkSummary => ({
  folder,
  sentence: 'Process 1 read null from key k1.',
  cause: 'The failure needs a kill of n1.',
  during: null,
  before: { faults: 70, disturbances: 0, operations: 270, clients: 9, nodes: 5, seconds: 20 },
  after: { faults: 1, disturbances: 0, operations: 2, clients: 2, nodes: 3, seconds: 1.5 },
  isComplete: true,
});

/** Returns the record of a nightly run. Its rows start at the same time unless they set `startedAt`. */
export const recordOf = (
  day: number,
  rows: readonly Partial<RunSummary>[],
  command: CommandRecord['command'] = 'test',
): CommandRecord => ({
  schema: 1,
  id: `${night(day).replaceAll(/[-:]/g, '')}-0000`,
  command,
  startedAt: night(day),
  seconds: 3,
  exitCode: 0,
  rows: rows.map((row) => rowOf({ startedAt: night(day), ...row })),
  skipped: [],
});

/** Returns the fields of a row in which `count` of `total` seeds had a tolerated failure. */
export const toleratedOf = (count = 1, total = 1, name = 'stale', note = 'Ticket 7'): Partial<RunSummary> => ({
  brief: `failed like ${name} (tolerated)`,
  sentence: `Tolerated ${count} failures like ${name}, which may hide another bug.`,
  seeds: { first: 1, count: total, failed: 0 },
  holds: [],
  known: { entries: [{ name, note, count, isTolerated: true }], total, unit: 'seed', hasOthers: false },
});
