import { expect, test } from 'vitest';
import type { HistoryEvent, Value } from '../../../history/operation.ts';
import type { Anomaly } from '../../anomalies.ts';
import { checkTransactions } from '../../check-transactions.ts';
import type { IsolationLevel } from '../../levels.ts';

type Part = readonly [f: string, key: string, value: Value];
type Transaction = readonly [process: number, parts: readonly Part[], type?: 'ok' | 'fail' | 'info'];

const a = (key: string, element: number): Part => ['append', key, element];
const r = (key: string, ...list: number[]): Part => ['r', key, list];

class Script {
  readonly events: HistoryEvent[] = [];

  invoke([process, parts]: Transaction): void {
    const asked = parts.map(([f, key, value]): Value => [f, key, f === 'r' ? null : value]);
    this.#add(process, 'invoke', asked);
  }

  complete([process, parts, type = 'ok']: Transaction): void {
    this.#add(process, type, parts);
  }

  #add(process: number, type: HistoryEvent['type'], value: Value): void {
    const index = this.events.length;
    this.events.push({ index, time: index * 1e6, process, type, f: 'txn', key: null, value });
  }
}

/** Builds a history in which all transactions are invoked before the first one returns. */
function together(...transactions: readonly Transaction[]): readonly HistoryEvent[] {
  const script = new Script();
  for (const one of transactions) script.invoke(one);
  for (const one of transactions) script.complete(one);
  return script.events;
}

function inTurn(...transactions: readonly Transaction[]): readonly HistoryEvent[] {
  const script = new Script();
  for (const one of transactions) {
    script.invoke(one);
    script.complete(one);
  }
  return script.events;
}

const cases: readonly (readonly [
  what: string,
  history: readonly HistoryEvent[],
  anomaly: Anomaly,
  breaks: IsolationLevel,
  holds: readonly IsolationLevel[],
])[] = [
  [
    'two transactions overwrite each other',
    together([1, [a('x', 1), a('y', 1)]], [2, [a('x', 2), a('y', 2)]], [3, [r('x', 1, 2), r('y', 2, 1)]]),
    'G0',
    'read-uncommitted',
    [],
  ],
  [
    'an aborted read',
    together([1, [a('x', 1)], 'fail'], [2, [r('x', 1)]]),
    'G1a',
    'read-committed',
    ['strong-read-uncommitted'],
  ],
  [
    'an intermediate read',
    together([1, [a('x', 1), a('x', 2)]], [2, [r('x', 1)]]),
    'G1b',
    'read-committed',
    ['strong-read-uncommitted'],
  ],
  [
    'two transactions read from each other',
    together([1, [a('x', 1), r('y', 1)]], [2, [a('y', 1), r('x', 1)]]),
    'G1c',
    'read-committed',
    ['strong-read-uncommitted'],
  ],
  [
    'read skew',
    together([1, [a('x', 1), a('y', 1)]], [2, [r('x'), r('y', 1)]]),
    'G-single',
    'snapshot-isolation',
    ['strong-read-committed'],
  ],
  [
    'a long fork: two readers disagree about which write came first',
    together([1, [a('x', 1)]], [2, [a('y', 1)]], [3, [r('x', 1), r('y')]], [4, [r('x'), r('y', 1)]]),
    'G-nonadjacent',
    'snapshot-isolation',
    ['strong-read-committed'],
  ],
  [
    'write skew',
    together([1, [r('x'), a('y', 1)]], [2, [r('y'), a('x', 1)]]),
    'G2-item',
    'serializable',
    ['strong-snapshot-isolation'],
  ],
  [
    'a lost update',
    together([1, [r('x'), a('x', 1)]], [2, [r('x'), a('x', 2)]], [3, [r('x', 1, 2)]]),
    'lost-update',
    'snapshot-isolation',
    ['strong-read-committed'],
  ],
  [
    'a lost update whose writes were never read',
    together([1, [r('x'), a('x', 1)]], [2, [r('x'), a('x', 2)]]),
    'lost-update',
    'snapshot-isolation',
    ['strong-read-committed'],
  ],
  [
    'a transaction that does not see its own append',
    together([1, [a('x', 1), r('x')]]),
    'internal',
    'snapshot-isolation',
    ['strong-read-committed'],
  ],
  [
    'two orders of the same appends',
    together([1, [a('x', 1)]], [2, [a('x', 2)]], [3, [r('x', 1, 2)]], [4, [r('x', 2, 1)]]),
    'incompatible-order',
    'read-committed',
    ['strong-read-uncommitted'],
  ],
  ['a duplicate element', together([1, [a('x', 1)]], [2, [r('x', 1, 1)]]), 'duplicate', 'read-uncommitted', []],
  [
    'an element that was never appended',
    together([1, [a('x', 1)]], [2, [r('x', 1, 9)]]),
    'garbage',
    'read-uncommitted',
    [],
  ],
  [
    'an append that is read before it is made',
    together([1, [r('x', 1), a('x', 1)]]),
    'future-read',
    'read-committed',
    ['strong-read-uncommitted'],
  ],
  [
    'two appends of a transaction in the wrong order',
    together([1, [a('x', 1), a('x', 2)]], [2, [r('x', 2, 1)]]),
    'reordered',
    'read-uncommitted',
    [],
  ],
  [
    'a stale read',
    inTurn([1, [a('x', 1)]], [2, [r('x')]]),
    'G-single-realtime',
    'strong-snapshot-isolation',
    ['strong-read-committed', 'strong-session-serializable'],
  ],
  [
    'a process misses its own earlier write',
    inTurn([1, [a('x', 1)]], [1, [r('x')]]),
    'G-single-process',
    'strong-session-snapshot-isolation',
    ['strong-read-committed', 'serializable'],
  ],
];

test.each(cases)('%s', (_what, events, anomaly, breaks, holds) => {
  const { isolation, verdicts } = checkTransactions(events);

  expect(isolation?.breaks).toEqual([breaks]);
  expect(isolation?.holds).toEqual(holds);
  expect(isolation?.anomalies[0]).toMatchObject({ anomaly, level: breaks, verified: true });
  const strict = verdicts.get('strict-serializable');
  const counterexample = strict?.valid === false ? strict.counterexample : undefined;
  expect(counterexample).toMatchObject({ anomaly, verified: true });
  expect(counterexample?.operations.map(({ id }) => id)).toContain(counterexample?.impossible);
});

test('each edge of a cycle has a reason that can be looked up in the history', () => {
  const { isolation } = checkTransactions(inTurn([1, [a('x', 1)]], [2, [r('x')]]));

  expect(isolation?.anomalies[0]?.cycle.map(({ from, to, rule, why }) => `${from} ${rule} ${to}: ${why}`))
    .toMatchInlineSnapshot(`
      [
        "2 rw 0: the first read x as empty and missed 1, which the second appended",
        "0 realtime 2: the first completed 1 ms before the second started",
      ]
    `);
});

test('an indeterminate transaction committed if and only if one of its appends was read', () => {
  const open: Transaction = [1, [a('x', 1), a('y', 1)], 'info'];

  expect(checkTransactions(inTurn(open, [2, [r('x'), r('y')]])).verdicts.get('strict-serializable')).toEqual({
    valid: true,
  });
  expect(checkTransactions(inTurn(open, [2, [r('x', 1), r('y')]])).isolation?.breaks).toEqual(['snapshot-isolation']);
});

test('a read with an aborted element does not count toward a lost update', () => {
  const { isolation } = checkTransactions(
    together([1, [r('x'), a('x', 1)]], [2, [r('x', 3), a('x', 2)]], [3, [a('x', 3)], 'fail']),
  );

  expect(isolation?.anomalies.map(({ anomaly, verified }) => [anomaly, verified])).toEqual([['G1a', true]]);
});

test('an element that was appended twice makes the verdict unknown', () => {
  const twice = inTurn([1, [a('x', 1)]], [2, [a('x', 1)]], [3, [r('x', 1, 1)]]);

  expect(checkTransactions(twice).verdicts.get('serializable')).toMatchObject({
    valid: 'unknown',
    reason: 'ambiguous',
  });
});

test('a register write in a history of lists is an error that names the event', () => {
  expect(() => checkTransactions(inTurn([1, [a('x', 1)]], [2, [['w', 'x', 2]]]))).toThrow(
    'Event 2: expected transactions over lists, found ["w", "x", 2]',
  );
});
