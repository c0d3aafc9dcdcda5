import { expect, test } from 'vitest';
import { DurableChannel, type Segment } from './durable-channel.ts';

type Channel = DurableChannel<string>;

const connect = (): [Channel, Channel] => [new DurableChannel(), new DurableChannel()];

function send(channel: Channel, payload: string): Segment<string> | null {
  channel.enqueue(payload);
  return channel.takeNew();
}

function deliver(channel: Channel, segment: Segment<string> | null): readonly string[] {
  const payloads = segment === null ? [] : channel.receive(segment);
  payloads.forEach(() => channel.markDelivered());
  return payloads;
}

test('reordered and duplicated segments are delivered in order and once', () => {
  const [sender, receiver] = connect();
  const a = send(sender, 'a');
  const b = send(sender, 'b');
  expect([b, b, a, a, b].map((segment) => deliver(receiver, segment))).toEqual([[], [], ['a', 'b'], [], []]);
});

test('a payload is retransmitted after a whole interval, until an acknowledgment arrives', () => {
  const [sender, receiver] = connect();
  send(sender, 'a');
  expect(sender.takeOverdue()).toBeNull();
  expect(deliver(receiver, sender.takeOverdue())).toEqual(['a']);

  receiver.takeAck();
  expect(deliver(receiver, sender.takeOverdue())).toEqual([]);
  deliver(sender, receiver.takeAck());
  expect([sender.backlog, sender.takeOverdue(), sender.takeAck()]).toEqual([0, null, null]);
});

test('a payload in the opposite direction carries the acknowledgment', () => {
  const [one, other] = connect();
  deliver(other, send(one, 'a'));
  deliver(one, send(other, 'b'));
  expect([one.backlog, other.takeAck()]).toEqual([0, null]);
});

test('restored ends deliver exactly the missing payloads', () => {
  const [sender, receiver] = connect();
  deliver(receiver, send(sender, 'a'));
  deliver(sender, receiver.takeAck());
  deliver(receiver, send(sender, 'b'));
  send(sender, 'c');
  deliver(receiver, send(sender, 'd'));

  const segment = new DurableChannel(sender.checkpoint()).takeNew();
  expect(deliver(new DurableChannel(receiver.checkpoint()), segment)).toEqual(['c', 'd']);
});
