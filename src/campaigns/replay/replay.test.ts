import { expect, test } from 'vitest';
import { planReplay } from './replay.ts';

test.each([
  ['failed', { outcome: { exitCode: 1 } }, 'abc'],
  ['was inconclusive', { outcome: { exitCode: 2 } }, 'abc'],
  ['passed with an excuse', { outcome: { exitCode: 0 }, excuses: [] }, 'abc'],
  ['passed', { outcome: { exitCode: 0 } }, undefined],
])('the trace that the replay of a seed must repeat, if the seed %s', (_, fields, trace) => {
  const report = { ...fields, coverage: [{ name: 'whole run', met: true }], trace: { hash: 'abc' } };
  const saved = { plan: { bug: null, pattern: { kind: 'alternate' } }, report };
  expect(planReplay(saved as never, undefined).expectedTrace).toBe(trace);
});
