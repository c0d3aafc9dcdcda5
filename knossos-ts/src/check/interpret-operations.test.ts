/** Histories from other recorders, which may use unknown functions and unfamiliar result formats. */
import { expect, test } from 'vitest';
import type { Value } from '../history/operation.ts';
import type { DataTypeName } from '../data-types/catalogue.ts';
import { Script } from '../testing/script.ts';
import { checkSync } from './check.ts';

type Call = readonly [f: string, input: Value, output: Value, type?: 'info' | 'fail'];

/** Runs the calls one after the other. */
function verdictOf(dataType: DataTypeName, calls: readonly Call[]): { valid: boolean | 'unknown'; message: string } {
  const script = new Script();
  for (const [process, [f, input, output, type]] of calls.entries()) {
    if (type === undefined) script.does(process, f, input, output);
    else script.invoke(process, f, input)[type](process, f);
  }
  const { verdict } = checkSync(script.events, { model: dataType });
  if (verdict.valid === true) return { valid: true, message: '' };
  return verdict.valid === false
    ? { valid: false, message: verdict.counterexample.sentence }
    : { valid: 'unknown', message: verdict.detail };
}

test.each<[DataTypeName, string, readonly Call[]]>([
  [
    'set',
    'A set supports only add, remove, contains and read, but operation 2 is clear',
    [
      ['add', 3, null],
      ['clear', null, null],
      ['read', null, []],
    ],
  ],
  [
    'mutex',
    'A mutex supports only acquire and release, but operation 2 is expire',
    [
      ['acquire', null, null],
      ['expire', null, null],
      ['acquire', null, null],
    ],
  ],
  [
    'fifo-queue',
    'operation 2 is purge',
    [
      ['enqueue', 3, null],
      ['purge', null, null],
      ['dequeue', null, null],
    ],
  ],
  [
    'unordered-queue',
    'operation 2 is purge',
    [
      ['enqueue', 3, null],
      ['purge', null, null],
      ['dequeue', null, null],
    ],
  ],
  [
    'counter',
    'A counter supports only add and read, but operation 2 is reset',
    [
      ['add', 3, null],
      ['reset', null, null],
      ['read', null, 0],
    ],
  ],
  [
    'cas-register',
    'A cas-register supports only read, write, delete and cas, but operation 2 is swap',
    [
      ['write', 3, null],
      ['swap', 4, 3],
      ['read', null, 4],
    ],
  ],
  [
    'register',
    'operation 2 is cas',
    [
      ['write', 3, null],
      ['cas', [3, 4], { swapped: true }],
      ['read', null, 4],
    ],
  ],
  [
    'put-if-absent',
    'operation 2 is swap',
    [
      ['write', 3, null],
      ['swap', 4, 3],
      ['read', null, 4],
    ],
  ],
  [
    'key-value',
    'operation 2 is swap',
    [
      ['write', 3, null],
      ['swap', 4, 3],
      ['read', null, 4],
    ],
  ],
  [
    'append-string',
    'An append-string supports only get, put and append, but operation 2 is trim',
    [
      ['put', 'a ', null],
      ['trim', null, null],
      ['get', null, 'a'],
    ],
  ],
  [
    'list-append',
    'A list supports only append, read and txn, but operation 2 is clear',
    [
      ['append', 3, null],
      ['clear', null, null],
      ['read', null, []],
    ],
  ],
])('%s: an unknown function makes the verdict unknown (%s)', (dataType, message, calls) => {
  expect(verdictOf(dataType, calls)).toEqual({ valid: 'unknown', message: expect.stringContaining(message) });
  // An indeterminate call may have taken effect, which could explain the later results.
  const indeterminate = calls.map((call, index) => (index === 1 ? ([call[0], call[1], null, 'info'] as const) : call));
  expect(verdictOf(dataType, indeterminate).valid).toBe('unknown');
  // It may also have had no effect.
  expect(verdictOf(dataType, indeterminate.slice(0, 2)).valid).toBe(true);
  // A failed operation had no effect.
  expect(
    verdictOf(
      dataType,
      calls.map((call, index) => (index === 1 ? ([call[0], call[1], null, 'fail'] as const) : call)),
    ).valid,
  ).toBe(false);
});

test.each<[DataTypeName, readonly Call[]]>([
  [
    'set',
    [
      ['add', 1, null],
      ['read', null, [1, 9]],
      ['clear', null, null],
    ],
  ],
  [
    'mutex',
    [
      ['acquire', null, null],
      ['acquire', null, null],
      ['expire', null, null],
    ],
  ],
  [
    'fifo-queue',
    [
      ['dequeue', null, 4],
      ['purge', null, null],
    ],
  ],
  [
    'cas-register',
    [
      ['write', 3, null],
      ['read', null, 4],
      ['swap', 4, 3],
    ],
  ],
  [
    'list-append',
    [
      ['append', 3, null],
      ['read', null, []],
      ['clear', null, null],
    ],
  ],
])('%s: a violation before an unknown function remains a violation', (dataType, calls) => {
  expect(verdictOf(dataType, calls).valid).toBe(false);
});

test.each<[boolean | 'unknown', DataTypeName, readonly Call[]]>([
  // A cas that was refused, and one that swapped.
  ...[false, 'fail', ':fail', ':false', { success: false }, { swapped: false, current: 1 }].flatMap(
    (message): [boolean, DataTypeName, readonly Call[]][] => [
      [
        true,
        'cas-register',
        [
          ['write', 1, null],
          ['cas', [0, 2], message],
          ['read', null, 1],
        ],
      ],
      [
        false,
        'cas-register',
        [
          ['write', 1, null],
          ['cas', [0, 2], message],
          ['read', null, 2],
        ],
      ],
      [
        true,
        'key-value',
        [
          ['write', 1, null],
          ['cas', [0, 2], message],
          ['read', null, 1],
        ],
      ],
    ],
  ),
  ...[true, 'ok', ':ok', [1, 2], { succeeded: true }].flatMap((message): [boolean, DataTypeName, readonly Call[]][] => [
    [
      true,
      'cas-register',
      [
        ['write', 1, null],
        ['cas', [1, 2], message],
        ['read', null, 2],
      ],
    ],
    [
      false,
      'cas-register',
      [
        ['write', 1, null],
        ['cas', [1, 2], message],
        ['read', null, 1],
      ],
    ],
  ]),
  // The value may be the one before the operation or the one after it.
  ...[7, 2, 1, 'maybe', null].map((message): ['unknown', DataTypeName, readonly Call[]] => [
    'unknown',
    'cas-register',
    [
      ['write', 1, null],
      ['cas', [1, 2], message],
      ['read', null, 1],
    ],
  ]),
  ...[null, 7, true, ':ok'].map((message): [boolean, DataTypeName, readonly Call[]] => [
    true,
    'put-if-absent',
    [
      ['insert', 7, message],
      ['read', null, 7],
    ],
  ]),
  [
    false,
    'put-if-absent',
    [
      ['insert', 7, 7],
      ['read', null, null],
    ],
  ],
  [
    true,
    'put-if-absent',
    [
      ['insert', 7, null],
      ['insert', 8, false],
      ['read', null, 7],
    ],
  ],
  [
    'unknown',
    'put-if-absent',
    [
      ['insert', 7, null],
      ['insert', 8, 7],
      ['read', null, 7],
    ],
  ],
  // A write that returns the previous value, and one that was refused.
  [
    true,
    'register',
    [
      ['write', 1, null],
      ['write', 2, 1],
      ['read', null, 2],
    ],
  ],
  [
    true,
    'register',
    [
      ['write', 1, null],
      ['write', 2, false],
      ['read', null, 1],
    ],
  ],
  [
    'unknown',
    'register',
    [
      ['write', false, null],
      ['write', 2, false],
      ['read', null, false],
    ],
  ],
  [
    true,
    'register',
    [
      ['write', 1, null],
      ['delete', null, false],
      ['read', null, 1],
    ],
  ],
  [
    false,
    'register',
    [
      ['write', 1, null],
      ['delete', null, { deleted: false, current: null }],
    ],
  ],
  [
    true,
    'register',
    [
      ['write', 1, null],
      ['delete', null, true],
      ['write', 3, { written: false, current: null }],
    ],
  ],
  [
    false,
    'register',
    [
      ['write', 1, null],
      ['write', 3, { written: false, current: null }],
    ],
  ],
  // Sets.
  [
    true,
    'set',
    [
      ['add', 3, 3],
      ['add', 3, false],
      ['add', 4, [3, 4]],
      ['read', null, [4, 3]],
    ],
  ],
  [
    false,
    'set',
    [
      ['add', 3, false],
      ['read', null, []],
    ],
  ],
  [
    true,
    'set',
    [
      ['add', 3, null],
      ['remove', 4, false],
      ['remove', 3, true],
      ['read', null, null],
    ],
  ],
  [
    'unknown',
    'set',
    [
      ['add', 3, 17],
      ['read', null, []],
    ],
  ],
  [
    'unknown',
    'set',
    [
      ['add', 3, null],
      ['read', null, 'nothing'],
    ],
  ],
  // Queues.
  ...(['fifo-queue', 'unordered-queue'] as const).flatMap(
    (model): [boolean | 'unknown', DataTypeName, readonly Call[]][] => [
      ...[null, ':empty', 'empty', ':exhausted', ':none', false, []].flatMap(
        (message): [boolean, DataTypeName, readonly Call[]][] => [
          [
            true,
            model,
            [
              ['enqueue', 1, null],
              ['dequeue', null, 1],
              ['dequeue', null, message],
            ],
          ],
          [
            false,
            model,
            [
              ['enqueue', 1, null],
              ['dequeue', null, message],
            ],
          ],
        ],
      ),
      [
        'unknown',
        model,
        [
          ['enqueue', 'empty', null],
          ['dequeue', null, 'empty'],
          ['dequeue', null, null],
        ],
      ],
      [
        true,
        model,
        [
          ['enqueue', 1, false],
          ['dequeue', null, null],
        ],
      ],
      [
        true,
        model,
        [
          ['enqueue', 1, 17],
          ['dequeue', null, 1],
        ],
      ],
    ],
  ),
  // Counters.
  [
    true,
    'counter',
    [
      ['add', 2, true],
      ['add', 1, 3],
      ['read', null, 3],
    ],
  ],
  [
    false,
    'counter',
    [
      ['add', 2, null],
      ['read', null, null],
    ],
  ],
  [
    'unknown',
    'counter',
    [
      ['add', 2, false],
      ['read', null, 0],
    ],
  ],
  // Locks.
  [
    true,
    'mutex',
    [
      ['acquire', 'me', 'me'],
      ['acquire', null, ':fail'],
      ['release', null, ':ok'],
      ['acquire', null, 'ok'],
    ],
  ],
  [
    true,
    'mutex',
    [
      ['release', null, false],
      ['acquire', null, true],
      ['release', null, false],
      ['acquire', null, false],
    ],
  ],
  ...[true, false].map((isReleased): [boolean, DataTypeName, readonly Call[]] => [
    isReleased,
    'mutex',
    [
      ['acquire', 'a', { client: 'c1', fence: 7, uid: 'a' }],
      isReleased ? ['release', 'b', { client: 'c1', fence: 0, uid: 'b' }] : ['release', 'b', null, 'fail'],
      ['acquire', 'c', { client: 'c2', fence: 9, uid: 'c' }],
    ],
  ]),
  [
    'unknown',
    'mutex',
    [
      ['acquire', 'a', { owner: 'b' }],
      ['acquire', 'b', { owner: 'b' }],
    ],
  ],
  [
    'unknown',
    'mutex',
    [
      ['acquire', null, 17],
      ['acquire', null, 18],
    ],
  ],
  // Texts and lists.
  [
    true,
    'append-string',
    [
      ['append', 'a', 'a'],
      ['append', 'b', false],
      ['get', null, 'a'],
    ],
  ],
  [
    true,
    'list-append',
    [
      ['append', 1, [1]],
      ['append', 2, false],
      ['read', null, [1]],
    ],
  ],
  [
    false,
    'list-append',
    [
      ['append', 1, [1]],
      ['append', 2, null],
      ['read', null, [1]],
    ],
  ],
  [
    'unknown',
    'list-append',
    [
      ['append', 1, null],
      ['read', null, 'nothing'],
    ],
  ],
  [
    'unknown',
    'list-append',
    [
      ['txn', [['append', 1, 1]], null],
      ['txn', [['r', 1, null]], [['r', 1, '1']]],
    ],
  ],
])('%s: %s with %j', (valid, dataType, calls) => {
  expect(verdictOf(dataType, calls).valid).toBe(valid);
});

test('a read that shows an element of a set twice is always a violation', () => {
  expect(
    verdictOf('set', [
      ['add', 5, null],
      ['add', 6, null],
      ['read', null, [5, 6, 5]],
    ]),
  ).toMatchInlineSnapshot(`
    {
      "message": "Process 2 read [5, 6, 5] on key 17, which contains 5 more than once; a set holds each element once.",
      "valid": false,
    }
  `);
});

test.each<[DataTypeName, Value, Value]>([
  ['register', 5, 4],
  ['key-value', 5, 4],
  ['set', 5, []],
  ['list-append', 5, []],
])('%s: an unknown operation without a key may have changed every key', (dataType, input, seen) => {
  const f = dataType === 'set' ? 'add' : dataType === 'list-append' ? 'append' : 'write';
  const { events } = new Script().does(0, f, input, null).does(0, 'transfer', null, null).does(0, 'read', null, seen);
  const keyless = events.map((event) => (event.f === 'transfer' ? { ...event, key: null } : event));

  expect(checkSync(keyless, { model: dataType }).keys.map(({ key, verdict }) => [key, verdict.valid])).toEqual([
    ['17', 'unknown'],
    [null, 'unknown'],
  ]);
  expect(
    checkSync(
      events.filter((event) => event.f !== 'transfer'),
      { model: dataType },
    ).verdict.valid,
  ).toBe(false);
});

test('an inferred initial value causes no violation if the data type cannot read the rest', () => {
  const accounts = { '0': 10, '1': 10 };
  const transfer: Call = ['transfer', { from: 0, to: 1, amount: 3 }, null];
  expect(verdictOf('cas-register', [['read', null, accounts], transfer])).toEqual({
    valid: 'unknown',
    message: expect.stringContaining('operation 2 is transfer'),
  });
  expect(verdictOf('cas-register', [['read', null, accounts]]).valid).toBe(false);
  expect(verdictOf('cas-register', [['write', 1, null], ['read', null, accounts], transfer]).valid).toBe(false);
});
