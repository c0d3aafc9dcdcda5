/** The fuzz targets: each engine with suitable histories. A target throws if the engine and brute force disagree. */
import { searchFor } from '../src/search/search.ts';
import { hasLegalOrder } from '../src/explain/brute-force.ts';
import { dataTypeNames, dataTypes, type DataTypeName } from '../src/data-types/catalogue.ts';
import { tryFormats } from '../src/testing/format-trial.ts';
import { enginesUnderTest, runTrial } from '../src/testing/engine-trial.ts';
import { must, mustBeLegalOrder } from '../src/testing/legal-order.ts';
import { tryProjection } from '../src/testing/projection-trial.ts';
import { randomHistory } from '../src/testing/random-history.ts';
import { tryRecords, tryUntimed } from '../src/testing/record-trial.ts';
import type { Random } from '../src/testing/seeded.ts';
import { tryTies } from '../src/testing/tied-history.ts';
import { tryTransactions } from '../src/transactions/versioned/testing/trial.ts';
import { tryListLevels } from '../src/transactions/isolation/testing/level-trial.ts';
import { tryRegisterLevels } from '../src/transactions/isolation/testing/register-trial.ts';
import { tryTiedLevels } from '../src/transactions/isolation/testing/tie-trial.ts';
import { invariantContests } from '../src/invariants/testing/invariant-trial.ts';
import { modelContests } from '../src/consistency/testing/trial.ts';

/**
 * Tests one random history and returns outcome labels for the statistics. Throws if the engine disagrees with brute
 * force.
 */
export type FuzzTarget = (random: Random) => string | readonly string[];

const structural = Object.entries(enginesUnderTest).map(([name, engine]): [string, FuzzTarget] => [
  name,
  (random) => {
    const { legal, decided, violation } = runTrial(engine, random);
    return violation ?? (decided === undefined ? `left to the search, ${legal ? 'legal' : 'illegal'}` : 'legal');
  },
]);

const work = 1_000_000;

function search(name: DataTypeName, random: Random): string {
  const { initial, operations } = randomHistory(name, random);
  const dataType = dataTypes[name](initial);
  const legal = hasLegalOrder(dataType, operations);
  const one = searchFor(dataType, operations);
  const found = one.advance(work)?.legal;
  must(found === legal, () => `the search returned ${found}, but brute force returned ${legal}`);
  if (legal) mustBeLegalOrder(dataType, operations, one.order() ?? []);
  return legal ? 'legal' : 'illegal';
}

const searched = dataTypeNames.map((name): [string, FuzzTarget] => [
  `search:${name}`,
  (random) => search(name, random),
]);

/** The fuzz targets, keyed by engine and data type or by the kind of history. */
export const targets: { readonly [engine: string]: FuzzTarget } = {
  ...Object.fromEntries([...structural, ...searched]),
  'projection:key-value': (random) => tryProjection('key-value', random),
  'projection:list-append': (random) => tryProjection('list-append', random),
  formats: tryFormats,
  'formats:records': tryRecords,
  'formats:untimed': tryUntimed,
  ties: tryTies,
  ...modelContests,
  ...invariantContests,
  transactions: tryTransactions,
  'isolation:lists': tryListLevels,
  'isolation:registers': tryRegisterLevels,
  'isolation:ties': tryTiedLevels,
};
