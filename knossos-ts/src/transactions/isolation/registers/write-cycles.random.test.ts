import { expect, test } from 'vitest';
import type { HistoryEvent } from '../../../history/operation.ts';
import { sampleSize } from '../../../testing/sample-size.ts';
import { below, pick, seeded, type Random } from '../../../testing/seeded.ts';
import { checkTransactions } from '../../check-transactions.ts';

const runs = sampleSize(1_500, 3_000, 100_000);
const seed = Number(process.env['KNOSSOS_SEED'] ?? Date.now() % 2 ** 31);

type Part = readonly [f: 'r' | 'w', key: number, value: number | null];

interface Transaction {
  readonly start: number;
  readonly end: number;
  readonly parts: readonly Part[];
}

/** Returns three transactions with unique writes, whose reads return any value that was written to their key. */
function dirtyTransactions(random: Random): readonly Transaction[] {
  let value = 0;
  const plans = [0, 1, 2].map(() =>
    Array.from({ length: 4 }, (): Part =>
      random() < 0.5 ? ['w', below(random, 2), ++value] : ['r', below(random, 2), null],
    ),
  );
  const read = (key: number): Part => [
    'r',
    key,
    pick(
      random,
      plans.flat().filter((part) => part[1] === key),
    )[2],
  ];
  return plans.map((parts, at) => ({
    start: 10 * at,
    end: 10 * (at + below(random, 3)) + 1 + at,
    parts: parts.map((part) => (part[0] === 'w' ? part : read(part[1]))),
  }));
}

const overwrites = (second: Transaction, first: Transaction): boolean =>
  second.parts.some(
    ([f, key, value], at) =>
      f === 'r' &&
      first.parts.findLast((part) => part[0] === 'w' && part[1] === key)?.[2] === value &&
      second.parts.slice(at).some((part) => part[0] === 'w' && part[1] === key),
  );

const hasOrder = (left: readonly Transaction[], precedes: (one: Transaction, other: Transaction) => boolean): boolean =>
  left.length === 0 ||
  left.some((first) => {
    const rest = left.filter((one) => one !== first);
    return !rest.some((one) => precedes(one, first)) && hasOrder(rest, precedes);
  });

const eventsOf = (transactions: readonly Transaction[]): readonly HistoryEvent[] =>
  transactions
    .flatMap(({ start, end, parts }, process) => [
      {
        process,
        time: start,
        type: 'invoke' as const,
        value: parts.map(([f, key, value]) => [f, key, f === 'r' ? null : value]),
      },
      { process, time: end, type: 'ok' as const, value: parts },
    ])
    .toSorted((one, other) => one.time - other.time)
    .map((event, index) => ({ ...event, index, f: 'txn', key: null }));

test(`read uncommitted agrees with brute force on ${runs} histories with dirty reads (seed ${seed})`, () => {
  const outcomes = new Set<string>();
  for (let run = 0; run < runs; run++) {
    const transactions = dirtyTransactions(seeded(seed + run));
    const plain = hasOrder(transactions, (one, other) => overwrites(other, one));
    const strong = hasOrder(transactions, (one, other) => overwrites(other, one) || one.end < other.start);

    const { levels, anomalies = [] } = checkTransactions(eventsOf(transactions)).isolation ?? {};

    const cycles = anomalies.filter(({ level }) => level.endsWith('read-uncommitted'));
    expect({
      transactions,
      plain: levels?.get('read-uncommitted'),
      strong: levels?.get('strong-read-uncommitted'),
      isExplained: cycles.length > 0 && cycles.every(({ anomaly, verified }) => anomaly.startsWith('G0') && verified),
    }).toEqual({ transactions, plain, strong, isExplained: !strong });
    outcomes.add(`${plain} ${strong}`);
  }
  expect(outcomes.size).toBe(3);
});
