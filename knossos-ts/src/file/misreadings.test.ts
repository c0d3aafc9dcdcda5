/** Histories whose obvious reading would blame a correct store, or pass one that was not tested. */
import { describe, expect, test, vi } from 'vitest';
import { run } from '../cli/testing/run-command.ts';
import { sequentialEdn } from '../cli/testing/sequential-edn.ts';

const check = (text: string, ...flags: string[]) => run(['check', '-', ...flags], text);
const codeOf = async (text: string, ...flags: string[]): Promise<number> => (await check(text, ...flags)).code;
const table = (...rows: string[]): string => `${rows.join('\n')}\n`;

describe('an initial keyword that means "not found"', () => {
  test.for([
    ['read -> :nil; write 5; read -> 5', '":nil"', 0],
    ['read -> :nil; cas [:nil 5]; read -> 5', ':nil', 0],
    ['read -> :none; write 5; delete; read -> :none', ':none', 0],
    ['cas [1 2] -> {:swapped false, :current :nil}; read -> :nil', ':nil', 0],
    ['cas [1 2] -> :not-found; read -> :not-found', ':not-found', 2],
    ['txn [[:r 1 nil] [:r 2 nil]] -> [[:r 1 :nil] [:r 2 0]]', '{"1": ":nil", "2": 0}', 0],
    ['write 5; read -> :nil', ':nil', 1],
    ['read -> :nil; write 5', ':red', 1],
  ] as const)('is read as the values are: %s with --init %s exits with %i', async ([line, initial, code]) => {
    const codeWith = (...flags: string[]) => codeOf(sequentialEdn(line), '--init', initial, ...flags);

    expect([await codeWith(), await codeWith('--models', 'linearizable')]).toEqual([code, code]);
  });
});

describe('the advice', () => {
  test('for a step that a client only logs is a named process, which works', async () => {
    const step = (process: string) => `{:process ${process}, :type :info, :f :start-capture, :value "eth0"}\n`;
    const errors = new Set<string>();
    for (const line of ['write 1; read -> 1', 'write [0 1]; read [0 nil] -> [0 1]']) {
      errors.add((await check(step('1') + sequentialEdn(line))).err);
      expect(await codeOf(step('"helper"') + sequentialEdn(line))).toBe(0);
    }
    expect([...errors]).toMatchInlineSnapshot(`
      [
        "standard input: Line 1: process 1 logs start-capture as info without having invoked it. If that step changes no data, remove its events, or give them a named process such as "helper". Otherwise, record an invoke event before it.",
      ]
    `);
  });

  test('for a missing value names the fields that may hold it, in each format', async () => {
    const read = '"process": 0, "f": "read", "key": "a"';
    const histories = [
      table('{"client": 1, "op": "read", "key": "a", "observed": 4, "latency": 1, "start": 3, "end": 4}'),
      table('client,op,key,sent,ttl,start,end', '0,write,a,4,9,1,2'),
      table('{:process 0, :type :invoke, :f :read}', '{:process 0, :type :ok, :f :read, :observed 4}'),
      table(`{${read}, "type": "invoke"}`, `{${read}, "type": "ok", "observed": 4}`),
      table(
        `{"index": 0, "time": 0, ${read}, "type": "invoke", "value": null}`,
        `{"index": 1, "time": 1, ${read}, "type": "ok", "observed": 4}`,
      ),
    ];
    const errors = [];
    for (const history of histories) errors.push((await check(history)).err);

    expect(errors).toMatchInlineSnapshot(`
      [
        "standard input: Line 1: expected "value" to be the result of the read, found no such field; if it is in the field "observed", rename that field to "value". Otherwise, write null if there was no value, and do not omit zeros (no omitempty in Go).",
        "standard input: Line 2: expected "value" to be the input of the write, found no such field; if it is in one of the fields "sent", "ttl", rename that field to "value". Otherwise, write null if there was no value, and do not omit zeros (no omitempty in Go).",
        "standard input: Line 2: expected :value to be the result of the read, found no such field; if it is in the field "observed", rename that field to "value". Otherwise, write null if there was no value, and do not omit zeros (no omitempty in Go).",
        "standard input: Line 2: expected "value" to be the result of the read, found no such field; if it is in the field "observed", rename that field to "value". Otherwise, write null if there was no value, and do not omit zeros (no omitempty in Go).",
        "standard input: Line 2: expected "value" to be a value, or null, found no such field; if it is in the field "observed", rename that field to "value". Otherwise, write null if there was no value, and do not omit zeros (no omitempty in Go).",
      ]
    `);
  });

  test('for a read of a whole row is about the values, since the names are right', async () => {
    expect((await check(sequentialEdn('write 8; read -> ["row" 8]'))).err).toMatchInlineSnapshot(
      `"No model matches the values of the operations (write and read); the closest is cas-register. Record each result in the form in which it was written, such as one column instead of the whole row. Or choose a model with --model."`,
    );
  });
});

test.for([
  ['add 2; add 1; add 2; info read', 'eventual-counter'],
  ['add 1; add 2; info read', 'eventual-set'],
  ['add [0 1]; add [1 1]; info read [0 nil]', 'eventual-set'],
  ['add 2; add 2; read -> [2]', 'eventual-set'],
] as const)('repeated adds mean a counter only if no read succeeded: %s is an %s', async ([line, model]) => {
  expect(JSON.parse((await check(sequentialEdn(line), '--output', 'json')).out)).toMatchObject({ model });
});

describe('a bank', () => {
  const transfer = 'transfer {:from 0, :to 1, :amount 3}';

  test.for([
    ['read -> {0 5, 1 5}; T; read -> {0 2, nil 8}', 1, 'a balance has no account'],
    ['read -> [[0 5] [1 5]]; T; read -> [[0 5] [0 5]]', 1, 'an account is listed twice'],
    ['read -> {0 5, 1 5}; T; read -> {0 2, 7 8}', 2, 'no transfer names it'],
    ['T; read -> {}; read -> {0 2, 1 8}; T; read -> {0 2, 1 8}', 2, 'an empty result'],
    ['T; T; read -> [6 13]; read -> [6 13]', 2, 'the total of 19 is only assumed'],
    ['T; read -> [6 13]; T; read -> [3 16]', 2, 'specify the initial total with --init'],
    ['info T; read -> [6 13]; T; read -> [3 16]', 2, 'the total of 19 is only assumed'],
    ['fail T; read -> [6 13]; T; read -> [3 16]', 2, 'the total of 19 is only assumed'],
    ['T; read -> [6 13]; T; read -> [3 15]', 1, 'a total of 18'],
    ['read -> {}; read -> {0 10}; T; read -> {0 7, 1 3}', 0, 'true (passed)'],
  ] as const)('with %s exits with %i and says "%s"', async ([line, code, words]) => {
    const result = await check(sequentialEdn(line.replaceAll('T', transfer)));

    expect([result.code, result.out + result.err]).toEqual([code, expect.stringContaining(words)]);
  });

  test('needs no read before its transfers if the total is given', async () => {
    const history = sequentialEdn(`${transfer}; read -> [7 13]`);

    expect([await codeOf(history, '--init', '20'), await codeOf(history, '--init', '30')]).toEqual([0, 1]);
  });
});

describe('a set', () => {
  const appends = 'txn [[:append :x 2]]; txn [[:r :x nil]] -> [[:r :x [2]]]; txn [[:append :x 1]]';

  test.for([
    [`${appends}; txn [[:r :x nil]] -> [[:r :x #{1 2}]]`, ['--models', 'serializable']],
    [`${appends}; txn [[:r :x nil]] -> [[:r :x #{1 2}]]`, ['--model', 'list-append']],
    ['append 2; append 1; read -> #{1 2}', ['--models', 'linearizable']],
    ['enqueue 2; enqueue 1; drain -> #{1 2}', ['--model', 'fifo-queue']],
  ] as const)('has no order that could be wrong: %s with %s', async ([line, flags]) => {
    const { code, out } = await check(sequentialEdn(line), ...flags);
    const asVector = await codeOf(sequentialEdn(line.replace('#{1 2}', '[1 2]')), ...flags);

    expect([code, out, asVector]).toEqual([2, expect.stringContaining('has a set'), 1]);
  });

  test('in a register is a value like any other', async () => {
    const history = sequentialEdn('write #{1 2}; write #{3 4}; read -> #{1 2}');

    expect(await codeOf(history, '--no-independent', '--models', 'linearizable')).toBe(1);
  });
});

describe('a lock', () => {
  /** Builds a table of operations that run one after the other, each written as `client,op,` and one more column. */
  const lock = (column: string, line: string): string =>
    table(`client,op,${column},key,start,end`, ...line.split(' ').map((row, at) => `${row},x,${2 * at},${2 * at + 1}`));
  const readers = '0,lock,read 1,lock,read 0,unlock, 1,unlock,';

  test.for(['mode', 'value'])(
    'may be shared if the column %s says so, but writers still exclude each other',
    async (column) => {
      const { code, out } = await check(lock(column, `${readers} 2,lock,write 2,unlock,`));
      const overlapping = await codeOf(lock(column, `${readers} 2,lock,write 3,lock,write`));

      expect([code, out, overlapping]).toEqual([2, expect.stringContaining('read-write lock'), 1]);
    },
  );

  test('passes with tokens in a column of their own only if they grow', async () => {
    const history = (token: number): string => lock('fencing_token', `0,lock,7 0,unlock, 1,lock,${token} 1,unlock,`);
    const { code, out } = await check(history(3));

    expect([code, out]).toEqual([2, expect.stringContaining('"fencing_token" holds fencing tokens')]);
    expect([await codeOf(history(8)), await codeOf(history(3), '--model', 'mutex')]).toEqual([0, 0]);
  });
});

test('a key on which nothing succeeded is not counted as passed', async () => {
  const { code, out } = await check(
    table('client,op,key,value,start,end,status', '0,write,a,1,1,2,ok', '1,read,a,1,3,4,ok', '0,write,b,1,5,,timeout'),
  );

  expect([code, out.split('\n')[0]]).toMatchInlineSnapshot(`
    [
      0,
      "linearizable as cas-register: true (1 of 2 keys passed; nothing succeeded on key b)",
    ]
  `);
});

test.for([[[]], [['--models', 'sequential']]])(
  'a rejected cas does not hide the hint --init with %j',
  async ([flags]) => {
    const { out, err } = await check(sequentialEdn('fail cas [3 0]; read -> 0; write 2'), ...(flags ?? []));

    expect(out + err).toContain('--init 0');
  },
);

test('a column with both 999 and 1.000 is rejected, and one with fixed decimals is read', async () => {
  const history = (first: string): string =>
    table(
      'client,op,key,value,start,end',
      `0,write,x,${first},0.500,1.000`,
      '0,write,x,1.000,2.000,3.000',
      '1,read,x,1.000,4.000,5.000',
    );

  expect(await codeOf(history('999.000'))).toBe(0);
  expect((await check(history('999'))).err).toMatchInlineSnapshot(
    `"standard input: Line 3: the column "value" has both 999 and 1.000, whose point may separate thousands; save the numbers without separators, or all with the same number of decimals."`,
  );
});

test.for([
  ['998,999', '1.001,1.002', 254],
  ['1,2', '2.125,2.375', 0],
  ['99.5,99.75', '100,100.125', 0],
] as const)('a write at %s and its read at %s exit with %i', async ([write, read, code]) => {
  expect(await codeOf(table('client,op,key,value,start,end', `0,write,x,1,${write}`, `1,read,x,1,${read}`))).toBe(code);
});

test.for(['latency', 'cost'])('the irrelevant column %s may have both 5 and 1.250', async (column) => {
  const history = table(`client,op,key,value,start,end,${column}`, '0,write,x,1,1,2,5', '1,read,x,1,3,4,1.250');

  expect(await codeOf(history, '--ignore-fields', 'cost')).toBe(0);
});

test('the checks with ignored fields share one time limit, after which the violation is unknown', async () => {
  const history = table(
    'client,op,key,value,start,end,table',
    '0,write,x,1,1,2,a',
    '0,write,x,2,3,4,a',
    '1,read,x,1,5,6,a',
    '1,write,y,1,7,8,b',
  );
  const codes: (number | 'late')[] = [];
  // Let the clock jump after more and more readings, until the jump falls into a repeated check.
  for (let readings = 0; readings < 200 && !codes.includes('late'); readings += 2) {
    let read = 0;
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => (read++ < readings ? 0 : 1e6));
    const { code, out } = await check(history, '--for', '5').finally(() => clock.mockRestore());
    codes.push(out.includes('while checking whether') ? 'late' : code);
  }

  expect(codes).toContain('late');
});

describe('records of whole operations', () => {
  test('without an end time are refused with that cause', async () => {
    const { code, err } = await check('[{"kind": "write", "value": 4, "invoke": 0, "response": 1}]');
    expect([code, err]).toEqual([254, expect.stringContaining('no record has an end time')]);
  });

  test.for([
    ['plum', 0],
    ['', 2],
  ] as const)('check sequential consistency only if an early dequeue of "%s" sees an update', async ([value, code]) => {
    const text = table('client,op,value,start,end', `1,dequeue,${value},1,2`, '0,enqueue,plum,3,4');
    expect(await codeOf(text, '--models', 'sequential')).toBe(code);
  });

  const staleRead = (...clients: string[]) =>
    table(
      'client,op,value,start,end',
      ...['write,1,1,2', 'write,2,3,4', 'read,1,5,6'].map((row, at) => `${clients[at]},${row}`),
    );

  test.for([
    [['C1', 'C2', 'C3'], 'Process 3 read 1', '"C3" is process 3'],
    [['ann', 'bob', 'cy'], 'Process 2 read 1', '"cy" is process 2'],
    [['a1', 'b1', 'c1'], 'Process 2 read 1', '"c1" is process 2'],
    [['1', 'C1', 'C2'], 'Process 3 read 1', '"C2" is process 3'],
  ] as const)('with the clients %s say which process each one is', async ([clients, sentence, legend]) => {
    const { out, err } = await check(staleRead(...clients));
    expect(out).toContain(sentence);
    expect(out + err).toContain(legend);
  });

  test('show no times that would all be 0', async () => {
    const { out } = await check(staleRead('0', '1', '2'), '-o', 'json');
    expect(out).toContain('"The write of 1 finished before the write of ');
  });

  test('inside an object are found after other fields', async () => {
    const record = { client: 0, op: 'set', value: 1, start: 1, end: 2 };
    const { err } = await check(JSON.stringify({ meta: { seed: 5 }, ops: [record] }, null, 2));
    expect(err).toContain('an object with the history in "ops"');
    const withList = { id: 1, trace: [{ op: 'send' }], ...record };
    expect((await check(JSON.stringify(withList), '--ignore-fields', 'trace')).err).not.toContain('an object with');
  });
});

test.for([
  [
    'JSON events',
    'null',
    (f: string, type: string, value: string) => `{"value":${value},"process":0,"type":"${type}","f":"${f}"}`,
  ],
  [
    'EDN events',
    'nil',
    (f: string, type: string, value: string) => `{:value ${value} :process 0 :type :${type} :f :${f}}`,
  ],
] as const)('%s are read if the first line is longer than a piece of the file', async ([, nothing, event]) => {
  const long = `"${'x'.repeat(1_200_000)}"`;
  const lines = (seen: string) => [
    event('write', 'invoke', long),
    event('write', 'ok', long),
    event('read', 'invoke', nothing),
    event('read', 'ok', seen),
  ];
  expect([await codeOf(table(...lines(long))), await codeOf(table(...lines('"y"')))]).toEqual([0, 1]);
});
