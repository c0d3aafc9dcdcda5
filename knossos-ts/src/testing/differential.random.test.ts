/** KNOSSOS_SEED reproduces a run. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { searchFor } from '../engines/search.ts';
import { explainViolation } from '../explain/explain.ts';
import { hasLegalOrder } from '../explain/brute-force.ts';
import { ValueIndex } from '../explain/value-index.ts';
import { explainRegister, type ExplanationKind } from '../explain/register-sentences.ts';
import type { Bounds } from '../explain/first-impossible.ts';
import { ValueBlocks } from '../explain/shrink.ts';
import type { Operation, Value } from '../history/operation.ts';
import { dataTypes } from '../data-types/catalogue.ts';
import type { DataType } from '../data-types/data-type.ts';
import { seesAbsence } from '../data-types/register-values.ts';
import type { Counterexample } from '../verdict.ts';
import { isFirst, mustBeFirst } from './first-violated.ts';
import { smallHistory } from './histories.ts';
import { must, mustBeLegalOrder } from './legal-order.ts';
import { mustBeTrue } from './true-sentence.ts';
import { isLargeSample, sampleSize } from './sample-size.ts';

const runs = sampleSize(500, 2_500, 12_000);
const seed = Number(process.env['KNOSSOS_SEED'] ?? Date.now() % 2 ** 31);

const kinds: { readonly [name in 'register' | 'cas-register']: readonly ExplanationKind[] } = {
  register: ['thin-air', 'failed-write-seen', 'read-from-the-future', 'lost-write', 'stale', 'flicker'],
  'cas-register': [
    'thin-air',
    'failed-write-seen',
    'read-from-the-future',
    'lost-update',
    'lost-write',
    'stale',
    'wrongly-refused',
  ],
};

for (const name of Object.keys(kinds) as (keyof typeof kinds)[]) {
  const dataType = dataTypes[name](null);

  test(`${name}: search and brute force agree on ${runs} small histories, and each violation gets a small proof and a true sentence (seed ${seed})`, () => {
    const counts = { legal: 0, illegal: 0 };
    const explained = new Map<string, number>();
    let claims = 0;
    const property = fc.property(smallHistory(name), (history) => {
      const legal = hasLegalOrder(dataType, history);
      counts[legal ? 'legal' : 'illegal']++;
      const search = searchFor(dataType, history);
      const result = search.advance(1_000_000);
      must(result?.legal === legal, () => `the search says ${result?.legal}, brute force ${legal}`);
      if (result?.legal === false) {
        const counterexample = explainNow(dataType, history, { from: search.reached?.next, to: result.at });
        mustBeProof(dataType, history, counterexample);
        mustBeSmall(dataType, counterexample);
        claims += mustBeTrue(counterexample.sentence, history);
        const kind = kindOf(dataType, history, counterexample);
        explained.set(kind, (explained.get(kind) ?? 0) + 1);
      } else mustBeLegalOrder(dataType, history, search.order() ?? []);
    });
    fc.assert(property, { numRuns: runs, seed });
    console.log(name, counts, Object.fromEntries(explained));
    expect(Math.min(counts.legal, counts.illegal)).toBeGreaterThan(runs / 20);
    expect(claims).toBeGreaterThan(counts.illegal / 2);
    expect([...explained.keys()]).toEqual(expect.arrayContaining(isLargeSample ? [...kinds[name]] : []));
  });

  test(`${name}: a legal history has no explanation of a violation, and stays legal when values are removed (seed ${seed})`, () => {
    let asked = 0;
    const property = fc.property(smallHistory(name), fc.nat(), (history, draw) => {
      if (searchFor(dataType, history).advance(1_000_000)?.legal !== true) return;
      const certain = history.filter(({ type }) => type !== 'fail');
      const evidence = new ValueIndex(dataType.init as Value, history);
      for (const at of certain.filter(({ type }) => type === 'ok')) {
        const explanation = explainRegister(evidence, certain, at);
        must(explanation === undefined, () => `explanation for a legal history: ${explanation?.sentence}`);
      }
      if (certain.some(seesAbsence)) return;
      asked++;
      const blocks = new ValueBlocks(certain);
      const value = blocks.all[draw % blocks.all.length];
      const block = blocks.blockOf(value === undefined ? [] : [value]);
      const rest = certain.filter((operation) => !block.has(operation));
      must(hasLegalOrder(dataType, rest), () => `without ${String(value)} it is not legal`);
    });
    fc.assert(property, { numRuns: Math.ceil(runs / 2), seed });
    expect(asked).toBeGreaterThan(runs / 10);
  });
}

/** Without any of the operations that change nothing, the impossible one would be possible, or not the first one. */
function mustBeSmall(dataType: DataType<unknown>, { operations, impossible }: Counterexample): void {
  for (const operation of operations.filter(({ id }) => id !== impossible)) {
    if (dataType.readOnly?.(operation) !== true) continue;
    const rest = operations.filter((other) => other !== operation);
    must(!isFirst(dataType, rest, impossible), () => `operation ${operation.id} is superfluous`);
  }
}

/** The kind of explanation that the library gives. */
function kindOf(
  dataType: DataType<unknown>,
  history: readonly Operation[],
  counterexample: Counterexample,
): ExplanationKind | 'other' {
  const evidence = new ValueIndex(dataType.init as Value, history);
  return (
    explainRegister(evidence, counterexample.operations, operationOf(counterexample, counterexample.impossible))
      ?.kind ?? 'other'
  );
}

function explainNow(dataType: DataType<unknown>, history: readonly Operation[], bounds: Bounds): Counterexample {
  const work = explainViolation(dataType, 'k', history, bounds);
  for (;;) {
    const step = work.next();
    if (step.done === true) return step.value;
  }
}

const operationOf = (counterexample: Counterexample, id: number): Operation =>
  counterexample.operations.find((operation) => operation.id === id) as Operation;

function mustBeProof(dataType: DataType<unknown>, history: readonly Operation[], counterexample: Counterexample): void {
  must(counterexample.verified && !hasLegalOrder(dataType, counterexample.operations), () => 'it is no proof');
  must(
    counterexample.operations.every((operation) => history.includes(operation)),
    () => 'it is about something else',
  );
  mustBeFirst(dataType, history, counterexample.impossible);
  must(counterexample.rejected.operation === counterexample.impossible, () => 'two operations are called impossible');
  must(
    operationOf(counterexample, counterexample.impossible).type === 'ok',
    () => 'the impossible operation need not have happened',
  );
  const order = counterexample.order.map(({ operation }) => operationOf(counterexample, operation));
  must(
    !order.includes(operationOf(counterexample, counterexample.impossible)),
    () => 'the impossible operation is in the order',
  );
  for (const [place, operation] of order.entries()) {
    const late = order.slice(place + 1).some((other) => other.returned < operation.called);
    must(!late, () => `operation ${operation.id} comes too early in the order`);
  }
  for (const { before, after, rule } of counterexample.forced) {
    const held = operationOf(counterexample, before).returned < operationOf(counterexample, after).called;
    must(rule !== 'real-time' || held, () => `operation ${before} need not come before ${after}`);
  }
}
