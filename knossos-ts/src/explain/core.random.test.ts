/** Set KNOSSOS_SEED to reproduce a run. */
import { expect, test } from 'vitest';
import { dataTypes, type DataTypeName } from '../data-types/catalogue.ts';
import type { Operation, Value } from '../history/operation.ts';
import { completed, until } from '../history/prefix.ts';
import { must } from '../testing/legal-order.ts';
import { randomHistory } from '../testing/random-history.ts';
import { sampleSize } from '../testing/sample-size.ts';
import { seeded } from '../testing/seeded.ts';
import { hasLegalOrder } from './brute-force.ts';
import { findCore } from './core.ts';
import { isRefuted } from './core-verifier.ts';

const runs = sampleSize(1_000, 4_000, 100_000);
const seed = Number(process.env['KNOSSOS_SEED'] ?? Date.now() % 2 ** 31);

test.each<DataTypeName>(['register', 'cas-register', 'put-if-absent'])(
  `%s: no legal history has a core, and most violated histories do (seed ${seed})`,
  (name) => {
    let violated = 0;
    let found = 0;
    for (let run = seed; run < seed + runs; run++) {
      const { initial, operations } = randomHistory(name, seeded(run));
      const dataType = dataTypes[name](initial);
      const history = operations.filter(({ type }) => type !== 'fail');
      const offending = firstViolated(history, (known) => !hasLegalOrder(dataType, known));
      for (const last of completed(history)) {
        const known = until(last, history);
        const core = findCore(known, last, dataType.init as Value);
        if (core === undefined) continue;
        must(
          offending !== undefined && !hasLegalOrder(dataType, known),
          () => `seed ${run}: a legal history has a core`,
        );
        must(core.operations.includes(last), () => `seed ${run}: the offending operation is missing`);
        must(!hasLegalOrder(dataType, core.operations), () => `seed ${run}: the core has a legal order`);
        must(isRefuted(dataType, core, known), () => `seed ${run}: the core is not verified`);
        found += Number(last === offending);
      }
      violated += Number(offending !== undefined);
    }
    expect(violated).toBeGreaterThan(runs / 10);
    expect(found / violated).toBeGreaterThan(0.8);
  },
);

test.each<DataTypeName>(['register', 'cas-register', 'put-if-absent'])(
  `%s: no part of a legal history is refuted (seed ${seed})`,
  (name) => {
    let refuted = 0;
    for (let run = seed; run < seed + runs; run++) {
      const random = seeded(run);
      const { initial, operations } = randomHistory(name, random);
      const dataType = dataTypes[name](initial);
      const history = operations.filter(({ type }) => type !== 'fail');
      const part = history.filter(() => random() < 0.6);
      const since = Math.min(...part.map(({ called }) => called));
      if (part.length === 0 || !isRefuted(dataType, { operations: part, since }, history)) continue;
      must(!hasLegalOrder(dataType, history), () => `seed ${run}: a legal history was refuted`);
      refuted++;
    }
    expect(refuted).toBeGreaterThan(runs / 20);
  },
);

/** Returns the first operation whose return completes a violation. */
const firstViolated = (
  history: readonly Operation[],
  isViolated: (known: readonly Operation[]) => boolean,
): Operation | undefined => completed(history).find((last) => isViolated(until(last, history)));
