/** Drains that are recorded value by value, as in Jepsen's tests of queues. */
import { describe, expect, test } from 'vitest';
import { checkSync } from '../check/check.ts';
import { readHistory } from './read-history.ts';
import { formatHistory } from './catalogue.ts';

type Line = readonly [process: number, type: string, f: string, value: string, error?: string];

const enqueued = (...values: readonly string[]): Line[] =>
  values.flatMap((value): Line[] => [
    [0, 'invoke', 'enqueue', value],
    [0, 'ok', 'enqueue', value],
  ]);

/** Repeats the invocation of the drain for each value, as Jepsen's RabbitMQ test does. */
const rabbit = (process: number, ...values: readonly string[]): Line[] => [
  [process, 'invoke', 'drain', 'nil'],
  ...values.flatMap((value, position): Line[] => [
    ...(position === 0 ? [] : [[process, 'invoke', 'drain', 'nil'] as const]),
    [process, 'ok', 'dequeue', value],
  ]),
  [process, 'ok', 'drain', ':exhausted'],
];

/** Invokes each dequeue, as Jepsen's Disque test does. */
const disque = (process: number, ...values: readonly string[]): Line[] => [
  [process, 'invoke', 'drain', 'nil'],
  ...values.flatMap((value): Line[] => [
    [process, 'invoke', 'dequeue', 'nil'],
    [process, 'ok', 'dequeue', value],
  ]),
  [process, 'invoke', 'dequeue', 'nil'],
  [process, 'fail', 'dequeue', 'nil', ':exhausted'],
  [process, 'ok', 'drain', ':exhausted'],
];

const edn = (lines: readonly Line[]): string =>
  lines
    .map(([process, type, f, value, error = 'nil'], index) => {
      const what = `:process ${process}, :type :${type}, :f :${f}, :value ${value}, :error ${error}`;
      return `{:index ${index}, :time ${index * 1000}, ${what}}\n`;
    })
    .join('');

const verdictOf = (text: string): unknown => checkSync(readHistory(text), { model: 'unordered-queue' }).verdict.valid;

describe.each([
  ['repeated drain invocations', rabbit],
  ['dequeues', disque],
])('a drain recorded with %s', (_, drain) => {
  test.each([
    [true, 'took every value', [...enqueued('1', '2'), ...drain(5, '2', '1')]],
    [true, 'left nothing for the next drain', [...enqueued('1', '2'), ...drain(5, '1', '2'), ...drain(6)]],
    [false, 'missed one', [...enqueued('1', '2'), ...drain(5, '2')]],
    [false, 'took one twice', [...enqueued('1', '2'), ...drain(5, '2', '2', '1')]],
  ])('is %s if it %s, also after conversion', (valid, _what, lines) => {
    const text = edn(lines);
    const converted = (['jsonl', 'edn', 'json'] as const).map((to) => [...formatHistory(readHistory(text), to), '']);
    expect([text, ...converted.map((one) => one.join('\n'))].map(verdictOf)).toEqual([valid, valid, valid, valid]);
  });
});

test('drains without any values leave the verdict undecided', () => {
  expect(verdictOf(edn([...enqueued('1', '2'), ...rabbit(5), ...rabbit(6)]))).toBe('unknown');
});

test('a drain that failed after taking values leaves the verdict undecided', () => {
  const lines = [...enqueued('1', '2'), ...rabbit(5, '1').slice(0, -1), [5, 'fail', 'drain', 'nil'] as const];
  expect(verdictOf(edn(lines))).toBe('unknown');
});

test('a drain that is invoked twice is rejected', () => {
  const lines = [...enqueued('1'), [5, 'invoke', 'drain', 'nil'], [5, 'invoke', 'drain', 'nil']] as const;
  expect(() => verdictOf(edn(lines))).toThrow('Line 4: process 5 invokes drain while its drain is in progress');
});

test('a dequeue that failed on an exhausted queue has observed that it was empty', () => {
  const refused = [1, 'fail', 'dequeue', 'nil', ':exhausted'] as const;
  expect(verdictOf(edn([...enqueued('1'), [1, 'invoke', 'dequeue', 'nil'], refused]))).toBe(false);
});
