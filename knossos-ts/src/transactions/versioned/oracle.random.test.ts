/** Set KNOSSOS_SEED to reproduce a run. */
import { expect, test } from 'vitest';
import { seeded } from '../../testing/seeded.ts';
import { tryTransactions } from './testing/trial.ts';
import { isLargeSample, sampleSize } from '../../testing/sample-size.ts';

const runs = sampleSize(500, 3_000, 10_000);
const seed = Number(process.env['KNOSSOS_SEED'] ?? Math.floor(Math.random() * 2 ** 31));

/** Rare anomalies are covered by litmus.test.ts. */
const anomalies = [
  'G1a',
  'G1b',
  'garbage',
  'incompatible-version',
  'lost-update',
  'duplicate-version',
  'internal',
  'G0-process',
  'G0-realtime',
  'G1c-process',
  'G1c-realtime',
  'G-single',
  'G-single-process',
  'G-single-realtime',
];

test(`on random small histories, the check agrees with brute force, and every kind of anomaly occurs (seed ${seed})`, () => {
  const random = seeded(seed);
  const tally = new Map<string, number>();
  for (let run = 0; run < runs; run++) {
    const outcome = tryTransactions(random);
    tally.set(outcome, (tally.get(outcome) ?? 0) + 1);
  }
  if (process.env['KNOSSOS_TALLY'] !== undefined) console.log(Object.fromEntries(tally));
  expect(isLargeSample ? anomalies.filter((name) => !tally.has(name)) : []).toEqual([]);
  expect(tally.get('kept')).toBeGreaterThan(runs / 4);
  expect(tally.get('unknown') ?? 0).toBeLessThan(runs / 20);
});
