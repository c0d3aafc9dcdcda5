import { expect, test } from 'vitest';
import { type HistoryEvent, RecordedHistory, type Value } from 'knossos-ts';
import { instant, seconds } from '../../../core/time.ts';
import { fakeTest } from '../../testing/fake-test.ts';
import { ViolationWatch } from './violation-watch.ts';

/** Records operations on one key at the given seconds, and returns whether a violation was known after each. */
function watched(operations: readonly (readonly [at: number, f: string, input: Value, output: Value])[]): boolean[] {
  const history = new RecordedHistory(0);
  let reads = 0;
  const events = (): readonly HistoryEvent[] => {
    reads++;
    return history.events;
  };
  const watch = new ViolationWatch(fakeTest({ stopsEarly: true }), events);
  const found = operations.map(([at, f, input, output]) => {
    for (const [type, value] of [['invoke', input] as const, ['ok', output] as const]) {
      const event = { index: history.length, time: at * 1e9, process: 1, type, f, key: 'k', value };
      history.add(event);
      watch.note(event, instant(at * 1e9));
    }
    watch.isViolated(instant(seconds(at + 2)));
    // After a minute without events, the key is evicted.
    return watch.isViolated(instant(seconds(at + 90)));
  });
  expect(reads).toBe(operations.length - 1);
  return found;
}

test('an evicted key is checked with all its earlier events when it is used again', () => {
  const writes = [
    [1, 'write', 1, 1],
    [100, 'write', 2, 2],
  ] as const;
  expect(watched([...writes, [200, 'read', null, 2], [300, 'read', null, 2]])).toMatchInlineSnapshot(`
    [
      false,
      false,
      false,
      false,
    ]
  `);
  expect(watched([...writes, [200, 'read', null, 1]])).toEqual([false, false, true]);
});
