import { expect, test } from 'vitest';
import { crashed } from '../../reports/testing/incident-runs.ts';
import { violated } from '../../reports/testing/runs.ts';
import { computeFigures, combineFigures } from './figures.ts';

test('combining metrics sums the counts and keeps the slowest recovery', () => {
  const one = computeFigures(violated().run);
  const other = computeFigures(crashed().run);
  const all = combineFigures([one, other]);
  expect(one.served.all).toBeGreaterThan(one.served.ok);
  expect(all.served.ok).toBe(one.served.ok + other.served.ok);
  expect(all.recovery).toBe(Math.max(one.recovery ?? 0, other.recovery ?? 0));
  expect(combineFigures([]).recovery).toBeNull();
});
