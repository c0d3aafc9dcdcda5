import { expect, onTestFinished, test, vi } from 'vitest';
import { Deadline } from './time-budget.ts';

test.each([
  ['12 s after a short budget', 10, 0, 22],
  ['shortly before another tenth of a long budget has passed', 600, 0, 648],
  ['only once a seed has a result', 10, 60, 60],
])('running seeds are dropped %s', async (_name, seconds, resultAt, expected) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const start = performance.now();
  const elapsed = (): number => (performance.now() - start) / 1000;
  using deadline = new Deadline({ seconds, text: '' }, start, () => elapsed() >= resultAt);
  let droppedAt;
  deadline.overdue.addEventListener('abort', () => (droppedAt = elapsed()));
  await vi.advanceTimersByTimeAsync(1_000_000);
  expect(droppedAt).toBe(expected);
});
