import { expect, test } from 'vitest';
import { parseEdn, formatEdn, formatEdnLines } from './edn/edn.ts';
import type { FormatName } from './format.ts';
import { formatJsonLine, parseJsonLines } from './json/json-lines.ts';
import { readHistory } from './read-history.ts';
import { formatHistory } from './catalogue.ts';

/** A write and a read of one process, at the given times. */
const lines = (times: readonly string[]): string =>
  times
    .map((time, index) => {
      const [f, value] = index < 2 ? ['write', 4] : ['read', index === 3 ? 4 : null];
      const data = index === 1 ? null : value;
      const type = index % 2 === 0 ? 'invoke' : 'ok';
      return `{"index":${index},"time":${time},"process":0,"type":"${type}","f":"${f}","key":"k","value":${data}}\n`;
    })
    .join('');

const timesOf = (text: string): number[] => [...readHistory(text)].map(({ time }) => time);

test.each([
  ['since 1970', ['1766000000000000100', '1766000000000000101', '1766000000000000099', '1766000000000000100']],
  ['beyond 64 bits', ['99999999999999999999999100', '99999999999999999999999101', '99999999999999999999999102']],
  ['in microseconds', ['1766000000000000.100', '1766000000000000.101', '1766000000000000.102']],
  ['in seconds', ['1766000000.000000100', '1766000000.000000101', '1766000000.000000102']],
  ['only some long', ['0', '1766000000000000101', '17', '1766000000000000102']],
  ['the first one long', ['1766000000000000101', '0', '1766000000000000102', '17']],
  ['short', ['0', '1.5', '9007199254740991', '-3']],
])('times %s are written as they were read, in every format', (_, times) => {
  const text = lines(times);
  const formatted = (name: FormatName, from: string): string => [...formatHistory(readHistory(from), name)].join('\n');
  for (const name of ['jsonl', 'edn', 'json'] as const) {
    expect(`${formatted('jsonl', formatted(name, text))}\n`).toBe(text);
  }
  expect([...formatHistory([...readHistory(text)], 'jsonl'), ''].join('\n')).toBe(text);
  const { events } = parseJsonLines(text);
  expect([...events.map(formatJsonLine), ''].join('\n')).toBe(text);
  const edn = [...formatEdnLines(events)];
  expect([...formatEdnLines(parseEdn(edn.join('\n')))]).toEqual(edn);
  expect(events.map((event, at) => formatEdn(event, at % 2 === 1 ? events[at - 1] : undefined))).toEqual(edn);
});

test('long times are relative to the first one and exact to the nanosecond', () => {
  expect(timesOf(lines(['1766000000000000100', '1766000000000000160', '1766000000000000040']))).toEqual([0, 60, -60]);
  expect(timesOf(lines(['-1766000000000000100', '-1766000000000000099']))).toEqual([0, 1]);
  expect(timesOf(lines(['1766000000000000.100', '1766000000000000.101', '1766000000000001']))).toEqual([0, 0.001, 0.9]);
  expect(timesOf(lines(['"1766000000000000100"', '"1766000000000000160"']))).toEqual([0, 60]);
  expect(timesOf(lines(['1.7660000000000001e+18', '1766000000000000160']))).toEqual([0, 60]);
  const edn = [':time 1766000000000000.100M', ':time 1766000000000000.101', ':time "1766000000000000.102"'].map(
    (time, at) => `{:process ${at}, :type :invoke, :f :read, :value nil, ${time}}`,
  );
  expect(parseEdn(edn.join('\n'), { independent: false }).map(({ time }) => time)).toEqual([0, 0.001, 0.002]);
});

test('times that fit into a number stay unchanged, even next to long ones', () => {
  expect(timesOf(lines(['9007199254740991', '0.1', '"12"', '-5']))).toEqual([9007199254740991, 0.1, 12, -5]);
  const long = ['1766000000000000100', '1766000000000000160'];
  expect(timesOf(lines(['7', ...long, '8']))).toEqual([7, 2 ** 52, 2 ** 52 + 60, 8]);
  expect(timesOf(lines([...long, '7', '8']))).toEqual([0, 60, 7 - 2 ** 52, 8 - 2 ** 52]);
});

test('the private written time of an event is invisible', () => {
  const [event] = parseJsonLines(lines(['1766000000000000100'])).events;
  const plain = { index: 0, time: 0, process: 0, type: 'invoke', f: 'write', key: 'k', value: 4 };
  expect(event).toStrictEqual(plain);
  expect(Reflect.ownKeys(event as object)).toEqual(Reflect.ownKeys(plain));
  expect(structuredClone(event)).toStrictEqual(plain);
});

test('an invalid time is an error with its line number', () => {
  expect(() => timesOf(lines(['"noon"']))).toThrow(
    'Line 1: expected "time" to be a number of nanoseconds, found "noon"',
  );
  expect(() => parseEdn('{:process 0, :type :invoke, :f :read, :value [1 nil], :time 1/3}')).toThrow(
    'Line 1: expected :time to be nanoseconds, found "1/3"',
  );
});
