import { expect, test } from 'vitest';
import type { RunOutcome } from '../../report/run-report.ts';
import { type ReplayedRun, summarizeReplay } from './replay-real.ts';

const run = (exitCode: RunOutcome['exitCode'], recurred = false): ReplayedRun => ({
  folder: null,
  recurred,
  outcome: { kind: 'valid', exitCode, headline: '', reasons: [] },
});
const stall = { kind: 'finding', finding: 'liveness' } as const;

test.each([
  [[run(1, true), run(0)], 2, stall, 1, 'The failure recurred in 1 of 2 runs.'],
  [[run(0)], 1, stall, 0, 'The failure recurred in 0 of 1 run.'],
  [[run(1), run(0)], 2, stall, 1, 'The failure recurred in 0 of 2 runs. 1 run failed in another way.'],
  [[run(2), run(0)], 2, stall, 2, 'The failure recurred in 0 of 2 runs. 1 run was undecided.'],
  [[run(0)], 3, stall, 2, 'The failure recurred in 0 of 1 run. Interrupted after 1 of 3 runs.'],
  [[], 3, stall, 2, 'Interrupted after 0 of 3 runs.'],
  [[run(1), run(0)], 2, null, 1, '1 of 2 runs failed.'],
])('summary %#', (runs, requested, failure, exitCode, headline) => {
  expect(summarizeReplay(runs, requested, failure)).toMatchObject({ exitCode, headline });
});
