/**
 * Compares the search for a version order with brute force. The generated histories are hard to decide by pruning
 * alone: each key has two blind writers, and each written value has a random reader.
 */
import { below, type Random } from '../../../testing/seeded.ts';
import { checkTransactions } from '../../check-transactions.ts';
import { isSerializable } from './level-oracle.ts';
import { eventsOfSessions } from './session-history.ts';
import type { TinyTransaction } from './tiny-histories.ts';

type Part = readonly ['r' | 'w', number, number];

/** Returns the anomaly that rules out serializability, or `valid`. @throws Error when the check and brute force disagree. */
export function tryPolygraph(random: Random): string {
  const writers = 4 + below(random, 3);
  const readers = 4 + below(random, 3);
  const keys = 4 + below(random, 8);
  const all = Array.from({ length: writers + readers }, (): Part[] => []);
  let value = 0;
  for (let key = 0; key < keys; key++) {
    const writer = below(random, writers - 1);
    const reader = below(random, readers - 1);
    const second = [writer + 1 + below(random, writers - 1 - writer), reader + 1 + below(random, readers - 1 - reader)];
    for (const [one, other] of [[writer, reader], second]) {
      all[one!]!.push(['w', key, ++value]);
      all[writers + other!]!.push(['r', key, value]);
    }
  }
  const events = eventsOfSessions(all.map((parts) => [parts]));
  const transactions = all.map((parts, process): TinyTransaction => ({
    process,
    type: 'ok',
    called: 2 * process,
    returned: 2 * process + 1,
    parts: parts.map(([f, key, element]) => ({ isWrite: f === 'w', key, element })),
    seen: parts.map(([, , element]) => [element]),
  }));
  const expected = isSerializable(
    { transactions, keys, events },
    all.map(() => 0),
    'register',
  );
  const verdict = checkTransactions(events).verdicts.get('serializable')!;
  if (verdict.valid !== expected || (!verdict.valid && !verdict.counterexample.verified))
    throw new Error(`serializable is ${expected}, found ${JSON.stringify(verdict)} in ${JSON.stringify(all)}`);
  return verdict.valid ? 'valid' : verdict.counterexample.anomaly;
}
