import { expect, test } from 'vitest';
import { crashed } from '../../reports/testing/incident-runs.ts';
import { violated } from '../../reports/testing/runs.ts';
import type { RunReport } from '../report/run-report.ts';
import { seedResult } from './seed-result.ts';

const keptReasons = (run: RunReport, reasons: readonly string[]): readonly string[] => {
  const report = { ...run, outcome: { ...run.outcome, reasons } };
  return seedResult({ report, inputs: null, history: [] }, []).reasons;
};

test('coverage notes are not listed as reasons for a failure', () => {
  const note = 'Failover was not tested: 2 faults hit the leader.';
  expect(keptReasons({ ...violated().run, findings: [] }, [note])).toEqual([]);
  const { run } = crashed();
  const found = run.findings.map(({ text }) => text);
  expect(found).not.toEqual([]);
  expect(keptReasons(run, [...found, note])).toEqual(found);
  const undecided = { ...run.outcome, kind: 'inconclusive', exitCode: 2 } as const;
  expect(keptReasons({ ...run, outcome: undecided, findings: [] }, [note])).toEqual([note]);
});
