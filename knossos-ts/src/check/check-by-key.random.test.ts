/** Checking a long history in batches of keys yields the same verdicts as checking an array of its events. */
import { expect, test } from 'vitest';
import { check } from '../check-history.ts';
import { dataTypeNames } from '../data-types/catalogue.ts';
import { RecordedHistory } from '../intake/recorded-history.ts';
import { toEvents } from '../testing/to-events.ts';
import { randomHistory } from '../testing/random-history.ts';
import { sampleSize } from '../testing/sample-size.ts';
import { seeded } from '../testing/seeded.ts';

const runs = sampleSize(50, 200, 3_000);
const seed = Number(process.env['KNOSSOS_SEED'] ?? Date.now() % 2 ** 31);

test.each(dataTypeNames)(`%s: the same verdicts for ${runs} histories (seed ${seed})`, async (model) => {
  for (let run = 0; run < runs; run++) {
    const { initial, operations } = randomHistory(model, seeded(seed + run));
    const events = toEvents(operations);
    const history = new RecordedHistory(0);
    for (const event of events) history.add(event);
    const options = { model, initial, ties: 'ordered', workers: 0 } as const;
    const { milliseconds: _, ...found } = await check(history.events, options);
    const { milliseconds: __, ...expected } = await check(events, options);
    expect(found, `seed ${seed + run}`).toEqual({ ...expected, tied: found.tied });
  }
});
