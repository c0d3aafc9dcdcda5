/** Each history needs one of the searches. The others take far more than the limit on the work. */
import { expect, test } from 'vitest';
import { Rejection, type DataType } from '../../data-types/data-type.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { pairOperations } from '../../history/pair-operations.ts';
import { mustBeLegalOrder } from '../../testing/legal-order.ts';
import { Script } from '../../testing/script.ts';
import { searchFor } from '../search.ts';

const no = new Rejection(() => 'wrong result');

const stack: DataType<readonly Value[]> = {
  name: 'stack',
  init: [],
  step: (state, { f, input, output }) =>
    f === 'push' ? [...state, input] : output === state.at(-1) ? state.slice(0, -1) : no,
  key: (state) => JSON.stringify(state),
  describe: String,
};

const counter: DataType<number> = {
  name: 'counter',
  init: 0,
  step: (state, { f, input, output }) => (f === 'add' ? state + (input as number) : output === state ? state : no),
  key: (state) => state,
  describe: String,
};

function isLegal<S>(dataType: DataType<S>, { events }: Script): boolean | undefined {
  const history: readonly Operation[] = pairOperations(events);
  const search = searchFor(dataType, history, true);
  const result = search.advance(3_000_000);
  if (result?.legal === true) mustBeLegalOrder(dataType, history, search.order() ?? []);
  return result?.legal;
}

test('a wrong order of two pushes is repaired without trying the 2^30 orders of the later pushes', () => {
  const script = new Script();
  const pairs = Array.from({ length: 31 }, (_, pair) => [2 * pair, 2 * pair + 1] as const);
  for (const [one, other] of pairs) script.invoke(1, 'push', one).invoke(2, 'push', other).ok(1, 'push').ok(2, 'push');
  for (const value of [1, 0, ...pairs.slice(1).flat()].toReversed()) script.does(1, 'pop', null, value);

  expect(isLegal(stack, script)).toBe(true);
});

test.each([true, false])(
  'no-ops are found without a hint, and their 2^40 subsets are not tried (legal: %s)',
  (legal) => {
    const script = new Script().invoke(50, 'add', 1);
    for (let process = 0; process < 40; process++) script.invoke(process, 'read');
    for (let process = 0; process < 40; process++) script.ok(process, 'read', process % 2);
    script.ok(50, 'add').does(51, 'read', null, legal ? 1 : 0);

    expect(isLegal(counter, script)).toBe(legal);
  },
);

test.each([
  ['all', () => true],
  ['few', (bit: number) => bit % 20 === 19],
])('decides a history in which %s of 40 indeterminate operations took effect', (_, tookEffect) => {
  const script = new Script();
  let sum = 0;
  for (let bit = 0; bit < 40; bit++) {
    script.invoke(bit, 'add', 2 ** bit).info(bit, 'add');
    if (tookEffect(bit)) sum += 2 ** bit;
  }

  expect(isLegal(counter, script.does(50, 'read', null, sum))).toBe(true);
});
