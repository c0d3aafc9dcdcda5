import { expect, test } from 'vitest';
import type { Shrinkage } from '../../report/shrinkage.ts';
import { shrunkOf } from '../../report/testing/rows.ts';
import { describeNextSteps } from './shrink-advice.ts';

const { before, after } = shrunkOf('');

function advise(changes: Partial<Shrinkage>, path = 'script.json'): string {
  const shrunk = { from: null, before, after, isComplete: true, neededFaults: [], neededDisturbances: [], ...changes };
  const report = { shrunk, plan: { bug: null }, files: [{ path, summary: '' }] };
  return describeNextSteps({ folder: { path: 'out/raft/1' }, report }, 'out').join('\n');
}

test('an incomplete shrink shows how to continue', () => {
  expect(advise({ isComplete: false })).toMatch(/^ {2}continue .* shrink out\/raft\/1 --store out\n {2}keep /);
  expect(advise({})).toMatch(/^ {2}keep .* keep out\/raft\/1 /);
});

test('committing is advised only for a script that became smaller', () => {
  expect([advise({ after: before }), advise({}, 'schedule.json')]).toEqual(['', '']);
});
