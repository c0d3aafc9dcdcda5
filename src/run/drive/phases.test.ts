import { expect, test } from 'vitest';
import { fakeTest } from '../testing/fake-test.ts';
import { checkStepBudget } from './phases.ts';

const { plan } = fakeTest();
const withChurn = { ...plan, quorumChurn: 60 };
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
