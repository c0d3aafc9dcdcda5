import { describe, expect, it } from 'vitest';
import type { NodeId } from '../../../core/ids.ts';
import { seeded } from '../../../core/random.ts';
import { milliseconds, seconds } from '../../../core/time.ts';
import { eventKinds } from '../../supervisor/supervisor-channel.ts';
import type { MessageObserver } from '../runtime/message-observer.ts';
import { SimulatedNetwork, reliableProfile } from '../runtime/network.ts';
import { Timeline } from '../runtime/timeline.ts';
import type { StreamHost } from './host-links.ts';
import { Streams } from './streams.ts';

const n1 = 'n1' as NodeId;
const n2 = 'n2' as NodeId;
const caller: StreamHost = { name: n1, address: '10.0.0.1', isNode: true };
const server: StreamHost = { name: n2, address: '10.0.0.2', isNode: true };
const clients: StreamHost = { name: 'clients', address: '10.0.0.254', isNode: false };
const kindNames = Object.keys(eventKinds);

function setUp(profile = reliableProfile, messages?: MessageObserver) {
  const timeline = new Timeline();
  const network = new SimulatedNetwork(timeline, seeded(1), profile, () => {});
  const streams = new Streams({
    hosts: [caller, server, clients],
    timeline,
    network,
    messages,
    onData: () => {},
    serviceOf: ({ name }) => name,
  });
  const boot = (host: StreamHost) => {
    const received: string[] = [];
    const sockets = streams.attach(host, ({ kind, number, data }) => {
      received.push(`${kindNames[kind]} ${number} ${data.toString()}`.trim());
    });
    return {
      emit: (kind: keyof typeof eventKinds, number: number, text = '') =>
        sockets.handle({ kind: eventKinds[kind], number, bytes: Buffer.from(text) }),
      take: () => received.splice(0),
      kill: () => sockets.close(),
    };
  };
  const wait = (time = seconds(10)): void => {
    const until = timeline.now() + time;
    while (timeline.advance(until));
  };
  const a = boot(caller);
  const b = boot(server);
  b.emit('listen', 3, '10.0.0.2 80');
  const connect = () => {
    a.emit('connect', 5, '10.0.0.2 80 10.0.0.1 40000');
    wait(seconds(1000));
    return [...a.take(), ...b.take()];
  };
  return { network, streams, boot, wait, connect, a, b };
}

describe('Streams', () => {
  it('lists the listeners of a host', () => {
    const { streams } = setUp();
    expect([streams.listeners(caller), streams.listeners(server)]).toEqual([[], ['10.0.0.2:80']]);
  });

  it('replaces a write as a proxy would: the peer gets other bytes and the end, and the writer a reset', () => {
    const { streams, connect, wait, a, b } = setUp();
    connect();
    streams.watch(() => ({ replacement: Buffer.from('timeout') }));
    b.emit('data', 4, 'ok');
    b.emit('data', 4, 'more');
    wait();
    expect([a.take(), b.take()]).toEqual([['data 5 timeout', 'shutdown 5'], ['reset 4 104']]);
  });

  it('connects to a listener, and closes each direction separately', () => {
    const { connect, wait, a, b } = setUp();
    expect(connect()).toEqual(['connected 5 0', 'accept 4 3 10.0.0.2 80 10.0.0.1 40000']);
    a.emit('data', 5, 'ping');
    a.emit('shutdown', 5);
    wait();
    b.emit('window', 4, '4');
    b.emit('data', 4, 'pong');
    b.emit('close', 4);
    wait();
    expect([b.take(), a.take()]).toEqual([
      ['data 4 ping', 'shutdown 4'],
      ['data 5 pong', 'shutdown 5'],
    ]);
  });

  it.each([
    ['a closed port', '10.0.0.2 81', 111],
    ["another host's listener on loopback", '127.0.0.1 80', 111],
    ['an address outside the cluster', '10.0.0.9 80', 101],
  ])('fails to connect to %s', (_, target, errno) => {
    const { wait, a, b } = setUp();
    a.emit('connect', 5, `${target} 10.0.0.1 40000`);
    wait();
    expect([a.take(), b.take()]).toEqual([[`connected 5 ${errno}`], []]);
  });

  it('refuses connections to a killed host, and resets its old ones after a restart', () => {
    const { connect, boot, wait, a, b } = setUp();
    connect();
    b.kill();
    a.emit('connect', 7, '10.0.0.2 80 10.0.0.1 40001');
    wait();
    const restarted = boot(server);
    a.emit('data', 5, 'late');
    wait();
    expect([a.take(), restarted.take()]).toEqual([['shutdown 5', 'connected 7 111', 'reset 5 104'], []]);
  });

  it('shows a power loss to the clients as a kill, and to nodes as silence', () => {
    const { connect, streams, boot, wait, a, b } = setUp();
    const client = boot(clients);
    client.emit('connect', 5, '10.0.0.2 80 10.0.0.254 40000');
    connect();
    streams.powerOff(server);
    b.kill();
    client.emit('connect', 7, '10.0.0.2 80 10.0.0.254 40001');
    a.emit('connect', 7, '10.0.0.2 80 10.0.0.1 40001');
    wait();
    expect([client.take(), a.take()]).toEqual([['connected 5 0', 'shutdown 5', 'connected 7 111'], []]);
  });

  it('lists a connection as half-open from the restart of its peer until a write resets it', () => {
    const { connect, streams, boot, wait, a, b } = setUp();
    connect();
    expect(streams.listHalfOpen()).toEqual([]);
    streams.powerOff(server);
    b.kill();
    expect(streams.listHalfOpen()).toEqual([]);
    boot(server);
    expect(streams.listHalfOpen()).toMatchObject([{ node: n1, peer: n2, port: 80, keepalive: 0 }]);
    a.emit('data', 5, 'ping');
    wait();
    expect(streams.listHalfOpen()).toEqual([]);
  });

  it('holds data during a partition, and delivers it afterward', () => {
    const { connect, network, wait, a, b } = setUp();
    connect();
    network.cut(n1, n2);
    for (const text of ['one', 'two']) a.emit('data', 5, text);
    wait();
    expect(b.take()).toEqual([]);
    network.restore(n1, n2);
    wait(seconds(1));
    expect(b.take()).toEqual(['data 4 one', 'data 4 two']);
  });

  it('reports only the segments that a partition holds up as stalled', () => {
    const stalled: string[] = [];
    const ignored = { delayed: () => {}, dropped: () => {}, handled: () => {} };
    const { connect, network, wait, a } = setUp(reliableProfile, {
      sent: (_from, _to, frame) => ({ ...ignored, stalled: () => void stalled.push(frame) }),
      replayed: () => ignored,
    });
    connect();
    network.cut(n1, n2);
    for (const text of ['one', 'two']) a.emit('data', 5, text);
    network.restore(n1, n2);
    wait();
    a.emit('data', 5, 'three');
    wait();
    expect(stalled.map((frame) => /"text":"(\w+)"/.exec(frame)?.[1])).toEqual(['one', 'two']);
  });

  it('does not complete a connection that was abandoned during a partition', () => {
    const { network, wait, a, b } = setUp();
    network.cut(n1, n2);
    a.emit('connect', 5, '10.0.0.2 80 10.0.0.1 40000');
    wait();
    a.emit('close', 5);
    network.restore(n1, n2);
    wait();
    expect([a.take(), b.take()]).toEqual([[], []]);
  });

  it('delivers every segment once and in order over a link that loses, duplicates and reorders', () => {
    const delay = [milliseconds(1), milliseconds(50)] as const;
    const { connect, wait, a, b } = setUp({ ...reliableProfile, delay, loss: 0.3, duplication: 0.3 });
    connect();
    const texts = Array.from({ length: 200 }, (_, index) => `${index}`);
    for (const text of texts) a.emit('data', 5, text);
    wait(seconds(1000));
    expect(b.take()).toEqual(texts.map((text) => `data 4 ${text}`));
  });

  it('resets both ends, and drops the data in flight', () => {
    const { connect, streams, wait, a, b } = setUp();
    connect();
    a.emit('data', 5, 'lost');
    streams.resetBetween(caller, server);
    wait();
    expect([a.take(), b.take()]).toEqual([['reset 5 104'], ['reset 4 104']]);
  });
});
