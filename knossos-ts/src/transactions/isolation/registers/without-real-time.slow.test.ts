import { expect, test } from 'vitest';
import { seeded } from '../../../testing/seeded.ts';
import { checkTransactions } from '../../check-transactions.ts';
import {
  defaultSessionShape,
  eventsOfSessions,
  runSessions,
  type Sessions,
  type SessionShape,
} from '../testing/session-history.ts';

/** Returns the verdicts of serializability and snapshot isolation, each with and without session order. */
function found(sessions: Sessions) {
  const { levels, anomalies } = checkTransactions(eventsOfSessions(sessions), { milliseconds: Infinity }).isolation!;
  const names = [
    'strong-session-serializable',
    'serializable',
    'strong-session-snapshot-isolation',
    'snapshot-isolation',
  ] as const;
  return { verdicts: names.map((name) => levels.get(name)), verified: anomalies.every(({ verified }) => verified) };
}

test.each<readonly [string, Partial<SessionShape>, readonly boolean[]]>([
  ['serial transactions', {}, [true, true, true, true]],
  ['many sessions with blind writes to skewed keys', { sessions: 100, writes: 0.8, skew: 3 }, [true, true, true, true]],
  ['snapshots', { sessions: 30, keys: 100, parts: 5, updates: 0.8, lag: 20 }, [false, false, true, true]],
  [
    'snapshots that miss their own session',
    { keys: 50, parts: 4, lag: 30, missesOwn: true },
    [false, false, false, true],
  ],
])('%s are decided when they are listed session by session', (_, shape, verdicts) => {
  expect(found(runSessions({ ...defaultSessionShape, ...shape }, seeded(1)))).toEqual({ verdicts, verified: true });
});

test('a violation that pruning alone does not find is isolated from a long history', () => {
  // No order of two writers has a cycle by itself, but each combination of the orders on both keys has one.
  const writer = (key: number, value: number) =>
    [
      ['w', key, value],
      ['w', 2_000 + value, value],
    ] as const;
  const reader = (key: number, value: number, others: readonly number[]) => [
    ['r', key, value] as const,
    ...others.map((other) => ['r', 2_000 + other, other] as const),
  ];
  const planted = [
    writer(1_000, 1),
    writer(1_000, 2),
    writer(1_001, 3),
    writer(1_001, 4),
    reader(1_000, 1, [3, 4]),
    reader(1_000, 2, [3, 4]),
    reader(1_001, 3, [1, 2]),
    reader(1_001, 4, [1, 2]),
  ];
  const events = eventsOfSessions([...runSessions(defaultSessionShape, seeded(1)), ...planted.map((parts) => [parts])]);

  const { anomalies } = checkTransactions(events, {
    milliseconds: Infinity,
    levels: ['snapshot-isolation'],
  }).isolation!;

  const { operations, verified } = anomalies.find(({ level }) => level === 'snapshot-isolation')!;
  expect({ processes: operations.map(({ process }) => process), verified }).toEqual({
    processes: [10, 11, 12, 13, 14, 15, 16, 17],
    verified: true,
  });
});
