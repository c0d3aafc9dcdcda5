import { expect, test } from 'vitest';
import { interruptedResult } from '../seed-result.ts';
import { type SeedTotals, emptyTotals, mergeTotals, toTotals } from '../seeds/seed-totals.ts';
import { fakeSeedResult } from '../testing/seed-results.ts';
import { saveResumable } from './resumable-totals.ts';

test.each([
  [false, { count: 1, failures: [] }],
  [true, { count: 2, failures: [{ seed: 3 }], dropped: [2] }],
])('with isolates=%s, an interrupted seed is left for --resume', (isolates, expected) => {
  const saved: SeedTotals[] = [];
  const add = saveResumable({ first: 1, earlier: emptyTotals, keepGoing: true, isolates }, (one) => saved.push(one));
  let all = emptyTotals;
  for (const result of [fakeSeedResult(1), interruptedResult(2, 'a call'), fakeSeedResult(3, { kind: 'violated' })])
    add((all = mergeTotals(all, toTotals(result))), result);
  expect(saved.at(-1)).toMatchObject({ ...expected, unexplained: [] });
});
