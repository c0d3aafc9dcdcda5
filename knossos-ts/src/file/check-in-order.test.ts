import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { FileOptions } from './file-options.ts';
import { checkFile } from './check-file.ts';
import { checkModelsFile } from './check-models-file.ts';

let folder = '';
beforeAll(() => void (folder = mkdtempSync(join(tmpdir(), 'knossos-test-'))));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Writes a history file. Each line has the form `process type f value @time`, optionally preceded by `#index`. */
function written(lines: readonly string[]): string {
  const path = join(folder, 'history.edn');
  const maps = lines.map((line) => {
    const [, index, process, type, f, value, time] =
      /^(?:#(\d+) )?(\d+) (\w+) (\w+) (\S+)(?: @(\S+))?$/.exec(line) ?? [];
    const marks = `${index === undefined ? '' : `:index ${index}, `}${time === undefined ? '' : `:time ${time}, `}`;
    return `{${marks}:process ${process}, :type :${type}, :f :${f}, :value ${value}}\n`;
  });
  writeFileSync(path, maps.join(''));
  return path;
}

const judged = async (lines: readonly string[], more: Partial<FileOptions> = {}) => {
  const path = written(lines);
  const { verdict, disorder } = await checkFile(path, { model: 'cas-register', ...more });
  const { verdicts } = await checkModelsFile(path, { models: ['linearizable'], ...more });
  expect(verdicts.get('linearizable')?.valid).toBe(verdict.valid);
  return { valid: verdict.valid, disorder };
};

/** Each operation was logged when it returned. According to their timestamps, the two overlap. */
const inPairs = ['0 invoke write 1 @10', '0 ok write 1 @40', '1 invoke read nil @20', '1 ok read nil @30'];
const disorder = 'Line 3 has time 20, which is earlier than time 40 on line 2';

test('without an index, timestamps determine the order', async () => {
  expect(await judged(inPairs)).toEqual({ valid: true, disorder });
});

test('a violation in both timestamp order and line order is reported', async () => {
  const lines = [
    '0 invoke write 1 @10',
    '0 ok write 1 @15',
    '1 invoke read nil @30',
    '1 ok read nil @40',
    '0 invoke read nil @35',
    '0 ok read 1 @45',
  ];
  expect(await judged(lines)).toMatchInlineSnapshot(`
    {
      "disorder": "Line 5 has time 35, which is earlier than time 40 on line 4",
      "valid": false,
    }
  `);
});

test('a violation only in timestamp order is unknown, because clocks may differ', async () => {
  const lines = [
    '1 invoke read nil @30',
    '1 ok read nil @40',
    '0 invoke write 1 @10',
    '0 ok write 1 @20',
    '1 invoke read nil @50',
    '1 ok read 1 @60',
  ];
  expect(await judged(lines)).toMatchObject({ valid: 'unknown' });
  const path = written(lines);
  const { verdict, summary } = await checkFile(path, { model: 'cas-register' });
  expect([summary, verdict]).toEqual([
    'undecided',
    {
      valid: 'unknown',
      reason: 'error',
      detail: expect.stringContaining('client clocks may differ') as string,
    },
  ]);
  const models = await checkModelsFile(path, { models: 'all' });
  expect([models.holds, models.breaks]).toEqual([['sequential'], []]);
});

test('a violation in concatenated client logs is unknown, because only timestamps order them', async () => {
  const stale = ['0 invoke write 1 @10', '0 ok write 1 @20', '1 invoke read nil @5', '1 ok read 1 @6'];
  expect(await judged(stale)).toMatchObject({ valid: 'unknown' });
  const both = ['0 invoke write 1 @20', '0 ok write 1 @30', '1 invoke write 2 @1', '1 ok write 2 @2'];
  const read = ['2 invoke read nil @40', '2 ok read 2 @50'];
  expect(await judged([...both, ...read])).toMatchObject({ valid: 'unknown' });
});

test('a history that no order explains is violated, even if clocks differ', async () => {
  const lines = ['0 invoke write 1 @10', '0 ok write 1 @20', '1 invoke read nil @5', '1 ok read 7 @6'];
  expect(await judged(lines)).toMatchObject({ valid: false });
});

test('unordered lines are sorted, even if events have the same time', async () => {
  expect(await judged(inPairs.toReversed())).toMatchObject({ valid: true });
  const tied = ['0 ok write 1 @10', '0 invoke write 1 @10', '1 ok read 1 @11', '1 invoke read nil @11'];
  expect(await judged(tied)).toEqual({ valid: true, disorder: undefined });
});

test('an index takes precedence over lines and times', async () => {
  const lines = ['#0 0 invoke write 1 @10', '#1 0 ok write 1 @40', '#2 1 invoke read nil @20', '#3 1 ok read nil @30'];
  expect(await judged(lines)).toEqual({ valid: false, disorder: undefined });
  expect(await judged(lines.toReversed())).toEqual({ valid: false, disorder: undefined });
});

test('an index on only some events is an error with its line', async () => {
  const [first = '', ...more] = inPairs;
  await expect(judged([`#0 ${first}`, ...more])).rejects.toThrow(
    'Line 2: expected :index, because earlier events have one; set it on all events or on none',
  );
  await expect(judged([first, ...more.map((line, at) => `#${at} ${line}`)])).rejects.toThrow(
    'Line 2: found :index, but earlier events have none; set it on all events or on none',
  );
});

test('if the clock of a process goes backward, line order is used where it is conclusive', async () => {
  const back = ['0 invoke write 1 @10', '0 ok write 1 @5', '1 invoke read nil @20', '0 invoke read nil @21'];
  const end = ['0 ok read 1 @30'];
  expect(await judged([...back, '1 ok read 1 @29', ...end])).toMatchObject({ valid: true });
  expect(await judged([...back, '1 ok read nil @29', ...end])).toMatchObject({ valid: 'unknown' });
  expect(await judged([...back, '1 ok read 7 @29', ...end])).toMatchObject({ valid: false });
});

test('a history that is malformed in every order is an error with its line in the file', async () => {
  const lines = ['1 invoke read nil @50', '0 invoke write 1 @10', '0 ok write 1 @20', '0 ok write 1 @30'];
  await expect(judged(lines)).rejects.toThrow('Line 4: process 0 completes write without having invoked it');
  await expect(judged(['0 ok write 1 @20', '1 invoke read nil @50'])).rejects.toThrow(
    'Line 1: process 0 completes write without having invoked it',
  );
  await expect(judged(['0 invoke write 1 @20', '0 ok write 1', '1 invoke read nil @10'])).rejects.toThrow(
    'Line 3 has time 10, which is earlier than time 20 on line 1, and line 2 has none; give all events a time or an index',
  );
});
