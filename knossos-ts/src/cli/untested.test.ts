/** A valid verdict must say what was not tested, and every hint must be true. */
import { expect, test } from 'vitest';
import { run } from './testing/run-command.ts';
import { sequentialEdn } from './testing/sequential-edn.ts';

const check = (line: string, flags: string) => run(['check', '-', ...flags.split(' ')], sequentialEdn(line));

test.each([
  ['add 1; add 2; fail read', '--model set'],
  ['read -> []; add 1; info read', '--model set'],
  ['add 1; fail read', '--model counter'],
  ['enqueue 1; info dequeue', '--model fifo-queue'],
  ['append "a"', '--model append-string'],
  ['write 1; fail read', '--model register'],
  ['txn [[:append 1 1]]; fail txn [[:r 1 nil]]', '--model list-append'],
  ['txn [[:r 1 nil]]; txn [[:append 1 1]]', '--model list-append'],
  ['txn [[:r 1 nil]]; txn [[:append 1 1]]', '--models serializable'],
  ['txn [[:w 1 1]]', '--models serializable'],
  ['write 1', '--models all'],
])('%s is undecided with %s, because nothing was observed', async (line, flags) => {
  const { code, out } = await check(line, flags);

  expect([code, out]).toEqual([2, expect.stringContaining('no read succeeded after the updates')]);
});

test.each([
  ['add 1 -> true; add 1 -> false', '--model set'],
  ['add 1 -> nil; add 1 -> 2', '--model counter'],
  ['write 1; cas [1 2]', '--model cas-register'],
  ['acquire; release', '--model mutex'],
])('%s passes with %s, because its updates observe the object', async (line, flags) => {
  expect((await check(line, flags)).code).toBe(0);
});

test.each([
  ['write 1; write 2 -> 7; read -> 2', '--model register', 'operation 2 (write) returned 7'],
  ['put 1; put 2 -> 7; get -> 2', '--models all', 'operation 2 (write) returned 7'],
  ['append 1 -> 9; read -> [1]', '--model list-append', 'operation 0 (append) returned 9'],
  ['add 1 -> [5]; read -> [1]', '--model set', 'operation 0 (add) returned [5]'],
  ['add 1 -> 5; read -> 1', '--model eventual-counter', 'operation 0 (add) returned 5'],
])('%s with %s warns that a result was not checked', async (line, flags, example) => {
  const { code, err } = await check(line, flags);

  expect([code, err]).toEqual([
    0,
    expect.stringContaining(`1 update result was not checked; for example, ${example}.`),
  ]);
});

test('acknowledgements and repeated inputs are not results', async () => {
  expect((await check('write 1 -> :ok; set 2; write 3 -> true; read -> 3', '--model register')).err).toBe('');
});

test.each(['set', 'eventual-set'])('an add without an element is not an add of null for %s', async (model) => {
  const { code, out } = await check('add; read -> [0]', `--model ${model}`);

  expect([code, out]).toEqual([2, expect.stringContaining('the add has no element')]);
  expect((await check('add; read -> [nil]', `--model ${model}`)).code).toBe(0);
});

test.each([
  ['read -> 0; write 1; read -> 0', '--model register --init 0'],
  ['read -> 0; write 1; read -> 0', '--models all --init 0'],
  ['txn [[:w 1 1]]; txn [[:r 2 nil] [:r 1 nil]] -> [[:r 2 0] [:r 1 0]]', '--model key-value --init 0'],
  ['read; read -> 7', '--model register'],
  ['read; read -> 7', '--models all'],
  ['txn [[:r 1 nil]] -> [[:r 1 5]]; txn [[:w 1 5]]', '--models all'],
  ['read -> []; read -> [7]', '--model set'],
  ['txn [[:r 1 nil]] -> [[:r 1 5]]; txn [[:w 1 5]]', '--model key-value'],
  ['txn [[:r 1 nil]] -> [[:r 1 [5]]]; txn [[:w 1 [5]]]', '--model key-value'],
  ['dequeue -> 4; dequeue -> 4', '--model fifo-queue --init [4]'],
])('%s with %s is violated, and --init is not suggested', async (line, flags) => {
  const { code, out, err } = await check(line, flags);

  expect([code, out + err]).toEqual([1, expect.not.stringContaining('--init')]);
});

test.each([
  ['txn [[:r 1 nil] [:w 1 1]] -> [[:r 1 0] [:w 1 1]]', 'all'],
  ['txn [[:r 1 nil] [:w 1 1]] -> [[:r 1 0] [:w 1 1]]', 'snapshot-isolation'],
  ['read [1 nil] -> [1 0]; write [1 1]', 'causal'],
])('%s with --models %s suggests the initial value', async (line, models) => {
  expect((await check(line, `--models ${models}`)).err).toBe(
    'Note: process 0 read 0 from key 1 before anything wrote it. If every key started with that value, specify it with --init 0.',
  );
  expect((await check(line, `--models ${models} --init 0`)).code).toBe(0);
});

test.each([
  ['write 1; read; read -> 1', '--model register', true],
  ['write 1; read; read -> 1', '--models linearizable', true],
  ['write 1; read; read -> 7', '--model register', false],
  ['write 1; write 2; read -> 1', '--model register', false],
])('%s is violated with %s, and the flag for reads of nil is suggested: %s', async (line, flags, isSuggested) => {
  const { code, err } = await check(line, flags);

  expect([code, err.includes('use --nil-reads-match-anything')]).toEqual([1, isSuggested]);
});

test.each([
  ['txn [[:w 1 1]]; txn [[:r 1 nil]] -> [[:r 1 1]]', true],
  ['txn [[:append 1 1]]; txn [[:r 1 nil]] -> [[:r 1 [1]]]', false],
])('%s satisfies read-uncommitted, with a note about unchecked write cycles: %s', async (line, hasNote) => {
  const { code, out } = await check(line, '--models read-uncommitted');

  expect([code, out.includes('Write cycles (G0) were checked only')]).toEqual([0, hasNote]);
});

test("register transactions that read and overwrite each other's writes form a write cycle", async () => {
  const history = `{:process 0, :type :invoke, :f :txn, :value [[:w 1 10] [:r 2 nil] [:w 2 11]]}
{:process 1, :type :invoke, :f :txn, :value [[:w 2 20] [:r 1 nil] [:w 1 21]]}
{:process 1, :type :ok, :f :txn, :value [[:w 2 20] [:r 1 10] [:w 1 21]]}
{:process 0, :type :ok, :f :txn, :value [[:w 1 10] [:r 2 20] [:w 2 11]]}
`;

  const { code, out } = await run(['check', '-', '--models', 'read-uncommitted', '--output', 'json'], history);

  expect([code, JSON.parse(out)]).toMatchObject([
    1,
    { levels: { 'read-uncommitted': { counterexample: { anomaly: 'G0', verified: true } } } },
  ]);
});
