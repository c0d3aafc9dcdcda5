import { expect, test } from 'vitest';
import type { HistoryEvent } from '../../history/operation.ts';
import { JsonLineScanner, JsonMapScanner } from './json-line-scanner.ts';
import { formatJsonLine } from './json-lines.ts';
import type { LineScanner } from '../text/scanned-lines.ts';

/** Returns undefined for a line that falls back to the general reader. A scanned line needs some padding after it. */
function scanned(line: string, scanner: LineScanner<object> = new JsonLineScanner()): object | undefined {
  scanner.use(Buffer.from(`${line}\n${' '.repeat(40)}`));
  return scanner.scan(0);
}

const event: HistoryEvent = { index: 12, time: 4e9, process: 3, type: 'ok', f: 'read', key: 'ä', value: 17 };

const known: readonly HistoryEvent[] = [
  event,
  { ...event, type: 'invoke', key: null, value: null },
  { ...event, process: 'nemesis', type: 'info', f: 'partition', value: { nodes: ['n1'] } },
  { ...event, f: 'cas', value: { swapped: false, current: 3 } },
  { ...event, f: 'cas', value: [1, 'two'] },
  {
    ...event,
    f: 'txn',
    value: [
      ['r', 1, [2, 3]],
      ['append', 1, 4],
    ],
  },
  { ...event, type: 'fail', error: { code: 11, text: 'busy' }, node: 'n1' },
  { ...event, value: [], node: 'n1' },
];

test.each(known)('the scanner handles every kind of line that harness writes: %j', (one) => {
  expect(scanned(formatJsonLine(one))).toEqual(one);
});

test('spaces after colons and commas are allowed', () => {
  const line = formatJsonLine({ ...event, value: [1, 2] }).replaceAll(/[:,]/g, '$& ');

  expect(scanned(line)).toEqual({ ...event, value: [1, 2] });
});

test('an unusual line falls back to the general reader', () => {
  const line = formatJsonLine(event).replace('"index":12', '"index":1.2e1');

  expect(scanned(line)).toBeUndefined();
});

test('integers are exact', () => {
  const line = formatJsonLine(event).replace('"value":17', '"value":9007199254740993');

  expect(scanned(line)).toEqual({ ...event, value: 9007199254740993n });
});

test('the lines of other programs are scanned with their fields in any order, and with long times', () => {
  const line = '{"f": "cas", "value": [1, 2], "time": 1766000000000000001, "type": "invoke", "process": 0}';

  expect(scanned(line, new JsonMapScanner())).toEqual({
    line: 0,
    process: 0,
    type: 'invoke',
    f: 'cas',
    value: [1, 2],
    time: 1766000000000000001n,
  });
});
