import { expect, test } from 'vitest';
import { sampleSize } from '../../knossos-ts/src/testing/sample-size.ts';
import { Chaos, type ChaosOptions, findViolation } from './testing/chaos.ts';

const seeds = Array.from({ length: sampleSize(1, 4, 12) }, (_, index) => index + 1);

test.each<[string, ChaosOptions]>([
  ['with its defaults', {}],
  ['with logs that are compacted all the time', { values: { compactEvery: 2, snapshotChunk: 1, maxBatch: 1 } }],
  ['as plain chain replication', { values: { reads: 'tail' } }],
])('CRAQ stays linearizable under random faults, %s', (_how, options) => {
  const counts = { ok: 0, fail: 0, info: 0, invoke: 0 };
  let epochs = 0;
  for (const seed of seeds) {
    const chaos = new Chaos(seed, options);
    expect([seed, findViolation(chaos)]).toEqual([seed, null]);
    for (const { type } of chaos.history) counts[type]++;
    epochs += chaos.cluster.node('n1').epoch;
  }
  // Check that the runs exercised the protocol.
  expect(counts.ok).toBeGreaterThan(40 * seeds.length);
  expect(counts.fail + counts.info).toBeGreaterThan(10 * seeds.length);
  expect(epochs).toBeGreaterThan(4 * seeds.length);
});
