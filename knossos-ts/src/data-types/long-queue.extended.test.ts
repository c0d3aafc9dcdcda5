import { expect, test } from 'vitest';
import { checkSync } from '../check/check.ts';
import { Script } from '../testing/script.ts';

/** Returns 220,000 enqueues and dequeues, which leave 20,000 values for a final drain. The drain misses `lost` of them. */
function growingQueue(lost: number): Script {
  const script = new Script();
  let first = 0;
  for (let value = 0; value < 120_000; value++) {
    script.does(0, 'enqueue', value, null);
    if (value % 6 !== 0) script.does(1, 'dequeue', null, first++);
  }
  const left = Array.from({ length: 20_000 - lost }, (_, at) => first + at);
  return script.does(1, 'drain', null, left);
}

test.each([
  ['fifo-queue', 0, true],
  ['unordered-queue', 0, true],
  ['unordered-queue', 1, false],
] as const)('a long %s that loses %i values is decided without memory for a search', (model, lost, valid) => {
  const budget = { bytes: 100 * 2 ** 20, milliseconds: 600_000 };

  expect(checkSync(growingQueue(lost).events, { model, budget }).verdict.valid).toBe(valid);
});
