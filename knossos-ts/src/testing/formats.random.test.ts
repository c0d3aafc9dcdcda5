/** Round-trips random histories through every format. KNOSSOS_SEED reproduces a run. */
import { expect, test } from 'vitest';
import { formatNames } from '../formats/catalogue.ts';
import { tryFormats } from './format-trial.ts';
import { tryRecords, tryUntimed } from './record-trial.ts';
import { sampleSize } from './sample-size.ts';
import { seeded } from './seeded.ts';

const runs = sampleSize(300, 400, 20_000);
const first = Number(process.env['KNOSSOS_SEED'] ?? Date.now() % 2 ** 31);

test(`${runs} histories keep their verdict in every format (seed ${first})`, () => {
  const both = formatNames
    .filter((format) => format !== 'plume')
    .flatMap((format) => [`${format} true`, `${format} false`]);
  const outcomes = new Set<string>();
  // Some outcomes are rare, so a small sample is extended until it has them all.
  const needsMore = (done: number) => done < runs || (done < 10 * runs && !both.every((one) => outcomes.has(one)));
  for (let done = 0; needsMore(done); done++)
    for (const outcome of tryFormats(seeded(first + done))) outcomes.add(outcome);

  expect([...outcomes]).toEqual(expect.arrayContaining(both));
});

test.each([
  ['records of operations and logs', tryRecords, ['table', 'porcupine', 'log', 'no times']],
  ['transactions without real time', tryUntimed, ['plume', 'edn', 'json']],
] as const)(`%s get the same verdict as from brute force (seed ${first})`, (_, trial, notations) => {
  const outcomes = new Set<string>();
  for (let seed = first; seed < first + runs; seed++) for (const outcome of trial(seeded(seed))) outcomes.add(outcome);

  expect([...outcomes]).toEqual(expect.arrayContaining(notations.flatMap((one) => [`${one} true`, `${one} false`])));
});
