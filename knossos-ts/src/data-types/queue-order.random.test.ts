import { expect, test } from 'vitest';
import { tryGuessedOrder } from '../search/guessed-order.ts';
import { hasLegalOrder } from '../explain/brute-force.ts';
import { checkSync } from '../check/check.ts';
import { findDirectViolation } from '../explain/direct/find-violation.ts';
import type { HistoryEvent, Operation } from '../history/operation.ts';
import { pairOperations } from '../intake/pair-operations.ts';
import { valueKey } from '../history/value.ts';
import { busyQueue } from '../testing/busy-queue.ts';
import { randomHistory } from '../testing/random-history.ts';
import { Script } from '../testing/script.ts';
import { seeded } from '../testing/seeded.ts';
import { dataTypes } from './catalogue.ts';
import { contentsOf, foundEmpty } from './fifo-queue.ts';
import { inSteps, Rejection, type DataType } from './data-type.ts';
import { unorderedLookahead } from './unordered-queue.ts';
import { sampleSize } from '../testing/sample-size.ts';

const runs = sampleSize(500, 3_000, 10_000);
const seed = Number(process.env['KNOSSOS_SEED'] ?? Date.now() % 2 ** 31);

test.each(['fifo-queue', 'unordered-queue'] as const)(
  `%s: with unique values, either an order is guessed or a violation is found (seed ${seed})`,
  (name) => {
    const counts = { guessed: 0, violated: 0, indeterminate: 0, empty: 0 };
    for (let run = 0; run < runs; run++) {
      const { initial, operations } = randomHistory(name, seeded(seed + run));
      const dataType: DataType<unknown> = dataTypes[name](initial);
      const values = operations.filter(({ f }) => f === 'enqueue').map(({ input }) => valueKey(input));
      const all = [...values, ...contentsOf(initial).map(valueKey)];
      if (new Set(all).size < all.length) continue;
      const happened = operations.filter(({ type }) => type !== 'fail');
      const order = guessed(dataType, dataType.relevant?.(happened) ?? happened);
      const violation = findDirectViolation(dataType, operations);
      counts[order === undefined ? 'violated' : 'guessed']++;
      counts.indeterminate += Number(operations.some(({ f, type }) => f === 'dequeue' && type === 'info'));
      counts.empty += Number(operations.some(foundEmpty));
      if ((order === undefined) === (violation === undefined)) throw new Error(`Seed ${seed + run}: both or neither`);
      if (hasLegalOrder(dataType, operations) !== (order !== undefined)) throw new Error(`Seed ${seed + run}: wrong`);
      if (violation !== undefined && hasLegalOrder(dataType, violation.operations))
        throw new Error(`Seed ${seed + run}: the counterexample has a legal order`);
    }
    expect(Math.min(...Object.values(counts))).toBeGreaterThan(runs / 200);
  },
);

test.each([
  ['fifo-queue', 30, 0.05, 0.6],
  ['fifo-queue', 30, 0.3, 0.45],
  ['fifo-queue', 100, 0.5, 0.6],
  ['unordered-queue', 100, 0.3, 0.45],
] as const)(
  '%s: long valid and invalid histories are decided with %i clients and indeterminate fraction %f',
  (name, clients, info, enqueues) => {
    const events = busyQueue(seeded(1), { operations: 3_000, clients, info, enqueues });

    expect(checkSync(events, { model: name }).verdict).toEqual({ valid: true });
    expect(checkSync(stuck(events), { model: name }).verdict.valid).toBe(false);
  },
);

test('an unordered queue of 3,000 values is checked without enumerating what indeterminate dequeues took', () => {
  const script = new Script();
  for (let value = 0; value < 3_000; value++) script.does(0, 'enqueue', value, null);
  script.invoke(1, 'dequeue').invoke(2, 'dequeue');
  for (let value = 2; value < 3_000; value++) script.does(0, 'dequeue', null, value);
  const { events } = script.does(0, 'dequeue', null, null);

  const { verdict } = checkSync(events, { model: 'unordered-queue', budget: { milliseconds: 10_000 } });

  expect(verdict).toEqual({ valid: true });
});

test('indeterminate dequeues on many repeated values exceed the limit, and the verdict reports it', () => {
  const script = new Script();
  for (let value = 0; value < 300; value++) script.does(0, 'enqueue', value >> 1, null);
  for (let process = 1; process < 4; process++) script.invoke(process, 'dequeue');
  script.does(0, 'dequeue', null, null);
  for (let value = 0; value < 150; value++) script.does(0, 'dequeue', null, value);

  expect(checkSync(script.events, { model: 'unordered-queue' }).keys[0]?.verdict).toMatchInlineSnapshot(`
    {
      "detail": "indeterminate dequeues or drains may have taken any of 299 values, which leaves too many possible contents to check; --model total-queue checks only for lost and invented values, and has no such limit",
      "reason": "memory",
      "valid": "unknown",
    }
  `);
});

test('the explanation for a queue that was never empty lists each value once', () => {
  const script = new Script().does(0, 'enqueue', 1, null).does(0, 'enqueue', 2, null).invoke(5, 'dequeue');
  const { verdict } = checkSync(script.does(1, 'dequeue', null, null).events, { model: 'fifo-queue' });

  expect(verdict).toMatchObject({
    valid: false,
    counterexample: {
      sentence:
        'Process 1 found the queue empty on key 17, although the queue was never empty during that call: it contained 1 and 2; no dequeue returned any of them, and at most 1 indeterminate dequeue can have removed a value in time.',
    },
  });
});

test('contents whose strings look the same when joined have different keys', () => {
  const script = new Script().does(0, 'enqueue', 'a', null);
  for (const value of ['a', 'b,"c', 'a,"b', 'c']) script.does(0, 'dequeue', null, value);
  const lookahead = unorderedLookahead(pairOperations(script.events), ['a', 'b,"c', 'a,"b', 'c']);

  const kept = lookahead.simplest?.([
    ['a', 'b,"c'],
    ['a,"b', 'c'],
  ]);

  expect(kept?.length).toBe(2);
});

test.each(['fifo-queue', 'unordered-queue'] as const)(
  `%s: the replay accepts only orders that step accepts (seed ${seed})`,
  (name) => {
    let accepted = 0;
    for (let run = 0; run < runs; run++) {
      const random = seeded(seed + run);
      const { initial, operations } = randomHistory(name, random);
      const order = operations.filter(({ type }) => type !== 'fail' && random() < 0.8);
      const dataType: DataType<unknown> = dataTypes[name](initial);
      if (dataType.accepts?.(order) !== true) continue;
      accepted++;
      const last = order.reduce(
        (state, one) => (state instanceof Rejection ? state : dataType.step(state, one)),
        dataType.init,
      );
      if (last instanceof Rejection) throw new Error(`Seed ${seed + run}: ${last.reason}`);
    }
    expect(accepted).toBeGreaterThan(runs / 20);
  },
);

test('the replay keeps the order within a drain that overlaps another operation', () => {
  const script = new Script().invoke(0, 'enqueue', 1).invoke(1, 'enqueue', 2).does(2, 'drain', null, [1, 2]);
  const { dataType, operations } = inSteps(dataTypes['unordered-queue'](null), pairOperations(script.events));
  const pick = (...positions: number[]): Operation[] => positions.map((at) => operations[at] as Operation);

  expect([dataType.accepts?.(pick(0, 1, 2, 3, 4)), dataType.accepts?.(pick(0, 1, 3, 2, 4))]).toEqual([true, false]);
});

function guessed(dataType: DataType<unknown>, operations: readonly Operation[]): readonly Operation[] | undefined {
  const pieces = tryGuessedOrder(dataType, operations, dataType.outlook?.(operations));
  for (let piece = pieces.next(); ; piece = pieces.next()) if (piece.done === true) return piece.value;
}

/**
 * Appends a dequeue that wrongly finds the queue empty: the queue still holds more values than the indeterminate
 * dequeues can have taken.
 */
function stuck(events: readonly HistoryEvent[]): HistoryEvent[] {
  const many = events.filter(({ type, f }) => type === 'info' && f === 'dequeue').length + 1;
  const script = Array.from({ length: many }, (_, step) => ({ f: 'enqueue', input: 1_000_000 + step, output: null }));
  const more = [...script, { f: 'dequeue', input: null, output: null }].flatMap(({ f, input, output }) => [
    { type: 'invoke' as const, f, value: input },
    { type: 'ok' as const, f, value: output },
  ]);
  const last = events.at(-1) as HistoryEvent;
  return [
    ...events,
    ...more.map((event, step) => {
      const index = last.index + 1 + step;
      return { ...event, index, time: last.time + (step + 1) * 1e6, process: 1_000_000, key: null };
    }),
  ];
}
