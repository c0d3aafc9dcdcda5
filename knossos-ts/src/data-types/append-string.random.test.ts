/** KNOSSOS_SEED repeats a run. */
import { expect, test } from 'vitest';
import { searchFor } from '../search/search.ts';
import { pairOperations } from '../intake/pair-operations.ts';
import { busyText } from '../testing/busy-text.ts';
import { mustBeLegalOrder } from '../testing/legal-order.ts';
import { sampleSize } from '../testing/sample-size.ts';
import { seeded } from '../testing/seeded.ts';
import { appendString } from './append-string.ts';

const seed = Number(process.env['KNOSSOS_SEED'] ?? Date.now() % 2 ** 31);
const work = 1_000_000;

test(`strings with 20 clients and puts are decided in few steps (seed ${seed})`, () => {
  for (let run = 0; run < sampleSize(10, 30, 200); run++) {
    const events = busyText(seeded(seed + run), { operations: 200, clients: 20, info: 0.05, puts: 0.02 });
    const history = pairOperations(events);
    const stale = history.map((one) =>
      one === history.findLast(({ f }) => f === 'get') ? { ...one, output: '' } : one,
    );
    const search = searchFor(appendString(null), history);

    expect(search.advance(work)).toEqual({ legal: true });
    mustBeLegalOrder(appendString(null), history, search.order() ?? []);
    expect(searchFor(appendString(null), stale).advance(work)?.legal).toBe(false);
  }
});
