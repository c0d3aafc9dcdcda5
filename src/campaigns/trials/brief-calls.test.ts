import { expect, it } from 'vitest';
import { seconds } from '../../core/time.ts';
import { scriptIn } from '../../run/plan/plan.ts';
import { fakeTest } from '../../run/testing/fake-test.ts';
import { call, scriptOf } from '../../run/testing/scripts.ts';
import { measureWaits, withWaits } from './brief-calls.ts';

const request = { settlesFor: seconds(5), within: seconds(180) };

const history = (
  [
    [0, 'invoke', 'runCommand', 'slow'],
    [2, 'ok', 'runCommand', 'accepted'],
    [2, 'invoke', 'readDump', request],
    [8, 'ok', 'readDump', { end: 'agreed', since: seconds(3) }],
    [8, 'invoke', 'readDump', request],
    [17, 'ok', 'readDump', { end: 'agreed', since: seconds(12) }],
    [17, 'invoke', 'readDump', request],
    [202, 'ok', 'readDump', { end: 'deadline', since: seconds(17) }],
    [202, 'invoke', 'runCommand', 'fatal'],
  ] as const
).map(([time, type, f, value], index) => ({ index, time: seconds(time), type, f, value, process: 0, key: null }));

it('a trial waits three times as long as the calls that succeeded, or as a node took to crash', () => {
  expect(measureWaits(history)).toEqual({ dump: seconds(12), settling: seconds(3), reply: seconds(6) });
  expect(measureWaits(history, seconds(205)).reply).toBe(seconds(9));
});

it("brief waits never exceed the script's own", () => {
  const plan = {
    ...fakeTest().plan,
    pattern: { kind: 'script', script: scriptOf({ actions: [call(0, 'readDump', request)] }) },
  } as const;
  const dumpWith = (time: number) =>
    scriptIn(withWaits(plan, { dump: seconds(time), settling: seconds(time), reply: seconds(time) }))?.actions[0];
  expect(dumpWith(1)).toMatchObject({
    value: { settlesFor: seconds(1), within: seconds(10), givesUpAfter: seconds(1) },
  });
  expect(dumpWith(100)).toMatchObject({ value: request });
});
