import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { checkFile } from '../file/check-file.ts';
import { ModelChoice, type Judged } from '../file/model-choice.ts';
import { readHistory } from '../formats/read-history.ts';
import { writeFile, run } from './testing/run-command.ts';
import { sequentialEdn } from './testing/sequential-edn.ts';

const check = (line: string, ...flags: string[]) => run(['check', '-', ...flags], sequentialEdn(line));

test.each<[string, string, number]>([
  ['write 1; write 2; read -> 1', 'cas-register', 1],
  ['put ["a" 1]; put ["a" 2]; get ["a" nil] -> ["a" 1]', 'cas-register', 1],
  ['Set 1; compare-and-set [1 2]; Get -> 2', 'cas-register', 0],
  ['write [1 2 3]; read -> [1 2 3]', 'cas-register', 0],
  ['write 1; read -> 2; flush', 'cas-register', 1],
  ['insert 1; read -> 1', 'key-value', 0],
  ['txn [[:w :x 1]]; txn [[:r :x nil]] -> [[:r :x 1]]', 'key-value', 0],
  ['txn [[:r 1 nil]] -> [[:r 1 []]]; txn [[:append 1 1]]; txn [[:r 1 nil]] -> [[:r 1 [1]]]', 'list-append', 0],
  ['txn [[:append 1 1]]; txn [[:r 1 nil]] -> [[:r 1 [1 7]]]', 'list-append', 1],
  ['txn [[:w 1 1]]; txn [[:r 1 nil]] -> [[:r 1 7]]', 'key-value', 1],
  ['append "a"; read -> ["a"]', 'list-append', 0],
  ['append "a"; append "b"; read -> "ab"', 'append-string', 0],
  ['get -> ""; put "a"; get -> "a"', 'append-string', 0],
  ['offer 1; offer 2; poll -> 2; poll -> 1', 'unordered-queue', 0],
  ['put 1; put 2; take -> 1', 'unordered-queue', 0],
  ['add 1; poll -> 7', 'unordered-queue', 1],
  ['offer 1; drain -> []', 'unordered-queue', 1],
  ['insert 1 -> true; insert 2 -> true', 'key-value', 1],
  ['lock; unlock; lock; lock', 'mutex', 1],
  ['acquire "a" -> 2; release "a"; acquire "a" -> 1', 'owned-lock', 1],
  ['broadcast 0; read -> []; final-read -> [0]', 'eventual-set', 0],
  ['broadcast 0; broadcast 1; final-read -> [0]', 'eventual-set', 1],
  ['insert 1; read -> #{}; final-read -> #{1}', 'eventual-set', 0],
  ['add 2; read -> 0; final-read -> 2', 'eventual-counter', 0],
  ['inc; inc; get -> 1', 'eventual-counter', 2],
  ['read -> [5 5]; transfer {}; read -> [-1 11]; read -> [5 5]', 'bank', 0],
  ['add 1; remove 1; read -> []', 'set', 0],
  // These stores may be correct, so a violation of the detected model is undecided.
  ['txn [[:append 1 1]]; txn [[:r 1 nil]]', 'list-append', 2],
  ['txn [[:w 1 1]]; txn [[:r 1 nil]]', 'key-value', 2],
  ['txn [[:r 1 nil]] -> [[:r 1 5]]; txn [[:w 1 5]]', 'key-value', 2],
  ['append 1; append 2; read -> [1]', 'list-append', 2],
  ['add 1; poll -> 1; poll -> 1', 'unordered-queue', 2],
  ['offer 1; poll; poll -> 1', 'unordered-queue', 2],
  ['offer 1; poll', 'unordered-queue', 2],
  ['push 1; push 2; poll -> [1 2]', 'unordered-queue', 2],
  ['lock "a"; lock "b"; unlock "a"; unlock "b"', 'mutex', 2],
  ['put "a"; delete; get -> ""', 'cas-register', 2],
  ['insert 1; insert 2; read -> 2', 'key-value', 2],
  ['add 1; remove 1; read -> [1]; read -> []', 'set', 2],
  ['write 1; write 2; read -> #{1 2}', 'cas-register', 2],
  ['read -> {0 10, 1 10}', 'cas-register', 2],
  ['read -> []; vote 1; read -> [1]', 'cas-register', 2],
])('%s is checked as %s, with exit code %i', async (line, model, code) => {
  const answer = await check(line, '--output', 'json');

  expect([(JSON.parse(answer.out) as { model: string }).model, answer.code]).toEqual([model, code]);
});

test('the output names the detected model and a stricter alternative', async () => {
  expect((await check('offer 1; poll -> 1')).err).toMatchInlineSnapshot(
    `"Detected --model unordered-queue from the operations (offer and poll). To check the order as well, use --model fifo-queue; to allow redelivery, --model total-queue."`,
  );
});

test('a lock that its holder acquires again may be reentrant, unless the model is specified', async () => {
  const history = sequentialEdn('lock; lock; unlock; unlock').replaceAll(/:process \d/g, ':process 0');

  expect((await run(['check', '-'], history)).code).toBe(2);
  expect((await run(['check', '-', '--model', 'mutex'], history)).code).toBe(1);
});

test('a read with an argument may refer to another key', async () => {
  const { code, out } = await check('put {:key "a", :value 1}; get "a" -> 1');

  expect([code, out]).toEqual([2, expect.stringContaining('record it in the field "key"')]);
});

test('an initial value need not fit a guess that a later operation rules out', async () => {
  expect((await check('append "b"; read -> ["a" "b"]', '--init', '["a"]')).code).toBe(0);
});

test('an initial value that is invalid for the detected model is rejected', async () => {
  expect(await check('add 1; read -> [1]', '--init', '5')).toMatchInlineSnapshot(`
    {
      "code": 254,
      "err": "standard input: invalid --init for the model eventual-set: The initial value of a set must be a list of values; got 5.",
      "out": "",
    }
  `);
});

test.each([{}, { bytesAtOnce: 50_000 }])(
  'a late operation decides the model of a compressed file (%j)',
  async (options) => {
    const puts = Array.from({ length: 2_500 }, (_, value) => `put [${value % 50} ${value}]`);
    const path = writeFile('late.edn.gz', '');
    writeFileSync(path, gzipSync(sequentialEdn([...puts, 'take [7 nil] -> [7 57]'].join('; '))));

    const { model, verdict, operations } = await checkFile(path, { ...options, workers: 0 });

    expect([model, verdict.valid, operations]).toEqual(['unordered-queue', true, 2_501]);
  },
);

test.each([
  ['write 1', 'read -> 1'],
  ['add 1', 'read -> 100'],
  ['add 1', 'read -> [1]'],
  ['txn [[:append 1 1]]', 'txn [[:r 1 nil]]'],
])('100 times %s and then %s are read once, apart from the first event', async (update, read) => {
  const text = sequentialEdn([...Array.from({ length: 100 }, () => update), read].join('; '));
  const choice = new ModelChoice(undefined);
  let events = 0;

  await choice.settle(() => {
    const watch = choice.watcher();
    for (const event of readHistory(text)) {
      watch(event);
      events++;
    }
    return Promise.resolve({} as Judged);
  });

  expect(events).toBe(202);
});

test.each<[string, string, string]>([
  ['read -> #{}; add 1; read -> #{1}', 'cas-register', 'eventual-set'],
  ['read [1 nil] -> [1 #{}]; add [2 1]; read [2 nil] -> [2 #{1}]', 'key-value', 'eventual-set'],
  ['read -> [10 10]; fail transfer {}', 'cas-register', 'bank'],
  ['read -> [10 10]; transfer {}', 'set', 'bank'],
  ['read -> [10 10]; transfer {}', 'list-append', 'bank'],
  ['txn [[:append 1 1]]', 'cas-register', 'list-append'],
])('%s is undecided as %s, and %s is suggested', async (line, model, suggested) => {
  const { code, err } = await check(line, '--model', model);

  expect([code, err]).toEqual([
    2,
    `Note: the operations match --model ${suggested}. Omit --model to detect the model automatically.`,
  ]);
});

test.each([
  ['read -> #{}; add 1; read -> #{1}', 0],
  ['read -> [10 10]; transfer {}', 2],
  ['read -> [10 10]; fail transfer {}', 2],
])('%s violates no consistency model', async (line, code) => {
  expect((await check(line, '--models', 'all')).code).toBe(code);
});

test.each(['read -> 0; add 1; read -> 1', 'add 1; add 2; read -> 3'])('%s needs no --init', async (line) => {
  const result = await check(line, '--models', 'sequential');
  expect(result.code).toBe(0);
  expect(JSON.stringify(result)).not.toContain('--init');
});

test('--model names the data type for --models', async () => {
  const line = 'enqueue 1; enqueue 2; dequeue -> 2';
  expect((await check(line, '--models', 'linearizable')).code).toBe(0);
  expect((await check(line, '--models', 'linearizable', '--model', 'fifo-queue')).code).toBe(1);
});

test('consistency models accept aliases of function names', async () => {
  expect((await check('put 1; put 2; get -> 1', '--models', 'linearizable')).code).toBe(1);
});

test('a completion that repeats its input is not a result, even under an alias', async () => {
  expect((await check('Inc 1; Inc 1; Get -> 2', '--model', 'counter')).code).toBe(0);
});

test.each([
  ['{"process":0,"type":"invoke","f":"Offer"}', 'the input of the Offer'],
  ['{"process":0,"type":"invoke","f":"poll"}\n{"process":0,"type":"ok","f":"poll"}', 'the result of the read'],
])('an omitted zero is rejected, even under an alias: %s', async (text, expected) => {
  const { code, err } = await run(['check', '-'], `${text}\n`);

  expect([code, err]).toEqual([254, expect.stringContaining(expected)]);
});

test.each([
  ['counterexamples', 'add 3; fail read'],
  ['g-counter', 'add "a"; fail read'],
])('the folder %s does not make a counter of %s', async (name, operations) => {
  const folder = join(dirname(writeFile('other.edn', '')), name);
  mkdirSync(folder);
  writeFileSync(join(folder, 'history.edn'), sequentialEdn(operations));
  expect((await checkFile(folder)).model).toBe('eventual-set');
});

test('adds without a successful read belong to a counter if the history is named after one', async () => {
  const text = sequentialEdn('add 3; add -2; fail read');
  const folder = join(dirname(writeFile('unnamed.edn', text)), 'pn-counter');
  mkdirSync(folder);
  writeFileSync(join(folder, 'history.edn'), text);
  const named = await checkFile(folder);
  const unnamed = await checkFile(join(folder, '../unnamed.edn'));
  expect([named.model, unnamed.model]).toEqual(['eventual-counter', 'eventual-set']);
});
