import type { Counterexample } from 'knossos-ts';
import { expect, test } from 'vitest';
import { staleReadCounterexample } from '../../testing/counterexamples.ts';
import { writtenHistory } from '../../testing/written-history.ts';
import { formatValue } from '../../wording.ts';
import { counterexampleDetails, orderCards, splitSentence } from './counterexample.ts';

test('each step shows the process, its operation and the new state, and the last one explains the rejection', () => {
  expect(
    orderCards(staleReadCounterexample()).map(({ who, what, state, description }) => [who, what, state, description]),
  ).toEqual([
    ['process 1', 'write 41', 'state 41', 'Process 1: write 41. Key 17 is now 41.'],
    ['process 3', 'write 42', 'state 42', 'Process 3: write 42. Key 17 is now 42.'],
    ['✗ process 7', 'read 41', 'state 42', 'Rejected: the value is 42 here, and the read saw 41.'],
  ]);
});

const longOrder = (reads: number, output: (index: number) => number): Counterexample => {
  const { operations } = writtenHistory(
    Array.from({ length: reads }, (_, index) => ({
      process: index,
      f: 'read',
      key: '17',
      output: output(index),
      from: index,
      to: index + 0.5,
    })),
  );
  const order = operations.map(({ id, output: value }) => ({ operation: id, state: formatValue(value) }));
  return { ...staleReadCounterexample(), operations, order, rejected: { operation: -1, why: 'no' } };
};

test('consecutive identical reads are one step', () => {
  const cards = orderCards(longOrder(5, (index) => (index < 4 ? 1 : 2)));
  expect(cards.map(({ who, what }) => `${who}: ${what}`)).toEqual([
    '4 operations: read 1 ×4',
    'process 4: read 2',
    '✗: next operation',
  ]);
});

test('a long order shows its last steps and counts the omitted ones', () => {
  const cards = orderCards(longOrder(100, (index) => index));
  expect(cards).toHaveLength(41);
  expect(cards[0]).toMatchObject({ who: 'process 60', skipped: 60 });
});

const counterexample = staleReadCounterexample();

/** Returns the tokens as `value@process`. */
const tokens = (sentence: string, of: Counterexample = counterexample): readonly string[] =>
  splitSentence(sentence, of).flatMap((part) =>
    typeof part === 'string' ? [] : [`${part.text}@${part.operation.process}`],
  );

test('each value links to an operation of the process that was mentioned last', () => {
  expect(tokens(counterexample.sentence)).toEqual(['41@7', '42@3']);
  expect(tokens('Process 1 wrote 41, process 3 wrote 42, and process 7 read 41.')).toEqual(['41@1', '42@3', '41@7']);
});

test('numbers that are not values stay plain text', () => {
  expect(tokens('Key 41, node 41, process 41 and 41 ms, 41 operations, 41.5 and n41 are no values.')).toEqual([]);
});

test('joining the parts restores the sentence', () => {
  for (const sentence of [counterexample.sentence, '', '41', '41 42', 'no value at all']) {
    const parts = splitSentence(sentence, counterexample);
    expect(parts.map((part) => (typeof part === 'string' ? part : part.text)).join('')).toBe(sentence);
  }
});

test('the null of an empty read and the current value of a failed cas count as values', () => {
  const { operations } = writtenHistory([
    { process: 4, f: 'read', key: '1', output: null, from: 1, to: 2 },
    { process: 5, f: 'cas', key: '1', input: [3, 4], output: { swapped: false, current: 7 }, from: 3, to: 4 },
  ]);
  const of = { ...counterexample, operations, impossible: operations[0]!.id };
  expect(tokens('Process 4 read null from key 1, after process 5 tried a cas from 3 and found 7.', of)).toEqual([
    'null@4',
    '3@5',
    '7@5',
  ]);
});

test('a value that looks like a regular expression is matched literally', () => {
  const { operations } = writtenHistory([{ process: 4, f: 'write', key: '1', input: '(.*)[$^', from: 1, to: 2 }]);
  expect(tokens('Process 4 wrote "(.*)[$^" there.', { ...counterexample, operations })).toEqual(['"(.*)[$^"@4']);
});

test('a count of writes is shown instead of a legal order', () => {
  const stale = staleReadCounterexample();
  const [, before = 0, after = 0] = stale.operations.map(({ id }) => id);
  const counted = {
    ...stale,
    sentence: '',
    order: [],
    shortage: { value: 41, changes: [{ before, after }], writers: [] },
  };

  const markup = String(counterexampleDetails(counted, []));

  expect(orderCards(counted)).toEqual([]);
  expect(markup.replace(/(<[^>]*>|\s)+/g, ' ').trim()).toMatchInlineSnapshot(
    `"1 change to 41 Each interval needs its own write. # is the index of the invocation. #10 write 42 (process 3), then #37 read 41 (process 7) 0 possible writes An independent check confirmed the count."`,
  );
});
