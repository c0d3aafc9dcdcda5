import { expect, test } from 'vitest';
import { crashed } from '../../reports/testing/incident-runs.ts';
import { violated } from '../../reports/testing/runs.ts';
import type { RunReport } from '../report/run-report.ts';
import { isConclusive, mayHang, seedResult } from './seed-result.ts';
import { fakeSeedResult } from './testing/seed-results.ts';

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

test('a crash after a slow command is a failure, and needs no check for a hang', () => {
  const slow = fakeSeedResult(1, { commandTally: { unanswered: { growsWithData: true } } as never });
  expect([mayHang(slow), mayHang({ ...slow, findings: ['exit'] })]).toEqual([true, false]);
});

test('an undecided claim counts toward a passing search, unless the seed had too few commands', () => {
  const { symptoms: _, ...run } = violated().run;
  const outcome = { ...run.outcome, kind: 'inconclusive', exitCode: 2 } as const;
  const models = run.models.map((model) => ({ ...model, valid: 'unknown' as const }));
  const report = { ...run, outcome, models, coverage: [] };
  const counts = (more: object) =>
    isConclusive(seedResult({ report: { ...report, ...more }, inputs: null, history: [] }, []));
  expect([counts({}), counts({ commandTally: {} })]).toEqual([true, false]);
});
