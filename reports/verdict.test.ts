import { expect, test } from 'vitest';
import { finding, unknown, valid, violated } from './testing/runs.ts';
import type { RunReport } from '../src/report/run-report.ts';
import { getReasons, getVerdict } from './verdict.ts';

const withBug = ({ run }: { readonly run: RunReport }): RunReport => ({
  ...run,
  plan: { ...run.plan, bug: 'no-fsync' },
});

test('a planted bug turns a pass into missed and a failure into found', () => {
  const makes = [valid, violated, finding, unknown];
  expect(makes.map((make) => getVerdict(make().run))).toEqual(['valid', 'violated', 'finding', 'unknown']);
  expect(makes.map((make) => getVerdict(withBug(make())))).toEqual(['missed', 'found', 'found', 'unknown']);
});

test('omits reasons that repeat a finding', () => {
  const { run } = finding();
  const repeated = 'crash on n3: Invariant broken: commit index 811 beyond the last entry 809';
  const outcome = { ...run.outcome, reasons: [repeated, 'Only 3 of 9 operations succeeded.'] };
  const reasonData = [{ kind: 'finding', finding: 'crash', nodes: ['n3'], count: 1, error: '' }] as const;
  expect(getReasons({ outcome, reasonData })).toEqual(['Only 3 of 9 operations succeeded.']);
});
