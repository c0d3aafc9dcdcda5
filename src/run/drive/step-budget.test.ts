import { expect, test } from 'vitest';
import { seconds } from '../../core/time.ts';
import { fakeTest } from '../testing/fake-test.ts';
import { checkStepBudget } from './step-budget.ts';

const { plan } = fakeTest();
const withChurn = { ...plan, pattern: { kind: 'churn', pace: plan.nemesisInterval, changes: 60 } } as const;
const none = { ok: 0, fail: 0, info: 0 };
const after = (events: number) => ({ trace: () => ({ events, hash: '' }) });

test('only a run with quorum churn is stopped for exceeding its step budget', () => {
  expect(checkStepBudget(withChurn, 'main', none, after(280_000))).toBeNull();
  expect(checkStepBudget(withChurn, 'main', none, after(280_001))).toMatchInlineSnapshot(
    `"The run was stopped after more than 280,000 steps, far more than its quorum changes and operations should need. If this many messages are expected, raise the changes of --fault-pattern"`,
  );
  expect(checkStepBudget(plan, 'main', none, after(1e9))).toBeNull();
});

test('operations raise the budget, and the convergence phase is exempt', () => {
  expect(checkStepBudget(withChurn, 'main', { ...none, ok: 10_000 }, after(1_000_000))).toBeNull();
  expect(checkStepBudget(withChurn, 'converge', none, after(1e9))).toBeNull();
});

const checkStall = (steps: number, elapsed: number) =>
  checkStepBudget({ ...withChurn, recoveryTime: seconds(100) }, 'liveness', none, after(50_000 + steps), {
    elapsed: seconds(elapsed),
    stepsBefore: 50_000,
  });

test('the liveness phase of a program ends early only if the budget cannot last for the recovery time', () => {
  expect([checkStall(20_000, 1), checkStall(100_000, 50)]).toEqual([null, null]);
  expect(checkStall(30_000, 5)).toMatchInlineSnapshot(
    `"The healthy nodes took 30,000 steps in 5 s without recovering, so the run was stopped. Look for a message that is rejected and resent without end"`,
  );
});
