import { describe, expect, test } from 'vitest';
import { Script } from '../testing/script.ts';
import { run, serialize } from './testing/run-command.ts';

const good = new Script().does(1, 'write', 41, null).does(3, 'read', null, 41).events;

describe('exit codes', () => {
  test('0: linearizable', async () => {
    const { code, out } = await run(['check', '-', '-m', 'cas-register'], serialize(good, 'jsonl'));
    expect(out).toMatch(/^linearizable as cas-register: true \(passed on key \w+\)\n/);
    expect(code).toBe(0);
  });

  test('2: no operation succeeded, in text and JSON, for a data type and for consistency models', async () => {
    const idle = new Script().invoke(1, 'write', 1).fail(1, 'write').invoke(2, 'read').info(2, 'read').events;
    for (const flags of [
      ['-m', 'register'],
      ['--models', 'all'],
    ])
      for (const output of ['text', 'json']) {
        const { code, out } = await run(['check', '-', ...flags, '--output', output], serialize(idle, 'jsonl'));
        expect(out).toContain('nothing was checked: no operation succeeded');
        expect(out).not.toMatch(/"valid": true| holds/);
        expect(code).toBe(2);
      }
  });

  test('a history in which no process saw the write of another is valid, with a note', async () => {
    const alone = new Script().does(1, 'write', 1, null).does(1, 'read', null, 1).does(2, 'write', 2, null);
    const { code, err } = await run(['check', '-', '-m', 'register'], serialize(alone.events, 'jsonl'));
    expect(err).toMatchInlineSnapshot(
      `"Note: 3 operations; no read observed another process's write, so little was tested."`,
    );
    expect(code).toBe(0);
  });

  test('2: empty, or not decided in time', async () => {
    const empty = await run(['check', '-', '-m', 'cas-register']);
    expect(empty.out).toContain('nothing was checked: the history has no operations');
    expect(empty.code).toBe(2);
    const long = new Script();
    for (let value = 0; value < 5_000; value++) long.does(1, 'write', value, null);
    const late = await run(['check', '-', '-m', 'register', '--for', '0ms'], serialize(long.events, 'jsonl'));
    expect(late.out).toContain(
      'linearizable as register: unknown (undecided: stopped while reading the file, after 2,000 events)',
    );
    expect(late.code).toBe(2);
  });

  test('2: violated in timestamp order but not in line order', async () => {
    const lines = [
      '{:process 0, :type :invoke, :f :write, :value 1, :time 10}',
      '{:process 0, :type :ok, :f :write, :value 1, :time 20}',
      '{:process 1, :type :invoke, :f :read, :value nil, :time 5}',
      '{:process 1, :type :ok, :f :read, :value 1, :time 6}',
    ].join('\n');
    const warning = 'Line 3 has time 5, which is earlier than time 20 on line 2';
    for (const flags of [
      ['-m', 'register'],
      ['--models', 'linearizable'],
    ]) {
      const { code, out, err } = await run(['check', '-', ...flags], lines);
      expect(out).toContain('violated in timestamp order but not in line order');
      expect(err).toContain(warning);
      expect(code).toBe(2);
    }
    const { code, out, err } = await run(['convert', '-', '--to', 'jsonl'], lines);
    expect(out.match(/"time":\d+/g)).toEqual(['"time":5', '"time":6', '"time":10', '"time":20']);
    expect(err).toBe(`Warning: ${warning}. The output is sorted by timestamp.`);
    expect(code).toBe(0);
  });

  test('a truncated last event is reported, and the rest is checked', async () => {
    const { code, err } = await run(['check', '-', '-m', 'register'], `${serialize(good, 'jsonl')}{"ind`);
    expect(err).toMatchInlineSnapshot(
      `"Warning: the last event is truncated and was ignored. Line 5: expected a JSON object, found "{\\"ind"."`,
    );
    expect(code).toBe(0);
  });
});
