import { expect, it } from 'vitest';
import { raceUnderFault } from './race-under-fault.ts';

it.each([
  ['out of range', true],
  ['no leader', false],
])(
  'if the setup was refused as out of range, and is now refused with %s, whether the race runs is %s',
  async (text, runs) => {
    const runner = {
      hasTimedOut: false,
      tryEmpty: () => Promise.resolve(true),
      tryReset: () => Promise.resolve([{ refused: text }]),
      tryAtOnce: () => Promise.resolve({ replies: [{ value: '2' }], spans: [[0, 1] as const] }),
      tryRead: () => Promise.resolve({}),
    };
    const record = await raceUnderFault(runner, { setup: ['add'], sessions: [['read']] }, 'linearizable', {
      startsAfterMs: 0,
      endsAfterMs: 200,
      dataTimeoutMs: 0,
      firstNode: 0,
      setupReplies: [{ refused: 'out of range' }],
      serialRuns: [{ order: [0], replies: [{ value: '1' }], data: {} }],
    });
    expect(record.runs > 0).toBe(runs);
  },
);
