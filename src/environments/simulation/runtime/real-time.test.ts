import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { milliseconds } from '../../../core/time.ts';
import { RealTime } from './real-time.ts';
import { Timeline } from './timeline.ts';
import { describeObservation } from '../../../core/observed/observation-text.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setImmediate', 'performance'] }));
afterEach(() => void vi.useRealTimers());

function start() {
  const timeline = new Timeline();
  const time = new RealTime(timeline);
  const seen: string[] = [];
  const note = (name: string) => () => void seen.push(`${name} at ${timeline.now() / 1e6}`);
  timeline.after(milliseconds(10), note('tick'));
  timeline.after(milliseconds(1000), note('timeout'));
  return { time, seen, note, run: () => time.runUntil(() => seen.some((event) => event.startsWith('timeout'))) };
}

test('events wait for the clock, and a posted event gets the time of its arrival', async () => {
  const { time, seen, note, run } = start();
  const done = run();
  await vi.advanceTimersByTimeAsync(300);
  time.post(note('reply'));
  await vi.advanceTimersByTimeAsync(600);
  expect(seen).toEqual(['tick at 10', 'reply at 300']);
  await vi.advanceTimersByTimeAsync(200);
  await done;
  expect(seen).toHaveLength(3);
  expect(time.finalObservations()).toEqual([]);
});

test('a stall of the harness does not make a waiting reply miss its timeout', async () => {
  const { time, seen, note, run } = start();
  vi.advanceTimersByTime(5000);
  time.post(note('reply'));
  const done = run();
  await vi.advanceTimersByTimeAsync(1000);
  await done;
  expect(seen).toEqual(['tick at 10', 'reply at 110', 'timeout at 1000']);
  expect(time.finalObservations().map(describeObservation)).toEqual([
    expect.stringContaining('fell 5 s behind the real clock'),
  ]);
});
