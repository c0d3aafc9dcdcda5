import { expect, test } from 'vitest';
import { sequentialEdn } from '../cli/testing/sequential-edn.ts';
import { formatHistory } from '../formats/catalogue.ts';
import { readHistory } from '../formats/read-history.ts';
import type { HistoryEvent } from '../history/operation.ts';
import type { InvariantName } from './catalogue.ts';
import { InvariantCheck } from './invariant-check.ts';

type Options = ConstructorParameters<typeof InvariantCheck>[1];

/** Returns `true`, the sentence of a violation, or the reason why the history is undecided. */
function outcome(name: InvariantName, line: string, options: Options = {}): true | string | undefined {
  const check = new InvariantCheck(name, options);
  for (const event of readHistory(sequentialEdn(line))) check.add(event);
  const verdict = check.judge().keys.at(-1)?.verdict;
  if (verdict?.valid === 'unknown') return `unknown: ${verdict.detail}`;
  return verdict?.valid === false ? verdict.counterexample.sentence : verdict?.valid;
}

function validity(name: InvariantName, events: readonly HistoryEvent[], options: Options = {}): boolean | 'unknown' {
  const check = new InvariantCheck(name, options);
  for (const event of events) check.add(event);
  return check.judge().verdict.valid;
}

test.each<[string, Options, true | string]>([
  ['read -> {0 5, 1 5}; transfer {}; read -> {0 2, 1 8}; read -> {0 5, 1 5}', {}, true],
  ['read -> [[:a 5] [:b 5]]; transfer {}; read -> {:a 10}', { initial: { a: 5, b: 5 } }, true],
  ['read [1 nil] -> [1 [3]]; read [2 nil] -> [2 [4]]; transfer [2 {}]; read [2 nil] -> [2 [4]]', {}, true],
  ['read -> [5 5]; transfer {}; read -> [-1 11]', { allowNegativeBalances: true }, true],
  [
    'read -> [5 5]; transfer {}; read -> [2 5]; read -> [2 5]',
    {},
    "Process 2 read [2, 5], a total of 7, but process 0's first read showed a total of 10, and transfers do not change the total. 2 of 3 reads show a different total.",
  ],
  [
    'read -> [5 5]',
    { initial: 100 },
    'Process 0 read [5, 5], a total of 10, but the accounts started with 100, and transfers do not change the total.',
  ],
  [
    'read -> [9007199254740992 1]; read -> [9007199254740992 0]',
    { initial: 9_007_199_254_740_993n },
    'Process 1 read [9007199254740992, 0], a total of 9007199254740992, but the accounts started with 9007199254740993, and transfers do not change the total.',
  ],
  [
    'read -> [-1 11]',
    {},
    'Process 0 read [-1, 11], in which account 0 has the negative balance -1. If transfers may overdraw an account, use --allow-negative-balances.',
  ],
  ['read -> [nil 10]', {}, 'Process 0 read [null, 10], in which account 0 has no balance.'],
  ['read -> [5 5 0]', { initial: [5, 5] }, 'Process 0 read [5, 5, 0], in which account 2 is not an initial account.'],
  ['read; read -> {}; read -> [5 5]; transfer {}; read -> [2 8]', {}, true],
  [
    'read -> [5 5]; transfer {}; read -> []',
    {},
    "Process 2 read [], a total of 0, but process 0's first read showed a total of 10, and transfers do not change the total.",
  ],
  [
    'read [0 1 2] -> {0 5, 1 5, 2 5}; transfer {}; read [1 2 3] -> {1 5, 2 5, 3 7}',
    {},
    'unknown: the reads cover different accounts, so their totals cannot be compared; read all accounts',
  ],
  [
    'read -> [5 5]; transfer {} -> false; read -> [5 5]',
    {},
    'unknown: no transfer succeeded, so the invariant was not tested',
  ],
  ['transfer {}; fail read', {}, 'unknown: no read returned a balance, so no total was checked'],
  [
    'read -> [5 5]; fail transfer {}; read -> [5 5]',
    {},
    'unknown: no transfer succeeded, so the invariant was not tested',
  ],
  ['read -> [5 5]; read -> [5 5]; transfer {}', {}, 'unknown: no read succeeded after a transfer'],
  [
    'transfer {}; read -> [5 5]',
    {},
    'unknown: only one read succeeded, and the total is unknown; specify it with --init',
  ],
  [
    'read -> [5]; deposit 1; read -> [6]',
    {},
    'unknown: The model bank supports only read and transfer, but operation 2 is deposit',
  ],
  [
    'read -> [0.1 0.2]',
    {},
    'unknown: Operation 0: expected the result of a read to be a map or a list of whole numbers, found [0.1, 0.2]',
  ],
])('bank: %s', (line, options, expected) => {
  expect(outcome('bank', line, options)).toBe(expected);
});

test('a bank needs its initial total if a transfer overlaps the first read', () => {
  const [call, ...later] = readHistory(sequentialEdn('transfer {}; read -> [5 4]; transfer {}; read -> [4 5]'));
  // The first transfer never completes, so the checker gets it last.
  const events = [call!, ...later.slice(1)];

  expect([{}, { initial: 9 }, { initial: 10 }].map((options) => validity('bank', events, options))).toEqual([
    'unknown',
    true,
    false,
  ]);
});

test.each<[string, true | string]>([
  ['add 1; info add 2; read -> []; final-read -> [1 1]', true],
  [
    'add 1; add 2; final-read -> []',
    "Element 1 was lost: process 0's add of it had been acknowledged, but process 2's final read misses it. In all, 2 elements were lost.",
  ],
  [
    'info add 1; read -> [1]; final-read -> []',
    "Element 1 was lost: process 1 had read it, but process 2's final read misses it.",
  ],
  [
    'add 1; read -> [1]; add 2; add 3; info add 4',
    'unknown: no read succeeded after 2 acknowledged adds, so a loss would not have been noticed; end the test with a read on every node',
  ],
  ['add 1; read -> [1 7]', 'Process 1 read a set with 7, but no add of it was ever invoked.'],
  ['fail add 1; read -> [1]', "Process 1 read a set with 1, but process 0's add of it failed."],
  [
    'add 1; read -> []; add 2',
    "unknown: process 1's last read misses 1, but it may be stale; if the read is final, use --final-reads, or else end the test with a read on every node, flagged with :final? true",
  ],
])('eventual-set: %s', (line, expected) => {
  expect(outcome('eventual-set', line)).toBe(expected);
});

test.each<[string, true | string]>([
  ['add 2; info add 3; add -1; read -> 0; final-read -> 4', true],
  ['add 4; info add 3; final-read -> 4; final-read -> 7', true],
  [
    'add 4; info add -3; read -> 1; final-read -> 4; final-read -> 1',
    'unknown: the final reads returned both 1 and 4, and 1 had been read first, so an indeterminate add may not have reached every node',
  ],
  ['add 2; read -> 3', 'Process 1 read 3, but the adds up to that point allow only 0 to 2.'],
  [
    'add 2; add 3; final-read -> 2',
    "Process 2's final read returned 2, but with all acknowledged adds the count is 5, so an add was lost or miscounted.",
  ],
])('eventual-counter: %s', (line, expected) => {
  expect(outcome('eventual-counter', line)).toBe(expected);
});

test.each<[InvariantName, string, boolean | 'unknown']>([
  ['eventual-set', 'add 1; read -> []; add 2; read -> [1]', 'unknown'],
  ['eventual-set', 'add 1; read -> []; add 2; read -> [1]; read -> [1 2]', 'unknown'],
  ['eventual-set', 'add 1; read -> [1]; add 2; fail read', 'unknown'],
  ['eventual-set', 'add 1; read -> []; add 2; final-read -> [1]; final-read -> [1 2]', false],
  ['eventual-set', 'add 1; read -> []; final-read -> [1]; fail final-read', 'unknown'],
  ['eventual-set', 'add 1; read -> []; info final-read; final-read -> [1]', true],
  ['eventual-set', 'add 1; info final-read; info final-read; final-read -> [1]', 'unknown'],
  ['eventual-set', 'add 1; final-read -> [1]; add 2', 'unknown'],
  ['eventual-set', 'add 1; final-read -> [1]; info add 2', true],
  ['eventual-set', 'add 1; final-read -> []; add 2; final-read -> [1 2]', 'unknown'],
  ['eventual-set', 'add 1; final-read -> [1]; add 2; final-read -> [1 2]', true],
  ['eventual-counter', 'add 1; read -> 1; add 2', 'unknown'],
  ['eventual-counter', 'add 1; read -> 1; add 0', true],
  ['eventual-counter', 'add 1; read -> 0; add 2; read -> 1', 'unknown'],
  ['eventual-counter', 'add 1; read -> 0; add 2; final-read -> 1', false],
  ['eventual-counter', 'add 9007199254740993; info add 2; final-read -> 9007199254740994', false],
])('only a final read shows a loss in an %s: %s is %s', (name, line, valid) => {
  const check = new InvariantCheck(name, {});
  for (const event of readHistory(sequentialEdn(line))) check.add(event);

  expect(check.judge().verdict.valid).toBe(valid);
});

test.each<[string, boolean | 'unknown', number | undefined]>([
  ['add 1; read -> []', 'unknown', undefined],
  ['add 1; pause; read -> []', false, 2],
  ['add 1; pause; read -> [1]; read -> []', false, 2],
  ['add 1; pause; read -> []; read -> [1]', 'unknown', 2],
  ['add 1; pause; final-read -> []; final-read -> [1]', false, undefined],
  ['nemesis start; add 1; pause; read -> []', 'unknown', undefined],
  ['nemesis start; add 1; pause; read -> []; nemesis stop', 'unknown', undefined],
  ['nemesis start; add 1; nemesis stop; pause; read -> []', false, 6],
  ['nemesis kill; add 1; nemesis start; pause; read -> []', false, 6],
  ['nemesis start-partition; add 1; nemesis kill; nemesis start; pause; read -> []', 'unknown', undefined],
  ['add 1; nemesis stop-node; pause; read -> []', 'unknown', undefined],
  ['nemesis stop-node; add 1; nemesis start-node; pause; read -> []', false, 6],
  ['nemesis pause; add 1; nemesis stop-partition; pause; read -> []', 'unknown', undefined],
  ['nemesis kill; add 1; nemesis reset-clock; pause; read -> []', 'unknown', undefined],
  ['nemesis pause; add 1; nemesis resume; nemesis stop-partition; pause; read -> []', false, 8],
  ['nemesis start-partition; add 1; nemesis kill; nemesis heal; pause; read -> []', false, 8],
])('%s is %s, and the final phase is inferred from %s', (line, valid, start) => {
  const steps = line.split('; ');
  const check = new InvariantCheck('eventual-set', {});
  const calls = steps.filter((step) => step !== 'pause');
  const text = sequentialEdn(calls.join('; ')).replaceAll(/\d+(.*) :nemesis, :value ([\w-]+)/g, ':nemesis$1 :$2');
  for (const event of readHistory(text, { independent: false }))
    check.add({
      ...event,
      time: steps.includes('pause') && event.index >= 2 * steps.indexOf('pause') ? 6e9 + event.index : event.index,
    });
  const { verdict, inferredFinalPhase } = check.judge();

  expect([verdict.valid, inferredFinalPhase]).toEqual([valid, start]);
});

test.each([
  [
    'add 1; read -> [1 1]',
    [
      'Process 1 read 1 more than once in one result, and more often than it was added. If duplicates are an error, use --model set.',
    ],
  ],
  ['add 1; add 1; read -> [1 1]', undefined],
  [
    'add 1; info final-read; final-read -> [1]',
    [
      "Process 1's final read is indeterminate, and the read of a new process was taken as its retry. To rule out that they ran on different nodes, record the node of each read.",
    ],
  ],
])('the warnings about %s', (line, warnings) => {
  const check = new InvariantCheck('eventual-set', {});
  for (const event of readHistory(sequentialEdn(line))) check.add(event);

  expect(check.judge().warnings).toEqual(warnings);
});

test.each(['edn', 'json', 'jsonl'] as const)('the flag of a final read survives the format %s', (format) => {
  const events = [...readHistory(sequentialEdn('add 1; read -> [1]').replaceAll(':f :read', ':final? true, :f :read'))];

  const copy = [...readHistory(`${[...formatHistory(events, format)].join('\n')}\n`)];

  expect(copy.map(({ final }) => final)).toEqual([undefined, undefined, true, undefined]);
});

test.each(['final', 'final?'])('a JSON line without an index may flag a final read with "%s"', (field) => {
  const line = JSON.stringify({ process: 0, type: 'invoke', f: 'read', value: null, [field]: true });

  expect([...readHistory(`${line}\n`)].map(({ final }) => final)).toEqual([true]);
});

test.each<[string, true | string]>([
  ['enqueue 1; enqueue 2; info enqueue 3; dequeue -> 2; dequeue -> 2; dequeue -> :empty; drain -> [1]', true],
  ['enqueue 1; enqueue 2; dequeue -> [2 1]', true],
  [
    'enqueue 1; enqueue 2; dequeue -> 2; drain -> []',
    "Value 1 was lost: process 0's enqueue of it was acknowledged, but it had not been delivered when process 3 found the queue empty, nor later.",
  ],
  ['enqueue 1; dequeue -> 5', 'Process 1 dequeued 5, but no enqueue of it was ever invoked.'],
  [
    'enqueue 1; dequeue; enqueue 2; dequeue -> 2',
    'unknown: 1 value never came out, but the queue was not drained afterward; end the test with a drain, or use --final-reads if it ends with a dequeue that shows that no value is left',
  ],
  [
    'enqueue 1; info drain; drain -> []',
    'unknown: 1 value never came out, but an indeterminate dequeue or drain may be the reason',
  ],
  [
    'enqueue 1; enqueue 1; drain -> [1]',
    'Value 1 was lost: it was in the queue twice, but was delivered only once, and process 2 found the queue empty.',
  ],
  ['info enqueue 1; drain -> []', 'unknown: no enqueue was acknowledged, so no value could be lost'],
])('total-queue: %s', (line, expected) => {
  expect(outcome('total-queue', line)).toBe(expected);
});

test.each<[InvariantName, string]>([
  ['eventual-set', 'add 1; add 2; read -> [1]'],
  ['eventual-counter', 'add 1; add 2; read -> 1'],
  ['total-queue', 'enqueue 1; enqueue 2; dequeue -> 1; dequeue'],
])('the last read shows a loss in %s only if it is declared final', (name, line) => {
  const events = [...readHistory(sequentialEdn(line))].map((event) => ({ ...event, time: event.index * 1e6 }));
  const flagged = events.map((event) => (event.index < events.length - 2 ? event : { ...event, final: true as const }));

  expect(validity(name, events)).toBe('unknown');
  expect(validity(name, events, { finalReads: true })).toBe(false);
  expect(validity(name, flagged)).toBe(false);
});

test.each<[InvariantName, string]>([
  ['eventual-set', 'add 1; final-read -> []; add 2; final-read -> [1 2]'],
  ['eventual-counter', 'add 1; final-read -> 0; add 2; final-read -> 3'],
])('a later add does not excuse a final read of an %s that followed a pause', (name, line) => {
  const events = [...readHistory(sequentialEdn(line))].map((event) => ({ ...event, time: event.index * 10e9 }));

  expect(validity(name, events)).toBe(false);
});

test.each([
  ['eventual-set', '[]', '[]', false],
  ['eventual-set', '[]', '[1]', 'unknown'],
  ['eventual-counter', '0', '0', false],
  ['eventual-counter', '0', '1', 'unknown'],
] as const)('%s: one node reads %s twice, and another reads %s and then fails: %s', (name, one, other, valid) => {
  const line = `add 1; final-read -> ${one}; final-read -> ${other}; final-read -> ${one}; fail final-read`;
  const events = [...readHistory(sequentialEdn(line))].map((event) => ({
    ...event,
    process: Number(event.process) % 2,
  }));

  expect(validity(name, events)).toBe(valid);
});

test.each([
  ['is a pause before the final reads', true, false],
  ['is no such pause while a call hangs', false, 'unknown'],
])('a long silence %s', (_, isAnswered, valid) => {
  const read = { f: 'read', key: null, value: [] };
  const events = [
    { ...read, at: 0, process: 0, type: 'invoke', f: 'add', value: 1 },
    { ...read, at: 1, process: 0, type: 'ok', f: 'add', value: 1 },
    { ...read, at: 2, process: 1, type: 'invoke' },
    ...(isAnswered ? [{ ...read, at: 3, process: 1, type: 'ok' } as const] : []),
    { ...read, at: 9_000, process: 2, type: 'invoke' },
    { ...read, at: 9_001, process: 2, type: 'ok' },
  ] as const;
  const check = new InvariantCheck('eventual-set', {});
  for (const [index, { at, ...event }] of events.entries()) check.add({ ...event, index, time: at * 1e6 });
  expect(check.judge().keys[0]?.verdict.valid).toBe(valid);
});
