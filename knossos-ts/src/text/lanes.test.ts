import { expect, test } from 'vitest';
import { pairWithTies, pairOperations } from '../intake/pair-operations.ts';
import { Script } from '../testing/script.ts';
import { drawLanes, operationLabel } from './lanes.ts';

test('the timeline shows overlaps, extends indeterminate operations to the end, and marks the impossible operation', () => {
  const { events } = new Script()
    .invoke(1, 'write', 1)
    .invoke(2, 'cas', [1, 2])
    .ok(1, 'write')
    .info(2, 'cas')
    .does(1, 'read', null, 7);
  expect(drawLanes(pairOperations(events), 4)).toEqual([
    'process 1  ├ write 1 ┤ ├ read → 7 ┤  ✗',
    'process 2    ├ cas 1→2 ? ╌╌╌╌╌╌╌╌╌╌╌',
  ]);
});

test('a drawing that is wider than the screen uses numbers and a legend', () => {
  const { events } = new Script().does(1, 'enqueue', 'a text of some length', null).does(2, 'dequeue', null, 'another');
  expect(drawLanes(pairOperations(events), undefined, 40)).toMatchInlineSnapshot(`
    [
      "process 1  ├ 1 ┤",
      "process 2        ├ 2 ┤",
      "",
      "1  process 1: enqueue "a text of some length"",
      "2  process 2: dequeue → "another"",
    ]
  `);
});

test('operations of one process that touch in time are drawn in separate rows', () => {
  const { events } = new Script().does(1, 'write', 1, null).does(1, 'read', null, null).does(2, 'read', null, null);
  const tied = events.map((event) => (event.index === 2 ? { ...event, time: 2e6 } : event));
  const { operations } = pairWithTies(tied, 'concurrent');
  expect(drawLanes(operations, 4)).toEqual([
    'process 1  ├ write 1 ──┤',
    'process 1              ├ read → null ┤',
    'process 2                              ├ read → null ┤  ✗',
  ]);
});

test('without operations there are no lanes', () => {
  expect(drawLanes([], undefined)).toEqual([]);
});

test.each([
  [new Script().does(1, 'read', null, null), 'read → null'],
  [new Script().does(1, 'get', null, null), 'get → null'],
  [new Script().does(1, 'acquire', null, null), 'acquire'],
  [new Script().does(1, 'acquire', null, false), 'acquire → false'],
  [new Script().does(1, 'add', 3, 8), 'add 3 → 8'],
  [new Script().does(1, 'cas', [1, 2], { swapped: true }), 'cas 1→2'],
  [new Script().does(1, 'cas', [1, 2], { swapped: false }), 'cas 1→2 refused'],
  [new Script().does(1, 'insert', 4, { inserted: false, current: 5 }), 'insert 4 refused: 5'],
  [new Script().does(1, 'txn', [['r', 1, null]], [['r', 1, 9]]), 'txn [["r", 1, 9]]'],
  [new Script().invoke(1, 'write', 4).fail(1, 'write'), 'write 4 failed'],
  [new Script().does(1, 'write', 'x'.repeat(40), null), `write "${'x'.repeat(20)}…`],
])('a label shows input and output (%#)', (script, label) => {
  expect(pairOperations(script.events).map((one) => operationLabel(one))).toEqual([label]);
});
