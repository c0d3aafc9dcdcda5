import { expect, test } from 'vitest';
import { Script } from '../testing/script.ts';
import type { DataTypeName } from '../data-types/catalogue.ts';
import { StreamCheck } from './check.ts';

/** Returns the verdict, or undefined if more than one operation would have to be materialized. */
async function judged(script: Script, model: DataTypeName): Promise<unknown> {
  const check = new StreamCheck({ model });
  for (const event of script.events) check.add(event);
  return (await check.judgeWithin({ model, workers: 0 }, 1))?.verdict.valid;
}

test('registers with unique values are judged from columns', async () => {
  const script = new Script(1).does(1, 'write', 1, null).does(1, 'write', 2, null).does(2, 'read', null, 2);

  expect(await judged(script, 'cas-register')).toBe(true);
});

/** Writes 0, 1 and 2 to a key, one after the other. */
function writes(name: 'w' | 'append'): Script {
  const script = new Script(null);
  for (let value = 0; value < 3; value++) script.does(1, 'txn', [[name, 1, value]], [[name, 1, value]]);
  return script;
}

test('transactions are judged from columns', async () => {
  expect(await judged(writes('w'), 'key-value')).toBe(true);
  expect(await judged(writes('w').does(1, 'txn', [['r', 1, null]], [['r', 1, 0]]), 'key-value')).toBe(false);
  expect(await judged(writes('append'), 'list-append')).toBe(true);
});

test('a history is not judged if too many of its operations would be materialized', async () => {
  const repeated = writes('w').does(1, 'txn', [['w', 1, 0]], [['w', 1, 0]]);
  const set = new Script(1).does(1, 'add', 1, null).does(1, 'add', 2, null);

  expect(await judged(repeated, 'key-value')).toBe(undefined);
  expect(await judged(set, 'set')).toBe(undefined);
});
