import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { Slots } from './slots.ts';

test('a run that needs all slots waits for the others, and later runs wait for it, whatever the limit', async () => {
  const slots = new Slots(2);
  const started: string[] = [];
  const take = async (name: string, amount: 'one' | 'all') => {
    const slot = await slots.take(amount);
    started.push(name);
    return slot;
  };
  const first = take('first', 'one');
  const alone = take('alone', 'all');
  void take('last', 'one');
  await setImmediate();
  expect(started).toEqual(['first']);
  (await first)[Symbol.dispose]();
  slots.limit = 9;
  await setImmediate();
  expect(started).toEqual(['first', 'alone']);
  (await alone)[Symbol.dispose]();
  await setImmediate();
  expect(started).toEqual(['first', 'alone', 'last']);
});
