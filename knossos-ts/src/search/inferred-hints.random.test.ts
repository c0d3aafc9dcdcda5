import { expect, test } from 'vitest';
import { dataTypes } from '../data-types/catalogue.ts';
import { hasLegalOrder } from '../explain/brute-force.ts';
import type { Operation } from '../history/operation.ts';
import { randomHistory } from '../testing/random-history.ts';
import { sampleSize } from '../testing/sample-size.ts';
import { pick, seeded } from '../testing/seeded.ts';
import { SpeculativeSearch } from './inferred-hints.ts';

const runs = sampleSize(2_000, 10_000, 200_000);
const firstSeed = Number(process.env['KNOSSOS_SEED'] ?? 1);

test('wrong hints never make an illegal history pass', { timeout: 600_000 }, () => {
  let found = 0;
  for (let seed = firstSeed; seed < firstSeed + runs; seed++) {
    const random = seeded(seed);
    const name = pick(random, ['cas-register', 'append-string', 'mutex'] as const);
    const { initial, operations } = randomHistory(name, random);
    const dataType = dataTypes[name](initial);
    const anyHint = (): ((operation: Operation) => boolean) => {
      const functions = new Set(operations.filter(() => random() < 0.2).map(({ f }) => f));
      return ({ f }) => functions.has(f);
    };
    const hinted = { ...dataType, overwrites: false, readOnly: anyHint(), total: anyHint(), blind: anyHint() };
    const search = new SpeculativeSearch(hinted, operations);
    search.advance(1_000_000);
    if (search.order === undefined) continue;
    found++;
    if (!hasLegalOrder(dataType, operations)) throw new Error(`Seed ${seed}: an illegal history passed`);
  }
  expect(found).toBeGreaterThan(runs / 10);
});
