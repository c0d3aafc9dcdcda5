import { expect, it } from 'vitest';
import { seconds } from '../../core/time.ts';
import { Restarts } from './compose-restarts.ts';

const exitAt = (second: number, isExpected = false) => ({
  at: seconds(second),
  isSuccess: false,
  isExpected,
  text: '',
});

/** Returns the second in which a service that exits at this interval stays down, or null after two minutes. */
function findCrashLoop(interval: number, { startWithin = 30, faultAt = -1 } = {}): number | null {
  const restarts = new Restarts({ maxRestarts: Infinity, afterSuccess: true }, seconds(startWithin));
  for (let second = 0; second < 120; second += interval)
    if (restarts.decide(exitAt(second, second === faultAt)) === null) return second;
  return null;
}

it('restarts a service that keeps exiting for the whole start timeout, and at least twice', () => {
  expect([findCrashLoop(1), findCrashLoop(1, { startWithin: 90 }), findCrashLoop(4, { startWithin: 1 })]).toEqual([
    30, 90, 8,
  ]);
});

it('measures a crash loop from the last exit that a fault may explain', () => {
  expect(findCrashLoop(1, { faultAt: 20 })).toBe(51);
});

it('finds no crash loop in a service that stays up for five seconds', () => {
  expect(findCrashLoop(5)).toBeNull();
});

it("applies the policy's limit again after the harness has started the service", () => {
  const restarts = new Restarts({ maxRestarts: 1, afterSuccess: false }, seconds(30));
  const isRestarted = (second: number): boolean => {
    restarts.onStart();
    return restarts.decide(exitAt(second)) !== null;
  };
  expect([0, 10, 20, 30].map(isRestarted)).toEqual([true, false, true, false]);
});
