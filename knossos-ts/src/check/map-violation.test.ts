import { expect, test } from 'vitest';
import type { Value } from '../history/operation.ts';
import { Script } from '../testing/script.ts';
import { checkSync } from './check.ts';

type Part = readonly [f: 'r' | 'w', key: string, value: Value];

/** Builds a history of sequential transactions, each with its own process. */
function history(...transactions: readonly (readonly Part[])[]): Script {
  const script = new Script(null);
  for (const [process, parts] of transactions.entries()) {
    const asked = parts.map(([f, key, value]): Part => [f, key, f === 'r' ? null : value]);
    script.does(process, 'txn', asked, parts);
  }
  return script;
}

/** Returns the offending process and the results in the counterexample. */
function accused(script: Script): unknown {
  const { verdict } = checkSync(script.events.values(), { model: 'key-value' });
  if (verdict.valid !== false) return verdict.valid;
  const { operations, impossible, verified } = verdict.counterexample;
  const process = operations.find(({ id }) => id === impossible)?.process;
  return { process, verified, shown: operations.map(({ output }) => output) };
}

test('the earliest violation is explained, without the parts on other keys', () => {
  const script = history(
    [
      ['r', 'x', null],
      ['r', 'y', null],
    ],
    [['w', 'x', 1]],
    [['w', 'x', 2]],
    [['w', 'y', 1]],
    [['w', 'y', 2]],
    [
      ['r', 'z', null],
      ['r', 'y', 1],
    ],
    [['r', 'x', 1]],
  );

  expect(accused(script)).toEqual({
    process: 5,
    verified: true,
    shown: [[['w', 'y', 1]], [['w', 'y', 2]], [['r', 'y', 1]]],
  });
});

test('a violation that spans keys is shown with all of those keys', () => {
  const script = new Script(null);
  // Each transaction misses the other's write, so neither can come first.
  const skewed = (process: number, read: string, write: string) =>
    [
      process,
      [
        ['r', read, null],
        ['w', write, process],
      ],
    ] as const;
  const both = [skewed(1, 'x', 'y'), skewed(2, 'y', 'x')];
  for (const [process, parts] of both) script.invoke(process, 'txn', parts);
  for (const [process, parts] of both) script.ok(process, 'txn', parts);

  expect(accused(script)).toEqual({
    process: 2,
    verified: true,
    shown: both.map(([, parts]) => parts),
  });
});
