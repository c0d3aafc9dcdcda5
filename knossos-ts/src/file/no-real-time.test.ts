/** Tests histories without real time: transactions recorded only as completions, and Plume's format. */
import { describe, expect, test } from 'vitest';
import { writeFile, run } from '../cli/testing/run-command.ts';
import { readHistory } from '../formats/read-history.ts';
import { pairOperations } from '../intake/pair-operations.ts';
import { checkFile } from './check-file.ts';

const lines = (...all: readonly string[]): string => `${all.join('\n')}\n`;
const check = (text: string, ...flags: readonly string[]) => run(['check', writeFile('history', text), ...flags]);

describe.each([
  ['plume', lines('r(1,5,0,0)', 'r(2,0,0,0)', 'w(1,5,1,1)')],
  ['edn', lines('{:process 0, :type :ok, :value [[:r 1 5] [:r 2 nil]]}', '{:process 1, :type :ok, :value [[:w 1 5]]}')],
  [
    'jsonl',
    lines(
      '{"index":0,"time":10,"process":0,"type":"ok","f":"txn","key":null,"value":[["r",1,[5]]]}',
      '{"index":1,"time":20,"process":1,"type":"ok","f":"txn","key":null,"value":[["append",1,5]]}',
    ),
  ],
])('a read that is listed before its write, in %s', (format, text) => {
  const model = format === 'jsonl' ? 'list-append' : 'key-value';

  test('is serializable', async () => {
    const { code, err } = await check(text, '--models', 'strong-session-serializable');

    expect(err).toContain('Note: this history has no real-time order');
    expect(err).not.toContain('--ties');
    expect(code).toBe(0);
  });

  test.each([
    ['--models serializable', false],
    ['--models strict-serializable,read-committed', false],
    ['--models sequential', false],
    ['--models strict-serializable', true],
    ['--models all', true],
    [`--model ${model}`, true],
  ])('with %s, is advised to name a level without real time: %s', async (flags, isAdvised) => {
    const { err } = await check(text, ...flags.split(' '));

    expect(err).toContain('Note: this history has no real-time order');
    expect(err.includes('Choose a level')).toBe(isAdvised);
  });

  test.each(['concurrent', 'ordered'] as const)(
    'is neither proven nor refuted by real time, with %s ties',
    async (ties) => {
      const inParts = await checkFile(writeFile('parts', text), { model, ties, bytesAtOnce: text.length - 1 });

      expect((await check(text, '--models', 'strict-serializable', '--ties', ties)).code).toBe(2);
      expect((await check(text, '--models', 'linearizable', '--ties', ties)).code).toBe(2);
      expect((await check(text, '--model', model, '--ties', ties)).code).toBe(2);
      expect(inParts.verdict.valid).toBe('unknown');
    },
  );

  test.each(['jsonl', 'edn', 'json'])('still has no real time after it is converted to %s', async (to) => {
    const { out } = await run(['convert', '-', '--to', to], text);
    const initial = format === 'plume' ? ['--init', '0'] : [];

    expect((await check(out, '--models', 'serializable', ...initial)).code).toBe(0);
    expect((await check(out, '--models', 'strict-serializable', ...initial)).code).toBe(2);
  });

  test('cannot be converted to a table, which needs times', async () => {
    const { code, err } = await run(['convert', '-', '--to', 'csv'], text);

    expect(err).toContain('orders operations by their times, and this history has no real time');
    expect(code).toBe(254);
  });
});

test.each([
  ['a lost update', lines('r(1,0,0,0)', 'w(1,1,0,0)', 'r(1,0,1,1)', 'w(1,2,1,1)'), 'snapshot-isolation', 'lost-update'],
  ['a read of an aborted write', lines('w(1,1,0,-1)', 'r(1,1,1,0)'), 'read-committed', 'G1a'],
  ['a session that misses its write', lines('w(1,1,0,7)', 'r(1,0,0,3)'), 'strong-session-serializable', '-process'],
])('%s is found without real time', async (_, text, level, anomaly) => {
  const { code, out } = await check(text, '--models', level);

  expect(out).toContain(anomaly);
  expect(code).toBe(1);
});

test("the lines of Plume's transactions may be interleaved, and aborted reads are skipped", () => {
  const text = lines('w(1,1,0,0)', 'w(2,2,1,1)', 'r(3,9,1,-1)', 'r(2,0,0,0)');

  expect(pairOperations(readHistory(text)).map(({ process, output }) => JSON.stringify([process, output]))).toEqual([
    '[0,[["w",1,1],["r",2,0]]]',
    '[1,[["w",2,2]]]',
  ]);
});

const completion = '{:process 0, :type :ok, :f :txn, :value [[:w 1 5]]}';

test.each([
  ['an invocation', lines(completion, completion.replace(':ok', ':invoke')), 'Line 1: process 0 completes txn without'],
  [
    'a late invocation',
    lines(...Array.from({ length: 6_000 }, () => completion), completion.replace(':ok', ':invoke')),
    'Line 1: process 0 completes txn without',
  ],
  ['a single operation', lines(completion, '{:process 1, :type :ok, :f :read, :value 1}'), 'Line 2: process 1'],
  ['a truncated last event', `${completion}\n{:process 1, :ty`, 'the file is truncated'],
  ['a truncated last event in Plume', 'w(1,1,0,0)\nw(1,2', 'the file is truncated'],
  [
    'decreasing indices',
    lines(completion.replace('{', '{:index 5, '), completion.replace('{', '{:index 4, ')),
    'Line 2: the index of process 0 decreases',
  ],
])('a file with %s is rejected', (_, text, message) => {
  expect(() => [...readHistory(text.match(/[^]{1,5000}/g) ?? [])]).toThrow(message);
});
