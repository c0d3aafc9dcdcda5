import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { appendString } from '../data-types/append-string.ts';
import { Rejection, type DataType } from '../data-types/data-type.ts';
import { fifoQueue } from '../data-types/fifo-queue.ts';
import { casRegister, putIfAbsent } from '../data-types/register.ts';
import { hasLegalOrder } from '../explain/brute-force.ts';
import type { Operation } from '../history/operation.ts';
import { pairOperations } from '../intake/pair-operations.ts';
import { busyHistory } from '../testing/busy-history.ts';
import { mustBeLegalOrder } from '../testing/legal-order.ts';
import { sampleSize } from '../testing/sample-size.ts';
import { Script } from '../testing/script.ts';
import { searchFor } from './search.ts';

const runs = sampleSize(500, 3_000, 5_000);
const seed = Number(process.env['KNOSSOS_SEED'] ?? Date.now() % 2 ** 31);
const legal = (
  history: readonly Operation[],
  dataType: DataType<never> = casRegister(null) as DataType<never>,
): unknown => searchFor(dataType, history).advance(1_000_000)?.legal;

test('the search finds an order for a long legal history, and each of its steps is legal', () => {
  const history = busyHistory({ operations: 2_000, clients: 10, info: 0.05 });
  const search = searchFor(casRegister(null), history);

  expect(search.advance(1_000_000)).toEqual({ legal: true });
  mustBeLegalOrder(casRegister(null), history, search.order() ?? []);
});

test('supports more pending operations than fit into one word of a bit set', () => {
  const script = new Script();
  for (let process = 0; process < 80; process++) script.invoke(process, 'write', process);
  script.does(100, 'read', null, 71).does(100, 'read', null, 13);
  const stale = new Script();
  stale.events.push(...script.events);
  for (let process = 0; process < 80; process++) script.ok(process, 'write');

  expect(legal(pairOperations(script.does(100, 'read', null, 79).events))).toBe(true);
  // To read 71, then 13, then 71 again, one of the two values would have to be written twice.
  expect(legal(pairOperations(stale.does(100, 'read', null, 71).events))).toBe(false);
});

test('operations at the same position are concurrent', () => {
  const [write, read] = pairOperations(new Script().does(1, 'write', 1, null).does(2, 'read', null, null).events);

  expect(legal([write!, { ...read!, called: write!.returned }])).toBe(true);
  expect(legal([write!, read!])).toBe(false);
});

test.each([0, 1])(
  'does not search the order of enqueues that are never dequeued (%i indeterminate dequeues)',
  (indeterminate) => {
    const script = new Script();
    for (let process = 0; process < 12; process++) script.invoke(process, 'enqueue', process);
    for (let process = 0; process < indeterminate; process++)
      script.invoke(30 + process, 'dequeue').info(30 + process, 'dequeue');
    script.does(20, 'dequeue', null, 'never enqueued');
    for (let process = 0; process < 12; process++) script.ok(process, 'enqueue');
    const search = searchFor(fifoQueue(null), pairOperations(script.events));

    expect(search.advance(10_000)?.legal).toBe(false);
  },
);

test('an indeterminate write is kept if a failed cas depends on it', () => {
  const script = new Script().does(1, 'write', 0, null).invoke(2, 'write', 1).info(2, 'write');
  script.does(3, 'cas', [0, 5], { swapped: false });

  expect(legal(pairOperations(script.events))).toBe(true);
});

test('a write of the current value is not read-only, so it can be linearized later', () => {
  // The second write of 5 must come after the write of 6. If it counted as read-only, it would be linearized too early.
  const script = new Script().does(1, 'write', 5, null).invoke(2, 'write', 5);
  script.does(3, 'write', 6, null).does(4, 'read', null, 6).does(4, 'read', null, 5).ok(2, 'write');

  expect(legal(pairOperations(script.events))).toBe(true);
});

test('a stopped search reports its progress, and can continue', () => {
  const search = searchFor(casRegister(null), busyHistory({ operations: 200, clients: 5 }));

  expect(search.advance(1)).toBeUndefined();
  expect(search.reached).toBeUndefined();
  while (search.reached === undefined || search.reached.events === 0) expect(search.advance(1)).toBeUndefined();
  expect(search.reached.next?.type).toBe('ok');
  expect(search.bytes).toBeGreaterThan(0);
  expect(search.order(1)).toBeUndefined();
  expect(search.advance(1_000_000)).toEqual({ legal: true });
});

test('a time slice stays small, regardless of the number of pending operations', () => {
  const width = 10_000;
  const script = new Script();
  for (let process = 0; process < width; process++) script.invoke(process, 'write', process);
  for (const value of [3, 5, 3]) script.does(width, 'read', null, value);
  for (let process = 0; process < width; process++) script.ok(process, 'write');
  const search = searchFor(casRegister(null), pairOperations(script.events));
  while (search.reached === undefined) search.advance(1);

  const pieces = Array.from({ length: 20 }, () => {
    const before = search.work;
    search.advance(500);
    return search.work - before;
  });

  // A move inspects each pending operation for its result, for symmetry and for no-ops.
  expect(Math.max(...pieces)).toBeLessThan(width * 3.5);
  expect(search.work).toBeGreaterThan(20 * 500);
});

const counter: DataType<number> = {
  name: 'counter',
  init: 0,
  step: (state, { f, input, output }) =>
    f === 'add' ? state + (input as number) : output === state ? state : new Rejection(() => `the count is ${state}`),
  key: (state) => state,
  readOnly: ({ f }) => f === 'read',
  describe: String,
};

const counterHistory: fc.Arbitrary<Operation[]> = fc
  .array(fc.tuple(fc.boolean(), fc.integer({ min: 1, max: 2 }), fc.nat(6), fc.nat(8), fc.nat(4), fc.boolean()), {
    minLength: 2,
    maxLength: 8,
  })
  .map((drafts) =>
    drafts.map(([isAdd, amount, sum, called, length, unknown], id) => ({
      id,
      process: id,
      f: isAdd ? 'add' : 'read',
      key: 'k',
      input: isAdd ? amount : null,
      type: isAdd && unknown ? 'info' : 'ok',
      output: isAdd ? null : sum,
      called,
      returned: isAdd && unknown ? Infinity : called + length,
      invokedAt: called,
      completedAt: called + length,
    })),
  );

test(`a data type whose operations accumulate is judged correctly (seed ${seed})`, async () => {
  const seen = { true: 0, false: 0 };
  const property = fc.property(counterHistory, (history) => {
    const expected = hasLegalOrder(counter, history);
    seen[`${expected}`]++;
    expect(legal(history, counter as DataType<never>)).toBe(expected);
  });
  await fc.assert(property, { numRuns: runs, seed });
  expect(Math.min(seen.true, seen.false)).toBeGreaterThan(runs / 50);
});

test.each([8, 9, 10])('keeps both paths to the same state: reads of 6 and then %i', (sum) => {
  // The first read of 6 can be 2 + 4 or 3 + 3, which leaves 3 and 3, or 2 and 4, for the second read.
  const script = new Script();
  for (const [process, amount] of [2, 4, 3, 3].entries()) script.invoke(process, 'add', amount).info(process, 'add');
  const history = pairOperations(script.does(9, 'read', null, 6).does(9, 'read', null, sum).events);

  expect(legal(history, counter as DataType<never>)).toBe(true);
});

test('several indeterminate operations may be needed to explain one read', () => {
  const script = new Script().invoke(1, 'add', 1).info(1, 'add').invoke(2, 'add', 1).info(2, 'add');

  expect(legal(pairOperations(script.does(3, 'read', null, 2).events), counter as DataType<never>)).toBe(true);
});

test('an indeterminate write that changes nothing may be needed to hide another write', () => {
  const text = new Script().invoke(1, 'append', 'b').invoke(2, 'put', 'a').info(2, 'put').does(3, 'append', 'a', null);
  text.invoke(4, 'put', 'b').ok(1, 'append').ok(4, 'put').does(5, 'get', null, 'ab');
  const lock = new Script().invoke(2, 'write', 2);
  lock.invoke(3, 'write', null).info(3, 'write').does(4, 'insert', 1, { inserted: true }).ok(2, 'write');
  lock.does(5, 'read', null, 1);

  expect(legal(pairOperations(text.events), appendString(null) as DataType<never>)).toBe(true);
  expect(legal(pairOperations(lock.events), putIfAbsent(null) as DataType<never>)).toBe(true);
});
