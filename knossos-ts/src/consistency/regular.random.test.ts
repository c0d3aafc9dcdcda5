import { expect, test } from 'vitest';
import type { HistoryEvent } from '../history/operation.ts';
import { sampleSize } from '../testing/sample-size.ts';
import { below, pick, seeded, type Random } from '../testing/seeded.ts';
import { checkModelsSync } from './check-models.ts';

const runs = sampleSize(300, 2_000, 50_000);
const seed = Number(process.env['KNOSSOS_SEED'] ?? Date.now() % 2 ** 31);

const randomCalls = (random: Random) =>
  Array.from({ length: 3 + below(random, 6) }, (_, process) => {
    const f = pick(random, ['read', 'write'] as const);
    const end = f === 'write' && random() < 0.15 ? Infinity : process + 3 * random() ** 2;
    return { process, f, value: pick(random, [null, 1, 1, 2]), start: process, end };
  });

type Call = ReturnType<typeof randomCalls>[number];

/** Applies the definition: some write of the value is neither in the future nor overwritten before the read. */
function isRegular(calls: readonly Call[]): boolean {
  const writes = [{ value: null, start: -2, end: -1 }, ...calls.filter(({ f }) => f === 'write')];
  const explains = (source: (typeof writes)[number], read: Call): boolean =>
    source.value === read.value &&
    source.start < read.end &&
    !writes.some(({ start, end }) => source.end < start && end < read.start);
  return calls.every((read) => read.f !== 'read' || writes.some((source) => explains(source, read)));
}

const toEvents = (calls: readonly Call[]): HistoryEvent[] =>
  calls
    .flatMap(({ process, f, value, start, end }) => [
      { process, f, type: 'invoke' as const, time: start, value: f === 'write' ? value : null },
      { process, f, type: 'ok' as const, time: end, value: f === 'read' ? value : null },
    ])
    .filter(({ time }) => time < Infinity)
    .toSorted((one, other) => one.time - other.time)
    .map((event, index) => ({ ...event, index, time: index, key: 'x' }));

test(`regularity agrees with its definition on ${runs} histories with repeated values (seed ${seed})`, () => {
  const wrong = Array.from({ length: runs }, (_, run) => randomCalls(seeded(seed + run))).find(
    (calls) =>
      checkModelsSync(toEvents(calls), { models: ['regular'] }).verdicts.get('regular')?.valid !== isRegular(calls),
  );

  expect(wrong).toBeUndefined();
});
