import { expect, test } from 'vitest';
import type { Operation, Value } from '../history/operation.ts';
import { effectsOf, type KeyedValue } from './effects.ts';
import { phrase } from './phrase.ts';

const operation = (f: string, input: Value, output: Value, type: Operation['type'] = 'ok'): Operation => ({
  id: 0,
  process: 0,
  f,
  key: f === 'txn' ? null : 'x',
  input,
  type,
  output,
  called: 0,
  returned: 1,
  invokedAt: 0,
  completedAt: 1,
});

const transfer: Value = [
  ['c', 'a', 3],
  ['w', 'a', 70],
  ['r', 'b', null],
];

const operations = [
  operation('read', null, 4),
  operation('read', null, null, 'info'),
  operation('write', 5, 5),
  operation('write', 5, null, 'fail'),
  operation('delete', null, null),
  operation('delete', null, { deleted: false, current: null }),
  operation('cas', [3, 4], { swapped: true }),
  operation('cas', [3, 4], { swapped: false, current: 7 }),
  operation('cas', [3, 4], null, 'info'),
  operation('insert', 4, { inserted: false }),
  operation('add', 4, 4),
  operation('elements', null, [1, 2]),
  operation('acquire', 'me', false),
  operation('txn', transfer, {
    committed: true,
    parts: [...transfer.slice(0, 2), ['r', 'b', { value: 8, version: 2 }]],
  }),
  operation('txn', transfer, { committed: false, current: [['c', 'a', 4]] }),
  operation('draw', null, 2),
];

const list = (name: string, values: readonly KeyedValue[]): readonly string[] =>
  values.map(({ key, value }) => `${name} ${JSON.stringify(key)}=${JSON.stringify(value)}`);

test('each function has its reads, writes and refusal', () => {
  const lines = operations.map((one) => {
    const { elementsRead, attempts, writes, refused, readOnly } = effectsOf(one);
    const flags = [...(refused ? ['refused'] : []), ...(readOnly ? ['read-only'] : [])];
    const tried = writes.length > 0 ? list('writes', writes) : list('attempts', attempts);
    return `${one.f} ${one.type}: ${[...list('reads', elementsRead), ...tried, ...flags].join(', ')}`;
  });
  expect(lines).toMatchInlineSnapshot(`
    [
      "read ok: reads "x"=4, read-only",
      "read info: read-only",
      "write ok: writes "x"=5",
      "write fail: attempts "x"=5",
      "delete ok: writes "x"=null",
      "delete ok: reads "x"=null, attempts "x"=null, refused",
      "cas ok: reads "x"=3, writes "x"=4",
      "cas ok: reads "x"=7, attempts "x"=4, refused",
      "cas info: writes "x"=4",
      "insert ok: attempts "x"=4, refused",
      "add ok: writes "x"=4",
      "elements ok: reads "x"=1, reads "x"=2, read-only",
      "acquire ok: refused",
      "txn ok: reads "b"=8, writes "a"=70",
      "txn ok: attempts "a"=70, refused",
      "draw ok: ",
    ]
  `);
});

test('each operation has a label, a noun, a noun with its key and a past tense', () => {
  const forms = ['label', 'noun', 'keyed', 'past'] as const;
  expect(operations.map((one) => forms.map((form) => phrase(one, form)).join(' | '))).toMatchInlineSnapshot(`
    [
      "read 4 | read of 4 | read of 4 from x | read 4 from key x",
      "read | read | read from x | read null from key x",
      "write 5 | write of 5 | write of 5 to x | wrote 5 to key x",
      "write 5 | write of 5 | write of 5 to x | wrote 5 to key x",
      "delete | delete | delete of x | deleted key x",
      "delete found null | refused delete | refused delete of x that found null | had its delete refused on key x and found the value null",
      "cas 3→4 | cas from 3 to 4 | cas from 3 to 4 on x | swapped 3 for 4 on key x",
      "cas 3→4 found 7 | refused cas from 3 to 4 | refused cas from 3 to 4 on x that found 7 | had its cas from 3 to 4 refused on key x and found the value 7",
      "cas 3→4 | cas from 3 to 4 | cas from 3 to 4 on x | swapped 3 for 4 on key x",
      "insert 4 refused | refused insert of 4 | refused insert of 4 at x | had its insert of 4 refused on key x",
      "add 4 | add of 4 | add of 4 on x | called add(4) on key x",
      "elements [1, 2] | elements | elements on x | called elements on key x with the result [1, 2]",
      "acquire "me" | refused acquire of "me" | refused acquire of "me" on x | had its acquire of "me" refused on key x",
      "txn if a is 3, a := 70, read b = 8 (2) | transaction | transaction (if a is 3, a := 70, read b = 8 (2)) | completed a transaction (if a is 3, a := 70, read b = 8 (2))",
      "txn if a is 3, a := 70, read b: refused, a is 4 | refused transaction | refused transaction (if a is 3, a := 70, read b) | had its transaction (if a is 3, a := 70, read b) refused because a is 4",
      "draw 2 | draw | draw on x | called draw on key x with the result 2",
    ]
  `);
});

test('a result that cannot be interpreted reads nothing and is no refusal', () => {
  for (const one of [operation('cas', [3, 4], null), operation('cas', 3, 'what'), operation('txn', 5, [7, ['x']])]) {
    const { reads, refused } = effectsOf(one);
    expect({ reads, refused }).toEqual({ reads: [], refused: false });
  }
});
