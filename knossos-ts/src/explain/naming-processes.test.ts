import { expect, test } from 'vitest';
import { checkSync } from '../check/check.ts';
import type { DataTypeName } from '../data-types/catalogue.ts';
import { Script } from '../testing/script.ts';
import type { Counterexample } from '../verdict.ts';

function counterexampleOf({ events }: Script, model: DataTypeName): Counterexample | undefined {
  const { verdict } = checkSync(events, { model });
  return verdict.valid === false ? verdict.counterexample : undefined;
}

/** Each process requests the lock before the previous one releases it. Process 0 holds it at the end. */
function contended(): Script {
  const script = new Script(null).does(0, 'acquire', null, null);
  for (let turn = 0; turn < 12; turn++) {
    const holder = turn % 3;
    const next = (turn + 1) % 3;
    script.invoke(next, 'acquire').invoke(holder, 'release').ok(next, 'acquire').ok(holder, 'release');
  }
  return script;
}

test('a contended lock that is acquired twice names its holder', () => {
  const found = counterexampleOf(contended().does(1, 'acquire', null, null), 'mutex');

  expect([found?.sentence, found?.operations.length]).toMatchInlineSnapshot(`
    [
      "Process 1 acquired the lock, although process 0 had acquired it and not released it: by then 14 acquires had succeeded, and at most 12 releases can have taken effect.",
      2,
    ]
  `);
});

test('a contended lock that is released twice is explained by counting', () => {
  const script = contended().invoke(1, 'acquire').invoke(0, 'release').ok(0, 'release').invoke(2, 'release');
  script.ok(2, 'release').ok(1, 'acquire').does(1, 'release', null, null);

  expect(counterexampleOf(script, 'mutex')?.sentence).toMatchInlineSnapshot(
    `"Process 1 released the lock: by then 15 releases had succeeded, and at most 14 acquires can have taken effect."`,
  );
});

const parts = (f: string, x: number | null, y: number | null) => [
  [f, 'x', x],
  [f, 'y', y],
];

test('transactions are named by their process', () => {
  const script = new Script(null).invoke(0, 'txn', parts('r', null, null));
  script
    .invoke(1, 'txn', parts('w', 4, 2))
    .invoke(2, 'txn', parts('w', 2, 4))
    .ok(0, 'txn', parts('r', 4, 4));
  script
    .ok(1, 'txn')
    .ok(2, 'txn')
    .does(1, 'txn', parts('w', 4, 4), null);

  const found = counterexampleOf(script, 'key-value');

  expect([found?.sentence, ...(found?.alternatives.map(({ title }) => title) ?? [])]).toMatchInlineSnapshot(`
    [
      "No order of these 3 operations on key ["x", "y"] explains their results: process 0 cannot have read 4 from x, read 4 from y.",
      "First process 1's transaction",
      "First process 2's transaction",
      "First process 1's transaction and process 2's transaction",
      "First process 2's transaction and process 1's transaction",
      "Process 1's transaction taking effect later, or never",
      "Process 2's transaction taking effect later, or never",
    ]
  `);
});
