import { expect, test } from 'vitest';
import { sampleSize } from '../testing/sample-size.ts';
import { seeded } from '../testing/seeded.ts';
import { invariantNames } from './catalogue.ts';
import { invariantContests } from './testing/invariant-trial.ts';

const runs = sampleSize(1_000, 10_000, 300_000);
const seed = Number(process.env['KNOSSOS_SEED'] ?? Date.now() % 2 ** 31);

test.each(invariantNames)(`%s: the check and its oracle agree on ${runs} small histories (seed ${seed})`, (name) => {
  const outcomes = new Set(Array.from({ length: runs }, (_, run) => invariantContests[name](seeded(seed + run))));

  expect(outcomes).toEqual(new Set(['valid', 'violated', 'unknown']));
});
