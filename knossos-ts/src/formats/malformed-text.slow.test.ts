/**
 * Malformed input is rejected with the line number and what was expected there, and an incomplete history is never
 * accepted as complete.
 */
import { describe, expect, test } from 'vitest';
import { HistoryError } from '../history/history-error.ts';
import { maxValueDepth, maxEventLength, type FormatName } from './format.ts';
import { readHistory, type ReadOptions } from './read-history.ts';

const refusal = (text: string | Iterable<string>, options: ReadOptions = {}): string => {
  try {
    const reading = readHistory(text, options);
    const events = [...reading];
    return `${events.length} events${reading.torn === undefined ? '' : `, torn: ${reading.torn}`}`;
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    expect(error.message).toMatch(new RegExp(`^Line ${error.line}: `));
    return error.message;
  }
};

const ours = (index: number, process: number, type: string, f = 'write', value: unknown = 1): string =>
  `${JSON.stringify({ index, time: index, process, type, f, key: 'k', value })}\n`;

describe('a history that is not well-formed is rejected with the line number', () => {
  test.each<[string, string, string]>([
    [
      'a process that acts after its info',
      ours(0, 1, 'invoke') + ours(5, 1, 'info') + ours(6, 1, 'invoke'),
      'Line 3: process 1 acts again after its info; use a new process number after an indeterminate operation',
    ],
    [
      'two invocations by one process',
      ours(0, 1, 'invoke') + ours(1, 1, 'invoke', 'read'),
      'Line 2: process 1 invokes read while its write is in progress; give concurrent clients different process numbers',
    ],
    [
      'a completion without invocation',
      ours(0, 1, 'ok'),
      'Line 1: process 1 completes write without having invoked it; is the start of the history missing? Each operation needs an invoke event before its completion',
    ],
    [
      'a completion without invocation that may or may not have a key',
      '{:process 9, :type :ok, :f :read, :value nil}',
      'Line 1: process 9 completes read without having invoked it; is the start of the history missing? Each operation needs an invoke event before its completion',
    ],
    [
      'a completion of a different function',
      ours(0, 1, 'invoke') + ours(1, 1, 'ok', 'read'),
      'Line 2: process 1 completes read, but invoked write',
    ],
    [
      'a completion on another key',
      ours(0, 1, 'invoke') + ours(1, 1, 'ok').replace('"k"', '"x"'),
      'Line 2: process 1 completes write on key x, but invoked it on key k',
    ],
    [
      'a duplicate index',
      ours(4, 1, 'invoke') + ours(4, 1, 'ok'),
      'Line 2: duplicate index 4; give each event a unique index, or omit all indices',
    ],
    [
      'EDN whose maps have several lines',
      '[{:process 1\n :type :invoke\n :f :read :value [1 nil]}\n\n{:process 1 :type :info\n :f :read}\n {:process 1 :type :ok :f :read :value [1 2]}]',
      'Line 7: process 1 acts again after its info; use a new process number after an indeterminate operation',
    ],
    [
      'a log',
      'INFO  jepsen.util - 0\t:invoke\t:read\tnil\n\nINFO  jepsen.core - Starting up\nINFO  jepsen.util - 0\t:invoke\t:read\tnil\n',
      'Line 4: process 0 invokes read while its read is in progress; give concurrent clients different process numbers',
    ],
  ])('%s', (_, text, message) => {
    expect(refusal(text)).toBe(message);
  });
});

describe('a text that is not a history is rejected', () => {
  test.each<[string, ReadOptions, string]>([
    [
      'hello\nworld',
      {},
      'Line 1: expected a history (jsonl, edn, json, porcupine-kv, porcupine-jepsen, operations-json, csv, plume), found "hello"',
    ],
    [
      '\n# exported on Monday\n\n{"index":0}',
      {},
      'Line 2: expected a history (jsonl, edn, json, porcupine-kv, porcupine-jepsen, operations-json, csv, plume), found "# exported on Monday"; the history starts on line 4, so delete the lines above it',
    ],
    [
      'Process;Type;F;Value\n0;invoke;write;1',
      {},
      'Line 1: expected a history (jsonl, edn, json, porcupine-kv, porcupine-jepsen, operations-json, csv, plume), found "Process;Type;F;Value", which looks like a table without columns for the operation and its start and end times; write one row per operation under a header such as client,op,key,value,start,end,status',
    ],
    [
      '"{""process"":0,""type"":""invoke""}"',
      {},
      'Line 1: expected a history (jsonl, edn, json, porcupine-kv, porcupine-jepsen, operations-json, csv, plume), found "\\"{\\"\\"process\\"\\":0,\\"\\"type\\"\\":\\"\\"invoke\\"\\"}\\"", which was quoted by a spreadsheet; use the original file',
    ],
    [
      "{'process': 0, 'type': 'invoke'}",
      {},
      "Line 1: expected a history (jsonl, edn, json, porcupine-kv, porcupine-jepsen, operations-json, csv, plume), found \"{'process': 0, 'type': 'invoke'}\", which is Python syntax; write JSON with json.dumps",
    ],
    [
      '[{"process": 0, "value": NaN}]',
      {},
      'Line 1: expected a JSON object such as {"process": 0, "type": "invoke", ...}, found NaN in it, which is not JSON; write null or a string',
    ],
    [
      '{"index":0,"value":None}\n',
      {},
      'Line 1: expected a JSON object such as {"process": 0, "type": "invoke", ...}, found None in it, which is Python syntax; write JSON with json.dumps',
    ],
    [
      '{"events": [\n{"index":0,"process":0}]}',
      {},
      'Line 1: expected a history (jsonl, edn, json, porcupine-kv, porcupine-jepsen, operations-json, csv, plume), found "{\\"events\\": [", an object with the history in "events"; pass only that list',
    ],
    [
      '{:history [{:process 0}]}',
      {},
      'Line 1: expected a history (jsonl, edn, json, porcupine-kv, porcupine-jepsen, operations-json, csv, plume), found "{:history [{:process 0}]}", an object with the history in :history; pass only that list',
    ],
    [
      '<html>',
      {},
      'Line 1: expected a history (jsonl, edn, json, porcupine-kv, porcupine-jepsen, operations-json, csv, plume), found "<html>"',
    ],
    [
      '{:process 0 :type :invoke, :f :read, :value [1 nil]}\nfoo\n',
      {},
      'Line 2: expected a map such as {:process 0, :type :invoke, ...}, found "foo"',
    ],
    ['{:process 0 :type :invoke, :f :read, :value [1 nil]}]', {}, 'Line 1: expected a form, found ]'],
    [
      '[{:process 0 :type :invoke, :f :read, :value [1 nil]}] {}',
      {},
      'Line 1: expected the end of the text after the list, found more',
    ],
    ['[{:process 0 :type :invoke, :f :read, :value [1 nil]}}', {}, 'Line 1: expected a form, found }'],
    ['[{:process 0 :type :invoke, :f :read, :value [1 nil}]\n', {}, 'Line 1: expected a form, found }'],
    ['{"type": "invoke", "f": "read", "process": 0}\n', { independent: false }, '1 events'],
    [
      '[{"client": 0, "op": "read"}]',
      {},
      'Line 1: expected "process" to be a non-negative integer or "nemesis", found no such field; write two events for each operation, ' +
        '{"process": 0, "type": "invoke", "f": "write", "value": 1} when it starts and {"process": 0, "type": "ok", "f": "write", "value": 1} when it completes',
    ],
    [
      '{:process 0 :f :read}',
      {},
      'Line 1: expected :type to be one of :invoke, :ok, :fail, :info, found no such field; write two events for each operation, ' +
        '{:process 0, :type :invoke, :f :write, :value 1} when it starts and {:process 0, :type :ok, :f :write, :value 1} when it completes',
    ],
    [
      '{"Process": 0, "Type": "invoke", "F": "read"}\n',
      {},
      'Line 1: expected "process" to be a non-negative integer or "nemesis", found "Process"; write the name in lower case (with a json tag in Go)',
    ],
    [
      '2026/11/20 09:30:14 {"process": 0, "type": "invoke", "f": "write", "value": 1}\n',
      {},
      'Line 1: expected a history (jsonl, edn, json, porcupine-kv, porcupine-jepsen, operations-json, csv, plume), found "2026/11/20 09:30:14 {\\"process\\": 0, \\"type\\": \\"invoke\\", \\"f\\": \\"w"..., which has text before the event; keep only the part in {}',
    ],
    [
      'client,op,key,start\n0,put,x,1\n',
      {},
      'Line 1: expected a history (jsonl, edn, json, porcupine-kv, porcupine-jepsen, operations-json, csv, plume), found "client,op,key,start", which looks like a table without columns for the operation and its start and end times; write one row per operation under a header such as client,op,key,value,start,end,status',
    ],
    [
      '[{"type": "invoke", "f": "read", "process": 1.5}]',
      {},
      'Line 1: expected "process" to be a non-negative integer or "nemesis", found 1.5',
    ],
    [
      '[\n{"type": "invoke" "f": "read"}]',
      {},
      'Line 2: expected a JSON object such as {"process": 0, "type": "invoke", ...}, found "{\\"type\\": \\"invoke\\" \\"f\\": \\"read\\"}"',
    ],
    [
      '[1, 2]',
      { format: 'json' },
      'Line 1: expected a JSON object such as {"process": 0, "type": "invoke", ...}, found "1, 2"',
    ],
    [
      'INFO  jepsen.util - 0\t:invoke\t:raed\n',
      {},
      'Line 1: expected a line such as INFO  jepsen.util - 0 :invoke :read nil, found "INFO  jepsen.util - 0\\t:invoke\\t:raed"',
    ],
    [
      'INFO  jepsen.util - 0\t:invoke\t:cas\t[1\n',
      {},
      'Line 1: expected ] to close the [ from line 1, found the end of the text',
    ],
    ['INFO  jepsen.util - 0\t:invoke\t:cas\t[1 2] 3\n', {}, 'Line 1: expected one value, found "[1 2] 3"'],
  ])('%s', (text, options, message) => {
    expect(refusal(text, options)).toBe(message);
  });
});

test.each<[FormatName, string, string]>([
  [
    'edn',
    '{:process 0 :type :invoke :f :read :value nil\n{:process 1 :type :invoke :f :read :value nil}\n',
    'Line 3: expected } to close the { from line 1, found the end of the text',
  ],
  [
    'edn',
    '{:process 0 :type :invoke :f "read :value nil}\n{:process 1 :type :invoke :f :read :value nil}',
    'Line 2: expected " to close the string from line 1, found the end of the text',
  ],
  [
    'json',
    '{"process":0\n{"process":1,"type":"invoke","f":"read"}\n',
    'Line 1: expected ] or }, found the end of the text',
  ],
])('a missing bracket in the middle of %s does not drop the events after it', (format, text, message) => {
  expect(refusal(text, { format, independent: false })).toBe(message);
});

describe('excessive nesting is rejected and does not overflow the stack', () => {
  const levels = 1_000_000;
  const deep = `${'['.repeat(levels)}${']'.repeat(levels)}`;
  test.each<[FormatName, string]>([
    ['jsonl', `{"index":0,"time":0,"process":0,"type":"invoke","f":"write","key":"k","value":${deep}}\n`],
    ['jsonl', `{"index":0,"time":0,"process":0,"type":"invoke","f":"write","key":${deep},"value":1}\n`],
    ['jsonl', `{"index":${deep},"time":0,"process":0,"type":"invoke","f":"write","key":1,"value":1}\n`],
    ['json', `[{"process":0,"type":"invoke","f":"write","value":${deep}}]`],
    ['edn', `{:process 0 :type :invoke :f :write :value ${deep}}`],
    ['edn', `${'#_ '.repeat(levels)}{:process 0}`],
    ['edn', `${'#a '.repeat(levels)}{:process 0}`],
    ['edn', `${'^'.repeat(levels)}{:process 0}`],
    ['porcupine-jepsen', `INFO  jepsen.util - 0 :invoke :write ${deep}\n`],
  ])('%s', (format, text) => {
    expect(refusal(text, { format, independent: false })).toMatch(
      new RegExp(`nested at most ${maxValueDepth} deep|a deeply nested value`),
    );
  });
});

test('an endless event is rejected before it fills the memory', () => {
  function* endless(head: string, more: string): Generator<string> {
    yield head;
    for (let length = 0; length < 2 * maxEventLength; length += more.length) yield more;
  }
  const more = 'x'.repeat(2 ** 20);
  const message = `Line 1: expected an event of at most ${maxEventLength} characters, found a longer one; is this a history?`;
  expect(refusal(endless('{"index":0,"value":"', more))).toBe(message);
  expect(refusal(endless('{:process 0 :value "', more))).toBe(message);
  expect(refusal(endless('[{"process":0,"value":"', more))).toBe(message);
  expect(refusal(endless('INFO  jepsen.util - 0 ', more))).toBe(message);
});

test('a CSV row past the limit is blamed on a quote only if one is open', () => {
  const start = `client,op,value,start,end\n${'1,write,1,1,2\n'.repeat(20_000)}`;
  const long = 'x'.repeat(maxEventLength);
  expect(refusal([start, `1,write,${long},3,4\n`])).toContain('Line 20002: expected an event of at most');
  expect(refusal([start, `1,write,"\n${long}\n`])).toContain('Line 20002: found a quote that is not closed within');
});

test('a long value is accepted', () => {
  const long = 'x'.repeat(5_000_000);
  expect(refusal(ours(0, 1, 'invoke', 'write', long))).toBe('1 events');
  expect(refusal(`{:process 0 :type :invoke :f :write :value [1 "${long}"]}`)).toBe('1 events');
});

test('an empty text is an empty history, and so is an empty list', () => {
  for (const text of ['', '\uFEFF', '[]', '[\n]', '()', '(; nothing\n)']) expect(refusal(text)).toBe('0 events');
});

test('invalid UTF-8 is rejected with a readable error', () => {
  expect(refusal(new TextDecoder().decode(Buffer.from([0xff, 0xfe, 0x7b])))).toMatch(/^Line 1: expected a history/);
});

describe('an ok read without a value', () => {
  const json = '{"process":0,"type":"invoke","f":"read","key":"x"}\n{"process":0,"type":"ok","f":"read","key":"x"}\n';
  const edn = '{:process 0 :type :invoke :f :read}\n{:process 0 :type :ok :f :read}\n';
  const remedy = 'found no such field; write null if there was no value, and do not omit zeros (no omitempty in Go)';

  test('is rejected, since its writer may have omitted a zero', () => {
    expect(refusal(json)).toBe(`Line 2: expected "value" to be the result of the read, ${remedy}`);
    expect(refusal(edn)).toBe(`Line 2: expected :value to be the result of the read, ${remedy}`);
  });

  test('is ignored if reads of nil match anything', () => {
    expect(refusal(json, { nilReadsMatchAnything: true })).toBe('2 events');
  });
});

describe('an invocation without its required input', () => {
  const remedy = 'found no such field; write null if there was no value, and do not omit zeros (no omitempty in Go)';
  const history = (...fields: string[]): string =>
    fields
      .flatMap((given) => [`{"process":0,"type":"invoke",${given}}\n`, `{"process":0,"type":"ok",${given}}\n`])
      .join('');

  test.each(['write', 'put', 'append', 'enqueue', 'insert'])(
    '%s is rejected, since its input may be an omitted zero',
    (f) => {
      expect(refusal(history(`"f":"${f}"`))).toBe(`Line 1: expected "value" to be the input of the ${f}, ${remedy}`);
      expect(refusal(history(`"f":"${f}","value":null`))).toBe('2 events');
    },
  );

  test('add is rejected if other adds have one', () => {
    const bare = '"f":"add"';
    const one = '"f":"add","value":1';
    expect(refusal(history(bare, one))).toBe(`Line 1: expected "value" to be the input of the add, ${remedy}`);
    expect(refusal(history(one, bare))).toBe(`Line 3: expected "value" to be the input of the add, ${remedy}`);
    expect(refusal(history(bare, bare))).toBe('4 events');
  });
});
