/**
 * Tests each strategy of the search separately, because in a small history the first one usually decides before the
 * others start. KNOSSOS_SEED repeats a run.
 */
import { expect, test } from 'vitest';
import { hasLegalOrder } from '../../explain/brute-force.ts';
import { dataTypeNames, dataTypes } from '../../data-types/catalogue.ts';
import type { DataType } from '../../data-types/data-type.ts';
import { mustBeLegalOrder } from '../../testing/legal-order.ts';
import { randomHistory } from '../../testing/random-history.ts';
import { seeded } from '../../testing/seeded.ts';
import type { Operation } from '../../history/operation.ts';
import type { SearchResult } from '../resumable-search.ts';
import { BreadthFirst } from './breadth-first.ts';
import { DepthFirst } from './depth-first.ts';
import { Moves } from './moves.ts';
import { buildPlan, type Plan } from './plan.ts';
import { States } from './states.ts';
import { UsedClasses } from './used-classes.ts';
import { Windows } from './windows.ts';
import { sampleSize } from '../../testing/sample-size.ts';

const runs = sampleSize(300, 1_000, 3_000);
const seed = Number(process.env['KNOSSOS_SEED'] ?? Date.now() % 2 ** 31);

test.each(dataTypeNames)(
  `%s: breadth first and depth first agree with brute force, and no window of a legal history is illegal (seed ${seed})`,
  (name) => {
    let refuted = 0;
    for (let run = 0; run < runs; run++) {
      const { initial, operations } = randomHistory(name, seeded(seed + run));
      const dataType = dataTypes[name](initial);
      const legal = hasLegalOrder(dataType, operations);
      const plan = planned(dataType, operations);
      const [states, used] = [new States(dataType, plan.effects), new UsedClasses(plan.classes.length)];
      const moves = new Moves(dataType, plan, states, used);
      const strategies = {
        breadth: new BreadthFirst(moves, 0, [moves.start()]),
        depth: new DepthFirst(new Moves(dataType, plan, states, used)),
      };
      const results: SearchResult[] = [];
      for (const [strategy, search] of Object.entries(strategies)) {
        const result = search.advance(50_000_000);
        if (result?.legal !== legal)
          throw new Error(`Seed ${seed + run}: ${strategy} returned ${result?.legal}, brute force ${legal}`);
        if (legal) mustBeLegalOrder(dataType, operations, search.order() ?? []);
        results.push(result);
      }
      expect(results[0]).toEqual(results[1]);
      if (plan.returns.length > 0 && someWindowIsIllegal(dataType, plan, states, used)) {
        if (legal) throw new Error(`Seed ${seed + run}: a window of a legal history is illegal`);
        refuted++;
      }
    }
    // Expect refutations only if updates overwrite the state. Otherwise, a window's initial states cannot be listed.
    expect(refuted).toBeGreaterThan(dataTypes[name](null).overwrites === true ? runs / 100 : -1);
  },
);

function planned(dataType: DataType<unknown>, operations: readonly Operation[]): Plan {
  const plan = buildPlan(operations, dataType);
  for (;;) {
    const step = plan.next();
    if (step.done === true) return step.value;
  }
}

function someWindowIsIllegal(dataType: DataType<unknown>, plan: Plan, states: States, used: UsedClasses): boolean {
  const windows = new Windows(
    dataType,
    plan,
    states,
    used,
    [1, 2, 3, 5].map((size) => [size, 1_000_000] as const),
  );
  return plan.returns.some((_, event) => {
    while (windows.hasMore(event)) if (windows.advance(1_000_000, event)?.legal === false) return true;
    return false;
  });
}
