import { expect, it } from 'vitest';
import { fakeTest } from '../../run/testing/fake-test.ts';
import { call, scriptOf } from '../../run/testing/scripts.ts';
import { countNeededPasses, repeatUntilFailure } from './real-script.ts';
import { countRunsToRuleOut } from './repeats.ts';
import type { Trial } from '../trial.ts';
import { runCommand } from '../../core/store-commands.ts';

it.each([
  [{ runs: 5, failures: 5 }, 4],
  [{ runs: 10, failures: 5 }, 10],
  [{ runs: 20, failures: 1 }, 185],
])('a script with the rate %o must pass %i times', (rate, runs) => {
  expect(countRunsToRuleOut(rate, 500)).toBe(runs);
});

it.each([
  ['a failure', [0, 0, 1, 0], 3, 1],
  ['an inconclusive run', [0, 2, 0, 0], 2, 2],
  ['enough passes', [0, 0, 0, 0, 1], 4, 0],
])('repeating a script ends after %s', async (_, codes, count, exitCode) => {
  const script = scriptOf({ rate: { runs: 5, failures: 5 } });
  const plan = { ...fakeTest().plan, pattern: { kind: 'script', script } } as const;
  let runs = 0;
  const { shown, account } = await repeatUntilFailure(plan, async () => {
    const code = codes[runs++]!;
    return {
      report: { outcome: { exitCode: code } },
      verdict: ['passed', 'other-failure', 'undecided'][code],
    } as Trial;
  });
  expect([runs, shown.report.outcome.exitCode, account !== undefined]).toEqual([count, exitCode, exitCode === 0]);
});

it('a race needs one run, because that run repeats it', () => {
  const race = { race: { setup: [], sessions: [['a'], ['b']] }, stage: 'confirm', runs: 80, settlesForMs: 0 };
  const script = scriptOf({ isSequential: true, actions: [call(0, runCommand, race)] });
  expect(countNeededPasses({ ...fakeTest().plan, pattern: { kind: 'script', script } })).toBe(1);
});
