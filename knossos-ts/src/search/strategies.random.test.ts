/**
 * Tests each strategy of the search separately, because in a small history the first one usually decides before the
 * others start. KNOSSOS_SEED repeats a run.
 */
import { expect, test } from 'vitest';
import { hasLegalOrder } from '../explain/brute-force.ts';
import { dataTypeNames, dataTypes } from '../data-types/catalogue.ts';
import type { DataType } from '../data-types/data-type.ts';
import { mustBeLegalOrder } from '../testing/legal-order.ts';
import { randomHistory } from '../testing/random-history.ts';
import { seeded } from '../testing/seeded.ts';
import type { Operation } from '../history/operation.ts';
import { searchFromStart, type Turns } from './best-first.ts';
import { sharedFor, type Shared } from './moves.ts';
import { PlainSearch } from './plain-search.ts';
import { buildPlan } from './plan.ts';
import { Windows } from './windows.ts';
import { sampleSize } from '../testing/sample-size.ts';

const runs = sampleSize(300, 1_000, 3_000);
const seed = Number(process.env['KNOSSOS_SEED'] ?? Date.now() % 2 ** 31);

const schedules: readonly Turns[] = [
  { orders: ['depth'], work: 1 },
  { orders: ['breadth'], work: 1 },
  { orders: ['repair'], work: 1 },
  { orders: ['breadth', 'repair', 'depth'], work: 5 },
];

/** The data type as a user would write it, with only the required members. */
const withoutHints = (dataType: DataType<unknown>): DataType<unknown> => ({
  name: dataType.name,
  init: dataType.init,
  step: (state, operation) => dataType.step(state, operation),
  key: (state) => dataType.key(state),
  describe: String,
});

test.each(dataTypeNames)(
  `%s: each search agrees with brute force, and no window of a legal history is illegal (seed ${seed})`,
  (name) => {
    let refuted = 0;
    for (let run = seed; run < seed + runs; run++) {
      const { initial, operations } = randomHistory(name, seeded(run));
      const dataType = dataTypes[name](initial);
      const legal = hasLegalOrder(dataType, operations);
      for (const variant of [dataType, withoutHints(dataType)]) {
        const shared = prepared(variant, operations);
        const searches = [new PlainSearch(shared), ...schedules.map((turns) => searchFromStart(shared, turns))];
        for (const [index, search] of searches.entries()) {
          const result = search.advance(50_000_000);
          if (result?.legal !== legal)
            throw new Error(`Seed ${run}: search ${index} returned ${result?.legal}, brute force ${legal}`);
          if (legal) mustBeLegalOrder(dataType, operations, search.order() ?? []);
        }
      }
      if (someWindowIsIllegal(prepared(dataType, operations))) {
        if (legal) throw new Error(`Seed ${run}: a window of a legal history is illegal`);
        refuted++;
      }
    }
    // Expect refutations only if updates overwrite the state. Otherwise, a window's initial states cannot be listed.
    expect(refuted).toBeGreaterThan(dataTypes[name](null).overwrites === true ? runs / 100 : -1);
  },
);

function prepared(dataType: DataType<unknown>, operations: readonly Operation[]): Shared {
  const plan = buildPlan(operations, dataType);
  for (;;) {
    const step = plan.next();
    if (step.done === true) return sharedFor(dataType, step.value);
  }
}

function someWindowIsIllegal(shared: Shared): boolean {
  const windows = new Windows(
    shared,
    [1, 2, 3, 5].map((size) => [size, 1_000_000] as const),
  );
  return shared.plan.returns.some((_, event) => {
    while (windows.hasMore(event)) if (windows.advance(1_000_000, event)?.legal === false) return true;
    return false;
  });
}
