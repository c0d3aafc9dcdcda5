import { expect, it } from 'vitest';
import { fakeSeedResult } from '../testing/seed-results.ts';
import { toTotals } from '../seeds/seed-totals.ts';
import { judgeExploration } from './exploration.ts';

it.each([
  ['cas was never invoked.', ' Run longer, or raise --rate.'],
  ['read succeeded 1.5 times, but only during faults.', ' Leave more time between faults (--nemesis-interval).'],
  ['No write succeeded during quorum churn.', ' Raise the changes of --fault-pattern, or check the node logs.'],
  ['write never succeeded. Check the node logs.', ''],
])('a search reports "%s" without advice on the options that it draws', (kept, dropped) => {
  const totals = toTotals(fakeSeedResult(1, { kind: 'inconclusive', reasons: [kept + dropped] }));
  expect(judgeExploration(totals, 1).outcome.reasons.at(-1)).toBe(`Seed 1: ${kept}`);
});
