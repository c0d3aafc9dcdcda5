import { expect, test } from 'vitest';
import type { ObservedMessage } from '../../../environments/environment.ts';
import { encodeFrame } from '../../../protocol/wire.ts';
import type { TracedMessage } from '../../../report/message-trace.ts';
import { MessageSample } from './message-sample.ts';
import { tellStory } from './story.ts';
import { crashFocus } from './testing/focus.ts';

const ms = 1e6;
const focus = crashFocus({ kind: 'store' });

function segment(
  at: number,
  link: string,
  fields: object,
  fate: ObservedMessage['fate'] = 'delivered',
): ObservedMessage {
  const [from = '', to = ''] = link.split(' ');
  const frame = encodeFrame(from, to, { type: 'data', port: 80, connection: 1, ...fields });
  return { from, to, frame, sentAt: at * ms, receivedAt: fate === 'delivered' ? (at + 1) * ms : null, fate };
}

const data = (text: string, bytes = text.length): object => ({ text, bytes });

function capture(observed: readonly ObservedMessage[]): readonly TracedMessage[] {
  const sample = new MessageSample(focus, []);
  for (const one of observed) sample.add(one);
  return sample.result().messages;
}

test.each([
  [{ type: 'connect' }, 'port 80, connection 1'],
  [data('*1\r\n$4\r\nPING\r\n'), '14 bytes, port 80, connection 1: *1 $4 PING'],
  [data('caf\u00c3\u00a9 \u00c3', 900), '900 bytes, port 80, connection 1: café…'],
  [data('\u0008\u0003ab\u00ff'), '5 binary bytes, port 80, connection 1'],
  [data('\u0000http://10.0.0.1\u001b[2J'), '20 binary bytes, port 80, connection 1, with http://10.0.0.1'],
  [data('\u0002k12\u0002a-k1\u0012\u000237'), '13 binary bytes, port 80, connection 1, with a-k1··37'],
  [data('\u0003k1', 9), '9 binary bytes, port 80, connection 1'],
])('describes the segment %j', (fields, body) => {
  expect(capture([segment(1, 'n1 n2', fields)]).map((one) => one.body)).toEqual([body]);
});

test("the story of a store quotes its log, omits heartbeats, and does not date a role by the role's report", () => {
  const heartbeats = Array.from({ length: 50 }, (_, index) => segment(10 * index, 'n1 n2', data('\u0000\u0001')));
  const messages = capture([
    ...heartbeats,
    segment(100, 'n1 n2', data('\u0002k1\u0012'), 'stalled'),
    segment(100.1, 'n1 n3', data('\u0002k1\u0012'), 'stalled'),
    segment(300, 'n1 n2', data('\u0002k1\u0012'), 'stalled'),
    segment(400, 'n2 n3', data('SET k12 1')),
    segment(600, 'n1 n3', { type: 'refuse' }),
    segment(700, 'n1 n3', { type: 'refuse' }),
  ]);
  const story = tellStory({
    focus,
    nodes: ['n1', 'n2', 'n3'],
    operations: [],
    faults: [],
    messages,
    log: [{ at: 200 * ms, node: 'n2', text: 'started a failover' }],
    roles: [
      { at: 0, node: 'n1', role: 'leader', term: 1, leads: true },
      { at: 500 * ms, node: 'n2', role: 'leader', term: 2, leads: true },
    ],
    disruptions: [],
    isComplete: true,
    startUpLog: [],
    changes: [],
    classify: () => 'general',
  });
  expect(story.slice(0, -1).map(({ text }) => text)).toEqual([
    'n1 sent 4 bytes containing “k1” to n2 and n3 (held up by the partition).',
    'n2 logged “started a failover” and reported that it was leader in term 2.',
  ]);
});

test("the story quotes few of a server's lines, and prefers damage to replication and to anything else", () => {
  const texts = ['listening', 'truncated the log', 'started a failover', 'asked the master', 'voted', 'ready to serve'];
  const log = texts.map((text, index) => ({ at: index * ms, node: 'n1', text }));
  const story = tellStory({
    focus,
    nodes: ['n1'],
    operations: [],
    faults: [],
    messages: [],
    log,
    roles: [],
    disruptions: [],
    isComplete: true,
    startUpLog: [],
    changes: [],
    classify: () => 'general',
  });
  expect(story.slice(0, -1).map(({ text }) => text)).toEqual(['n1 logged “truncated the log”.']);
});
