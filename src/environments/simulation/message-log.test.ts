import { expect, test } from 'vitest';
import { encodeFrame } from '../../protocol/wire.ts';
import { MessageLog } from './message-log.ts';

test('every copy of a message is reported once, with its fate and the time at which the original was sent', () => {
  let now = 1;
  const reported: string[] = [];
  const log = new MessageLog(
    () => now,
    ({ from, to, sentAt, receivedAt, fate }) => void reported.push(`${from}>${to} ${sentAt}-${receivedAt} ${fate}`),
  );
  const frameTo = (to: string): string => encodeFrame('n1', to, { type: 'vote' });
  const [twice, slow, cut] = ['n2', 'n3', 'n4', 'n5'].map((to) => log.sent('n1', to, frameTo(to)));
  cut?.dropped('cut');
  slow?.delayed();
  now = 2;
  twice?.handled();
  now = 3;
  twice?.handled();
  slow?.handled();
  now = 4;
  log.replayed('n2', frameTo('n2')).handled();
  log.close();
  expect(reported).toEqual([
    'n1>n4 1-null cut',
    'n1>n2 1-2 delivered',
    'n1>n2 1-3 duplicate',
    'n1>n3 1-3 late',
    'n1>n2 1-4 duplicate',
    'n1>n5 1-null pending',
  ]);
});
