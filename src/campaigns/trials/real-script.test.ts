import { expect, it } from 'vitest';
import type { RunReport } from '../../report/run-report.ts';
import { fakeTest } from '../../run/testing/fake-test.ts';
import { scriptOf } from '../../run/testing/scripts.ts';
import { countRunsToRuleOut, repeatUntilFailure } from './real-script.ts';

it.each([
  [{ runs: 5, failures: 5 }, 4],
  [{ runs: 10, failures: 5 }, 10],
  [{ runs: 20, failures: 1 }, 185],
])('a script with the rate %o must pass %i times', (rate, runs) => {
  expect(countRunsToRuleOut(rate)).toBe(runs);
});

it.each([
  ['a failure', [0, 0, 1, 0], 3, 1],
  ['an inconclusive run', [0, 2, 0, 0], 2, 2],
  ['enough passes', [0, 0, 0, 0, 1], 4, 0],
])('repeating a script ends after %s', async (_, codes, count, exitCode) => {
  const script = scriptOf({ rate: { runs: 5, failures: 5 } });
  const plan = { ...fakeTest().plan, pattern: { kind: 'script', script } } as const;
  let runs = 0;
  const { shown, account } = await repeatUntilFailure(plan, async () => ({
    report: { outcome: { exitCode: codes[runs++] } } as RunReport,
  }));
  expect([runs, shown.report.outcome.exitCode, account !== undefined]).toEqual([count, exitCode, exitCode === 0]);
});
