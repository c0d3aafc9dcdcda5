import { expect, test } from 'vitest';
import { sampleSize } from '../../knossos-ts/src/testing/sample-size.ts';
import { Chaos, type ChaosOptions, all, type Claims, eventual, linearizable, findViolation } from './testing/chaos.ts';

const seeds = Array.from({ length: sampleSize(5, 20, 60) }, (_, index) => index + 1);

type Values = ChaosOptions['values'];

const noRepair = { antiEntropy: 'off', handoff: 'off', readRepair: 'off' };

test.each<[string, Values, Claims, boolean]>([
  ['with its defaults', {}, all, true],
  ['with frequent log compaction', { compactEvery: 2, batch: 1 }, all, true],
  ['without any repair mechanism', noRepair, linearizable, true],
  ['with only hinted handoff and no crashes', { ...noRepair, handoff: 'on' }, all, false],
  ['with R = W = 1', { read: 1, write: 1 }, eventual, true],
  ['with last-write-wins', { versions: 'wall-clock' }, eventual, true],
])('the claims hold under random faults, %s', (_how, values, claims, crashes) => {
  const counts = { ok: 0, fail: 0, info: 0, invoke: 0 };
  for (const seed of seeds) {
    const chaos = new Chaos(seed, { values: values ?? {}, crashes });
    expect([seed, findViolation(chaos, claims)]).toEqual([seed, null]);
    for (const { type } of chaos.history) counts[type]++;
  }
  // Check that the runs were not trivial: operations succeeded, and faults had an effect.
  expect(counts.ok).toBeGreaterThan(20 * seeds.length);
  expect(counts.fail + counts.info).toBeGreaterThan(seeds.length);
});
