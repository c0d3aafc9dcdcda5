import { expect, test } from 'vitest';
import { checkSync } from '../../check/check.ts';
import { hasLegalOrder } from '../../explain/brute-force.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { pairOperations } from '../../intake/pair-operations.ts';
import { dataTypes, type DataTypeName } from '../../data-types/catalogue.ts';
import { casRegister } from '../../data-types/register.ts';
import type { DataType } from '../../data-types/data-type.ts';
import { seesAbsence } from '../../data-types/register-values.ts';
import { busyHistory } from '../../testing/busy-history.ts';
import { tryRegister } from '../../testing/engine-trial.ts';
import { toEvents } from '../../testing/to-events.ts';
import { must, mustBeLegalOrder } from '../../testing/legal-order.ts';
import { randomHistory } from '../../testing/random-history.ts';
import { Script } from '../../testing/script.ts';
import { seeded } from '../../testing/seeded.ts';
import { sampleSize } from '../../testing/sample-size.ts';

const seed = Number(process.env['KNOSSOS_SEED'] ?? Date.now() % 2 ** 31);
const runs = sampleSize(500, 2_000, 3_000);

/** Returns the order that the greedy search found, or undefined if it gave up. */
function orderOf(history: readonly Operation[], initial: Value = null): Operation[] | undefined {
  const judgement = tryRegister(casRegister(initial), 'cas-register', history);
  return judgement.kind === 'legal' ? judgement.witness().map((number) => history[number] as Operation) : undefined;
}

test.each<DataTypeName>(['register', 'cas-register', 'put-if-absent'])(
  `%s: finds an order for nearly every legal small history, and never for an illegal one (seed ${seed})`,
  (name) => {
    let found = 0;
    let missed = 0;
    for (let run = seed; run < seed + runs; run++) {
      const { initial, operations } = randomHistory(name, seeded(run));
      const dataType = dataTypes[name](initial);
      const isFound = tryRegister(dataType as DataType<Value>, name, operations).kind === 'legal';
      found += Number(isFound);
      const isLegal = hasLegalOrder(dataType, operations);
      must(!isFound || isLegal, () => `seed ${run}: found an order for an illegal history`);
      missed += Number(isLegal && !isFound);
    }
    expect(found).toBeGreaterThan(runs / 4);
    expect(missed).toBeLessThanOrEqual(runs / 100);
  },
);

test.each([
  [3, 0],
  [5, 0.05],
  [8, 0.3],
])('%i clients, %f indeterminate: finds a legal order for a long history', (clients, info) => {
  const history = busyHistory({ operations: 5_000, clients, info, values: 5 });

  const order = orderOf(history) ?? [];

  mustBeLegalOrder(casRegister(null), history, order);
  expect(order.length).toBeGreaterThan(history.length / 2);
});

test.each([
  [2, 0.1],
  [5, 0.1],
  [30, 0.02],
  [100, 0],
  [100, 0.1],
])('%i clients, %f indeterminate: finds a legal order for unique values with absences', (clients, info) => {
  const history = busyHistory({ operations: 5_000, clients, info, hasAbsences: true });

  const order = orderOf(history) ?? [];

  mustBeLegalOrder(casRegister(null), history, order);
  expect(order.filter(seesAbsence).length).toBeGreaterThan(100);
});

test('blames the read that shows that a cas was wrongly refused, which a timeout could explain until then', () => {
  const script = new Script();
  for (let process = 10; process < 50; process++) script.invoke(process, 'write', process).info(process, 'write');
  script
    .does(1, 'write', 1, null)
    .does(2, 'cas', [1, 2], { swapped: false })
    .does(3, 'cas', [7, 8], { swapped: false });
  const history = pairOperations(script.does(4, 'read', null, 1).does(5, 'read', null, 1).events);

  const judgement = tryRegister(casRegister(null), 'cas-register', history);

  expect(judgement.kind === 'violated' && judgement.explain()).toMatchObject({
    impossible: history.at(-2)?.id,
    verified: true,
  });
});

test('reuses its arrays across registers, including a small register after a large one', () => {
  const histories = [300, 20, 500, 7, 7].map((operations, number) =>
    busyHistory({ operations, clients: 4, info: 0.1, values: 3, key: number, seed: number }),
  );
  const events = histories.flatMap((history) => toEvents(history));
  const together = events.map((event, index) => ({
    ...event,
    index,
    process: Number(event.process) + 10_000 * Number(event.key),
  }));

  const { keys } = checkSync(together, { model: 'cas-register', witness: true });

  expect(keys.map(({ verdict }) => verdict.valid)).toMatchInlineSnapshot(`
    [
      true,
      true,
      true,
      true,
      true,
    ]
  `);
  const all = pairOperations(together);
  for (const { key, verdict } of keys) {
    const own = all.filter((operation) => operation.key === key);
    const order = verdict.valid === true ? (verdict.witness ?? []) : [];
    mustBeLegalOrder(
      casRegister(null),
      own,
      order.map((id) => own.find((operation) => operation.id === id) as Operation),
    );
  }
});

test('a write can be hidden by the next one, and the order contains both', () => {
  const script = new Script().does(1, 'write', 2, null).invoke(2, 'write', 1).does(3, 'write', 2, null);
  const history = pairOperations(script.does(4, 'read', null, 2).ok(2, 'write').does(4, 'read', null, 2).events);

  const order = orderOf(history);

  mustBeLegalOrder(casRegister(null), history, order ?? []);
  expect(order?.map(({ id }) => id)).toEqual([0, 2, 3, 5, 8]);
});

test('gives up quickly on an illegal history or too many pending operations', () => {
  const script = new Script().does(1, 'write', 0, null).does(1, 'write', 0, null);
  for (let process = 0; process < 200; process++) script.invoke(10 + process, 'write', 1 + (process % 4));
  for (const value of [1, 2, 3, 4, 5]) script.does(2, 'read', null, value);
  for (let process = 0; process < 200; process++) script.ok(10 + process, 'write');
  const crowd = new Script().does(1, 'write', 0, null).does(1, 'write', 0, null).does(1, 'read', null, 0);
  for (let process = 0; process < 1_000; process++) crowd.invoke(10 + process, 'write', process % 4);
  for (let process = 999; process >= 0; process--) crowd.ok(10 + process, 'write');

  expect(orderOf(pairOperations(script.events))).toBeUndefined();
  expect(orderOf(pairOperations(crowd.events))).toBeUndefined();
  expect(checkSync(crowd.events, { model: 'cas-register' }).verdict.valid).toBe(true);
});
