import { expect, test } from 'vitest';
import { inSeconds, nanoseconds, seconds } from '../../core/time.ts';
import type { CompletedOperation } from './scheduler.ts';
import { nemesis, run } from './testing/schedule-run.ts';

const completed = (at: number, result: CompletedOperation['result']) => ({
  at: seconds(at),
  f: 'write',
  key: 'k',
  result,
});

/** Returns when the faults of three nemeses start and end, in seconds. The interval is 10 s. */
function faultTimes(operations: readonly ReturnType<typeof completed>[]) {
  const nemeses = ['a', 'b', 'c'].map((name) => nemesis(name, ['one']));
  const { faults } = run({ nemeses, stopAt: seconds(200), hasQuietPeriods: true, completed: operations });
  return faults.map(({ startAt, endedAt }) => ({
    from: inSeconds(nanoseconds(startAt)),
    to: inSeconds(nanoseconds(endedAt ?? 0)),
  }));
}

test('no fault starts from two intervals after a failed write until shortly after the next success', () => {
  const times = faultTimes([completed(30, 'write-not-ok'), completed(80, 'write-ok')]);
  expect(times.filter(({ from }) => from > 50.1 && from < 85)).toEqual([]);
  expect(times.find(({ from }) => from >= 85)?.from).toBeLessThan(88);
});

test('faults resume after three intervals without any, even if writes never succeed again', () => {
  const times = faultTimes([completed(30, 'write-not-ok')]);
  const healedAt = Math.max(...times.filter(({ from }) => from <= 50.1).map(({ to }) => to));
  const gap = (times.find(({ from }) => from > 50.1)?.from ?? Infinity) - healedAt;
  expect(gap).toBeGreaterThanOrEqual(30);
  expect(gap).toBeLessThan(33);
});
