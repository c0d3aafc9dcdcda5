/** One history of registers for each anomaly. */
import { expect, test } from 'vitest';
import type { HistoryEvent, Value } from '../../../history/operation.ts';
import { checkTransactions } from '../../check-transactions.ts';

type Parts = readonly (readonly Value[])[];

/**
 * Builds a history from groups of transactions. Transactions within a group overlap, and the groups run in sequence.
 */
function history(
  ...groups: readonly (readonly (readonly [process: number, parts: Parts, type?: 'fail' | 'info'])[])[]
) {
  const events: HistoryEvent[] = [];
  const add = (process: number, type: HistoryEvent['type'], value: Parts): void => {
    const index = events.length;
    events.push({ index, time: index * 1e6, process, type, f: 'txn', key: null, value });
  };
  for (const group of groups) {
    for (const [process, parts] of group)
      add(
        process,
        'invoke',
        parts.map(([f = null, key = null, value = null]) => [f, key, f === 'r' ? null : value]),
      );
    for (const [process, parts, type = 'ok'] of group) add(process, type, parts);
  }
  return events;
}

const found = (events: readonly HistoryEvent[]) => {
  const { isolation } = checkTransactions(events);
  return {
    breaks: isolation?.breaks,
    anomalies: isolation?.anomalies.map(({ anomaly, operations, verified }) => [anomaly, operations.length, verified]),
  };
};

test.each([
  ['a serial history', history([[1, [['w', 'x', 1]]]], [[2, [['r', 'x', 1]]]]), [], []],
  ['a value that was never written', history([[1, [['r', 'x', 7]]]]), ['read-uncommitted'], [['garbage', 1, true]]],
  [
    'an aborted read',
    history([[1, [['w', 'x', 1]], 'fail']], [[2, [['r', 'x', 1]]]]),
    ['read-committed'],
    [['G1a', 2, true]],
  ],
  [
    'an intermediate read',
    history([
      [
        1,
        [
          ['w', 'x', 1],
          ['w', 'x', 2],
        ],
      ],
      [2, [['r', 'x', 1]]],
    ]),
    ['read-committed'],
    [['G1b', 2, true]],
  ],
  [
    "a read of the transaction's own later write",
    history([
      [
        1,
        [
          ['r', 'x', 1],
          ['w', 'x', 1],
        ],
      ],
    ]),
    ['read-committed'],
    [['future-read', 1, true]],
  ],
  [
    "a read of the transaction's own overwritten value",
    history([
      [
        1,
        [
          ['w', 'x', 1],
          ['w', 'x', 2],
          ['r', 'x', 1],
        ],
      ],
    ]),
    ['snapshot-isolation'],
    [['internal', 1, true]],
  ],
  [
    'two transactions that read from each other',
    history([
      [
        1,
        [
          ['w', 'x', 1],
          ['r', 'y', 1],
        ],
      ],
      [
        2,
        [
          ['w', 'y', 1],
          ['r', 'x', 1],
        ],
      ],
    ]),
    ['read-committed'],
    [['G1c', 2, true]],
  ],
  [
    'a lost update',
    history([
      [
        1,
        [
          ['r', 'x', null],
          ['w', 'x', 1],
        ],
      ],
      [
        2,
        [
          ['r', 'x', null],
          ['w', 'x', 2],
        ],
      ],
    ]),
    ['snapshot-isolation'],
    [['lost-update', 2, true]],
  ],
  [
    'write skew',
    history([
      [
        1,
        [
          ['r', 'x', null],
          ['w', 'y', 1],
        ],
      ],
      [
        2,
        [
          ['r', 'y', null],
          ['w', 'x', 1],
        ],
      ],
    ]),
    ['serializable'],
    [['G2-item', 2, true]],
  ],
  [
    'a stale read',
    history([[1, [['w', 'x', 1]]]], [[2, [['w', 'x', 2]]]], [[3, [['r', 'x', 1]]]]),
    ['strong-snapshot-isolation'],
    [['G-single-realtime', 3, true]],
  ],
] as const)('%s', (_, events, breaks, anomalies) => {
  expect(found(events)).toEqual({ breaks, anomalies });
});

test('a value that was written twice leaves all levels undecided', () => {
  const { isolation, verdicts } = checkTransactions(
    history([[1, [['w', 'x', 1]]]], [[2, [['w', 'x', 1]]]], [[3, [['r', 'x', 1]]]]),
  );
  expect(isolation?.holds).toEqual([]);
  expect(verdicts.get('serializable')).toMatchObject({ valid: 'unknown', reason: 'ambiguous' });
});

test('a history that only reads empty lists is a legal history of lists', () => {
  expect(found(history([[1, [['r', 'x', []]]]]))).toEqual({ breaks: [], anomalies: [] });
});

test('a stale read is a cycle with a reason for each edge', () => {
  const events = history([[1, [['w', 'x', 1]]]], [[2, [['w', 'x', 2]]]], [[3, [['r', 'x', 1]]]]);

  expect(checkTransactions(events).isolation?.anomalies[0]?.cycle).toMatchInlineSnapshot(`
    [
      {
        "from": 2,
        "rule": "realtime",
        "to": 4,
        "why": "the first completed 1 ms before the second started",
      },
      {
        "from": 4,
        "rule": "rw",
        "to": 2,
        "why": "the first read 1 from x, written by process 1's transaction #0 before the second started, and missed the second's write of 2",
      },
    ]
  `);
});

test('a read skew is G-single, although each version order has a different cycle', () => {
  const both = (process: number, value: number) =>
    [
      process,
      [
        ['w', 'x', value],
        ['w', 'y', value],
      ],
    ] as const;
  const events = history([
    both(1, 1),
    both(2, 2),
    [
      3,
      [
        ['r', 'x', 1],
        ['r', 'y', 2],
      ],
    ],
  ]);

  expect(found(events)).toEqual({ breaks: ['snapshot-isolation'], anomalies: [['G-single', 3, true]] });
});
