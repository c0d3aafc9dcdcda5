/** The output speaks of the operations that the history has, and its advice respects the flags that were given. */
import { expect, test } from 'vitest';
import { run } from './testing/run-command.ts';

const futureRead = 'client,op,key,value,start,end\n0,read,x,7,10,20\n1,write,x,7,30,40\n';

test.each([[[]], [['--models', 'sequential,linearizable']]])(
  'with %j, another initial value is suggested only if none was given',
  async (flags) => {
    const guessed = await run(['check', '-', ...flags], futureRead);
    expect(guessed.out + guessed.err).toContain('--init 7');
    const given = await run(['check', '-', '--init', '0', ...flags], futureRead);
    expect([given.code, given.out + given.err]).toEqual([1, expect.not.stringContaining('--init')]);
  },
);

const event = (process: number, type: string, f: string, value: string): string =>
  `{:process ${process}, :type :${type}, :f :${f}, :value ${value}}\n`;

/** Returns calls without an argument, one after the other. */
const lockCalls = (
  ...calls: readonly (readonly [process: number, f: string, result: string, type?: string])[]
): string =>
  calls
    .map(
      ([process, f, result, type = 'ok']) =>
        event(process, 'invoke', f, 'nil') + event(process, type, f, `"${result}"`),
    )
    .join('');

const turn = lockCalls([0, 'acquire', 'ann'], [1, 'acquire', 'bob', 'fail'], [0, 'release', 'ann']);

test.each([
  ['is valid', turn + lockCalls([1, 'acquire', 'bob']), [], 0],
  ['is violated by two holders', lockCalls([0, 'acquire', 'ann'], [1, 'acquire', 'bob']), ['--model', 'owned-lock'], 1],
  [
    'is not blamed for what may be a refusal',
    turn + lockCalls([0, 'acquire', 'taken'], [1, 'acquire', 'taken']),
    [],
    2,
  ],
])('a lock whose results name the owners %s', async (_, history, flags, exitCode) => {
  const { code, out, err } = await run(['check', '-', ...flags], history);
  expect(err).not.toContain('not checked');
  expect([code, out]).toEqual([exitCode, expect.stringMatching(/^linearizable as owned-lock/)]);
});

test('a mutex whose result may be an owner suggests the model that reads it', async () => {
  const { code, out } = await run(['check', '-'], lockCalls([0, 'acquire', 'ann']));
  expect([code, out]).toEqual([2, expect.stringContaining('use --model owned-lock')]);
});

const transaction = (process: number, parts: string): string =>
  event(process, 'invoke', 'txn', parts) + event(process, 'ok', 'txn', parts);

test.each([
  [
    transaction(0, '[[:w :a 5] [:r :b nil] [:w :b 1]]') + transaction(1, '[[:r :b nil] [:w :b 2]]'),
    "Process 0's transaction #0 and process 1's transaction #2 both read null from key :b and then wrote to it (1 and 2), so one update was lost.",
  ],
  [
    transaction(0, '[[:w :b 1]]') + transaction(0, '[[:w :b 2]]') + transaction(1, '[[:r :b 1] [:w :b 3]]'),
    "Process 1's transaction #4 read 1 from key :b, and no order of the operations on that key explains that.",
  ],
])('a transaction that reads and writes a key is not called a cas: %#', async (history, sentence) => {
  const { out } = await run(['check', '-', '--model', 'key-value'], history);
  expect(out.split('\n')[1]).toBe(sentence);
  expect(out).not.toMatch(/\bcas\b/);
});
