import { expect, test } from 'vitest';
import { sampleSize } from '../testing/sample-size.ts';
import { seeded } from '../testing/seeded.ts';
import { invariantNames } from './catalogue.ts';
import { InvariantCheck } from './invariant-check.ts';
import { invariantContests } from './testing/invariant-trial.ts';
import { correctQueueHistory } from './testing/queue-trial.ts';

const runs = sampleSize(1_000, 10_000, 300_000);
const seed = Number(process.env['KNOSSOS_SEED'] ?? Date.now() % 2 ** 31);

test.each(invariantNames)(`%s: the check and its oracle agree on ${runs} small histories (seed ${seed})`, (name) => {
  const outcomes = new Set(Array.from({ length: runs }, (_, run) => invariantContests[name](seeded(seed + run))));

  expect(outcomes).toEqual(new Set(['valid', 'violated', 'unknown']));
});

test(`total-queue blames none of ${runs / 5} correct histories, wherever they are cut (seed ${seed})`, () => {
  const prefixes = Array.from({ length: runs / 5 }, (_, run) => correctQueueHistory(seeded(seed + run))).flatMap(
    (events) => events.map((_, last) => events.slice(0, last + 1)),
  );

  const blamed = prefixes.find((events) => {
    const check = new InvariantCheck('total-queue', { needsPriorEnqueue: true });
    for (const event of events) check.add(event);
    return check.judge().verdict.valid === false;
  });

  expect(blamed).toBeUndefined();
});
