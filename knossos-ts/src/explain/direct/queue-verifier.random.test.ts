/** The verifier accepts every queue proof that is found, and refutes no legal history. */
import { expect, test } from 'vitest';
import { checkSync } from '../../check/check.ts';
import type { HistoryEvent, Operation } from '../../history/operation.ts';
import { pairOperations } from '../../intake/pair-operations.ts';
import { fifoQueue } from '../../data-types/fifo-queue.ts';
import { dataTypes } from '../../data-types/catalogue.ts';
import { busyQueue } from '../../testing/busy-queue.ts';
import { randomHistory } from '../../testing/random-history.ts';
import { Script } from '../../testing/script.ts';
import { below, pick, seeded } from '../../testing/seeded.ts';
import { bruteForceLimit, hasLegalOrder } from '../brute-force.ts';
import { findDirectViolation } from './find-violation.ts';
import { isRefuted } from './queue-verifier.ts';
import { isLargeSample, sampleSize } from '../../testing/sample-size.ts';

const runs = sampleSize(300, 1_000, 10_000);
const seed = Number(process.env['KNOSSOS_SEED'] ?? Date.now() % 2 ** 31);

test.each(['fifo-queue', 'unordered-queue'] as const)(
  `%s: the verifier accepts every proof found, and refutes no part of a legal history (${runs} histories, seed ${seed})`,
  (name) => {
    const counts = { found: 0, refuted: 0, legal: 0 };
    for (let run = 0; run < runs; run++) {
      const random = seeded(seed + run);
      const { initial, operations } = randomHistory(name, random);
      const dataType = dataTypes[name](initial);
      const violation = findDirectViolation(dataType, operations);
      const details = JSON.stringify({ seed: seed + run, initial, operations });
      if (violation !== undefined) {
        counts.found++;
        if (!isRefuted(dataType, violation.operations, violation.subject, operations))
          throw new Error(`Not verified: ${details}`);
        continue;
      }
      const subjects = operations.filter(({ f, type }) => f === 'dequeue' && type === 'ok');
      if (subjects.length === 0) continue;
      const subject = pick(random, subjects);
      const some = operations.filter((one) => one === subject || below(random, 4) > 0);
      const isLegal = hasLegalOrder(dataType, operations);
      counts.legal += Number(isLegal);
      if (!isRefuted(dataType, some, subject, operations)) continue;
      counts.refuted++;
      if (isLegal) throw new Error(`A legal history was refuted: ${details}`);
    }
    console.log(name, counts);
    expect(Math.min(counts.found, counts.legal)).toBeGreaterThan(runs / 20);
  },
);

/**
 * Enqueues `values` values that no dequeue returns, followed by one indeterminate dequeue too few to remove them all.
 */
function unreturnedValues(values: number, last: (script: Script) => Script): HistoryEvent[] {
  let script = new Script();
  for (let value = 1; value <= values; value++) script = script.does(1, 'enqueue', value, null);
  for (let taker = 1; taker < values; taker++)
    script = script.invoke(100 + taker, 'dequeue').info(100 + taker, 'dequeue');
  return [...last(script).events];
}

test.each([
  ['overtakes them', (script: Script) => script.does(1, 'enqueue', 'last', null).does(2, 'dequeue', null, 'last')],
  ['finds the queue empty', (script: Script) => script.does(2, 'dequeue', null, null)],
])('a proof with twenty values is verified if a dequeue %s, and needs every value', (_, last) => {
  const events = unreturnedValues(20, last);
  const operations = pairOperations(events);
  const { verdict } = checkSync(events, { model: 'fifo-queue' });
  if (verdict.valid !== false) throw new Error(`It is ${verdict.valid}`);
  const { counterexample } = verdict;
  const proof = counterexample.operations;
  const subject = operations.at(-1) as Operation;
  const refutes = (part: readonly Operation[], history: readonly Operation[]): boolean =>
    isRefuted(fifoQueue(null), part, subject, history);

  expect(proof.length).toBeGreaterThan(bruteForceLimit);
  expect(counterexample.verified).toBe(true);
  expect(refutes(operations, operations)).toBe(true);
  for (const gone of operations.filter(({ f, input }) => f === 'enqueue' && input !== 'last')) {
    const rest = operations.filter((one) => one !== gone);
    expect(refutes(rest, operations)).toBe(false);
    expect(refutes(operations, rest)).toBe(false);
    // An indeterminate enqueue need not have taken effect.
    const indeterminate = operations.map((one) =>
      one === gone ? { ...one, type: 'info' as const, returned: Infinity } : one,
    );
    expect(refutes(indeterminate, indeterminate)).toBe(false);
  }
  const another = { ...(operations.find(({ type }) => type === 'info') as Operation), id: -1 };
  expect(refutes(operations, [...operations, another])).toBe(false);
});

test('a proof names only values that were in the queue, and includes a later dequeue that an indeterminate one could replace', () => {
  const { events } = new Script()
    .does(1, 'enqueue', 6, null)
    .invoke(2, 'enqueue', 13)
    .invoke(3, 'dequeue')
    .ok(2, 'enqueue')
    .invoke(4, 'dequeue')
    .info(4, 'dequeue')
    .invoke(5, 'enqueue', 17)
    .ok(3, 'dequeue', null)
    .ok(5, 'enqueue')
    .does(1, 'dequeue', null, 13);
  const { verdict } = checkSync(events, { model: 'fifo-queue' });
  if (verdict.valid !== false) throw new Error(`It is ${verdict.valid}`);
  const { sentence, operations, verified } = verdict.counterexample;
  expect(sentence).toMatchInlineSnapshot(
    `"Process 3 found the queue empty on key 17, although the queue was never empty during that call: it contained 13 and 6; no dequeue returned 6, and no indeterminate dequeue can have removed a value in time."`,
  );
  expect(operations.map(({ id }) => id)).toEqual([0, 2, 3, 5, 10]);
  expect(verified).toBe(true);
});

test(`proofs for long histories of unique values are verified (seed ${seed})`, () => {
  const random = seeded(seed);
  let large = 0;
  const enough = isLargeSample ? Infinity : 6;
  for (let run = 0; run < 300 && large < enough; run++) {
    const info = pick(random, [0.1, 0.4]);
    const load = { operations: 400, clients: pick(random, [3, 20]), info, enqueues: pick(random, [0.4, 0.5, 0.8]) };
    const events = withFalseEmpty(busyQueue(random, load), below(random, 400));
    for (const model of ['fifo-queue', 'unordered-queue'] as const) {
      const { verdict } = checkSync(events, { model });
      if (verdict.valid !== false) continue;
      const { operations, verified, sentence } = verdict.counterexample;
      if (!verified) throw new Error(`Not verified: ${sentence}`);
      large += Number(operations.length > bruteForceLimit);
    }
  }
  console.log(`${large} proofs of more than ${bruteForceLimit} operations`);
  expect(large).toBeGreaterThan(5);
});

/** Makes the first dequeue after `from` that returned a value find the queue empty instead. */
function withFalseEmpty(events: readonly HistoryEvent[], from: number): HistoryEvent[] {
  const at = events.findIndex(
    ({ f, type, value }, index) => index >= from && f === 'dequeue' && type === 'ok' && value !== null,
  );
  return events.map((event, index) => (index === at ? { ...event, value: null } : event));
}
