/** Histories in the variants that different versions and bindings of Jepsen write. */
import { writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { writeFile, run } from '../cli/testing/run-command.ts';
import { checkSync } from '../check-history.ts';
import { readHistory } from '../formats/read-history.ts';
import type { HistoryEvent } from '../history/operation.ts';
import { checkFile } from './check-file.ts';
import { convertFile } from './convert-file.ts';

const lines = (all: readonly string[]): string => `${all.join('\n')}\n`;
const codeOf = async (text: string, ...flags: readonly string[]): Promise<number> =>
  (await run(['check', writeFile('history', text), ...flags])).code;

const staleRead = [
  [0, 'invoke', 'write', 3],
  [0, 'ok', 'write', 3],
  [1, 'invoke', 'read', null],
  [1, 'ok', 'read', null],
] as const;

describe('the time -1 means that an event has no time', () => {
  const notations = {
    edn: (times: readonly number[]) =>
      staleRead.map(
        ([process, type, f, value], at) =>
          `{:index ${at}, :time ${times[at]}, :process ${process}, :type :${type}, :f :${f}, :value ${value ?? 'nil'}}`,
      ),
    'edn without an index': (times: readonly number[]) =>
      notations.edn(times).map((line) => line.replace(/:index \d/, ':index -1')),
    'edn with reversed lines': (times: readonly number[]) => notations.edn(times).toReversed(),
    json: (times: readonly number[]) =>
      staleRead.map(([process, type, f, value], index) =>
        JSON.stringify({ index, time: times[index], process, type, f, value }),
      ),
    jsonl: (times: readonly number[]) =>
      staleRead.map(([process, type, f, value], index) =>
        JSON.stringify({ index, time: times[index], process, type, f, key: 'x', value }),
      ),
  };
  const allTimes = [
    [-1, -1, -1, -1],
    [10, -1, -1, 40],
    [1, -1, 2, -1],
    [2, 2, -1, 5],
    [17e17, -1, -1, 18e17],
  ];

  test.each(Object.entries(notations))('%s', async (_, written) => {
    for (const times of allTimes) {
      const text = lines(written(times));
      const inParts = await checkFile(writeFile('parts', text), { model: 'register', bytesAtOnce: text.length - 1 });
      const converted: string[] = [];
      await convertFile(writeFile('converted', text), {}, 'jsonl', (page) => converted.push(page));

      expect([times, await codeOf(text, '--model', 'register')]).toEqual([times, 1]);
      expect([times, inParts.verdict.valid]).toEqual([times, false]);
      expect([times, checkSync(readHistory(converted), { model: 'register' }).verdict.valid]).toEqual([times, false]);
    }
  });

  test('in events that are passed to the library', () => {
    const events = staleRead.map(([process, type, f, value], index): HistoryEvent => ({
      index,
      time: -1,
      process,
      type,
      f,
      key: null,
      value,
    }));

    expect(checkSync(events, { model: 'register' }).verdict.valid).toBe(false);
  });
});

test('timestamps with different numbers of decimal places keep their order', () => {
  const times = ['1700000000.5', '1700000000.6', '1700000000.723456789', '1700000000.823456789'];
  const text = staleRead.map(([process, type, f, value], at) =>
    JSON.stringify({ time: times[at], process, type, f, value }),
  );

  expect([...readHistory(lines(text))].map(({ time }) => time)).toEqual(times.map(Number));
});

test('a transaction violation counts if line order and timestamp order both show it, whichever key is used first', async () => {
  const text = lines([
    '{:time 12, :process 0, :type :invoke, :f :txn, :value [[:append :x 1]]}',
    '{:time 10, :process 1, :type :invoke, :f :txn, :value [[:append :y 1]]}',
    '{:time 20, :process 0, :type :ok, :f :txn, :value [[:append :x 1]]}',
    '{:time 30, :process 1, :type :ok, :f :txn, :value [[:append :y 1]]}',
    '{:time 40, :process 2, :type :invoke, :f :txn, :value [[:r :x nil] [:r :y nil]]}',
    '{:time 50, :process 2, :type :ok, :f :txn, :value [[:r :x [1]] [:r :y []]]}',
  ]);

  expect(await codeOf(text, '--model', 'list-append')).toBe(1);
});

test.each([
  '{:process 0, :type :invoke, :f :txn, :value [[:r 1] [:w 2 3]]}',
  '{"process": 0, "type": "invoke", "f": "txn", "value": [["r", 1], ["w", 2, 3]]}',
  '{"index":0,"time":0,"process":0,"type":"invoke","f":"txn","key":null,"value":[["r",1],["w",2,3]]}',
  '{":process": 0, ":type": ":invoke", ":f": ":txn", ":value": [[":r", 1], [":w", 2, 3]]}',
])('a read may be invoked without a value: %s', (line) => {
  expect([...readHistory(`${line}\n`)].map(({ value }) => value)).toEqual([
    [
      ['r', 1, null],
      ['w', 2, 3],
    ],
  ]);
});

test.each([
  '2026-08-01 09:00:01,000{GMT}\tINFO\t[jepsen worker 0] jepsen.print: ',
  'INFO [2026-08-01 09:00:01,000] jepsen worker 0 - jepsen.print ',
  'INFO  jepsen.print - ',
  '09:00:01.389 [jepsen worker 0] INFO  jepsen.util - ',
  '[jepsen worker 0] INFO j.util - ',
  'control-1  | 09:00:01 \u001B[36mjepsen.print\u001B[0;39m : ',
  '09:00:01 INFO ',
])('operations are found after the prefix %j', (prefix) => {
  const operations = staleRead.map(([process, type, f, value]) => `${process}\t:${type}\t:${f}\t${value ?? 'nil'}`);
  const log = ['Starting 5 nodes', ...operations, 'Run complete'].map((message) => `${prefix}${message}`);

  const reading = readHistory(log.join('\n'));

  expect([...reading]).toEqual([...readHistory(lines(operations))]);
  expect(reading.torn).toBeUndefined();
});

test('a cas may be [key from to]', () => {
  const text = lines([
    '{:process 0, :type :invoke, :f :cas, :value ["a" 1 2]}',
    '{:process 0, :type :ok, :f :cas, :value ["a" 1 2]}',
  ]);

  expect([...readHistory(text)].map(({ key, value }) => [key, value])).toEqual([
    ['a', [1, 2]],
    ['a', { swapped: true }],
  ]);
});

test.each([
  '{:process :compactor, :type :info, :f :compact, :value nil}',
  '{"process": "compactor", "type": "invoke", "f": "compact"}',
  ':compactor\t:info\t:compact\tnil',
])('a process with a name is not a client: %s', (line) => {
  expect([...readHistory(`${line}\n`)].map(({ process, f }) => [process, f])).toEqual([['nemesis', 'compact']]);
});

test('a write by a named process is rejected rather than skipped', () => {
  expect(() => [...readHistory('{:process :alice, :type :invoke, :f :write, :value 1}\n')]).toThrow(
    'give each client a number',
  );
});

test.each([
  ['results.edn', Buffer.from('{:stats {:valid? true},\n :valid? false}\n')],
  ['results.json', Buffer.from('{"stats": {"valid?": true}, "valid?": false}\n')],
  ['test.fressian', Buffer.from('c0edcaf7cdde6e616d65de64656d6ffd', 'hex')],
])('%s is rejected with a pointer to the history file', async (name, bytes) => {
  const path = writeFile(name, '');
  writeFileSync(path, bytes);

  const { code, err } = await run(['check', path, '--model', 'register']);

  expect(err).toContain('use the history.edn or history.txt next to it');
  expect(code).toBe(254);
});
