import type { HistoryEvent, Value } from 'knossos-ts';
import { expect, test } from 'vitest';
import { checkDelivery } from './delivery.ts';

type Call = readonly [type: 'ok' | 'fail' | 'info', f: string, value: Value, key?: string];

const check = (calls: readonly Call[]) =>
  checkDelivery(
    calls
      .flatMap(([type, f, value, key = 'k1'], process) => [
        { process, type: 'invoke' as const, f, key, value: f === 'enqueue' ? value : null },
        { process, type, f, key, value },
      ])
      .map((event, index): HistoryEvent => Object.assign(event, { index, time: index })),
  );

const enqueued: Call = ['ok', 'enqueue', 1];
const empty: Call = ['ok', 'drain', []];

test.each<readonly [string, readonly Call[], boolean | 'unknown', string]>([
  ['a redelivery', [enqueued, ['ok', 'dequeue', 1], ['ok', 'drain', [1]]], true, 'no value was lost or unexpected'],
  [
    'an unused queue',
    [enqueued, ['ok', 'drain', [1]], ['ok', 'drain', [], 'k2']],
    true,
    'no value was lost or unexpected',
  ],
  ['a loss', [enqueued, empty], false, 'lost message'],
  ['a value that was never enqueued', [enqueued, ['ok', 'drain', [1, 2]]], false, 'unexpected message'],
  [
    'a value whose enqueue failed',
    [
      ['fail', 'enqueue', 1],
      ['ok', 'drain', [1]],
    ],
    false,
    'unexpected message',
  ],
  [
    'a drain that timed out',
    [enqueued, ['ok', 'enqueue', 2], ['info', 'drain', null], empty],
    'unknown',
    'in the queue "k1", 2 values never came out, but an indeterminate dequeue or drain may be the reason',
  ],
  [
    'no drain',
    [enqueued],
    'unknown',
    'in the queue "k1", 1 value never came out, but the queue was not drained afterward',
  ],
  ['no acknowledged enqueue', [['info', 'enqueue', 1], empty], 'unknown', 'no enqueue was acknowledged'],
])('total-queue judges %s', (_, calls, valid, summary) => {
  expect(check(calls)).toMatchObject({ valid, summary });
});
