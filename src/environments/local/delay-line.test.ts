import { expect, onTestFinished, test, vi } from 'vitest';
import { DelayLine } from './delay-line.ts';

test('delays deliveries without reordering them', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const line = new DelayLine();
  const start = performance.now();
  const seen: string[] = [];
  for (const delay of [0, 30, 10, 0, 50])
    line.add(delay, 1, () => seen.push(`${delay} at ${performance.now() - start}`));
  expect(line.bytes).toBe(4);
  vi.runAllTimers();
  expect(seen).toEqual(['0 at 0', '30 at 30', '10 at 30', '0 at 30', '50 at 50']);
  expect(line.bytes).toBe(0);
});
