import { expect, test } from 'vitest';
import type { ObservedMessage } from '../../../environments/environment.ts';
import { encodeFrame } from '../../../protocol/wire.ts';
import { MessageSample } from './message-sample.ts';
import { crashFocus } from './testing/focus.ts';

const message = (sentAt: number, type: string, fields: object = {}): ObservedMessage => ({
  from: 'n1',
  to: 'n2',
  frame: encodeFrame('n1', 'n2', { type, ...fields }),
  sentAt,
  receivedAt: sentAt + 10,
  fate: 'delivered',
});

test('a full sample drops periodic messages, and keeps those about the key, needed disturbances and rare types', () => {
  const lost = { kind: 'lost', from: 'n1', to: 'n2', type: 'heartbeat', at: 5e8 } as const;
  const sample = new MessageSample(crashFocus({ disturbances: [lost] }), [], 5);
  sample.add(message(4e8, 'heartbeat', { key: 'k1' }));
  sample.add({ ...message(5e8, 'heartbeat'), receivedAt: null, fate: 'lost' });
  sample.add(message(9.9e8, 'vote'));
  for (let index = 1; index < 100; index++) sample.add(message(index * 1e7, 'heartbeat'));
  const { messages, leftOut } = sample.result();
  expect(messages.map(({ id, type, sentAt, fate }) => `${id} ${type} ${sentAt / 1e6} ${fate}`)).toEqual([
    '0 heartbeat 10 delivered',
    '1 heartbeat 400 delivered',
    '2 heartbeat 500 lost',
    '3 vote 990 delivered',
    '4 heartbeat 990 delivered',
  ]);
  expect(leftOut).toBe(97);
});

test("a sample ends with its window, omits the harness's requests and unwraps the messages of child machines", () => {
  const sample = new MessageSample(crashFocus(), []);
  sample.add(message(1, 'harness/inspect'));
  sample.add(message(1e9 - 1, 'harness/scoped', { scope: 'config', message: { type: 'vote', term: 2 } }));
  sample.add(message(1e9 + 1, 'vote'));
  const body = '{"type":"vote","term":2}';
  expect(sample.result().messages).toEqual([
    { id: 0, from: 'n1', to: 'n2', type: 'vote', body, sentAt: 1e9 - 1, receivedAt: null, fate: 'pending' },
  ]);
});
