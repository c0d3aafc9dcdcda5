import { afterEach, expect, test, vi } from 'vitest';
import { run, writeFile } from '../cli/testing/run-command.ts';
import { sequentialEdn } from '../cli/testing/sequential-edn.ts';
import { checkFile } from './check-file.ts';

afterEach(() => void vi.restoreAllMocks());

/** Like `sequentialEdn`, but each operation starts with its process: `0 lock; 1 lock`. */
const withProcesses = (line: string): string =>
  line
    .split('; ')
    .map((one) => sequentialEdn(one.slice(2)).replaceAll(':process 0', `:process ${one[0]}`))
    .join('');

const staleList = 'txn [[:append 7 1]]; txn [[:r 7 nil]] -> [[:r 7 []]]';
const staleRegister = 'txn [[:w 7 1]]; txn [[:r 7 nil]]';

/** An anomaly that some variant allows, and a continuation that none allows. */
const hidden: readonly (readonly [excused: string, certain: string, sentence: string])[] = [
  [staleList, 'txn [[:r 7 nil]] -> [[:r 7 [1 1]]]', 'read 1 twice'],
  [staleList, 'txn [[:append 7 1]]; txn [[:r 7 nil]] -> [[:r 7 [1 9]]]', '9'],
  [staleRegister, 'txn [[:r 7 nil]] -> [[:r 7 9]]', 'never written'],
  [staleRegister, 'txn [[:w 7 1]]; txn [[:r 7 nil]] -> [[:r 7 9]]', 'never written'],
  ['offer 1; offer 2; poll -> 1; poll -> 1', 'drain -> []', 'Value 2 was lost'],
  ['offer 1; poll; poll -> 1', 'poll -> 9', 'no enqueue of it was ever invoked'],
  ['offer 1; offer 2; poll -> [1 2]', 'fail offer 3; poll -> 3', 'enqueue of it failed'],
  ['lock "a"; lock "b"', 'lock "b"', 'acquired the lock'],
  ['put 1; delete; get -> ""', 'put 2; put 3; get -> 2', 'read 2'],
  ['put 1; delete; get -> ""', 'put 2; get -> ""', 'read null'],
  ['put 1; get "other" -> 5', 'put 2; get -> 1', 'read 1'],
  ['insert 1; insert 2', 'read -> 1', 'read 1'],
  ['append 1; read -> []', 'read -> [1 9]', 'never written'],
  ['add 1; remove 1; read -> [1]', 'read -> [9]', 'never written'],
];

test.for(hidden)('%s is excused, but does not hide %s', async ([excused, certain, sentence]) => {
  const alone = await run(['check', '-'], sequentialEdn(excused));
  const both = await run(['check', '-'], sequentialEdn(`${excused}; ${certain}`));

  expect([alone.code, both.code, both.out.split('\n')[1]]).toEqual([2, 1, expect.stringContaining(sentence)]);
});

test.for([
  ['0 lock; 0 lock; 0 unlock; 0 unlock; 1 lock', 2],
  ['0 lock; 0 lock; 0 unlock; 1 lock', 2],
  ['0 lock; 0 lock; 0 unlock; 1 lock -> false; 0 lock; 0 unlock; 0 unlock; 1 lock', 2],
  ['0 lock "a"; 0 lock "a"; 1 lock "b"; 0 unlock; 1 unlock', 2],
  ['0 lock; 0 lock; 1 lock', 1],
  ['0 lock; 0 lock; 0 unlock; 0 unlock; 1 lock; 2 lock', 1],
  ['0 lock "a"; 0 lock "a"; 1 lock "b"; 2 lock "a"', 1],
] as const)('with a lock that may be reentrant, %s has the exit code %i', async ([line, code]) => {
  expect((await run(['check', '-'], withProcesses(line))).code).toBe(code);
});

test('operations outside transactions must still be linearizable', async () => {
  const line = 'txn [[:w 7 1]]; txn [[:r 7 nil]]; write [7 2]; write [7 3]; read [7 nil] -> [7 2]';

  expect((await run(['check', '-'], sequentialEdn(line))).code).toBe(1);
});

/** Returns the verdicts under growing time limits, on a clock that advances by 1 ms whenever it is read. */
async function verdictsOverTime(line: string): Promise<readonly (boolean | 'unknown')[]> {
  const path = writeFile('timed.edn', sequentialEdn(line));
  let now = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => now++);
  const verdicts: (boolean | 'unknown')[] = [];
  for (const milliseconds of [...Array.from({ length: 40 }, (_, limit) => limit), 80, 160, 1e6]) {
    const { valid } = (await checkFile(path, { workers: 0, budget: { milliseconds } })).verdict;
    if (valid !== verdicts.at(-1)) verdicts.push(valid);
  }
  return verdicts;
}

test.for([
  [`${staleList}; txn [[:r 7 nil]] -> [[:r 7 [1 1]]]`, false],
  [`${staleRegister}; txn [[:r 7 nil]] -> [[:r 7 9]]`, false],
  ['offer 1; offer 2; poll -> 1; poll -> 1; poll -> 9', false],
  ['insert 1; insert 2; read -> 1', false],
  ['offer 1; offer 2; poll; poll -> 2; poll -> 1', 'unknown'],
  ['read -> 5; write 1; write 5; write 2; read -> 1; read -> 9; info flush', 'unknown'],
] as const)('a longer time limit never takes back a violation of %s', async ([line, valid]) => {
  const verdicts = await verdictsOverTime(line);

  expect(verdicts[0] === 'unknown' ? verdicts.slice(1) : verdicts).toEqual(valid === false ? [false] : []);
});
