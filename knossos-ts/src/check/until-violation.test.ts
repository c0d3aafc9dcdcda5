import { expect, test } from 'vitest';
import type { DataType } from '../data-types/data-type.ts';
import type { HistoryEvent } from '../history/operation.ts';
import { customMap, hintedMap, mapHistory } from '../testing/custom-map.ts';
import { Script } from '../testing/script.ts';
import { seeded } from '../testing/seeded.ts';
import { checkDataType, type DataTypeOptions } from './check-data-type.ts';

const easy = { operations: 60, clients: 2, info: 0, puts: 0.1 };
const hard = { ...easy, operations: 200, clients: 8 };

/** Checks a history, and counts the calls of `step`. */
function measure(history: readonly HistoryEvent[], dataType: DataType<string>, options?: DataTypeOptions) {
  let steps = 0;
  const step: typeof dataType.step = (state, operation) => {
    steps++;
    return dataType.step(state, operation);
  };
  const analysis = checkDataType(history, { ...dataType, step }, options);
  const verdicts = analysis.keys.map(({ verdict }) => (verdict.valid === 'unknown' ? verdict.reason : verdict.valid));
  return { ...analysis, steps, verdicts };
}

test('after a violation, easy keys are decided and hard keys are unknown, unless the check is exhaustive', () => {
  const history = mapHistory(seeded(1), [hard, { ...easy, corruptGet: 20 }, easy, { ...easy, corruptGet: 20 }]);

  expect(measure(history, customMap).verdicts).toEqual(['aborted', false, true, false]);
  expect(measure(history, customMap, { exhaustive: true }).verdicts).toEqual([true, false, true, false]);
});

test('without a violation, only the budget stops a hard key', () => {
  const history = mapHistory(seeded(1), [hard, easy]);

  expect(measure(history, customMap).verdicts).toEqual([true, true]);
  expect(measure(history, customMap, { budget: { bytes: 50_000 } }).verdicts).toEqual(['memory', true]);
});

/** Returns keys with six concurrent appends each, followed by a get that returns the given result. */
function concurrentAppends(results: readonly string[]): HistoryEvent[] {
  const values = ['a', 'b', 'c', 'd', 'e', 'f'];
  const events = results.flatMap((result, key) => {
    const script = new Script(key);
    for (const [process, value] of values.entries()) script.invoke(process, 'append', value);
    for (const process of values.keys()) script.ok(process, 'append');
    return script.does(0, 'get', null, result).events;
  });
  return events.map((event, index) => ({ ...event, index, time: index }));
}

test.for([
  ['fedcba', true],
  ['corrupt', false],
] as const)('keys that fit in memory only one at a time are decided if the last one reads %s', ([last, valid]) => {
  const legal = Array.from({ length: 15 }, () => 'fedcba');

  const { verdict } = measure(concurrentAppends([...legal, last]), customMap, { budget: { bytes: 2 ** 20 } });

  expect(verdict.valid).toBe(valid);
});

test('the earliest violation is shrunk and verified', () => {
  const script = new Script().does(0, 'put', 'a', null);
  for (let get = 0; get < 50; get++) script.does(0, 'get', null, 'a');

  const { verdict } = measure(script.does(0, 'get', null, '').events, hintedMap);

  expect(verdict).toMatchObject({ counterexample: { verified: true, operations: [{ f: 'put' }, { output: '' }] } });
});

test('hints do not make the counterexample expensive', () => {
  const history = mapHistory(seeded(1), [{ ...easy, clients: 4, puts: 0, corruptGet: 20 }]);

  expect(measure(history, hintedMap).steps).toBeLessThan(3 * measure(history, customMap).steps);
});

test('missing hints are inferred, so that the orders of overwritten appends are not enumerated', () => {
  const script = new Script();
  const processes = Array.from({ length: 12 }, (_, index) => index + 1);
  for (const process of processes) script.invoke(process, 'append', `${process} `);
  script.does(0, 'put', 'a', null).does(0, 'get', null, 'a');
  for (const process of processes) script.ok(process, 'append').does(0, 'get', null, 'a');

  const { verdict, steps } = measure(script.events, customMap, { witness: true, budget: { bytes: 2 ** 24 } });

  expect(verdict.valid === true && verdict.witness?.length).toBe(26);
  expect(steps).toBeLessThan(50_000);
});
