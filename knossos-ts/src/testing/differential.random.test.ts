/** Compares the search and its explanations with brute force on registers. KNOSSOS_SEED reproduces a run. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { dataTypes } from '../data-types/catalogue.ts';
import type { DataType } from '../data-types/data-type.ts';
import { seesAbsence } from '../data-types/register-values.ts';
import { searchFor } from '../search/search.ts';
import { hasLegalOrder } from '../explain/brute-force.ts';
import { explainViolation } from '../explain/explain.ts';
import type { Bounds } from '../explain/first-impossible.ts';
import { explainRegister } from '../explain/register-sentences.ts';
import { ValueBlocks } from '../explain/shrink.ts';
import { ValueIndex } from '../explain/value-index.ts';
import type { Operation, Value } from '../history/operation.ts';
import type { Counterexample } from '../verdict.ts';
import { smallHistory } from './histories.ts';
import { isFirstViolation, mustBeFirstViolation, must, mustBeLegalOrder } from './legal-order.ts';
import { isLargeSample, sampleSize } from './sample-size.ts';
import { mustBeTrue } from './true-sentence.ts';
import type { ViolationKind } from '../evidence.ts';

const runs = sampleSize(500, 2_500, 12_000);
const seed = Number(process.env['KNOSSOS_SEED'] ?? Date.now() % 2 ** 31);

const kinds: { readonly [name in 'register' | 'cas-register']: readonly ViolationKind[] } = {
  register: ['garbage-read', 'aborted-read', 'future-read', 'stale-read', 'cycle'],
  'cas-register': ['garbage-read', 'aborted-read', 'future-read', 'lost-update', 'stale-read', 'wrong-refusal'],
};

for (const name of Object.keys(kinds) as (keyof typeof kinds)[]) {
  const dataType = dataTypes[name](null);

  test(`${name}: search and brute force agree on ${runs} small histories, and each violation has a minimal counterexample and a correct explanation (seed ${seed})`, async () => {
    const counts = { legal: 0, illegal: 0 };
    const explained = new Map<string, number>();
    let claims = 0;
    const property = fc.property(smallHistory(name), (history) => {
      const legal = hasLegalOrder(dataType, history);
      counts[legal ? 'legal' : 'illegal']++;
      const search = searchFor(dataType, history);
      const result = search.advance(1_000_000);
      must(result?.legal === legal, () => `the search returned ${result?.legal}, but brute force returned ${legal}`);
      if (result?.legal === false) {
        const counterexample = explainNow(dataType, history, { from: search.reached?.next, to: result.at });
        mustBeProof(dataType, history, counterexample);
        mustBeMinimal(dataType, counterexample);
        claims += mustBeTrue(counterexample.sentence, history);
        const kind = classifyExplanation(dataType, history, counterexample);
        explained.set(kind, (explained.get(kind) ?? 0) + 1);
      } else mustBeLegalOrder(dataType, history, search.order() ?? []);
    });
    await fc.assert(property, { numRuns: runs, seed });
    console.log(name, counts, Object.fromEntries(explained));
    expect(Math.min(counts.legal, counts.illegal)).toBeGreaterThan(runs / 20);
    expect(claims).toBeGreaterThan(counts.illegal / 2);
    expect([...explained.keys()]).toEqual(expect.arrayContaining(isLargeSample ? [...kinds[name]] : []));
  });

  test(`${name}: a legal history has no explanation of a violation, and stays legal when values are removed (seed ${seed})`, async () => {
    let checked = 0;
    const property = fc.property(smallHistory(name), fc.nat(), (history, draw) => {
      if (searchFor(dataType, history).advance(1_000_000)?.legal !== true) return;
      const certain = history.filter(({ type }) => type !== 'fail');
      const evidence = new ValueIndex(dataType.init as Value, history);
      for (const at of certain.filter(({ type }) => type === 'ok')) {
        const explanation = explainRegister(evidence, certain, at);
        must(explanation === undefined, () => `explanation for a legal history: ${explanation?.sentence}`);
      }
      if (certain.some(seesAbsence)) return;
      checked++;
      const blocks = new ValueBlocks(certain);
      const value = blocks.all[draw % blocks.all.length];
      const block = blocks.blockOf(value === undefined ? [] : [value]);
      const rest = certain.filter((operation) => !block.has(operation));
      must(hasLegalOrder(dataType, rest), () => `the history is illegal without ${String(value)}`);
    });
    await fc.assert(property, { numRuns: Math.ceil(runs / 2), seed });
    expect(checked).toBeGreaterThan(runs / 10);
  });
}

/**
 * Checks that the counterexample is minimal: without any one of its read-only operations, the impossible operation
 * would no longer be the first violation.
 */
function mustBeMinimal(dataType: DataType<unknown>, { operations, impossible }: Counterexample): void {
  for (const operation of operations.filter(({ id }) => id !== impossible)) {
    if (dataType.readOnly?.(operation) !== true) continue;
    const rest = operations.filter((other) => other !== operation);
    must(!isFirstViolation(dataType, rest, impossible), () => `operation ${operation.id} is superfluous`);
  }
}

/** Returns the kind of explanation that the library gives for the counterexample. */
function classifyExplanation(
  dataType: DataType<unknown>,
  history: readonly Operation[],
  counterexample: Counterexample,
): ViolationKind | 'other' {
  const evidence = new ValueIndex(dataType.init as Value, history);
  return (
    explainRegister(evidence, counterexample.operations, findOperation(counterexample, counterexample.impossible))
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

const findOperation = (counterexample: Counterexample, id: number): Operation =>
  counterexample.operations.find((operation) => operation.id === id) as Operation;

function mustBeProof(dataType: DataType<unknown>, history: readonly Operation[], counterexample: Counterexample): void {
  must(
    counterexample.verified && !hasLegalOrder(dataType, counterexample.operations),
    () => 'the counterexample is unverified or has a legal order',
  );
  must(
    counterexample.operations.every((operation) => history.includes(operation)),
    () => 'the counterexample contains operations that are not in the history',
  );
  mustBeFirstViolation(dataType, history, counterexample.impossible);
  must(
    counterexample.rejected.operation === counterexample.impossible,
    () => 'the rejected operation differs from the impossible operation',
  );
  must(
    findOperation(counterexample, counterexample.impossible).type === 'ok',
    () => 'the impossible operation did not complete with ok',
  );
  const order = counterexample.order.map(({ operation }) => findOperation(counterexample, operation));
  must(
    !order.includes(findOperation(counterexample, counterexample.impossible)),
    () => 'the impossible operation is in the order',
  );
  for (const [index, operation] of order.entries()) {
    const late = order.slice(index + 1).some((other) => other.returned < operation.called);
    must(!late, () => `operation ${operation.id} comes too early in the order`);
  }
  for (const { before, after, rule } of counterexample.forced) {
    const held = findOperation(counterexample, before).returned < findOperation(counterexample, after).called;
    must(rule !== 'real-time' || held, () => `operation ${before} need not come before ${after}`);
  }
}
