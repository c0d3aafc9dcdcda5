import { expect, test } from 'vitest';
import { checkSync } from '../check/check.ts';
import { casRegister } from '../data-types/register.ts';
import { Script } from '../testing/script.ts';
import { busyHistory } from '../testing/busy-history.ts';
import { toEvents } from '../testing/to-events.ts';
import type { Counterexample } from '../verdict.ts';
import type { HistoryEvent } from '../history/operation.ts';
import { hasLegalOrder } from './brute-force.ts';

function counterexampleOf(events: readonly HistoryEvent[]): Counterexample {
  const { verdict } = checkSync(events, { model: 'cas-register' });
  if (verdict.valid !== false) throw new Error(`It is ${verdict.valid}`);
  return verdict.counterexample;
}

const swapped = { swapped: true };

test('a stale read is explained by a newer write, and by why no other order is legal', () => {
  const script = new Script().does(1, 'write', 41, null).wait(253.5).does(3, 'write', 42, null).wait(431);
  script.does(7, 'read', null, 41, 'n1');

  const { operations, ...rest } = counterexampleOf(script.events);

  expect(operations.map(({ id }) => id)).toEqual([0, 2, 4]);
  expect(rest).toMatchInlineSnapshot(`
    {
      "alternatives": [
        {
          "title": "The read of 41 before the write of 42",
          "why": "Process 3's write of 42 finished 431 ms before process 7's read of 41 started.",
        },
        {
          "title": "The write of 42 before the write of 41",
          "why": "Process 1's write of 41 finished 254 ms before process 3's write of 42 started.",
        },
      ],
      "forced": [
        {
          "after": 2,
          "before": 0,
          "rule": "real-time",
          "why": "The write of 41 finished at 0.0020 s; the write of 42 started at 0.2555 s, 254 ms later.",
        },
        {
          "after": 4,
          "before": 2,
          "rule": "real-time",
          "why": "The write of 42 finished at 0.2565 s; the read of 41 started at 0.6875 s, 431 ms later.",
        },
        {
          "after": 4,
          "before": 0,
          "rule": "reads-from",
          "why": "Only the write of 41, invoked at 0.0010 s, can have produced 41; the read of 41 saw it by 0.6885 s.",
        },
      ],
      "impossible": 4,
      "key": "17",
      "kind": "stale-read",
      "order": [
        {
          "operation": 0,
          "state": "41",
        },
        {
          "operation": 2,
          "state": "42",
        },
      ],
      "rejected": {
        "operation": 4,
        "why": "the value is 42 here, and the read saw 41",
      },
      "sentence": "Process 7 read 41 from key 17 at node n1, 431 ms after process 3's write of 42 was acknowledged.",
      "verified": true,
    }
  `);
});

const sentences: readonly (readonly [string, Script, string])[] = [
  [
    'a lost write',
    new Script().does(1, 'write', 7, null).does(4, 'read', null, null, 'n1'),
    "Process 4 read null from key 17 at node n1, although process 1's write of 7 was acknowledged 1 ms earlier, and no operation that could restore null was ever invoked.",
  ],
  [
    'a value that was never written',
    new Script().does(4, 'read', null, 9),
    'Process 4 read 9 from key 17, but nothing ever tried to write 9 there.',
  ],
  [
    'a value from a failed write',
    new Script().invoke(2, 'write', 9).fail(2, 'write').does(4, 'read', null, 9),
    "Process 4 read 9 from key 17, although process 2's write of 9 definitely failed and nothing else ever wrote 9.",
  ],
  [
    'a value from the future',
    new Script().does(4, 'read', null, 9).wait(1_234).does(2, 'write', 9, null),
    "Process 4 read 9 from key 17, 1.23 s before process 2's write of 9 started.",
  ],
  [
    'a lost update',
    new Script()
      .does(1, 'write', 1, null)
      .invoke(2, 'cas', [1, 2])
      .invoke(3, 'cas', [1, 3])
      .ok(2, 'cas', swapped)
      .ok(3, 'cas', swapped),
    'Process 2 and process 3 both ran a successful cas from 1 on key 17 (to 2 and to 3), although 1 was written only once.',
  ],
  [
    'a value that flickers',
    new Script()
      .invoke(1, 'write', 1)
      .invoke(2, 'write', 2)
      .does(3, 'read', null, 1)
      .does(4, 'read', null, 2)
      .does(5, 'read', null, 1)
      .ok(1, 'write')
      .ok(2, 'write'),
    "Process 3's read of 1 finished before process 4's read of 2 started, and process 4's read of 2 finished before process 5's read of 1 started; so 1 would have to be both older and newer than 2.",
  ],
  [
    'a refused cas that saw an old value',
    new Script()
      .does(1, 'write', 1, null)
      .does(2, 'write', 2, null)
      .does(2, 'cas', [9, 4], { swapped: false, current: 1 }),
    'Process 2 had its cas from 9 to 4 refused on key 17 and found the value 1, 1 ms after its own write of 2 was acknowledged.',
  ],
  [
    'a cas that was wrongly refused',
    new Script().does(1, 'write', 1, null).does(2, 'cas', [1, 4], { swapped: false }),
    "Process 2 had its cas from 1 to 4 refused on key 17, 1 ms after process 1's write of 1 was acknowledged, and no operation that could change the value was invoked after that.",
  ],
  [
    'values that are not unique',
    new Script()
      .does(1, 'write', 1, null)
      .does(1, 'write', 2, null)
      .does(1, 'write', 1, null)
      .does(1, 'write', 2, null)
      .does(4, 'read', null, 1),
    "Process 4 read 1 from key 17, 1 ms after process 1's write of 2 was acknowledged, and no operation that could restore 1 was in progress after that.",
  ],
  [
    'a violation without a specific explanation',
    new Script()
      .invoke(1, 'write', 1)
      .invoke(2, 'write', 1)
      .does(3, 'write', 2, null)
      .does(4, 'read', null, 1)
      .does(3, 'write', 2, null)
      .does(4, 'read', null, 1)
      .does(3, 'write', 2, null)
      .does(4, 'read', null, 1)
      .ok(1, 'write')
      .ok(2, 'write'),
    'No order of these 7 operations on key 17 explains their results: after 6 of them the value is 2, so process 4 cannot have read 1 from key 17.',
  ],
];

test.each(sentences)('%s', (_, script, sentence) => {
  const counterexample = counterexampleOf(script.events);

  expect(counterexample.sentence).toBe(sentence);
  expect(counterexample.verified).toBe(true);
});

test('a stale read among 400 operations is explained with three of them', () => {
  const history = busyHistory({ operations: 400, clients: 8, info: 0.1, seed: 3 });
  const reads = history.filter(({ f, type, output }) => f === 'read' && type === 'ok' && output !== null);
  const old = reads[20]?.output ?? null;
  const late = reads[150];

  const counterexample = counterexampleOf(
    toEvents(history.map((one) => (one === late ? { ...one, output: old } : one))),
  );

  expect(counterexample.operations).toHaveLength(3);
  expect(counterexample.sentence).toMatch(
    /^Process \d+ read \d+ from key k, [\d.]+ ms after process \d+'s write of \d+ was acknowledged\.$/,
  );
  expect(counterexample.verified).toBe(true);
});

test.each([
  [300, 2, 0],
  [1_000, 5, 0],
  [5_000, 4, 0],
  [60, 3, 0.05],
])('%i operations on five values, %i clients, %f indeterminate: a stale read has a short proof', (...shape) => {
  const [operations, clients, info] = shape;
  const history = busyHistory({ operations, clients, info, values: 5, seed: operations });
  const values = [0, 1, 2, 3, 4];
  const late = history.findLastIndex(({ f, type, called }) => f === 'read' && type === 'ok' && called > 10);
  const wrong = values.map((output) => toEvents(history.map((one, at) => (at === late ? { ...one, output } : one))));
  const verdicts = wrong.map((events) => checkSync(events, { model: 'cas-register' }).verdict);
  const proofs = verdicts.flatMap((verdict) => (verdict.valid === false ? [verdict.counterexample] : []));

  expect(proofs.length).toBeGreaterThan(0);
  for (const proof of proofs) {
    expect(proof.operations.length).toBeLessThanOrEqual(12);
    expect(hasLegalOrder(casRegister(null), proof.operations)).toBe(false);
    expect(proof.verified).toBe(true);
  }
});

test('a string that shrinks is explained without a search, despite many pending appends', () => {
  const script = new Script('a').does(0, 'put', 'x', null);
  const appended = Array.from({ length: 30 }, (_, number) => `<${number}>`);
  for (const [number, text] of appended.entries()) script.invoke(10 + number, 'append', text);
  const seen = appended.slice(0, 8).toReversed();
  script.does(1, 'get', null, `x${seen.join('')}`).does(1, 'get', null, `x${seen.slice(0, 7).join('')}`);

  const { verdict } = checkSync(script.events, { model: 'append-string' });

  expect(verdict).toMatchObject({
    valid: false,
    counterexample: {
      sentence:
        'Process 1 got "x<7><6><5><4><3><2><1>" on key a, 1 ms after it had got "x<7><6><5><4><3><2><1><0>", and no put can have taken effect in between.',
      operations: [{ f: 'get' }, { f: 'get' }],
      verified: true,
    },
  });
});

test('operations that return after the point of failure may have any result', () => {
  // The read of 9 overlaps the failing read, and its write started only afterward, so it is irrelevant.
  const script = new Script().does(1, 'write', 1, null).does(1, 'write', 2, null).invoke(2, 'read').invoke(3, 'read');
  script.ok(2, 'read', 1).invoke(4, 'write', 9).ok(3, 'read', 9).ok(4, 'write');

  expect(counterexampleOf(script.events).operations.map(({ id }) => id)).toEqual([0, 2, 4]);
});

test('a write stays in the counterexample if a refused cas proves that it took effect', () => {
  // The cas was refused, so the value was 1 by then and cannot have gone back to 0. Without the write of 1, the cas
  // would be the offending operation.
  const script = new Script().does(1, 'write', 0, null).invoke(2, 'write', 1);
  script.does(3, 'cas', [0, 5], { swapped: false }).does(4, 'read', null, 0).ok(2, 'write');

  expect(counterexampleOf(script.events).operations.map(({ id }) => id)).toEqual([0, 2, 3, 5]);
});

test.each<[Parameters<typeof checkSync>[1]['model'], Script, string]>([
  [
    'put-if-absent',
    new Script('a').does(0, 'insert', 1, { inserted: false, current: '0' }),
    'Process 0 had its insert of 1 refused on key a and found the value "0", but nothing ever tried to write "0" there.',
  ],
  [
    'put-if-absent',
    new Script('a').does(0, 'insert', 1, { inserted: true }).does(1, 'insert', 2, { inserted: true }),
    "Process 1 inserted 2 at key a, although process 0's insert of 1 was acknowledged 1 ms earlier, and no operation that could restore null was ever invoked.",
  ],
  [
    'set',
    new Script('a').does(0, 'add', 102, false),
    'Process 0 added 102 on key a and found it already present, but nothing else ever added 102 there.',
  ],
  [
    'append-string',
    new Script('a').does(0, 'get', null, 'x'),
    'Nothing explains the result of the only operation on key a: initially the text is "", so process 0 cannot have got "x" on key a.',
  ],
])('%s: operations are described in the terms of the data type (%#)', (dataType, script, sentence) => {
  const { verdict } = checkSync(script.events, { model: dataType });
  expect(verdict).toMatchObject({ valid: false, counterexample: { sentence: expect.stringContaining(sentence) } });
});
