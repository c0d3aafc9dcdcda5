/** The check reports the first offending operation of each key, whichever engine found the violation. */
import { expect, test } from 'vitest';
import { dataTypeNames, dataTypes } from '../data-types/catalogue.ts';
import { partition } from '../data-types/parts.ts';
import { hasLegalOrder } from '../explain/brute-force.ts';
import { pairOperations } from '../intake/pair-operations.ts';
import { pending } from '../history/prefix.ts';
import { toEvents } from '../testing/to-events.ts';
import { isFirstViolation } from '../testing/legal-order.ts';
import { randomHistory } from '../testing/random-history.ts';
import { sampleSize } from '../testing/sample-size.ts';
import { seeded } from '../testing/seeded.ts';
import { checkSync } from './check.ts';
import { impossibleOperations } from './impossible-operations.ts';

const runs = sampleSize(200, 300, 5_000);
const seed = Number(process.env['KNOSSOS_SEED'] ?? Date.now() % 2 ** 31);

test.each(dataTypeNames)(
  `%s: the offending operation completes the shortest violated prefix, in ${runs} small histories (seed ${seed})`,
  (model) => {
    let violated = 0;
    for (let run = 0; run < runs; run++) {
      const { initial, operations } = randomHistory(model, seeded(seed + run));
      const events = toEvents(operations);
      const dataType = dataTypes[model](initial);
      const parts = partition(dataType, pairOperations(events));
      const { keys } = checkSync(events, { model, initial, ties: 'ordered' });
      for (const [index, { verdict }] of keys.entries()) {
        if (verdict.valid !== false) continue;
        violated++;
        const { impossible, sentence } = verdict.counterexample;
        const { operations: history = [] } = parts[index] ?? {};
        if (isFirstViolation(dataType, history, impossible)) continue;
        throw new Error(`Seed ${seed + run}: operation ${impossible} is not the first impossible one: ${sentence}`);
      }
    }
    expect(violated).toBeGreaterThan(runs / 20);
  },
);

test.each(dataTypeNames)(
  `%s: without the results of the impossible operations, ${runs} small histories are legal (seed ${seed})`,
  (model) => {
    let found = 0;
    for (let run = 0; run < runs; run++) {
      const { initial, operations } = randomHistory(model, seeded(seed + run));
      const dataType = dataTypes[model](initial);
      for (const part of partition(dataType, operations)) {
        let history = part.operations;
        for (const id of impossibleOperations(history, { model, initial, milliseconds: 60_000 })) {
          found++;
          if (!isFirstViolation(dataType, history, id))
            throw new Error(`Seed ${seed + run}: operation ${id} is possible`);
          history = history.map((one) => (one.id === id ? pending(one) : one));
        }
        if (!hasLegalOrder(dataType, history)) throw new Error(`Seed ${seed + run}: some operations are missing`);
      }
    }
    expect(found).toBeGreaterThan(runs / 20);
  },
);
