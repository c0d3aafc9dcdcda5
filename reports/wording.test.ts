import { type Operation, type Value, printable } from 'knossos-ts';
import { describe, expect, test } from 'vitest';
import { formatDuration, formatExactTime, formatTime } from '../src/core/time-format.ts';
import { markNumber } from '../src/core/json.ts';
import { formatCount, formatPercent } from '../src/core/format.ts';
import {
  formatOperation,
  abridge,
  clip,
  formatDate,
  describeDelta,
  formatValue,
  formatKey,
  tally,
  faultName,
  claimStatus,
  serviceNamer,
} from './wording.ts';
import { valid } from './testing/runs.ts';

const operation = (parts: Partial<Operation>): Operation => ({
  id: 0,
  process: 1,
  f: 'read',
  key: '17',
  input: null,
  type: 'ok',
  output: null,
  called: 0,
  returned: 1,
  invokedAt: 0,
  completedAt: 1,
  ...parts,
});

describe('number formatting', () => {
  test('groups thousands', () => {
    expect([0, 999, 1000, 9787, 1_204_511].map(formatCount)).toEqual(['0', '999', '1,000', '9,787', '1,204,511']);
  });

  test('shows durations with three significant digits and a unit', () => {
    expect([12, 2_200, 431_100_000, 99_960_000, 8e9, 3_600e9].map(formatDuration)).toEqual([
      '12 ns',
      '2.20 µs',
      '431 ms',
      '100 ms',
      '8.00 s',
      '3,600 s',
    ]);
    expect(formatDuration(Infinity)).toBe('no end');
  });

  test('shows a dash for a percentage of nothing', () => {
    expect([formatPercent(1, 0), formatPercent(0, 3), formatPercent(1, 3), formatPercent(3, 3)]).toEqual([
      '–',
      '0%',
      '33.3%',
      '100%',
    ]);
  });

  test('shows times precisely enough to find them in the history', () => {
    expect(formatTime(18_934_012_345)).toBe('18.93 s');
    expect(formatExactTime(18_934_012_345)).toBe('18.9340 s');
  });
});

test('formats a date in UTC, and leaves other text unchanged', () => {
  expect(formatDate('2026-11-20T13:45:02.123Z')).toBe('20 Nov 2026, 13:45 UTC');
  expect(formatDate('yesterday')).toBe('yesterday');
});

describe('a value from the system under test', () => {
  test('cannot control the terminal or reverse the text direction', () => {
    expect(printable('\u001b[31m\u202egnp\u2028\u0007 é 木 🙂')).toBe('\\u001b[31m\\u202egnp\\u2028\\u0007 é 木 🙂');
  });

  test('is truncated between characters, with a count of the omitted characters', () => {
    expect(clip('x'.repeat(2100), 2000)).toBe(`${'x'.repeat(2000)}… (100 more characters)`);
    expect(clip('ab🙂cd', 3)).toBe('ab…');
  });

  test('does not push the advice out of the message that quotes it', () => {
    const advice = 'Leave ids out of the replies.';
    expect(abridge(`${'x'.repeat(500)} ${advice}`, 400)).toBe(`${'x'.repeat(500)} ${advice}`);
    expect(abridge(`${'x'.repeat(5000)} ${advice}`, 400)).toBe(
      `${'x'.repeat(400)}… (4,030 more characters) …${'x'.repeat(570)} ${advice}`,
    );
  });

  test('is shown with its digits if it is a marked number', () => {
    expect(formatValue(markNumber('4611686018427387906'), 20)).toBe('4611686018427387906');
  });

  test('is shown as JSON, with big integers as digits', () => {
    expect([null, 41, 'a"b', 2n ** 64n, [1, 2n], { a: true }].map((value) => formatValue(value))).toEqual([
      'null',
      '41',
      String.raw`"a\"b"`,
      '18446744073709551616',
      '[1,"2"]',
      '{"a":true}',
    ]);
  });

  test('is unquoted as a key only if it is a plain word', () => {
    expect(['17', 'a b', 17].map((key) => formatKey(key))).toEqual(['17', '"a b"', '17']);
  });
});

test('a transaction shows what it compared, wrote and read, and why it was refused', () => {
  const transfer: Value = [
    ['c', 'alice', 3],
    ['w', 'alice', 70],
    ['r', 'bob', null],
  ];
  const sight: Value = { value: 80, version: 2 };
  const of = (output: Value) => formatOperation(operation({ f: 'txn', key: null, input: transfer, output }), 200);

  expect(of(null)).toMatchInlineSnapshot(`"txn if alice is 3, alice := 70, read bob"`);
  expect(of({ committed: true, parts: [...transfer.slice(0, 2), ['r', 'bob', sight]] })).toMatchInlineSnapshot(
    `"txn if alice is 3, alice := 70, read bob = 80 (2)"`,
  );
  expect(of({ committed: false, current: [['c', 'alice', 4]] })).toMatchInlineSnapshot(
    `"txn if alice is 3, alice := 70, read bob: refused, alice is 4"`,
  );
  const lists = [
    ['append', 'k1', 3],
    ['read', 'k2', [1, 2]],
  ];
  expect(formatOperation(operation({ f: 'txn', key: null, input: lists, output: lists }), 200)).toBe(
    'txn append 3 to k1, read k2 = [1,2]',
  );
});

test('a send and a poll show both their input and their result', () => {
  const poll = { f: 'poll', input: { a: 3 } };
  const calls = [
    operation({ f: 'send', input: 7, output: 3 }),
    operation({ ...poll, output: { a: [[3, 7]] } }),
    operation({ ...poll, type: 'fail', output: null }),
  ];
  expect(calls.map((one) => formatOperation(one))).toEqual([
    'send 7 → 3',
    'poll {"a":3} → {"a":[[3,7]]}',
    'poll {"a":3}',
  ]);
});

test('a put and a watch show their revisions', () => {
  const watch = { f: 'watchKeys', input: { from: 2, until: 9, milliseconds: 300, progress: true } };
  const events = [2, 2, 3].map((revision) => ({ revision, name: 'a', value: 7 }));
  const calls = [
    operation({ f: 'putKeys', input: { names: ['a', 'c'], value: 7 }, output: 2 }),
    operation({ ...watch, output: [{ events }, { progress: 4 }, { compacted: 6 }] }),
    operation({ ...watch, output: [] }),
    operation({ ...watch, type: 'fail', output: null }),
  ];
  expect(calls.map((one) => formatOperation(one))).toEqual([
    'putKeys a, c := 7 → 2',
    'watchKeys from 2 → 2, 3, progress 4, compacted 6',
    'watchKeys from 2 → nothing',
    'watchKeys from 2',
  ]);
});

test('formats an operation with its result', () => {
  const calls = [
    operation({ output: 41 }),
    operation({ type: 'info' }),
    operation({ f: 'write', input: 42, output: 42 }),
    operation({ f: 'cas', input: [3, 4], output: { swapped: true } }),
    operation({ f: 'cas', input: [3, 4], output: { swapped: false, current: 7 } }),
    operation({ f: 'cas', input: [3, 4], output: { swapped: false } }),
    operation({ f: 'cas', input: [3, 4], type: 'fail' }),
    operation({ f: 'insert', input: 4, output: { inserted: true } }),
    operation({ f: 'insert', input: 4, output: { inserted: false, current: 7 } }),
    operation({ f: 'insert', input: 4, output: { inserted: false } }),
    operation({ f: 'insert', input: 4, type: 'info' }),
  ];
  expect(calls.map((one) => formatOperation(one))).toEqual([
    'read 41',
    'read',
    'write 42',
    'cas 3→4',
    'cas 3→4 found 7',
    'cas 3→4 refused',
    'cas 3→4',
    'insert 4',
    'insert 4 found 7',
    'insert 4 refused',
    'insert 4',
  ]);
});

test('a tally counts names in the order of their first appearance', () => {
  expect(tally(['kill', 'partition', 'kill'])).toBe('kill 2 times, partition once');
});

test('describes every kind of Delta-atomicity result', () => {
  expect(describeDelta({ kind: 'delta', nanoseconds: 44.2e6 })).toMatchInlineSnapshot(
    `"The history is linearizable if reads may be 44.2 ms stale (Delta-atomicity)."`,
  );
  expect(describeDelta({ kind: 'delta', nanoseconds: 0 })).toMatchInlineSnapshot(
    `"Delta-atomicity is 0: the history is linearizable."`,
  );
  expect(describeDelta({ kind: 'none' })).toContain('Stale reads are not the only problem');
  expect(describeDelta({ kind: 'unknown', seconds: 10 })).toMatchInlineSnapshot(
    `"Delta-atomicity is unknown: the check timed out after 10.0 s."`,
  );
});

test('a fault is named by its nemesis, or by its kind in the liveness phase', () => {
  expect(faultName({ nemesis: 'partition', kind: 'partition', targets: 'n1 | n2', nodes: [] })).toBe(
    'partition n1 | n2',
  );
  expect(
    faultName({ nemesis: 'liveness', kind: 'kill', targets: 'n1 n2 for good', nodes: ['n1', 'n2'] }),
  ).toMatchInlineSnapshot(`"kill n1 n2, in the liveness phase"`);
});

test('a model is claimed by the system, or required by the user', () => {
  const { run } = valid();
  const [claimed] = run.models;
  if (claimed === undefined) throw new Error('no models');
  const other = { ...claimed, claimed: false };
  const required = { plan: { ...run.plan, claim: claimed.model } };
  expect([claimed, other].map((model) => claimStatus(model, run))).toEqual(['claimed', 'not claimed']);
  expect([claimed, other].map((model) => claimStatus(model, required))).toEqual([
    'required by --claim',
    'not required',
  ]);
});

test('the first mention of a node gets its service, but a path or a value does not', () => {
  const named = serviceNamer({ services: { n1: 'db-a', n2: 'db-b', n3: 'db-c' } });

  expect(
    ['See nodes/n1/node.log, "n1" and kill:n2.', 'n1, n10 and n3 (db-c) failed at n2.', 'n1 n3'].map(named),
  ).toEqual(['See nodes/n1/node.log, "n1" and kill:n2.', 'n1 (db-a), n10 and n3 (db-c) failed at n2 (db-b).', 'n1 n3']);
  expect(serviceNamer({ services: { n1: 'db-a' } })('n1 (leader) was cut off')).toBe('n1 (db-a, leader) was cut off');
  expect(serviceNamer({ services: { n1: 'n2', n2: 'n1' } })('n1 (service n2) and n2')).toBe(
    'n1 (service n2) and n2 (service n1)',
  );
});
