import { expect, test } from 'vitest';
import { seconds } from '../../core/time.ts';
import { fakeTest } from '../testing/fake-test.ts';
import { checkStepBudget } from './step-budget.ts';
import { FakeCluster } from '../testing/fake-cluster.ts';

const { plan } = fakeTest();
const withChurn = { ...plan, pattern: { kind: 'churn', pace: plan.nemesisInterval, changes: 60 } } as const;
const none = { ok: 0, fail: 0, info: 0 };
const after = (events: number) => new FakeCluster({ trace: { events, hash: '' } });

test('only a run with quorum churn is stopped for exceeding its step budget', () => {
  expect(checkStepBudget(withChurn, 'main', none, after(280_000))).toBeNull();
  expect(checkStepBudget(withChurn, 'main', none, after(280_001))).toEqual({ kind: 'step-budget', steps: 280_000 });
  expect(checkStepBudget(plan, 'main', none, after(1e9))).toBeNull();
});

test('operations raise the budget, and the convergence phase is exempt', () => {
  expect(checkStepBudget(withChurn, 'main', { ...none, ok: 10_000 }, after(1_000_000))).toBeNull();
  expect(checkStepBudget(withChurn, 'converge', none, after(1e9))).toBeNull();
});

const checkStall = (steps: number, elapsed: number) =>
  checkStepBudget({ ...withChurn, stallTime: seconds(100) }, 'liveness', none, after(50_000 + steps), {
    elapsed: seconds(elapsed),
    stepsBefore: 50_000,
  });

test('the liveness phase of a program ends early only if the budget cannot last for the recovery time', () => {
  expect([checkStall(20_000, 1), checkStall(100_000, 50)]).toEqual([null, null]);
  expect(checkStall(30_000, 5)).toEqual({ kind: 'message-loop', steps: 30_000, elapsed: seconds(5) });
});
