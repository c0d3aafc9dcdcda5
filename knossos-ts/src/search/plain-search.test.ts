import { expect, test } from 'vitest';
import { Rejection, type DataType } from '../data-types/data-type.ts';
import { pairOperations } from '../intake/pair-operations.ts';
import { Script } from '../testing/script.ts';
import { sharedFor } from './moves.ts';
import { PlainSearch } from './plain-search.ts';
import { buildPlan } from './plan.ts';
import { searchFor } from './search.ts';

const counter: DataType<number> = {
  name: 'counter',
  init: 0,
  step: (state, { f, type, input, output }) =>
    f === 'add' ? state + (input as number) : type !== 'ok' || output === state ? state : new Rejection(() => 'wrong'),
  key: (state) => state,
  describe: String,
};

function plainSearch({ events }: Script): PlainSearch {
  const plan = buildPlan(pairOperations(events), counter);
  let step = plan.next();
  while (step.done !== true) step = plan.next();
  return new PlainSearch(sharedFor(counter, step.value));
}

test.each([
  ['reads', 'read', (process: number) => process, 0],
  ['equal updates', 'add', () => 1, 40],
])('the 2^40 subsets of indeterminate %s are not tried', (_, f, inputOf, maxCount) => {
  const isLegal = (count: number): boolean | undefined => {
    const script = new Script();
    for (let process = 0; process < 40; process++) script.invoke(process, f, inputOf(process)).info(process, f);
    return plainSearch(script.does(50, 'read', null, count)).advance(10_000)?.legal;
  };

  expect([isLegal(maxCount), isLegal(maxCount + 1)]).toEqual([true, false]);
});

test('no other search starts while the plain search backtracks steadily', () => {
  const script = new Script();
  for (let round = 0; round < 50; round++) {
    for (let process = 0; process < 9; process++) script.invoke(process, 'add', process + 1);
    for (let process = 0; process < 9; process++) script.ok(process, 'add');
  }
  script.does(0, 'read', null, -1);
  const alone = plainSearch(script);
  const portfolio = searchFor(counter, pairOperations(script.events), true);

  expect([alone.advance(1e6)?.legal, portfolio.advance(1e6)?.legal]).toEqual([false, false]);
  expect(portfolio.work).toBeLessThan(1.1 * alone.work);
});
