/** A verdict names the fields that it ignored, and a violation that such a field explains is `unknown`. */
import { expect, test } from 'vitest';
import { run } from '../cli/testing/run-command.ts';

interface Call {
  readonly f: string;
  readonly input?: unknown;
  readonly result?: unknown;
  readonly process?: number;
  /** Further fields of both events, and of the completion alone. */
  readonly both?: object;
  readonly after?: object;
}

const lines = (records: readonly object[]): string => records.map((one) => `${JSON.stringify(one)}\n`).join('');

const asEvents = (calls: readonly Call[]): string =>
  lines(
    calls.flatMap(({ f, input = null, result = null, process, both, after }, at) => [
      { process: process ?? at, type: 'invoke', f, key: 'x', value: input, ...both },
      { process: process ?? at, type: 'ok', f, key: 'x', value: result, ...both, ...after },
    ]),
  );

const asRecords = (calls: readonly Call[]): string =>
  lines(
    calls.map(({ f, input = null, result = null, process, both, after }, at) => ({
      client: process ?? at,
      op: f,
      key: 'x',
      value: input,
      result,
      start: 10 * at,
      end: 10 * at + 5,
      ...both,
      ...after,
    })),
  );

/** A read that misses the second write. The arguments are added to the two writes and the read. */
const staleRead = (first: Partial<Call>, second: Partial<Call>, read: Partial<Call> = first): readonly Call[] => [
  { f: 'write', input: 1, ...first },
  { f: 'write', input: 2, ...second },
  { f: 'read', ...read, result: 1 },
];
const field = (name: string, usual: unknown, other: unknown) =>
  staleRead({ both: { [name]: usual } }, { both: { [name]: other } });
const check = (history: string, ...flags: readonly string[]) => run(['check', '-', ...flags], history);

test('a violation that another key explains is unknown, until the field is declared irrelevant', async () => {
  const history = asEvents(field('table', 'a', 'b'));
  const { code, out, err } = await check(history);
  const declared = await check(history, '--ignore-fields', 'other,Table');

  expect([code, ...out.split('\n').slice(0, 2), err.split('\n').at(-1)]).toMatchInlineSnapshot(`
    [
      2,
      "linearizable as cas-register: unknown (undecided on key x), ignoring the field "table"",
      "key x: Process 2 read 1 from key x, after process 1's write of 2 was acknowledged. The history passes if the ignored field "table" is part of the key. In that case, record the whole key in the field "key". If it is irrelevant, use --ignore-fields table",
      "Warning: the check ignored the field "table", which could change the verdict. A key belongs in "key", an outcome in "type" or "status", and a result in "result". Use --ignore-fields to declare a field irrelevant.",
    ]
  `);
  expect([declared.code, `${declared.out}${declared.err}`.includes('table')]).toEqual([1, false]);
});

const cases: readonly (readonly [title: string, calls: readonly Call[], code: number, ignored: readonly string[]])[] = [
  ['a second part of the key', field('bucket', 1, 2), 2, ['bucket']],
  [
    'two more parts of the key',
    [
      { f: 'write', input: 1, both: { db: 1, table: 1 } },
      { f: 'write', input: 2, both: { db: 2, table: 1 } },
      { f: 'write', input: 3, both: { db: 1, table: 2 } },
      { f: 'read', result: 1, both: { db: 1, table: 1 } },
    ],
    2,
    ['db', 'table'],
  ],
  [
    'an HTTP status',
    staleRead({ after: { http: 204 } }, { after: { http: 503 } }, { after: { http: 200 } }),
    2,
    ['http'],
  ],
  ['a missing acknowledgment', staleRead({ after: { acked: true } }, { after: { acked: false } }, {}), 2, ['acked']],
  ['an outcome inside a result', staleRead({ result: { code: 0 } }, { result: { code: 14 } }), 2, ['result.code']],
  ['an argument of all writes', staleRead({ both: { ttl: 1000 } }, { both: { ttl: 2000 } }, {}), 1, ['ttl']],
  ['a constant', field('table', 'a', 'a'), 1, ['table']],
  [
    'a field that does not explain the violation',
    staleRead({ both: { table: 'a' } }, { both: { table: 'b' } }, { both: { table: 'b' } }),
    1,
    ['table'],
  ],
  ['the revision that was read', field('revision', 1, 2), 1, ['revision']],
  [
    'the revision inside a result',
    staleRead({ result: { revision: 1 } }, { result: { revision: 2 } }),
    1,
    ['result.revision'],
  ],
  ...['replica', 'node_id', 'awsRegion', 'served-by', 'latency_ms', 'threadName'].map(
    (name) => [`the field ${name}`, field(name, 'a', 'b'), 1, []] as const,
  ),
  [
    'the owner of a lock',
    [
      { f: 'acquire', both: { owner: 'a' } },
      { f: 'acquire', both: { owner: 'b' } },
    ],
    1,
    ['owner'],
  ],
  ['an error inside a result', staleRead({ process: 0 }, { process: 0, result: { error: 'timeout' } }), 0, []],
  ['an empty error inside a result', staleRead({}, { result: { error: '' } }), 1, []],
  ['an error that is an observation', staleRead({}, { result: { error: 'key-not-found' } }), 1, []],
  [
    'a value that has an error',
    [
      { f: 'write', input: { error: 'a' }, result: { error: 'a' } },
      { f: 'write', input: { error: 'b' }, result: { error: 'b' } },
      { f: 'read', result: { error: 'a' } },
    ],
    1,
    [],
  ],
];

test.each(cases)('%s gives the same answer in events and in records', async (_title, calls, code, ignored) => {
  for (const history of [asEvents(calls), asRecords(calls)]) {
    const result = await check(history, '--output', 'json');
    const { ignoredFields = [] } = JSON.parse(result.out) as { ignoredFields?: string[] };
    expect([result.code, ignoredFields]).toEqual([code, ignored]);
  }
});

test('a field is tried as the outcome only if it may have changed at completion', async () => {
  const setting = { both: { sync: false, ttl: 0 } };
  const repeated = staleRead(setting, setting, {});
  const changed = staleRead({ ...setting, after: { sync: true } }, setting, {});
  const codes = [];
  for (const history of [asEvents(repeated), asEvents(changed), asRecords(repeated)])
    codes.push((await check(history)).code);

  expect(codes).toEqual([1, 2, 2]);
});

test.for([
  ['large stamps', 1, [2 ** 40, 2 ** 41]],
  ['large stamps in quotes', 1, ['1700000000000065536', '1700000000000131072']],
  ['many small stamps', 1, Array.from({ length: 40 }, (_, at) => 401 + at)],
  ['a stamp and a 0', 2, [2 ** 40, 0]],
  ['a stamp and an error code', 2, [2 ** 40, 503]],
  ['error codes of 32 bits', 2, [0x80004004, 0x80004005]],
] as const)('a stale read after writes with %s exits with %i', async ([, code, stamps]) => {
  const history = asEvents([
    { f: 'read', after: { cas: 0 } },
    ...stamps.map((cas, at) => ({ f: 'write', input: at, after: { cas } })),
    { f: 'read', result: 0, after: { cas: stamps[0] } },
  ]);

  expect((await check(history)).code).toBe(code);
});

test('consistency models and isolation levels are rechecked too', async () => {
  const transactions = [
    { f: 'txn', input: [['append', 'x', 1]], result: [['append', 'x', 1]], both: { key: null, table: 'a' } },
    { f: 'txn', input: [['r', 'x', null]], result: [['r', 'x', []]], both: { key: null, table: 'b' } },
  ];
  const results = [
    await check(asEvents(field('table', 'a', 'b')), '--models', 'linearizable'),
    await check(asEvents(transactions), '--models', 'strict-serializable'),
  ];

  for (const { code, out } of results) {
    expect(out.split('\n')[0]).toContain('This ignores the field "table".');
    expect([code, out.includes('--ignore-fields table')]).toEqual([2, true]);
  }
});

test("Jepsen's usual extra fields are not mentioned", async () => {
  const extra =
    ':exception {:via []}, :debug 1, :node "n1", :sub-via #{:assign}, :poll-ms 100, :rebalance-log [], :thread 3';
  const history = `{:process 0, :type :invoke, :f :read, :value nil, ${extra}}\n{:process 0, :type :ok, :f :read, :value nil, ${extra}}\n`;
  const { code, out, err } = await check(history);

  expect([code, /ignor/.test(out + err)]).toEqual([0, false]);
});

test('a column named final marks the final reads', async () => {
  const table = 'client,op,value,start,end,final\n0,add,1,0,1,\n1,read,[],2,3,FLAG\n';
  const codes = [];
  for (const flag of ['true', 'TRUE', '1', 'false', '']) codes.push((await check(table.replace('FLAG', flag))).code);

  expect(codes).toEqual([1, 1, 1, 2, 2]);
});
