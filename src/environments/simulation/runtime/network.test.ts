import { expect, test } from 'vitest';
import type { NodeId } from '../../../core/ids.ts';
import { nodeId } from '../../../core/ids.ts';
import { seeded } from '../../../core/random.ts';
import { milliseconds } from '../../../core/time.ts';
import type { Encoded } from '../../../protocol/encoding.ts';
import { encodeFrame } from '../../../protocol/wire.ts';
import { type LinkFault, noLinkFault } from './link-fault.ts';
import type { SimulatedProfile } from './network.ts';
import { SimulatedNetwork } from './network.ts';
import { Timeline } from './timeline.ts';

const a = nodeId('a');
const b = nodeId('b');
const calm: SimulatedProfile = {
  delay: [milliseconds(1), milliseconds(5)],
  slowShare: 0,
  slowest: milliseconds(20),
  loss: 0,
  duplication: 0,
  oldShare: 0,
  oldest: milliseconds(0),
};

/** Sends `count` frames at once. Returns the frames in order of arrival, and the time of the last arrival. */
function send(profile: Partial<SimulatedProfile>, count: number, before?: (network: SimulatedNetwork) => void) {
  const timeline = new Timeline();
  const arrived: string[] = [];
  const deliver = (_to: NodeId, frame: Encoded): void => void arrived.push(frame.toString());
  const network = new SimulatedNetwork(timeline, seeded(1), { ...calm, ...profile }, deliver);
  before?.(network);
  for (let index = 0; index < count; index++) network.send(a, b, `${index}`);
  while (timeline.advance());
  return { arrived, last: timeline.now(), network };
}

test('without loss every frame arrives once, within the delay, and some overtake others', () => {
  const { arrived, last } = send({}, 200);
  const sent = Array.from({ length: 200 }, (_, index) => `${index}`);
  expect(arrived.toSorted()).toEqual(sent.toSorted());
  expect(arrived).not.toEqual(sent);
  expect(last).toBeLessThanOrEqual(milliseconds(5));
});

test('a held frame arrives late, but exactly once', () => {
  const { arrived, last } = send({ heldShare: 0.1, longestHold: milliseconds(900) }, 200);
  expect([arrived.length, new Set(arrived).size]).toEqual([200, 200]);
  expect(last).toBeGreaterThan(milliseconds(500));
  expect(last).toBeLessThanOrEqual(milliseconds(905));
});

test('an exponential delay has a long tail', () => {
  const { last } = send({ exponential: milliseconds(100) }, 1000);
  expect(last).toBeGreaterThan(milliseconds(500));
  expect(last).toBeLessThan(milliseconds(1200));
});

test('loss, duplication and slow frames occur at about their rates', () => {
  expect(send({ loss: 0.1 }, 2000).arrived.length).toBeGreaterThan(1700);
  expect(send({ loss: 0.1 }, 2000).arrived.length).toBeLessThan(1900);
  expect(send({ duplication: 0.1 }, 2000).arrived.length).toBeGreaterThan(2100);
  expect(send({ slowShare: 0.1 }, 200).last).toBeGreaterThan(milliseconds(6));
});

test('a cut drops and counts the frames of one direction until every cut of the link is restored', () => {
  const cutTwice = (network: SimulatedNetwork): void => {
    network.cut(a, b);
    network.cut(a, b);
    network.cut(b, a);
    network.restore(b, a);
  };
  const { arrived, network } = send({}, 10, cutTwice);
  expect(arrived).toEqual([]);
  expect(network.dropped(a, b)).toBe(10);
  expect(network.isCut(b, a)).toBe(false);
  network.restore(a, b);
  expect(network.isCut(a, b)).toBe(true);
  network.restore(a, b);
  expect(network.isCut(a, b)).toBe(false);
});

/** Sends 400 frames at once over a link with faults, and returns the arrival time of each copy in milliseconds. */
function sendWithFaults(...faults: readonly Partial<LinkFault>[]) {
  const timeline = new Timeline();
  const arrivals: { readonly frame: string; readonly at: number }[] = [];
  const deliver = (_to: NodeId, frame: Encoded): void =>
    void arrivals.push({ frame: frame.toString(), at: timeline.now() / 1e6 });
  const network = new SimulatedNetwork(timeline, seeded(1), calm, deliver);
  const cancels = faults.map((fault) => network.addFault(a, b, { ...noLinkFault, ...fault }));
  const sendAll = (): void => {
    for (let index = 0; index < 400; index++) network.send(a, b, `${index}`);
  };
  const finish = (): void => {
    while (timeline.advance());
  };
  sendAll();
  finish();
  return { network, timeline, arrivals, cancels, sendAll, finish };
}

test('a fault adds its delay and jitter to the normal delay', () => {
  const { arrivals } = sendWithFaults({ delay: milliseconds(100), jitter: milliseconds(50) });
  const times = arrivals.map(({ at }) => at);
  expect(arrivals).toHaveLength(400);
  expect(Math.min(...times)).toBeGreaterThanOrEqual(101);
  expect(Math.max(...times)).toBeLessThanOrEqual(155);
  expect(Math.max(...times)).toBeGreaterThan(145);
});

test('loss, duplicates and reordering occur at about their rates', () => {
  expect(sendWithFaults({ loss: 0.3 }).arrivals.length / 400).toBeCloseTo(0.7, 1);
  expect(sendWithFaults({ duplication: 0.3 }).arrivals.length / 400).toBeCloseTo(1.3, 1);
  const { arrivals } = sendWithFaults({ reordering: 0.5, within: milliseconds(1000) });
  expect(arrivals.filter(({ at }) => at > 5).length / 400).toBeCloseTo(0.5, 1);
  expect(Math.max(...arrivals.map(({ at }) => at))).toBeGreaterThan(900);
});

test('faults on one link add up, and each ends separately', () => {
  const { arrivals, cancels, sendAll, finish } = sendWithFaults(
    { delay: milliseconds(100) },
    { delay: milliseconds(200) },
  );
  expect(Math.min(...arrivals.map(({ at }) => at))).toBeGreaterThanOrEqual(301);
  cancels[0]?.();
  cancels[0]?.();
  arrivals.length = 0;
  sendAll();
  finish();
  expect(Math.max(...arrivals.map(({ at }) => at))).toBeLessThan(620);
  expect(arrivals).toHaveLength(400);
});

test('held frames are released all at once when the last fault that holds them ends', () => {
  const { arrivals, cancels, network, finish } = sendWithFaults({ hold: true }, { hold: true });
  cancels[0]?.();
  finish();
  expect(arrivals).toEqual([]);
  expect(network.hasFault(a, b)).toBe(true);
  cancels[1]?.();
  finish();
  expect(arrivals).toHaveLength(400);
  expect(network.hasFault(a, b)).toBe(false);
});

test('a cut also drops frames that another fault holds', () => {
  const { arrivals, cancels, network, sendAll, finish } = sendWithFaults({ hold: true });
  network.cut(a, b);
  sendAll();
  cancels[0]?.();
  finish();
  expect(arrivals).toEqual([]);
  expect(network.dropped(a, b)).toBe(800);
});

test('a fault in one direction affects neither the other direction nor its random numbers', () => {
  const arrivals = (fault: Partial<LinkFault> | null): string[] => {
    const timeline = new Timeline();
    const seen: string[] = [];
    const network = new SimulatedNetwork(timeline, seeded(4), calm, (_to, frame) =>
      seen.push(`${frame.toString()} ${timeline.now()}`),
    );
    if (fault !== null) network.addFault(a, b, { ...noLinkFault, ...fault });
    for (let index = 0; index < 50; index++) network.send(b, a, `${index}`);
    while (timeline.advance());
    return seen;
  };
  expect(arrivals({ loss: 1 })).toEqual(arrivals(null));
});

test('a probe travels like a frame and reports each copy that arrives', () => {
  const timeline = new Timeline();
  const network = new SimulatedNetwork(timeline, seeded(1), calm, () => expect.unreachable());
  let arrived = 0;
  network.addFault(a, b, { ...noLinkFault, duplication: 1 });
  network.probe(a, b, () => arrived++);
  network.cut(b, a);
  network.probe(b, a, () => expect.unreachable());
  while (timeline.advance());
  expect(arrived).toBe(2);
});

test('late duplicates arrive in addition to the original frames, even after the link is cut', () => {
  const timeline = new Timeline();
  const arrived: { frame: string; at: number }[] = [];
  const profile = { ...calm, oldShare: 0.5, oldest: milliseconds(900) };
  const network = new SimulatedNetwork(timeline, seeded(1), profile, (_to, frame) =>
    arrived.push({ frame: frame.toString(), at: timeline.now() }),
  );
  for (let index = 0; index < 100; index++) network.send(a, b, `${index}`);
  network.cut(a, b);
  while (timeline.advance());
  const onTime = arrived.filter(({ at }) => at <= milliseconds(5)).map(({ frame }) => frame);
  expect(new Set(onTime).size).toBe(100);
  expect(arrived.length).toBeGreaterThan(130);
  expect(arrived.length).toBeLessThan(170);
  expect(Math.max(...arrived.map(({ at }) => at))).toBeGreaterThan(milliseconds(700));
});

test('a fault can be limited to some message types', () => {
  const timeline = new Timeline();
  const arrived: string[] = [];
  const network = new SimulatedNetwork(timeline, seeded(1), calm, (_to, frame) => arrived.push(frame.toString()));
  const release = network.addFault(a, b, { ...noLinkFault, hold: true, concerns: (kind) => kind === 'vote' });
  const [vote, append] = ['vote', 'append'].map((type) => encodeFrame(a, b, { type })) as [string, string];
  network.send(a, b, vote);
  network.send(a, b, append);
  while (timeline.advance());
  expect(arrived).toEqual([append]);
  release();
  while (timeline.advance());
  expect(arrived).toEqual([append, vote]);
});

test('severing a link drops only the frames in flight in that direction', () => {
  const { arrived } = send({}, 1, (network) => {
    network.send(a, b, 'early');
    network.send(b, a, 'back');
    network.sever(a, b);
  });
  expect(arrived.toSorted()).toEqual(['0', 'back']);
});

test('repair loss drops only repair messages, and only until the network stabilizes', () => {
  const { arrived } = send(
    { delay: [milliseconds(1), milliseconds(1)], repairLoss: 1, repairMessages: ['status'] },
    0,
    (network) => {
      for (const type of ['status', 'commit']) network.send(a, b, `{"type":"${type}"}`);
      network.stabilize();
      network.send(a, b, '{"type":"status"}');
    },
  );
  expect(arrived).toEqual(['{"type":"commit"}', '{"type":"status"}']);
});
