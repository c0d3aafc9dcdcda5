import { expect, test } from 'vitest';
import { interruptedResult } from '../seed-result.ts';
import { type SeedTotals, emptyTotals, mergeTotals, toTotals } from '../seeds/seed-totals.ts';
import { fakeSeedResult } from '../testing/seed-results.ts';
import { saveResumable } from './resumable-totals.ts';

test.each([
  [false, { count: 1, failures: [], unexplained: [] }],
  [true, { count: 3, failures: [{ seed: 4 }], unexplained: [{ first: 2 }], dropped: [3] }],
])('an interrupted seed is kept only if it cannot be repeated (isolates=%s)', (isolates, expected) => {
  const saved: SeedTotals[] = [];
  const add = saveResumable({ first: 1, earlier: emptyTotals, keepGoing: true, isolates }, (one) => saved.push(one));
  let all = emptyTotals;
  for (const result of [fakeSeedResult(1), interruptedResult(2, 'a call'), fakeSeedResult(4, { kind: 'violated' })])
    add((all = mergeTotals(all, toTotals(result))), result);
  expect(saved.at(-1)).toMatchObject(expected);
});
