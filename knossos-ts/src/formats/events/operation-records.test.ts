import { describe, expect, test } from 'vitest';
import { writeFile, run } from '../../cli/testing/run-command.ts';
import { pairOperations } from '../../intake/pair-operations.ts';
import { readHistory } from '../read-history.ts';
import { formatHistory } from '../catalogue.ts';

const lines = (...all: readonly string[]): string => `${all.join('\n')}\n`;

/** Each event as `time process type f key value`. */
const eventsIn = (text: string): string[] =>
  [...readHistory(text)].map(
    ({ time, process, type, f, key, value }) => `${time} ${process} ${type} ${f} ${JSON.stringify([key, value])}`,
  );

const header = 'client,op,key,value,start,end,status';
const table = lines(header, '2,read,x,1,50,60,ok', '1,write,x,1,10,20,ok');
const events = [
  '10 1 invoke write ["x",1]',
  '20 1 ok write ["x",null]',
  '50 2 invoke read ["x",null]',
  '60 2 ok read ["x",1]',
];

test.each([
  ['a table', table],
  ['semicolons and CR LF', `\uFEFFsep=;\r\n${table.replaceAll(',', ';').replaceAll('\n', '\r\n')}`],
  ['tabs and upper case', table.replaceAll(',', '\t').toUpperCase().replaceAll('X', 'x')],
  ['quotes, spaces and no final newline', table.replaceAll(/\w+/g, ' "$&" ').trimEnd()],
  ['a title and empty rows', `Run of Monday\n,,,,,,\n${table},,,,,,\n\n`],
  ['a repeated header', lines(header, '2,read,x,1,50,60,ok', header, '1,write,x,1,10,20,ok')],
  ['a status named result', table.replace('status', 'result')],
  [
    'flat objects',
    lines(
      '{"process": 2, "f": "read", "key": "x", "value": 1, "start_time": 50, "end_time": 60}',
      '{"process": 1, "f": "write", "key": "x", "value": 1, "start_time": 10, "end_time": 20}',
    ),
  ],
  [
    "Porcupine's operations",
    `[{"ClientId": 2, "Input": {"Op": "read", "Key": "x", "Value": 0}, "Call": 50, "Output": {"Value": 1}, "Return": 60},
      {"ClientId": 1, "Input": {"Op": "write", "Key": "x", "Value": 1}, "Call": 10, "Output": {"Value": 0}, "Return": 20}]`,
  ],
])('records are ordered by their times: %s', (_, text) => {
  expect(eventsIn(text)).toEqual(events);
});

test('timestamps are exact and respect their time zones', () => {
  const text = lines('op,value,start,end', 'write,1,2026-08-01T11:00:00.000000001+02:00,2026-08-01 09:00:00.000000003');

  expect(pairOperations(readHistory(text)).map((one) => one.completedAt - one.invokedAt)).toEqual([2]);
});

test.each([
  ['write,1,10,20,fail,', 'fail', null],
  ['write,1,10,20,failed,', 'info', null],
  ['write,1,10,20,,', 'info', null],
  ['write,1,10,20,ok,connection reset', 'info', null],
  ['write,1,10,,timeout,', 'info', null],
  ['write,1,10,9223372036854775807,,', 'info', null],
  ['read,,10,20,ok,', 'ok', null],
  ['read,007,10,20,ok,', 'ok', '007'],
  ['read,"a\n""b""",10,20,ok,', 'ok', 'a\n"b"'],
  ['read,,10,20,not found,', 'ok', null],
  ['cas,"[1,2]",10,20,ok,', 'ok', { swapped: true }],
  ['cas,"[1,2]",10,20,error,precondition-failed', 'ok', { swapped: false }],
])('the row %j is %s', (row, type, output) => {
  expect(pairOperations(readHistory(lines('op,value,start,end,status,error', row)))).toMatchObject([{ type, output }]);
});

describe('a client', () => {
  const processesIn = (...rows: readonly string[]): string[] =>
    [...readHistory(lines(header, ...rows))].flatMap(({ process, type, f }) =>
      process === 'nemesis' ? [f] : type === 'invoke' ? [String(process)] : [],
    );

  test('keeps its process if it calls at the time of its last return', () => {
    expect(processesIn('4,write,x,1,10,20,ok', '4,write,x,2,20,30,ok')).toEqual(['4', '4']);
  });

  test('continues as a new process after a timeout', () => {
    expect(processesIn('4,write,x,1,10,99,timeout', '4,write,x,2,20,30,ok')).toEqual(['4', '5']);
  });

  test('has no known session if its calls overlap', () => {
    expect(processesIn('4,write,x,1,10,25,ok', '4,write,x,2,20,30,ok')).toEqual(['4', 'overlapping-calls', '5']);
  });
});

test.each([
  [lines(header, '1,write,x,1,20,10,ok'), 'Line 2: expected a return time of at least 20, the call time, found 10'],
  [lines(header, '1,write,x,1,10,,ok'), 'Line 2: expected the return time of an operation that succeeded'],
  [lines(header, '1,write,x,1,"1,5",20,ok'), 'Line 2: expected the call time to be a number such as 1250 or 1.25'],
  [lines(header, '1,write,x,1,10,20,maybe'), 'Line 2: expected the status to be ok, fail'],
  [lines(header, '1,write,x,,10,20,ok'), 'Line 2: expected "value" to be the input of the write'],
  [lines(header, '1,cas,x,[1,2],10,20,ok'), 'Line 2: expected 7 cells as in the header, found 8'],
  [lines(header, '1,write,x,"1,10,20,ok'), 'Line 2: found a quote that is never closed'],
  [`${table}1,write,x,1,10,2`, 'the file is truncated'],
  [table.replace('key', 'register'), 'found no field "key", and unknown fields: "register"'],
  ['[{"op": "read", "value": 1, "call": 1, "return": 2},\n{"op": "wri', 'the file is truncated'],
  ['[{"input": {"op": "get", "key": "k"}, "output": {}, "call": 1, "return": 2}]', 'do not omit zeros'],
  ['[{"input": {"op": 0, "key": "k"}, "call": 1, "return": 2}]', 'expected "op" to be the name of a function'],
  ['{"operations": [{"client_id": 1, "call": 1}]}', 'an object with the history in "operations"; pass only that list'],
])('%j is rejected', (text, message) => {
  expect(() => eventsIn(text)).toThrow(message);
});

test('an unknown column is reported, since it may hold the outcome', async () => {
  const path = writeFile('operations.csv', table.replace('status', 'phase'));

  const { code, err } = await run(['check', path, '--model', 'register']);

  expect(err).toContain('Warning: the check ignored the field "phase"');
  expect(code).toBe(0);
});

test.each(['csv', 'operations-json'] as const)('strings that look like other values survive %s', (format) => {
  const values = ['1', '', ' a', 'null', '[1]', 'a,"b"\n', 12345678901234567890n, null, { value: [1.5] }];
  const written = values.flatMap((value, at) => {
    const event = { process: 0, f: 'write', key: value };
    return [
      { ...event, index: 2 * at, time: 2 * at, type: 'invoke', value },
      { ...event, index: 2 * at + 1, time: 2 * at + 1, type: 'ok', value: null },
    ] as const;
  });

  expect([...readHistory(lines(...formatHistory(written, format)))]).toEqual(written);
});
