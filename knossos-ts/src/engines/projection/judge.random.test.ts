import { expect, test } from 'vitest';
import { checkSync } from '../../check/check.ts';
import type { HistoryEvent, Value } from '../../history/operation.ts';
import { tryProjection } from '../../testing/projection-trial.ts';
import { Script } from '../../testing/script.ts';
import { seeded } from '../../testing/seeded.ts';
import { sampleSize } from '../../testing/sample-size.ts';

const runs = sampleSize(300, 2_000, 3_000);
const seed = Number(process.env['KNOSSOS_SEED'] ?? Date.now() % 2 ** 31);

test.each(['key-value', 'list-append'] as const)(
  `%s: projection refutes only illegal histories, and many of them, among ${runs} small ones (seed ${seed})`,
  (name) => {
    const counts = { legal: 0, refuted: 0, 'illegal, not refuted': 0 };
    for (let run = 0; run < runs; run++) {
      try {
        counts[tryProjection(name, seeded(seed + run))]++;
      } catch (error) {
        throw new Error(`Seed ${seed + run}`, { cause: error });
      }
    }
    console.log(name, counts);
    expect(counts.refuted).toBeGreaterThan(runs / 10);
  },
);

/** Builds a history of indeterminate transactions, followed by reads from one process. */
function afterTimeouts(
  count: number,
  write: (number: number) => Value,
  reads: readonly (readonly Value[])[],
): HistoryEvent[] {
  const script = new Script(null);
  for (let number = 0; number < count; number++) script.invoke(10 + number, 'txn', write(number));
  for (let number = 0; number < count; number++) script.info(10 + number, 'txn');
  for (const read of reads) {
    const request = read.map((part) => [...(part as readonly Value[]).slice(0, 2), null]);
    script.does(1, 'txn', request, read);
  }
  return script.events;
}

test('a list that shrinks is explained by two reads and their appends, regardless of how many appends timed out', () => {
  const history = afterTimeouts(14, (number) => [['append', 'x', number]], [[['r', 'x', [3, 7]]], [['r', 'x', [3]]]]);

  const { verdict, keys } = checkSync(history, { model: 'list-append' });

  expect(keys[0]?.engine).toBe('list-append');
  expect(verdict.valid === false && verdict.counterexample).toMatchObject({
    key: 'x',
    sentence: 'Process 1 read [3] from key x, 1 ms after it had read [3, 7].',
    operations: [
      { input: [['append', 'x', 3]] },
      { input: [['append', 'x', 7]] },
      { output: [['r', 'x', [3, 7]]] },
      { output: [['r', 'x', [3]]] },
    ],
    verified: true,
  });
});

test('a value that reappears is explained by one key, with the transactions restricted to that key', () => {
  const both = (value: Value): Value[] => [
    ['r', 'x', value],
    ['r', 'y', value],
  ];
  const history = afterTimeouts(
    40,
    (number) => [
      ['w', 'x', number],
      ['w', 'y', number],
    ],
    [both(5), both(9), both(5)],
  );

  const { verdict } = checkSync(history, { model: 'key-value' });

  expect(verdict.valid === false && verdict.counterexample).toMatchObject({
    key: 'x',
    operations: [
      { input: [['w', 'x', 5]] },
      { input: [['w', 'x', 9]] },
      { output: [['r', 'x', 5]] },
      { output: [['r', 'x', 9]] },
      { output: [['r', 'x', 5]] },
    ],
    verified: true,
  });
});
