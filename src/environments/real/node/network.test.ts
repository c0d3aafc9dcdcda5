import { mkdtempSync, rmSync } from 'node:fs';
import type { Server, Socket } from 'node:net';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { nodeId } from '../../../core/ids.ts';
import type { ClientId } from '../../../protocol/wire.ts';
import { encodeFrame } from '../../../protocol/wire.ts';
import type { Address } from '../../os/address.ts';
import { connectOptions, listenOptions } from '../../os/address.ts';
import { maxFrameBytes } from '../../lines.ts';
import { RealNetwork } from './network.ts';
import { PeerLink, queueLimit } from './peer-link.ts';

const n1 = nodeId('n1');
const n2 = nodeId('n2');
const timing = { pingEvery: 20, silence: 100, redialAfter: 10, dialTimeout: 500 };
const longTimeouts = { ...timing, silence: 60_000, dialTimeout: 60_000 };
const nowhere: Address = { kind: 'unix', path: '/nonexistent/socket' };

let folder = '';
let closing: (() => void)[] = [];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'network-'));
});
afterEach(() => {
  for (const close of closing) close();
  closing = [];
  rmSync(folder, { recursive: true });
});

const unix = async (name: string): Promise<Address> => ({ kind: 'unix', path: join(folder, name) });

const tcp = (): Promise<Address> =>
  new Promise((resolve) => {
    const server = createServer().listen(0, '127.0.0.1', () => {
      const { port } = server.address() as { port: number };
      server.close(() => resolve({ kind: 'tcp', host: '127.0.0.1', port }));
    });
  });

interface Node {
  readonly network: RealNetwork;
  readonly peers: string[];
  readonly clients: string[];
}

/** A node that records what it receives, and echoes every client. */
const node = async (
  listen: { peers: Address; clients: Address },
  others = new Map<typeof n1, Address>(),
): Promise<Node> => {
  const network = new RealNetwork({ listen, peers: others, timing: longTimeouts });
  closing.push(() => network.close());
  const received = { network, peers: [] as string[], clients: [] as string[] };
  await network.listen({
    receivePeer: (frame) => received.peers.push(frame),
    receiveClient: (frame) => {
      received.clients.push(frame);
      network.answer((JSON.parse(frame) as { src: ClientId }).src, frame);
    },
  });
  return received;
};

const client = (
  address: Address,
): { readonly socket: Socket; readonly heard: () => string; readonly closed: () => boolean } => {
  const socket = connect(connectOptions(address));
  closing.push(() => socket.destroy());
  let heard = '';
  socket.on('data', (chunk: Buffer) => (heard += chunk.toString()));
  socket.on('error', () => {});
  return { socket, heard: () => heard, closed: () => socket.closed };
};

/** Starts a fake peer whose connections are handled by the test. */
const listenAsPeer = async (address: Address, onConnection: (socket: Socket) => void): Promise<Server> => {
  const sockets: Socket[] = [];
  const server = createServer((socket) => {
    sockets.push(socket);
    socket.on('error', () => {});
    onConnection(socket);
  });
  closing.push(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  await new Promise<void>((resolve) => server.listen(listenOptions(address), resolve));
  return server;
};

const note = (text: string): string => encodeFrame('n1', 'n2', { type: 'note', text } as never);

describe.each([
  ['Unix sockets', unix],
  ['TCP', tcp],
])('the real network on %s', (_name, address) => {
  test('delivers frames to a peer intact and in order, including large frames', async () => {
    const to = { peers: await address('b'), clients: await address('bc') };
    const receiver = await node(to);
    const sender = await node({ peers: await address('a'), clients: await address('ac') }, new Map([[n2, to.peers]]));
    const frames = [note('first'), note('ü😀'.repeat(400_000)), ...Array.from({ length: 500 }, (_, n) => note(`${n}`))];
    for (const frame of frames) sender.network.send(n2, frame);
    await expect.poll(() => receiver.peers.length).toBe(frames.length);
    expect(receiver.peers).toEqual(frames);
  });

  test('redials and delivers after the receiver restarts', async () => {
    const to = { peers: await address('b'), clients: await address('bc') };
    const first = await node(to);
    const sender = await node({ peers: await address('a'), clients: await address('ac') }, new Map([[n2, to.peers]]));
    sender.network.send(n2, note('to the first'));
    await expect.poll(() => first.peers).toEqual([note('to the first')]);
    first.network.close();
    const second = await node(to);
    const heardAfterOneMore = (): readonly string[] => {
      sender.network.send(n2, note('to the second'));
      return second.peers;
    };
    await expect.poll(heardAfterOneMore).toContain(note('to the second'));
  });

  test('replies to each client on its own connection, and drops replies to disconnected clients', async () => {
    const listen = { peers: await address('a'), clients: await address('ac') };
    const { network, clients } = await node(listen);
    const one = client(listen.clients);
    const other = client(listen.clients);
    const hello = (name: string): string => encodeFrame(name, 'n1', { type: 'hello' });
    one.socket.write(`${hello('c1')}\n`);
    other.socket.write(`${hello('c2')}\n${hello('c3')}\n`);
    await expect.poll(() => clients).toHaveLength(3);
    await expect
      .poll(() => [one.heard(), other.heard()])
      .toEqual([`${hello('c1')}\n`, `${hello('c2')}\n${hello('c3')}\n`]);
    one.socket.destroy();
    await expect.poll(() => one.closed()).toBe(true);
    network.answer('c1' as ClientId, 'to nobody');
    network.answer('c9' as ClientId, 'to a stranger');
    other.socket.write(`${hello('c2')}\n`);
    await expect.poll(() => clients).toHaveLength(4);
  });

  test.each([
    ['invalid JSON', 'nonsense\n'],
    ['JSON that is not a frame', '{"src":1}\n'],
    ['an oversized line', 'x'.repeat(maxFrameBytes + 1)],
  ])('disconnects a client that sends %s, and keeps serving', async (_what, bytes) => {
    const listen = { peers: await address('a'), clients: await address('ac') };
    const { clients } = await node(listen);
    const bad = client(listen.clients);
    const good = client(listen.clients);
    bad.socket.write(bytes);
    await expect.poll(() => bad.closed()).toBe(true);
    good.socket.write(`${encodeFrame('c1', 'n1', { type: 'hello' })}\n`);
    await expect.poll(() => clients).toHaveLength(1);
    expect(good.closed()).toBe(false);
  });
});

describe('a link to a peer', () => {
  const link = (address: Address, how = timing): PeerLink => {
    const made = new PeerLink(address, how);
    closing.push(() => made.close());
    return made;
  };

  test('is closed and redialed when the peer goes silent', async () => {
    const address = await unix('silent');
    let accepted = 0;
    const closed: number[] = [];
    await listenAsPeer(address, (socket) => {
      const connection = accepted++;
      socket.resume().on('close', () => closed.push(connection));
    });
    link(address);
    await expect.poll(() => accepted).toBe(3);
    expect(closed.slice(0, 2)).toEqual([0, 1]);
  });

  test('stays open while idle if its pings are answered', async () => {
    const address = await unix('alive');
    let accepted = 0;
    let pings = 0;
    await listenAsPeer(address, (socket) => {
      accepted++;
      socket.on('data', (chunk: Buffer) => {
        pings += chunk.toString().split('\n').length - 1;
        socket.write('pong\n');
      });
    });
    link(address);
    await expect.poll(() => pings).toBeGreaterThan(20);
    expect(accepted).toBe(1);
  });

  test('drops the oldest frames when its peer does not read', async () => {
    const address = await unix('slow');
    let received = '';
    let reader: Socket | null = null;
    await listenAsPeer(address, (socket) => {
      reader = socket.pause();
      socket.on('data', (chunk: Buffer) => (received += chunk.toString()));
      socket.pause();
    });
    const sender = link(address, longTimeouts);
    await expect.poll(() => reader).not.toBeNull();
    const frame = (n: number): string => `{"src":"n1","n":${n},"fill":"${'x'.repeat(1_000)}"}`;
    const sent = 5_000;
    for (let n = 0; n < sent; n++) {
      sender.send(frame(n));
      // Yield to the event loop regularly, as a node does.
      if (n % 10 === 0) await new Promise((resolve) => setImmediate(resolve));
    }
    const { dropped } = sender.state;
    expect(dropped).toBeGreaterThan(sent - queueLimit - 1_000);
    (reader as Socket | null)?.resume();
    await expect.poll(() => received).toContain(frame(sent - 1));
    const arrived = received
      .split('\n')
      .flatMap((line) => (line.startsWith('{') ? [(JSON.parse(line) as { n: number }).n] : []));
    expect(arrived).toHaveLength(sent - dropped);
    expect(arrived).toEqual(arrived.toSorted((a, b) => a - b));
    expect(arrived.slice(-queueLimit)).toEqual(Array.from({ length: queueLimit }, (_, n) => sent - queueLimit + n));
  });

  test('bounds its queue while disconnected', () => {
    const sender = link(nowhere);
    for (let n = 0; n < queueLimit + 5; n++) sender.send(note(`${n}`));
    expect(sender.state).toEqual({ dropped: 5, dials: 1, connected: false });
  });
});
