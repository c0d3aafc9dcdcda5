import { expect, it } from 'vitest';
import { type Nemesis, upgradeNemesis } from './nemesis.ts';

const plain: Nemesis = { name: 'mine', summary: '', variants: [], needs: [] };
const hook = () => null;
const other = () => null;

it('accepts the hooks under their former names, also from a frozen object', () => {
  const { shortFault, churn } = upgradeNemesis(Object.freeze({ ...plain, strike: hook, shifts: { sideline: other } }));
  expect([shortFault, churn]).toEqual([hook, { sideline: other }]);
});

it('prefers the current name of a hook', () => {
  expect(upgradeNemesis({ ...plain, strike: other, shortFault: hook }).shortFault).toBe(hook);
});
