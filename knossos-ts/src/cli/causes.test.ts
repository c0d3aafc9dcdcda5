import { expect, test } from 'vitest';
import { run } from './testing/run-command.ts';
import { sequentialEdn } from './testing/sequential-edn.ts';

const check = (line: string, flags = '') =>
  run(['check', '-', ...flags.split(' ').filter(Boolean)], sequentialEdn(line));

const register = 'write 4; read -> "4"';
const transactions = 'txn [[:w "4" 4]]; txn [[:r "4" nil]] -> [[:r "4" "4"]]';
const appends = 'txn [[:append 1 4]]; txn [[:r 1 nil]] -> [[:r 1 ["4"]]]';

test.for([
  [register, ''],
  [register, '--model register'],
  [register, '--models all'],
  [register, '--models causal'],
  ['write {:n 4}; read -> {:n "4"}', ''],
  ['write 4; cas ["4" 5]', '--models sequential'],
  [transactions, ''],
  [transactions, '--models read-committed'],
  [appends, ''],
  [appends, '--models all'],
  ['add 4; read -> ["4"]', ''],
  ['add 4; read -> ["4"]', '--model eventual-set'],
  ['add 4; remove 5; read -> ["4"]', ''],
  ['add 4; read -> "4"', '--model counter'],
  ['enqueue 4; dequeue -> "4"', ''],
  ['enqueue 4; drain -> ["4"]', '--model total-queue'],
  ['enqueue 4; dequeue -> "4"', '--model fifo-queue'],
  ['append 4; read -> ["4"]', ''],
  ['acquire 4 -> true; release "4"', '--model owned-lock'],
] as const)('a number that comes back as text is named: %s %s', async ([line, flags]) => {
  const { code, err } = await check(line, flags);

  expect(code).not.toBe(0);
  expect(err).toContain('the number 4 was written, but came back as the string "4"');
});

test.for([
  ['add 2; add 3; read -> "5"', ''],
  ['increment; read -> "5"', '--model counter'],
  ['transfer {:from 0, :to 1, :amount 2}; read -> {0 "5", 1 "9"}', ''],
  ['acquire "a" -> "5"', '--model owned-lock'],
] as const)('a computed number that is text is named: %s %s', async ([line, flags]) => {
  const { code, err } = await check(line, flags);

  expect([code, err]).toEqual([2, expect.stringContaining('returned the string "5". Text is never read as a number')]);
});

test('text that comes back as a number is named', async () => {
  const { err } = await check('append "4"; get -> 4', '--model append-string');

  expect(err).toContain('the string "4" was written, but came back as the number 4');
});

test.for(['write 4; write "4"; write 5; read -> "4"', 'write 4 -> {:revision "4"}; read -> 5'])(
  'no type is blamed in %s',
  async (line) => {
    const { code, err } = await check(line);

    expect([code, /came back|Text is never/.test(err)]).toEqual([1, false]);
  },
);

test.for([
  ['put "a"; get -> {:value "a", :revision 2}', 'cas-register'],
  ['add 1; read -> {:elements [1]}', 'eventual-set'],
  ['offer 1; poll -> 1; peek', 'unordered-queue'],
] as const)('the closest model to %s is %s', async ([line, model]) => {
  const { code, err } = await check(line);

  expect([code, err]).toEqual([2, expect.stringContaining(`the closest is ${model}.`)]);
});

test("a read that precedes the write of its value may have observed another process's write", async () => {
  const notes = async (written: number) =>
    (await check(`txn [[:r 1 nil]] -> [[:r 1 9]]; txn [[:w 1 ${written}]]`, '--models read-committed --init 9')).err;

  expect(await notes(8)).toContain('no read observed');
  expect(await notes(9)).not.toContain('no read observed');
});

test.for(['value', 'error'])('a first line whose %s is too deep is refused for that reason', async (field) => {
  const line = `{"process":0,"type":"invoke","f":"write","key":"x","${field}":${'['.repeat(201)}${']'.repeat(201)}}\n`;

  expect(await run(['check', '-'], line + line)).toMatchObject({
    code: 254,
    err: expect.stringContaining('Line 1: expected values nested at most 200 deep'),
  });
});
