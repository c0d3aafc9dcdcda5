import { expect, test } from 'vitest';
import { run, writeFile } from '../../cli/testing/run-command.ts';
import { readWrittenFile } from '../../file/written-file.ts';

/** An operation, with the values that the extra field has in its two events. */
type Timed = readonly [process: number, f: string, value: number, called: unknown, returned: unknown];

const jsonLines = (field: string, operations: readonly Timed[]): string =>
  operations
    .flatMap(([process, f, value, called, returned]) => [
      { [field]: called, process, type: 'invoke', f, key: 'x', value: f === 'read' ? null : value },
      { [field]: returned, process, type: 'ok', f, key: 'x', value },
    ])
    .map((event) => `${JSON.stringify(event)}\n`)
    .join('');

async function check(text: string, ...flags: string[]): Promise<readonly [code: number, firstLine: string]> {
  const { code, out } = await run(['check', '-', ...flags], text);
  return [code, out.split('\n')[0]?.replace('linearizable as cas-register: ', '') ?? ''];
}

/** The logs of two clients, one after the other. The read is stale only in line order. */
const correct: readonly Timed[] = [
  [0, 'write', 1, 1, 2],
  [0, 'write', 2, 5, 6],
  [1, 'read', 1, 3, 4],
];

/** The read is stale only in timestamp order. */
const stale: readonly Timed[] = [
  [0, 'write', 1, 1, 2],
  [1, 'read', 1, 5, 6],
  [2, 'write', 2, 3, 4],
];

test.for(['time_ns', 't_ns', 'timestamp_ms', 'elapsed', 'ts', 'eventTime'])('%s is read as the time', async (field) => {
  expect([await check(jsonLines(field, correct)), await check(jsonLines(field, stale))]).toEqual([
    [0, 'true (passed on key x)'],
    [2, 'unknown (undecided on key x)'],
  ]);
});

test('an instant in EDN is read as the time, also by the check of weaker models', async () => {
  const text = jsonLines('logged_time', correct)
    .replaceAll(/"(\w+)":/g, ':$1 ')
    .replaceAll(/"(invoke|ok|read|write)"/g, ':$1')
    .replaceAll('null', 'nil')
    .replaceAll(/:logged_time (\d)/g, ':logged_time #inst "2026-01-01T00:00:0$1Z"');

  expect((await check(text, '--models', 'linearizable'))[0]).toBe(0);
});

test('a clock with another name may be a version, so it makes a violation unknown and never a pass', async () => {
  const text = jsonLines('tick', correct);

  expect([await check(text), await check(text, '--ignore-fields', 'tick')]).toEqual([
    [2, 'unknown (undecided on key x), ignoring the field "tick"'],
    [1, 'false (violated on key x)'],
  ]);
});

test.for<readonly [string, string, readonly unknown[], string]>([
  ['a timestamp that agrees with the lines', 'time_ns', [1, 2, 2, 2, 2, 3], ''],
  ['a duration', 'poll_ms', [0, 7, 0, 3, 0, 5], ''],
  ['a setting', 'timeout_ms', [9, 9, 9, 9, 9, 9], ''],
  ['a count of events for each client', 'attempt', [0, 1, 2, 3, 0, 1], ', ignoring the field "attempt"'],
  [
    'a timestamp that only invocations have',
    'start_ns',
    [1, null, 5, null, 3, null],
    ', ignoring the field "start_ns"',
  ],
])('%s does not reorder the lines', async ([, field, values, ignored]) => {
  const operations = correct.map(([process, f, value], at): Timed => [
    process,
    f,
    value,
    values[2 * at],
    values[2 * at + 1],
  ]);

  expect(await check(jsonLines(field, operations))).toEqual([1, `false (violated on key x)${ignored}`]);
});

test('a field named like a unit of time is tried as a key if it holds words', async () => {
  const text = jsonLines('ns', [
    [0, 'write', 1, 'users', 'users'],
    [0, 'write', 2, 'orders', 'orders'],
    [1, 'read', 1, 'users', 'users'],
  ]);

  expect(await check(text)).toEqual([2, 'unknown (undecided on key x), ignoring the field "ns"']);
});

test('the events as written are sorted by the clock, in its unit', async () => {
  const { events } = await readWrittenFile(writeFile('clock.jsonl', jsonLines('t_ms', correct)));

  expect(events.map(({ process, time }) => `${process} ${time / 1e6}`).join()).toBe('0 1,0 2,1 3,1 4,0 5,0 6');
});

test('a conversion names the clock that it omits', async () => {
  const { err } = await run(['convert', '-', '--to', 'edn'], jsonLines('t_ns', correct));

  expect(err).toMatchInlineSnapshot(`"Warning: the output omits the field "t_ns"."`);
});
