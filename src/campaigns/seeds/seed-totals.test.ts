import { describe, expect, it } from 'vitest';
import type { SeedResult } from '../seed-result.ts';
import { mergeTotals } from './seed-totals.ts';
import { addUp } from '../testing/add-up.ts';
import { fakeSeedResult } from '../testing/seed-results.ts';

/** Seeds with every outcome, and floating-point figures whose sum depends on the order of addition. */
const seeds = Array.from({ length: 40 }, (_, index): SeedResult => {
  const seed = index + 1;
  const kind = (['valid', 'violated', 'unknown', 'inconclusive', 'finding'] as const)[index % 5] ?? 'valid';
  return fakeSeedResult(seed, {
    kind,
    reasons: kind === 'valid' ? [] : [`Fault ${seed} of ${kind}.`],
    figures: { operations: seed, ok: 1, worked: 0.1 * seed, served: { ok: 1, all: 2 }, recovery: seed * 1e6 },
    inputs: { [`input ${seed % 7} > leader`]: seed },
    coverage: [{ name: `thing ${seed % 3}`, met: seed > 30 }],
    undecidable: seed === 20 ? ['eventual'] : [],
  });
});

describe('mergeTotals', () => {
  it('gives the same result wherever the seeds are split', () => {
    const whole = addUp(seeds);
    expect(whole).toMatchObject({ count: 40, first: 1, last: 40, figures: { worked: 82, recovery: 4e7 } });
    for (const at of [0, 1, 13, 39, 40])
      expect(mergeTotals(addUp(seeds.slice(0, at)), addUp(seeds.slice(at)))).toEqual(whole);
  });

  it('keeps only the first 10,000 failures', () => {
    let totals = addUp([]);
    for (let block = 0; block < 12; block++)
      totals = mergeTotals(
        totals,
        addUp(Array.from({ length: 1000 }, (_, index) => fakeSeedResult(block * 1000 + index, { kind: 'violated' }))),
      );
    expect(totals.kinds.violated).toBe(12_000);
    expect(totals.failures).toHaveLength(10_000);
    expect(totals.failures.at(-1)?.seed).toBe(9_999);
  });
});
