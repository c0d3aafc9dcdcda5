/** Set KNOSSOS_SEED to reproduce a run. */
import { expect, test } from 'vitest';
import { isLargeSample, sampleSize } from '../../../testing/sample-size.ts';
import { seeded } from '../../../testing/seeded.ts';
import { checkTransactions } from '../../check-transactions.ts';
import { allLevels } from '../../levels.ts';
import { isReadAtomic } from '../testing/level-oracle.ts';
import { tinyHistory } from '../testing/tiny-histories.ts';

const runs = sampleSize(400, 1_500, 60_000);
const seed = Number(process.env['KNOSSOS_SEED'] ?? Math.floor(Math.random() * 2 ** 31));

test.each(['list', 'register'] as const)(`read atomic agrees with brute force on %ss (seed ${seed})`, (shape) => {
  const random = seeded(seed);
  let fractured = 0;
  for (let run = 0; run < runs; run++) {
    const history = tinyHistory(random, shape);
    const { levels, anomalies } = checkTransactions(history.events, { levels: allLevels }).isolation!;
    const expected = levels.get('read-committed') === true && isReadAtomic(history, shape);
    if (anomalies.some(({ anomaly }) => anomaly === 'fractured-read')) fractured++;
    const found = [levels.get('read-atomic'), anomalies.every(({ verified }) => verified)];

    expect({ run, found }).toEqual({ run, found: [expected, true] });
  }
  expect(fractured).toBeGreaterThanOrEqual(isLargeSample ? 1 : 0);
});
