import { expect, test } from 'vitest';
import { sampleSize } from '../../knossos-ts/src/testing/sample-size.ts';
import { Chaos, type ChaosOptions, findViolation } from './testing/chaos.ts';

const seeds = Array.from({ length: sampleSize(5, 20, 60) }, (_, index) => index + 1);

test.each<[string, ChaosOptions]>([
  ['with its defaults', {}],
  ['with frequent log compaction', { values: { compactEvery: 1, batch: 1 } }],
  ['with few open transactions', { values: { maxOpen: 3 } }],
  ['over two keys at a time', { together: true }],
])('the claims hold under random faults, %s', (_how, options) => {
  const counts = { ok: 0, fail: 0, info: 0, invoke: 0 };
  for (const seed of seeds) {
    const chaos = new Chaos(seed, options);
    expect([seed, findViolation(chaos)]).toEqual([seed, null]);
    for (const { type } of chaos.history) counts[type]++;
  }
  // Check that the runs were not trivial: operations succeeded, and faults had an effect.
  expect(counts.ok).toBeGreaterThan(20 * seeds.length);
  expect(counts.fail + counts.info).toBeGreaterThan(seeds.length);
});
