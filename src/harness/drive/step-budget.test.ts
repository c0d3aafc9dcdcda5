import { expect, test } from 'vitest';
import { fakeTest } from '../testing/fake-test.ts';
import { overrun } from './step-budget.ts';

const { plan } = fakeTest();
const shifted = { ...plan, shifts: 60 };
const none = { ok: 0, fail: 0, info: 0 };
const after = (events: number) => ({ trace: () => ({ events, hash: '' }) });

test('a run with shifts is ended after far more steps than its moves explain, and no other run is', () => {
  expect(overrun(shifted, 'main', none, after(280_000))).toBeNull();
  expect(overrun(shifted, 'main', none, after(280_001))).toMatchInlineSnapshot(
    `"The run was ended after more than 280,000 steps, far more than its moves and operations explain. If the nodes are right to exchange so many messages, raise --shifts"`,
  );
  expect(overrun(plan, 'main', none, after(1e9))).toBeNull();
});

test('operations raise the budget, and replicas are compared without one', () => {
  expect(overrun(shifted, 'main', { ...none, ok: 10_000 }, after(1_000_000))).toBeNull();
  expect(overrun(shifted, 'converge', none, after(1e9))).toBeNull();
});
