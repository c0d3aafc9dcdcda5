/** Set KNOSSOS_SEED to reproduce a run. */
import { expect, test } from 'vitest';
import { isLargeSample, sampleSize } from '../../testing/sample-size.ts';
import { seeded } from '../../testing/seeded.ts';
import { tryListLevels } from './testing/level-trial.ts';
import { tryPolygraph } from './testing/polygraph-trial.ts';
import { tryRegisterLevels } from './testing/register-trial.ts';
import { tryTiedLevels } from './testing/tie-trial.ts';

const runs = sampleSize(500, 1_500, 30_000);
const seed = Number(process.env['KNOSSOS_SEED'] ?? Math.floor(Math.random() * 2 ** 31));

/** Rare anomalies are covered by litmus.test.ts. */
const anomalies = [
  'garbage',
  'duplicate',
  'reordered',
  'G1a',
  'G1b',
  'incompatible-order',
  'internal',
  'lost-update',
  'G0-process',
  'G0-realtime',
  'G-single',
  'G-single-process',
  'G-single-realtime',
  'G2-item',
  'G2-item-process',
];

test(`every isolation level of tiny histories of lists agrees with brute force (seed ${seed})`, () => {
  const random = seeded(seed);
  const tally = new Map<string, number>();
  for (let run = 0; run < runs; run++)
    for (const outcome of tryListLevels(random)) tally.set(outcome, (tally.get(outcome) ?? 0) + 1);
  if (process.env['KNOSSOS_TALLY'] !== undefined) console.log(Object.fromEntries(tally));
  expect(isLargeSample ? anomalies.filter((name) => !tally.has(name)) : []).toEqual([]);
  expect(tally.get('valid')).toBeGreaterThan(runs / 2);
});

test(`every isolation level of tiny histories of registers agrees with brute force (seed ${seed})`, () => {
  const random = seeded(seed);
  const tally = new Map<string, number>();
  for (let run = 0; run < runs; run++) {
    const outcome = tryRegisterLevels(random);
    tally.set(outcome, (tally.get(outcome) ?? 0) + 1);
  }
  expect(tally.get('valid')).toBeGreaterThan(runs / 2);
  expect(tally.get('snapshot-isolation')).toBeGreaterThan(0);
});

test(`with tied times, the levels agree with brute force and with linearizability (seed ${seed})`, () => {
  const random = seeded(seed);
  expect(() => Array.from({ length: runs / 2 }, () => tryTiedLevels(random))).not.toThrow();
});

test(`the search for an order of blind writes agrees with brute force (seed ${seed})`, () => {
  const random = seeded(seed);
  expect(() => Array.from({ length: runs / 50 }, () => tryPolygraph(random))).not.toThrow();
});
