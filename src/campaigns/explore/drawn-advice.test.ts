import { expect, it } from 'vitest';
import { describeReason, runLonger } from '../../report/reasons.ts';
import { fakeSeedResult } from '../testing/seed-results.ts';
import { toTotals } from '../seeds/seed-totals.ts';
import { judgeExploration } from './exploration.ts';

it('a search leaves out only the advice on options that it draws', () => {
  const advice = [runLonger('raise --rate'), { text: 'Most frequent error: timeout.' }];
  const cause = { kind: 'coverage', name: 'cas ok', text: 'cas was never invoked.', advice } as const;
  const totals = toTotals(fakeSeedResult(1, { kind: 'inconclusive', reasons: [describeReason(cause)], cause }));
  expect(totals.doubts[0]?.reason).toBe(
    'cas was never invoked. Run longer, or raise --rate. Most frequent error: timeout.',
  );
  expect(judgeExploration(totals, 1).outcome.reasons.at(-1)).toBe(
    'Seed 1: cas was never invoked. Most frequent error: timeout.',
  );
});
