/** JSON lines from programs in Go, Java and Python. */
import { expect, test } from 'vitest';
import { readHistory } from './read-history.ts';

const line = (index: number, type: string, fields: object): string =>
  `${JSON.stringify({ index, time: index, process: 0, type, f: 'write', key: 'x', ...fields })}\n`;

const read = (text: string): unknown[] => [...readHistory(text)];

test('fields without a value may be null or missing, and an error may be a string', () => {
  const text =
    line(0, 'invoke', { value: 1, error: null, node: null }) +
    line(1, 'ok', { error: '' }) +
    line(2, 'invoke', { f: 'read' }) +
    line(3, 'info', { f: 'read', key: undefined, error: 'timeout' });

  expect(read(text)).toEqual([
    { index: 0, time: 0, process: 0, type: 'invoke', f: 'write', key: 'x', value: 1 },
    { index: 1, time: 1, process: 0, type: 'ok', f: 'write', key: 'x', value: null },
    { index: 2, time: 2, process: 0, type: 'invoke', f: 'read', key: 'x', value: null },
    {
      index: 3,
      time: 3,
      process: 0,
      type: 'info',
      f: 'read',
      key: 'x',
      value: null,
      error: { code: null, text: 'timeout' },
    },
  ]);
});

test('an ok read without a value is rejected, since it may be an omitted zero', () => {
  expect(() => read(line(0, 'invoke', { f: 'read' }) + line(1, 'ok', { f: 'read' }))).toThrow(
    'Line 2: expected "value" to be a value, or null, found no such field; write null if there was no value, and do not omit zeros',
  );
});

test.each([
  [{ process: '0' }, 'write the number without quotes'],
  [{ process: undefined }, 'do not omit zeros (no omitempty in Go)'],
  [{ process: 'client-0' }, 'give each client a number'],
  [{ time: '2026-11-20T09:30:14Z' }, 'write a number, or omit all times and indices'],
  [{ type: 'INVOKE' }, 'write it in lower case'],
  [{ type: 'timeout' }, 'info (it may have happened)'],
  [{ type: undefined }, 'write two events for each operation'],
])('%j is rejected with a correction, in lines with and without indices', (fields, remedy) => {
  expect(() => read(line(0, 'invoke', { value: 1, ...fields }))).toThrow(remedy);
  expect(() => read(line(0, 'invoke', { value: 1, index: undefined, ...fields }))).toThrow(remedy);
});

test.each([{}, { index: undefined }])(
  'a write that has its value only in the completion is rejected (%j)',
  (fields) => {
    const text = line(0, 'invoke', fields) + line(1, 'ok', { ...fields, value: 5 });
    expect(() => read(text)).toThrow('found no such field; write null if there was no value, and do not omit zeros');
  },
);

test('keys that look alike are distinguished', () => {
  const text = line(0, 'invoke', { value: 1, key: 1 }) + line(1, 'ok', { value: 1, key: '1' });
  expect(() => read(text)).toThrow('process 0 completes write on key "1", but invoked it on key 1');
});
