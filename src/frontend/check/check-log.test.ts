import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import type { RunReport } from '../../report/run-report.ts';
import type { CheckArguments } from '../options/check-flags.ts';
import { showCheck } from './check.ts';

const root = mkdtempSync(join(tmpdir(), 'log-'));
afterAll(() => rmSync(root, { recursive: true }));

async function checkText(text: string, options: CheckArguments = {}): Promise<RunReport> {
  const path = join(root, 'history');
  writeFileSync(path, text);
  let output = '';
  const terminal = { print: (line: string) => void (output += line), note: () => {}, colour: false };
  await showCheck({ json: true, ...options }, terminal, { path, flags: {} });
  return JSON.parse(output) as RunReport;
}

/** The events are 100 ms apart. */
const check = (events: readonly (readonly string[])[], options?: CheckArguments): Promise<RunReport> =>
  checkText(
    events
      .flat()
      .map((event, index) => `{:time ${index * 1e8}, ${event}}\n`)
      .join(''),
    options,
  );

/** Returns the anomaly, or else `passed` or `unknown`. */
const verdictOf = ({ outcome, incidents }: RunReport): string | undefined =>
  ['passed', incidents?.[0]?.anomaly, 'unknown'][outcome.exitCode];

const operation = (process: number, f: string, input: string, result = input, type = 'ok'): readonly string[] => [
  `:type :invoke, :process ${process}, :f :${f}, :value ${input}`,
  `:type :${type}, :process ${process}, :f :${f}, :value ${result}`,
];
const send = (message: number, offset: number | 'nil', type = 'ok') =>
  operation(0, 'send', `[[:send 1 ${message}]]`, `[[:send 1 [${offset} ${message}]]]`, type);
const poll = (pairs = '') => operation(1, 'poll', '[[:poll]]', `[[:poll {1 [${pairs}]}]]`);
const unrecorded = operation(1, 'poll', '[[:poll]]');
const assign = (keys = '[1]') => operation(1, 'assign', keys);
const rewind = assign('[1], :seek-to-beginning? true');
/** Polls for 12 s. */
const waiting = (one = poll()): readonly string[] => Array.from({ length: 60 }, () => one).flat();
const partition = [':one', '[:isolated {"n0" #{"n1"}, "n1" #{"n0"}}]'].map(
  (value) => `:type :info, :process :nemesis, :f :start-partition, :value ${value}`,
);
const three = [send(7, 0), send(8, 1), send(9, 2)];
const all = poll('[0 7] [1 8] [2 9]');

test.each<[string, string, readonly (readonly string[])[]]>([
  ['polls in order', 'passed', [...three, assign(), poll('[0 7]'), poll('[1 8] [2 9]')]],
  ['a rebalance', 'passed', [...three, operation(1, 'subscribe', '[1]'), poll('[2 9]'), all]],
  ['an assigned consumer that goes back', 'nonmonotonic poll', [...three, assign(), poll('[2 9]'), all]],
  ['a seek back', 'passed', [...three, assign(), poll('[2 9]'), operation(1, 'seek', '{1 0}'), all]],
  [
    'a skip after a seek',
    'skipped message',
    [...three, assign(), operation(1, 'seek', '{1 1}'), poll('[2 9]'), rewind],
  ],
  [
    'a skip after a wider assign',
    'skipped message',
    [...three, assign(), poll('[0 7]'), assign('[1 2]'), poll('[2 9]')],
  ],
  ['a log that is assigned again', 'passed', [...three, assign(), all, assign('[2]'), assign(), poll('[1 8]')]],
  [
    'an assign that seeks to the end',
    'passed',
    [...three, assign(), poll('[0 7]'), assign('[1], :seek-to-end? true'), poll('[2 9]'), rewind, all],
  ],
  ['a message that no poll returned', 'unknown', [...three, assign(), poll('[0 7]')]],
  ['a message that the final polls miss', 'unseen write', [...three, rewind, poll('[0 7]'), waiting()]],
  ['final polls during a partition', 'unknown', [...three, partition, rewind, poll('[0 7]'), waiting()]],
  ['a send after the last poll', 'unknown', [rewind, send(7, 0), poll('[0 7]'), waiting(), send(8, 1)]],
  [
    'a delivered message that is cut off later',
    'lost write',
    [...three, rewind, all, send(6, 3), poll('[3 6]'), rewind, all, waiting()],
  ],
  ['a log that is empty in the end', 'unknown', [assign(), ...three, all, rewind, waiting()]],
  [
    'polls of other keys than those of the sends',
    'unknown',
    [send(7, 0), operation(1, 'poll', '[[:poll]]', '[[:poll {"t-1" [[0 7]]}]]')],
  ],
  [
    'a retry after a timeout',
    'passed',
    [operation(2, 'send', '[[:send 1 7]]', 'nil', 'info'), send(7, 1), poll('[0 7] [1 7]')],
  ],
  ['a read of a failed send', 'aborted read', [send(7, 0, 'fail'), poll('[0 7]')]],
  ['a send that is repeated after it failed', 'passed', [send(7, 0, 'fail'), send(7, 0), poll('[0 7]')]],
  ['offsets of -1 and nil', 'passed', [send(7, -1), send(8, 'nil'), rewind, poll('[0 7] [1 8]')]],
  ['a lost send without an offset', 'unseen write', [send(7, 0), send(8, 'nil'), rewind, poll('[0 7]'), waiting()]],
  ['reordered sends without offsets', 'nonmonotonic send', [send(7, -1), send(8, -1), poll('[0 8] [1 7]')]],
  ['a poll without offsets', 'unknown', [send(7, 0), poll('[nil 7]')]],
  ['an invented message without an offset', 'invented message', [send(7, 0), poll('[-1 7] [-1 8]')]],
  ['final polls without results', 'passed', [...three, assign(), poll('[0 7]'), rewind, unrecorded]],
  [
    'final polls without results that never catch up',
    'unknown',
    [...three, assign(), poll('[0 7]'), rewind, waiting(unrecorded)],
  ],
  ['a hole before final polls without results', 'unknown', [...three, assign(), poll('[1 8]'), rewind, unrecorded]],
])("Jepsen's history with %s: %s", async (_, verdict, events) => {
  expect(verdictOf(await check(events))).toBe(verdict);
});

test("Maelstrom's clients start a log at offset 0, and its unrecorded polls show no lag", async () => {
  const options = { workload: 'kafka' };
  expect(verdictOf(await check([...three, assign(), poll('[1 8]'), rewind, unrecorded], options))).toBe(
    'skipped message',
  );
  const { outcome, workloadFigures } = await check([...three, assign(), poll('[0 7]'), rewind, unrecorded], options);
  expect([outcome.exitCode, outcome.reasons, workloadFigures?.lines]).toMatchInlineSnapshot(`
    [
      0,
      [
        "The history does not show the messages of 1 poll, as is usual for Maelstrom's final polls, so a loss at the end of a log could not be seen there.",
      ],
      [],
    ]
  `);
});

test('a duplicate, retention and compaction are named where they would explain the violation', async () => {
  const duplicate = [send(7, 0), rewind, poll('[0 7] [1 7]')];
  const hints: unknown[] = [];
  for (const events of [
    duplicate,
    [...three, rewind, poll('[2 9]')],
    [...three, rewind, poll('[0 7] [2 9]')],
    [...three, rewind, poll('[0 7] [2 9]'), rewind, all],
  ])
    hints.push((await check(events)).incidents?.[0]?.likelyCause);

  expect(hints).toMatchInlineSnapshot(`
    [
      "A retried send would explain the duplicate. If the log may hold duplicates, use --claim at-least-once-log.",
      "Retention or compaction would explain this, because the oldest messages are missing. No claim allows that, so turn it off for the test.",
      "Compaction would explain this, because no later poll returned the message. No claim allows that, so turn it off for the test.",
      undefined,
    ]
  `);
  expect(verdictOf(await check(duplicate, { claim: 'at-least-once-log' }))).toBe('passed');
});

describe('one record per operation', () => {
  const table = (pairs: string): string =>
    `client,op,key,value,offset,result,start,end\n0,send,a,7,0,,1,2\n0,send,a,8,1,,3,4\n1,poll,a,0,,"${pairs}",5,6\n`;

  test('is recognized as a log', async () => {
    expect(verdictOf(await checkText(table('[[0,7],[1,8]]')))).toBe('passed');
    expect(verdictOf(await checkText(table('[[1,8]]')))).toBe('skipped message');
  });

  test('is refused with the field that holds a malformed start', async () => {
    await expect(
      checkText('op,key,from,result,start,end\npoll,a,oldest,[],1,2\n', { workload: 'log' }),
    ).rejects.toThrow('Line 2: the workload log has no operation :poll with the value null, from "oldest"');
  });

  test('is refused with its line if a result has another form', async () => {
    await expect(checkText(table('[7,8]'))).rejects.toThrow(
      'Line 4: the workload log cannot read [7,8] as the result of poll: a send returns',
    );
  });
});

const line = (time: number, process: number, type: string, f: string, value: unknown): string =>
  `${JSON.stringify({ time, process, type, f, key: 'a', value })}\n`;

test('a completion that repeats its message shows no offset', async () => {
  const sends = line(1, 0, 'invoke', 'send', 7) + line(2, 0, 'ok', 'send', 7);
  const polls = line(3, 1, 'invoke', 'poll', 0) + line(4, 1, 'ok', 'poll', [{ offset: 0, value: 7 }]);

  expect(verdictOf(await checkText(sends + polls))).toBe('passed');
  expect(verdictOf(await checkText(polls + sends)), 'concatenated logs are sorted').toBe('passed');
});

test('a violation that only skewed clocks may have caused is refused', async () => {
  const lines = [
    line(5, 0, 'invoke', 'send', 7),
    line(1, 1, 'invoke', 'poll', 0),
    line(6, 0, 'ok', 'send', 0),
    line(2, 1, 'ok', 'poll', [[0, 7]]),
  ];

  await expect(checkText(lines.join(''))).rejects.toThrow('the lines contradict the timestamps');
});

type Row = { readonly [field: string]: unknown };

/** Writes one JSON record per operation. They run one after another, and each has its own client. */
const records = (...rows: readonly Row[]): string =>
  rows.map((row, at) => `${JSON.stringify({ client: at, ...row, start_ms: 10 * at, end_ms: 10 * at + 5 })}\n`).join('');

const sent = (value: unknown, result: unknown, more: Row = { key: 'a' }): Row => ({
  op: 'send',
  ...more,
  value,
  result,
});
const polled = (value: unknown, result: unknown, more: Row = { key: 'a' }): Row => ({
  op: 'poll',
  ...more,
  value,
  result,
});

/** Writes a table whose rows lack the columns for the times. */
const csv = (header: string, ...rows: readonly string[]): string =>
  `${header},start_ms,end_ms\n${rows.map((row, at) => `${row},${1000 * at},${1000 * at + 5}\n`).join('')}`;

const topic = { topic: 't' };
const first = { topic: 't', partition: 0 };
const second = { topic: 't', partition: 1 };
const kafkajs = (number: number, offset: number, errorCode = 0): Row[] => [
  { topicName: 't', partition: number, errorCode, baseOffset: `${offset}`, logAppendTime: '-1', logStartOffset: '0' },
];
const kafkajsMessage = (offset: number, value: string): Row => ({
  magicByte: 2,
  attributes: 0,
  timestamp: '1700000000000',
  offset: `${offset}`,
  key: 'user',
  value,
  headers: {},
  isControlRecord: false,
});
const franz = (Partition: number, Offset: number, Value: string): Row => ({
  Key: null,
  Value,
  Timestamp: '2024-01-01T00:00:00Z',
  Topic: 't',
  Partition,
  Attrs: {},
  ProducerEpoch: 0,
  ProducerID: 7,
  LeaderEpoch: 1,
  Offset,
});
const stream = [sent('x', '1700000000000-0'), sent('y', '1700000000000-1'), sent('z', '1700000000950-0')];
const [x, y, z] = stream.map(({ result, value }) => [result, value]) as [string[], string[], string[]];

test.each<[string, string, string]>([
  [
    'partitions in a column',
    'passed',
    csv(
      'op,key,partition_id,value,result',
      'send,t,0,a,0',
      'send,t,1,b,0',
      'poll,t,0,0,"[[0,""a""]]"',
      'poll,t,1,0,"[[0,""b""]]"',
    ),
  ],
  [
    'a message in the wrong partition',
    'invented message',
    records(sent('a', 0, first), sent('b', 0, second), polled(0, [[1, 'a']], second)),
  ],
  [
    "kafkajs's results and batches",
    'passed',
    records(
      sent('a', kafkajs(0, 0), topic),
      sent('b', kafkajs(1, 0), topic),
      polled(null, { ...first, highWatermark: '1', messages: [kafkajsMessage(0, 'a')] }, {}),
      polled(null, { ...second, message: kafkajsMessage(0, 'b') }, {}),
    ),
  ],
  [
    "franz-go's records, with an offset that is used twice",
    'offset conflict',
    records(
      sent('a', franz(1, 0, 'a'), topic),
      sent('b', franz(1, 0, 'b'), topic),
      polled(null, [franz(1, 0, 'a')], topic),
    ),
  ],
  [
    "the Java client's records and metadata",
    'passed',
    records(
      sent({ ...topic, key: 'user', value: 'a' }, { offset: 4, timestamp: 1, topicPartition: second }, {}),
      polled({ ...second, offset: 4 }, { 't-1': [{ ...second, offset: 4, serializedValueSize: 1, value: 'a' }] }, {}),
    ),
  ],
  [
    'a send that timed out before it learned its partition',
    'passed',
    records(
      sent('a', { ...first, offset: 0 }, topic),
      sent('b', null, { ...topic, partition: -1, status: 'timeout' }),
      polled(0, [[0, 'a']], first),
      polled(0, [[0, 'b']], second),
    ),
  ],
  [
    'one acknowledged send that reached two partitions',
    'invented message',
    records(sent('a', null, topic), polled(0, [[0, 'a']], first), polled(0, [[0, 'a']], second)),
  ],
  [
    'polls that omit the partition',
    'unknown',
    records(sent('a', 0, first), sent('b', null, topic), polled(0, [[0, 'a']], topic)),
  ],
  [
    'a skip after an assign of a partition',
    'skipped message',
    records(
      sent('a', 0, first),
      sent('b', 1, first),
      sent('c', 2, first),
      ...[{ op: 'assign', value: [first] }, polled(null, [[0, 'a']], first), polled(null, [[2, 'c']], first)].map(
        (row) => ({ ...row, client: 9 }),
      ),
    ),
  ],
  ...['from', 'start_offset', 'offset'].map((name): [string, string, string] => [
    `a skip from the start in the column ${name}`,
    'skipped message',
    csv(`op,key,value,${name},result`, 'send,t,a,,0', 'send,t,b,,1', 'poll,t,,0,"[[1,""b""]]"'),
  ]),
  ...[-1, -1001].map((offset): [string, string, string] => [
    `the offset ${offset}`,
    'passed',
    csv('op,key,value,result', `send,t,a,${offset}`, 'send,t,b,1', 'poll,t,0,"[[0,""a""],[1,""b""]]"'),
  ]),
  [
    'stream ids, read as by XRANGE',
    'passed',
    records(...stream, polled('-', [x, y]), polled(y[0], [y, z]), polled(`(${y[0]}`, [z])),
  ],
  [
    'stream ids, read as by XREAD',
    'passed',
    records(...stream, polled('0-0', [['a', [x]]]), polled(x[0], [{ id: y[0], message: 'y' }, z]), polled('$', null)),
  ],
  [
    'a start that is half of a stream id',
    'passed',
    records(...stream, polled(0, [x, y]), polled(1_700_000_000_900, [z])),
  ],
  ['a skipped stream id', 'skipped message', records(...stream, polled(x[0], [z]))],
  [
    'stream ids that differ in length',
    'passed',
    records(
      sent('x', '5-9'),
      sent('y', '5-10'),
      polled(0, [
        ['5-9', 'x'],
        ['5-10', 'y'],
      ]),
    ),
  ],
  [
    'a message that the polls in the column final miss',
    'unseen write',
    csv(
      'op,key,value,result,final',
      'send,t,a,0,',
      'send,t,b,1,',
      'poll,t,0,"[[0,""a""]]",true',
      ...Array.from({ length: 12 }, () => 'poll,t,1,[],true'),
    ),
  ],
  [
    'a send whose result holds an error',
    'passed',
    records(sent('a', { offset: 0, error: 'timeout' }), sent('b', { offset: 0, error: '' }), polled(0, [[0, 'b']])),
  ],
  [
    'a send whose result holds an error code',
    'passed',
    records(sent('a', kafkajs(0, 0, 7), topic), sent('b', kafkajs(0, 0), topic), polled(0, [[0, 'b']], first)),
  ],
  [
    'a message that looks like an error',
    'skipped message',
    records(sent({ error: 'x' }, 0), sent({ error: 'y' }, 1), polled(0, [[1, { error: 'y' }]])),
  ],
  [
    'messages that polls return in Base64',
    'unknown',
    records(sent('a', 0, first), polled(0, [franz(0, 0, 'YQ==')], first)),
  ],
  [
    'a key of 3,000 nested brackets',
    'passed',
    records(
      ...[sent('a', 0), polled(0, [[0, 'a']])].map((row) => ({ ...row, key: '['.repeat(3000) + ']'.repeat(3000) })),
    ),
  ],
])('a log with %s: %s, and no field is ignored', async (_, verdict, text) => {
  const report = await checkText(text);

  expect([verdictOf(report), report.ignoredFields]).toEqual([verdict, undefined]);
});

test('a violation shows 64-bit offsets and stream ids as they were written', async () => {
  const low = '18014398509481985';
  const high = '18014398509481987';
  const large = csv(
    'op,key,value,result',
    `send,t,a,${low}`,
    `send,t,b,${high}`,
    `poll,t,0,"[[${high},""b""],[${low},""a""]]"`,
  );
  const sentences: unknown[] = [];
  for (const text of [large, records(...stream, polled(0, [x, z]))])
    sentences.push((await checkText(text)).incidents?.[0]?.sentence);

  expect(sentences).toMatchInlineSnapshot(`
    [
      "In log "t", a poll of process 0 at 2.00 s returned offset 18014398509481985 after offset 18014398509481987.",
      "In log "a", a send of process 1 at 0.01 s got offset 1700000000000-1 for message "y", but a poll of process 3 at 0.04 s from offset 0 skipped offset 1700000000000-1 and returned offset 1700000000950-0.",
    ]
  `);
});

test('numbers that come back as text are named as the cause', async () => {
  const header = 'op,key,value,result';
  const onlyDigits = await checkText(csv(header, 'send,t,100,0', 'poll,t,0,"[[0,""100""]]"'));
  const mixed = await checkText(csv(header, 'send,t,a,0', 'send,t,100,1', 'poll,t,0,"[[0,""a""],[1,""100""]]"'));

  expect([onlyDigits.outcome.reasons[0], mixed.incidents?.[0]?.likelyCause]).toMatchInlineSnapshot(`
    [
      "Could not check log integrity: sends have messages such as the number 100, but polls return them in another form, such as "100"; record both in the same form.",
      "A client sent 100, but 100 and "100" are different messages. Record both in the same form.",
    ]
  `);
});

test.for([
  ['send,Orders,b,1', '""b""', 'A client sent it to "Orders", but "Orders" and "orders" are different logs.'],
  ['send,orders,1.500,1', '1500', 'A client sent "1.500", but "1.500" and 1500 are different messages.'],
] as const)('another spelling, as in %s, is named as the cause', async ([row, returned, hint]) => {
  const { incidents } = await checkText(
    csv('op,key,value,result', 'send,orders,a,0', row, `poll,orders,0,"[[0,""a""],[1,${returned}]]"`),
  );

  expect(incidents?.[0]?.likelyCause).toBe(`${hint} Record both in the same form.`);
});

test('a send without a key is named as the cause', async () => {
  const { incidents } = await checkText(
    csv('op,key,value,result', 'send,orders,a,0', 'send,,b,1', 'poll,orders,0,"[[0,""a""],[1,""b""]]"'),
  );

  expect(incidents?.[0]?.likelyCause).toBe('A client sent it without a key. Record the key of every send.');
});

test('1.000 is not read as offset 1', async () => {
  const text = csv('op,key,value,result', 'send,t,a,1.000', 'poll,t,0,"[[1000,""a""]]"');

  await expect(checkText(text)).rejects.toThrow('"1.000"');
});

test('a queue with send and receive is not taken for a log', async () => {
  const path = join(root, 'queue');
  writeFileSync(path, records(sent(1, null), { op: 'receive', key: 'a', result: 1 }));
  const notes: string[] = [];
  const terminal = { print: () => {}, note: (note: string) => void notes.push(note), colour: false };

  const { exitCode } = await showCheck({}, terminal, { path, flags: {} });

  expect([exitCode, notes.at(-1)]).toMatchInlineSnapshot(`
    [
      2,
      "If this is a queue, name its operations enqueue and dequeue. A log has send and poll.",
    ]
  `);
});

describe('an ignored field', () => {
  const inTwoPlaces = (field: string): string =>
    records(
      sent('a', 0, { key: 'a', [field]: 1 }),
      sent('b', 0, { key: 'a', [field]: 2 }),
      sent('c', 1, { key: 'a', [field]: 2 }),
      polled(0, [[0, 'b']], { key: 'a', [field]: 2 }),
    );

  test('leaves a violation unknown if there is no time to try it as part of the key', async () => {
    const { outcome } = await checkText(inTwoPlaces('tenant'), { for: 1e-9 });

    expect([outcome.kind, outcome.reasons[0]]).toEqual(['unknown', expect.stringContaining('Raise --for')]);
  });

  test('that explains a violation as part of the key makes it unknown', async () => {
    const { outcome, ignoredFields, incidents } = await checkText(inTwoPlaces('tenant'));

    expect([outcome, ignoredFields, incidents]).toMatchInlineSnapshot(`
      [
        {
          "exitCode": 2,
          "headline": "Undecided: a field may explain the violation. The check ignored the field "tenant".",
          "kind": "unknown",
          "reasons": [
            "In log "a", a send of process 0 at 0.01 s got offset 0 for message "a", but a send of process 1 at 0.01 s got offset 0 for message "b". The history passes if the ignored field "tenant" is part of the key. In that case, record the whole key in the field "key". If it is irrelevant, use --ignore-fields tenant.",
            "Warning: the check ignored the field "tenant", which could change the verdict. A key belongs in "key", an outcome in "type" or "status", and a result in "result". Use --ignore-fields to declare a field irrelevant.",
          ],
        },
        [
          "tenant",
        ],
        [],
      ]
    `);
  });

  test.each<CheckArguments>([{}, { workload: 'log' }, { claim: 'at-least-once-log' }])(
    'can be declared irrelevant with %o',
    async (options) => {
      const report = await checkText(inTwoPlaces('tenant'), { ...options, ignoreFields: ['tenant'] });

      expect([verdictOf(report), report.ignoredFields]).toEqual(['offset conflict', undefined]);
    },
  );

  const skip = (onSend: Row, onPoll: Row = onSend): string =>
    records(sent('a', 0, { key: 'a', ...onSend }), sent('b', 1), polled(0, [[1, 'b']], { key: 'a', ...onPoll }));

  test.each<[string, string, readonly string[] | undefined, string]>([
    ['names a broker', 'offset conflict', undefined, inTwoPlaces('broker')],
    ['only polls have', 'skipped message', ['limit'], skip({}, { limit: 10 })],
    ['holds the outcome', 'unknown', ['http'], skip({ http: 503 }, {})],
    [
      'holds the outcome in the result',
      'unknown',
      ['result.acked'],
      records(sent('a', { offset: 0, acked: false }), sent('b', 0), polled(0, [[0, 'b']])),
    ],
    [
      'is in a polled record',
      'passed',
      ['result.aborted'],
      records(sent('a', 0), polled(0, [{ offset: 0, value: 'a', aborted: true }])),
    ],
    [
      'is a key next to a topic',
      'passed',
      ['key'],
      records(sent('a', 0, { ...topic, key: 'user' }), polled(0, [[0, 'a']], topic)),
    ],
  ])('that %s: %s', async (_, verdict, ignored, text) => {
    const report = await checkText(text);

    expect([verdictOf(report), report.ignoredFields]).toEqual([verdict, ignored]);
  });

  test("is none of those that Jepsen's Kafka test adds", async () => {
    const report = await check([
      send(7, 0),
      operation(2, 'send', '[[:send 1 8]]', '[[:send 1 8]], :error :timeout, :end-process? true', 'info'),
      assign('[1], :seek-to-beginning? true, :unseen {1 {:polled -1, :sent 0}}'),
      operation(
        1,
        'poll',
        '[[:poll]], :poll-ms 1000',
        '[[:poll {1 [[0 7]]}]], :rebalance-log [], :error [:consumer-commit "x"]',
      ),
    ]);

    expect([verdictOf(report), report.ignoredFields]).toEqual(['passed', undefined]);
  });

  test.each<[string, readonly string[] | undefined, number, readonly string[]]>([
    ['a set of its own', ['key'], 2, operation(0, 'add', '2, :key :other')],
    ['a refusal in the result', ['result.added'], 2, operation(0, 'add', '2', '{:added false}')],
    ['an error in the result', undefined, 0, operation(0, 'add', '2', '{:error :timeout}')],
    ['a node', undefined, 1, operation(0, 'add', '2, :node "n2"')],
  ])("in a history of Maelstrom's g-set: a missing element with %s", async (_, ignored, exitCode, add) => {
    const events = [operation(1, 'add', '1'), add, operation(1, 'read', 'nil, :final? true', '[1]')];
    const { outcome, ignoredFields } = await check(events, { workload: 'g-set' });

    expect([outcome.exitCode, ignoredFields]).toEqual([exitCode, ignored]);
  });
});
