/** Compares every data type with brute force. KNOSSOS_SEED reproduces a run. */
import { expect, test } from 'vitest';
import { runToCompletion } from './run-to-completion.ts';
import { dataTypeNames, dataTypes, type DataTypeName } from '../data-types/catalogue.ts';
import type { DataType } from '../data-types/data-type.ts';
import { searchFor } from '../search/search.ts';
import { hasLegalOrder } from '../explain/brute-force.ts';
import { findDirectViolation } from '../explain/direct/find-violation.ts';
import { explainViolation } from '../explain/explain.ts';
import type { Operation } from '../history/operation.ts';
import type { Counterexample } from '../verdict.ts';
import { mustBeFirstViolation, mustBeLegalOrder } from './legal-order.ts';
import { randomHistory } from './random-history.ts';
import { isLargeSample, sampleSize } from './sample-size.ts';
import { seeded } from './seeded.ts';

const runs = sampleSize(200, 800, 10_000);
const seed = Number(process.env['KNOSSOS_SEED'] ?? Date.now() % 2 ** 31);

test.each(dataTypeNames)(`%s: search and brute force agree on ${runs} small histories (seed ${seed})`, (name) => {
  const counts = { legal: 0, illegal: 0 };
  const explained = new Map<string, number>();
  for (let run = 0; run < runs; run++) {
    const { initial, operations } = randomHistory(name, seeded(seed + run));
    const dataType = dataTypes[name](initial);
    const legal = hasLegalOrder(dataType, operations);
    counts[legal ? 'legal' : 'illegal']++;
    const search = searchFor(dataType, operations);
    const result = search.advance(1_000_000);
    if (result?.legal !== legal) {
      throw new Error(
        `Seed ${seed + run}: the search returned ${result?.legal}, but brute force returned ${legal}: ${JSON.stringify({ initial, operations })}`,
      );
    }
    const violation = findDirectViolation(dataType, operations);
    if (result.legal) {
      mustBeLegalOrder(dataType, operations, search.order() ?? []);
      if (violation !== undefined)
        throw new Error(`Seed ${seed + run}: explained a legal history: ${violation.sentence}`);
    } else {
      const bounds = violation === undefined ? { from: search.reached?.next, to: result.at } : {};
      const counterexample = runToCompletion(explainViolation(dataType, 'k', operations, bounds));
      mustBeProof(dataType, operations, counterexample, seed + run);
      const kind =
        violation === undefined ? 'searched' : counterexample.sentence.replaceAll(/\d+|\{[^}]*\}|"[^"]*"/g, '_');
      explained.set(kind, (explained.get(kind) ?? 0) + 1);
    }
  }
  console.log(name, counts, explained);
  expect(explained.size).toBeGreaterThanOrEqual((isLargeSample && kinds[name]) || 1);
  expect(Math.min(counts.legal, counts.illegal)).toBeGreaterThan(runs / 20);
});

/** Minimum number of different sentences, not counting those that describe a search. */
const kinds: { readonly [name in DataTypeName]?: number } = {
  set: 6,
  'fifo-queue': 6,
  'unordered-queue': 5,
  counter: 4,
  mutex: 4,
  'append-string': 2,
};

function mustBeProof(
  dataType: DataType<unknown>,
  history: readonly Operation[],
  counterexample: Counterexample,
  historySeed: number,
): void {
  try {
    mustBeFirstViolation(dataType, history, counterexample.impossible);
  } catch (error) {
    throw new Error(`Seed ${historySeed}: ${JSON.stringify(counterexample)}`, { cause: error });
  }
  const fact =
    counterexample.verified &&
    !hasLegalOrder(dataType, counterexample.operations) &&
    counterexample.operations.every((operation) => history.includes(operation)) &&
    counterexample.operations.some(({ id }) => id === counterexample.impossible) &&
    counterexample.order.every(({ operation }) => operation !== counterexample.impossible);
  if (!fact) throw new Error(`Seed ${historySeed}: invalid counterexample: ${JSON.stringify(counterexample)}`);
}
