/** Each history needs one of the searches. The others take far more than the limit on the work. */
import { expect, test } from 'vitest';
import { Rejection, type DataType } from '../data-types/data-type.ts';
import { unorderedQueue } from '../data-types/unordered-queue.ts';
import type { Operation, Value } from '../history/operation.ts';
import { pairOperations } from '../intake/pair-operations.ts';
import { mustBeLegalOrder } from '../testing/legal-order.ts';
import { Script } from '../testing/script.ts';
import { searchFor } from './search.ts';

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

function isLegal<S>(dataType: DataType<S>, { events }: Script, work = 3_000_000): boolean | undefined {
  const history: readonly Operation[] = pairOperations(events);
  const search = searchFor(dataType, history, true);
  const result = search.advance(work);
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

test('an empty dequeue is explained by a run of indeterminate dequeues before earlier orders are retried', () => {
  const script = new Script();
  for (let process = 100; process < 120; process++) script.invoke(process, 'dequeue').info(process, 'dequeue');
  for (let count = 0; count < 20; count++) script.does(1, 'enqueue', 1, 1);
  for (let round = 0; round < 20; round++) {
    for (let value = 2; value < 6; value++) script.invoke(value, 'enqueue', value).invoke(value + 20, 'dequeue');
    for (let value = 2; value < 6; value++) script.ok(value, 'enqueue').ok(value + 20, 'dequeue', value);
  }

  expect(isLegal(unorderedQueue(null), script.does(1, 'dequeue', null, null), 60_000)).toBe(true);
});

test('an indeterminate cas may follow an indeterminate write, although it is legal as a no-op without that write', () => {
  const register: DataType<Value> = {
    name: 'register',
    init: 0,
    step(state, { f, input, output }) {
      if (f === 'read') return output === state ? state : no;
      return f === 'write' ? input : state === (input as Value[])[0] ? ((input as Value[])[1] as Value) : state;
    },
    key: String,
    describe: String,
    overwrites: true,
    total: ({ f }) => f === 'write',
    blind: ({ f }) => f === 'write',
  };
  const script = new Script().invoke(1, 'write', 1).info(1, 'write').invoke(2, 'cas', [1, 2]).info(2, 'cas');

  expect(isLegal(register, script.does(3, 'read', null, 2))).toBe(true);
});
