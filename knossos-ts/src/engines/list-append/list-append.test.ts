import { expect, test } from 'vitest';
import { checkSync } from '../../check/check.ts';
import type { HistoryEvent, Value } from '../../history/operation.ts';
import { Script } from '../../testing/script.ts';
import type { Verdict } from '../../verdict.ts';

function judged(events: readonly HistoryEvent[], initial: Value = null): Verdict {
  const [key] = checkSync(events, { model: 'list-append', witness: true, initial }).keys;
  expect(key?.engine).toBe('list-append');
  return key?.verdict as Verdict;
}

function sentenceOf(events: readonly HistoryEvent[], initial: Value = null): string {
  const verdict = judged(events, initial);
  if (verdict.valid !== false) return `It is ${verdict.valid}`;
  expect(verdict.counterexample.verified).toBe(true);
  return verdict.counterexample.sentence;
}

/** Appends elements from 0, and reads the whole list after each. */
function growing(length: number): Script {
  const script = new Script();
  const list: number[] = [];
  for (let element = 0; element < length; element++) {
    list.push(element);
    script.does(1, 'append', element, null).does(2, 'read', null, [...list]);
  }
  return script;
}

test('reads determine the order of appends, and an unobserved append comes last', () => {
  const script = new Script().invoke(1, 'append', 1).invoke(2, 'append', 2).invoke(3, 'append', 3);
  const { events } = script.does(4, 'read', null, [2, 1]).ok(1, 'append').ok(2, 'append').ok(3, 'append');

  expect(judged(events)).toEqual({ valid: true, witness: [1, 0, 3, 2] });
});

test('an indeterminate append is optional, but cannot take effect before its call', () => {
  const unknown = new Script().invoke(1, 'append', 1).info(1, 'append');

  expect(judged(unknown.does(2, 'read', null, null).events)).toEqual({ valid: true, witness: [2] });
  expect(judged(unknown.does(2, 'read', null, [1]).events)).toEqual({ valid: true, witness: [2, 0, 4] });
  expect(sentenceOf(new Script().does(2, 'read', null, [1]).invoke(1, 'append', 1).events)).toBe(
    "Process 2 read [1] on key 17, 1 ms before process 1's append of 1 started.",
  );
});

const violations: readonly (readonly [string, Script, string])[] = [
  [
    'an element that was never appended',
    new Script().does(1, 'append', 1, null).does(2, 'read', null, [1, 9]),
    'Process 2 read [1, 9] from key 17, which contains 9, but no append of 9 took effect.',
  ],
  [
    'a duplicate element',
    new Script().does(1, 'append', 1, null).does(2, 'read', null, [1, 1]),
    'Process 2 read [1, 1] from key 17, which contains 1 twice, although it was appended only once.',
  ],
  [
    'incompatible orders',
    new Script()
      .invoke(1, 'append', 1)
      .invoke(2, 'append', 2)
      .does(3, 'read', null, [1, 2])
      .does(4, 'read', null, [2])
      .ok(1, 'append')
      .ok(2, 'append'),
    'Process 4 read [2] from key 17 and process 3 read [1, 2], but neither is a prefix of the other: element 1 is 2 in the first and 1 in the second.',
  ],
  [
    'a lost append',
    new Script().does(1, 'append', 1, null).does(2, 'read', null, []),
    "Process 2 read [] from key 17, 1 ms after process 1's append of 1 was acknowledged.",
  ],
  [
    'a long stale read',
    growing(100).does(9, 'read', null, [0, 1, 2, 3, 4, 5, 6, 7, 8]),
    "Process 9 read a list of 9 elements ending in 8 from key 17, 363 ms after process 1's append of 9 was acknowledged.",
  ],
];

test.each(violations)('%s', (_, { events }, sentence) => {
  expect(sentenceOf(events)).toBe(sentence);
});

test('a list may have initial elements', () => {
  const { events } = new Script().does(1, 'append', 1, null).does(2, 'read', null, [7, 1]);

  expect(judged(events, [7])).toEqual({ valid: true, witness: [0, 2] });
  expect(sentenceOf(events, [8])).toMatchInlineSnapshot(
    `"Process 2 read [7, 1] from key 17, which does not start with the list's initial elements."`,
  );
});

test('duplicate appends go to the general search, but transactions do not', () => {
  const twice = new Script().does(1, 'append', 1, null).does(1, 'append', 1, null).does(2, 'read', null, [1, 1]);
  const transaction = new Script().does(1, 'append', 1, null).does(2, 'txn', [['r', '17', null]], [['r', '17', [1]]]);
  const engines = [twice, transaction].map(({ events }) => checkSync(events, { model: 'list-append' }).keys);

  expect(engines.flat().map(({ engine, verdict }) => [engine, verdict.valid])).toEqual([
    ['search', true],
    ['list-append', true],
  ]);
});

test('indeterminate appends with too many possible orders are omitted from the counterexample', () => {
  const script = new Script();
  for (let element = 0; element < 8; element++) script.invoke(10 + element, 'append', element);
  script.does(1, 'read', null, [7, 6, 5, 4, 3, 2, 1, 0]).does(1, 'read', null, [7, 6, 5, 4, 3, 2, 1]);

  const verdict = judged(script.events);

  expect(verdict).toMatchObject({
    valid: false,
    counterexample: { operations: [{ f: 'read' }, { f: 'read' }], verified: true },
  });
});

test('the later of two incompatible reads is blamed, even if the appends behind the first are omitted', () => {
  const script = new Script();
  const elements = [1, 2, 3, 4, 5, 6];
  for (const element of elements) script.invoke(element, 'append', element);
  script.does(7, 'read', null, elements).does(8, 'read', null, [2]);

  expect(judged(script.events)).toMatchObject({ valid: false, counterexample: { impossible: 8, verified: true } });
});
