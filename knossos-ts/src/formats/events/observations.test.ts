/** Errors and results of other clients have the same meaning in every format. */
import { expect, test } from 'vitest';
import { checkSync } from '../../check/check.ts';
import type { DataTypeName } from '../../data-types/catalogue.ts';
import { formatHistory } from '../catalogue.ts';
import { readHistory } from '../read-history.ts';

type Json = null | boolean | number | string | readonly Json[] | { readonly [name: string]: Json };
/** An input, followed by its completion. */
type Call = readonly [f: string, input: Json, type: 'ok' | 'fail' | 'info', value: Json, error?: Json];

/** Runs the operations one after the other, each in its own process. */
const mapsOf = (calls: readonly Call[]): { readonly [name: string]: Json }[] =>
  calls.flatMap(([f, input, type, value, error], process) => [
    { process, type: 'invoke', f, value: input },
    { process, type, f, value, ...(error === undefined ? {} : { error }) },
  ]);

/** Converts JSON to EDN: a string with a colon becomes a keyword. */
const edn = (value: Json): string => {
  if (value === null) return 'nil';
  if (typeof value === 'string') return value.startsWith(':') ? value : JSON.stringify(value);
  if (typeof value !== 'object') return String(value);
  if (Array.isArray(value)) return `[${value.map(edn).join(' ')}]`;
  return `{${Object.entries(value)
    .map(([name, field]) => `:${name} ${edn(field)}`)
    .join(', ')}}`;
};

const notations: { readonly [name: string]: (calls: readonly Call[]) => string } = {
  edn: (calls) => mapsOf(calls).map(edn).join('\n'),
  json: (calls) => JSON.stringify(mapsOf(calls)),
  jsonl: (calls) =>
    mapsOf(calls)
      .map(({ error, ...event }, index) => {
        const [code = null, text = null] = Array.isArray(error) ? (error as Json[]) : [error];
        const reported = typeof code === 'string' ? { code: null, text: code.replace(/^:/, '') } : { code, text };
        return JSON.stringify({
          index,
          time: index,
          key: null,
          ...event,
          ...(error === undefined ? {} : { error: reported }),
        });
      })
      .join('\n'),
};

const gone: readonly Json[] = [
  ':not-found',
  ':key-does-not-exist',
  'key does not exist',
  'KeyNotFound',
  [':key-does-not-exist', 'not found'],
  [20, 'nobody wrote it'],
];

const wrote = (value: Json): Call => ['write', value, 'ok', value];
const read = (value: Json): Call => ['read', null, 'ok', value];

const cases: readonly (readonly [valid: boolean, model: DataTypeName, calls: readonly Call[]])[] = [
  // The message of an error is not interpreted.
  ...['expected 1, but had 4', 'expected 1, but had 7', '4', '', null].flatMap(
    (text): [boolean, DataTypeName, readonly Call[]][] => [
      [true, 'cas-register', [wrote(4), ['cas', [1, 2], 'fail', [1, 2], [':precondition-failed', text]], read(4)]],
      [false, 'cas-register', [wrote(1), ['cas', [1, 2], 'fail', [1, 2], [':precondition-failed', text]]]],
      [true, 'cas-register', [wrote(4), ['cas', [1, 2], 'fail', [1, 2], [22, text ?? '']], read(4)]],
    ],
  ),
  [true, 'register', [wrote(4), ['read', null, 'fail', null, [':unavailable', 'not found']]]],
  // The store reports that there is no value.
  ...gone.flatMap((error): [boolean, DataTypeName, readonly Call[]][] => [
    [true, 'register', [['read', null, 'fail', null, error], wrote(4)]],
    [false, 'register', [wrote(4), ['read', null, 'fail', null, error]]],
    [false, 'register', [wrote(4), ['read', null, 'info', null, error]]],
    [
      false,
      'append-string',
      [
        ['put', 'a', 'ok', 'a'],
        ['get', null, 'fail', null, error],
      ],
    ],
    [true, 'cas-register', [['cas', [4, 5], 'fail', [4, 5], error], read(null)]],
    [false, 'cas-register', [wrote(4), ['cas', [4, 5], 'fail', [4, 5], error]]],
    [false, 'cas-register', [wrote(3), ['cas', [4, 5], 'fail', [4, 5], error]]],
    [true, 'cas-register', [wrote(3), ['cas', [4, 5], 'info', null, error]]],
    [true, 'cas-register', [['cas', [null, 5], 'fail', [null, 5], error], read(null)]],
    [true, 'register', [['write', 5, 'fail', 5, error], ['delete', null, 'fail', null, error], read(null)]],
    [false, 'register', [wrote(4), ['write', 5, 'fail', 5, error]]],
    [false, 'register', [wrote(4), ['delete', null, 'fail', null, error]]],
  ]),
  ...[':already-exists', [21, 'there is one'], 'PreconditionFailed'].flatMap(
    (error): [boolean, DataTypeName, readonly Call[]][] => [
      [true, 'put-if-absent', [['insert', 3, 'ok', 3], ['insert', 4, 'fail', 4, error], read(3)]],
      [false, 'put-if-absent', [['insert', 4, 'fail', 4, error]]],
    ],
  ),
  [true, 'unordered-queue', [['dequeue', null, 'fail', null, ':empty']]],
  [
    false,
    'unordered-queue',
    [
      ['enqueue', 3, 'ok', 3],
      ['dequeue', null, 'fail', null, ':empty'],
    ],
  ],
  // The result determines whether a cas swapped; an ok completion alone does not.
  ...[false, ':fail', { swapped: false }, { swapped: false, current: 1 }].flatMap(
    (result): [boolean, DataTypeName, readonly Call[]][] => [
      [true, 'cas-register', [wrote(1), ['cas', [0, 2], 'ok', result], read(1)]],
      [false, 'cas-register', [wrote(1), ['cas', [1, 2], 'ok', result]]],
      [true, 'key-value', [wrote(1), ['cas', [0, 2], 'ok', result], read(1)]],
    ],
  ),
  ...[true, ':ok', [1, 2], { swapped: true }].flatMap((result): [boolean, DataTypeName, readonly Call[]][] => [
    [true, 'cas-register', [wrote(1), ['cas', [1, 2], 'ok', result], read(2)]],
    [false, 'cas-register', [wrote(3), ['cas', [1, 2], 'ok', result]]],
  ]),
  [true, 'register', [wrote(1), ['write', 2, 'ok', false], read(1)]],
  [true, 'put-if-absent', [['insert', 3, 'ok', 3], ['insert', 4, 'ok', false], read(3)]],
  [
    true,
    'set',
    [
      ['add', 3, 'ok', 3],
      ['read', null, 'ok', [3]],
    ],
  ],
  [
    true,
    'fifo-queue',
    [
      ['enqueue', 3, 'ok', 3],
      ['dequeue', null, 'ok', 3],
    ],
  ],
  // Transactions are recognized under any function name.
  ...[
    ['write', 'read'],
    ['txn', 'txn'],
    ['transfer', 'txn'],
  ].flatMap(([one = '', other = '']): [boolean, DataTypeName, readonly Call[]][] => [
    [
      true,
      'key-value',
      [
        [one, [['w', 0, 1]], 'ok', [['w', 0, 1]]],
        [other, [['r', 0, null]], 'ok', [['r', 0, 1]]],
      ],
    ],
    [
      false,
      'key-value',
      [
        [one, [['w', 0, 1]], 'ok', [['w', 0, 1]]],
        [other, [['r', 0, null]], 'ok', [['r', 0, 2]]],
      ],
    ],
    [
      true,
      'list-append',
      [
        [one, [[':append', 0, 1]], 'ok', [[':append', 0, 1]]],
        [
          other,
          [
            [':r', 0, null],
            [':append', 1, 2],
          ],
          'ok',
          [
            [':r', 0, [1]],
            [':append', 1, 2],
          ],
        ],
        [other, [[':append', 0, 1]], 'fail', null],
      ],
    ],
  ]),
];

test.each(cases.flatMap((one) => Object.keys(notations).map((notation) => [...one, notation] as const)))(
  '%s: %s with %j in %s, before and after conversion',
  (valid, dataType, calls, notation) => {
    const verdictOf = (text: string): unknown => checkSync(readHistory(text), { model: dataType }).verdict.valid;
    const text = `${notations[notation]?.(calls)}\n`;
    const converted = (['jsonl', 'edn', 'json'] as const).map((to) =>
      [...formatHistory(readHistory(text), to)].join('\n'),
    );

    expect([text, ...converted.map((lines) => `${lines}\n`)].map(verdictOf)).toEqual([valid, valid, valid, valid]);
  },
);

test('transactions with a key from jepsen.independent operate on the map under that key', () => {
  const verdictOf = (seen: string): unknown => {
    const text = `
      {:process 0, :type :invoke, :f :txn, :value ["a" [[:w 0 1]]]}
      {:process 0, :type :ok, :f :txn, :value ["a" [[:w 0 1]]]}
      {:process 0, :type :invoke, :f :read, :value [${seen} [[:r 0 nil]]]}
      {:process 0, :type :ok, :f :read, :value [${seen} [[:r 0 nil]]]}`;
    return checkSync(readHistory(text), { model: 'key-value' }).verdict.valid;
  };
  expect(['"a"', '"b"'].map(verdictOf)).toEqual([false, true]);
});

test("Porcupine's logs also show refused operations", () => {
  const log = (result: string): string =>
    ['0\t:invoke\t:write\t1', '0\t:ok\t:write\t1', '1\t:invoke\t:cas\t[0 2]', `1\t:ok\t:cas\t${result}`, '']
      .map((line) => (line === '' ? line : `INFO  jepsen.util - ${line}`))
      .join('\n');
  const verdictOf = (text: string): unknown => checkSync(readHistory(text), { model: 'cas-register' }).verdict.valid;
  const again = (text: string): string => `${[...formatHistory(readHistory(text), 'porcupine-jepsen')].join('\n')}\n`;

  expect([log('false'), again(log('false')), log('[0 2]'), log('7')].map(verdictOf)).toEqual([
    true,
    true,
    false,
    'unknown',
  ]);
  expect(() => again(log('7'))).toThrow('This format (porcupine-jepsen) cannot represent a cas that returned 7');
  const refused = '{:process 0, :type :invoke, :f :write, :value 1}{:process 0, :type :ok, :f :write, :value false}';
  expect(again(refused)).toContain(':fail\t:write\t:failed');
});

test('an ambiguous result leaves the verdict undecided, and is written unchanged', () => {
  const text = `{:process 0, :type :invoke, :f :write, :value 1}
    {:process 0, :type :ok, :f :write, :value 1}
    {:process 0, :type :invoke, :f :cas, :value [1 2]}
    {:process 0, :type :ok, :f :cas, :value 7}
    {:process 0, :type :invoke, :f :read, :value nil}
    {:process 0, :type :ok, :f :read, :value 1}`;
  const detail = 'undecided (Operation 2: expected the result of a cas to be {"swapped": ...}, found 7)';
  const events = [...readHistory(text)];

  expect(checkSync(events, { model: 'cas-register' }).verdict).toEqual({ valid: 'unknown', reason: 'error', detail });
  for (const to of ['edn', 'json'] as const) {
    expect([...readHistory([...formatHistory(events, to)].join('\n'))]).toEqual(events);
  }
});

test('results of operations with keys are read, with or without their key', () => {
  const verdictOf = (result: string): unknown => {
    const text = `{:process 0, :type :invoke, :f :write, :value ["a" 1]}
      {:process 0, :type :ok, :f :write, :value ["a" 1]}
      {:process 0, :type :invoke, :f :cas, :value ["a" [0 2]]}
      {:process 0, :type :ok, :f :cas, :value ${result}}
      {:process 0, :type :invoke, :f :read, :value ["a" nil]}
      {:process 0, :type :ok, :f :read, :value ["a" 1]}`;
    return checkSync(readHistory(text), { model: 'cas-register' }).verdict.valid;
  };
  expect(['["a" false]', '["a" {:swapped false}]', 'false', '["a" [0 2]]', 'nil'].map(verdictOf)).toEqual([
    true,
    true,
    true,
    false,
    false,
  ]);
});

test('a read result without a key inherits the key of its invocation', () => {
  const verdictOf = (result: number): unknown => {
    const text = `{:process 0, :type :invoke, :f :write, :value ["a" 1]}
      {:process 0, :type :ok, :f :write, :value ["a" 1]}
      {:process 0, :type :invoke, :f :read, :value ["a" nil]}
      {:process 0, :type :ok, :f :read, :value ${result}}`;
    return checkSync(readHistory(text), { model: 'register' }).verdict.valid;
  };
  expect([1, 2].map(verdictOf)).toEqual([true, false]);
});
