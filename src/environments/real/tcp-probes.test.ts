import { type AddressInfo, connect, createServer, Socket } from 'node:net';
import { describe, expect, it, vi } from 'vitest';
import { RealNetwork } from './node/network.ts';
import { answerPushes, dial, push } from './tcp-probes.ts';

/** Returns a port that was free a moment ago. */
async function freePort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  return port;
}

describe('dial', () => {
  it('distinguishes an accepted connection from a refused one', async () => {
    const server = createServer((socket) => socket.destroy());
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as AddressInfo;
    expect(await dial('127.0.0.1', port, 5_000)).toBe('connected');
    await new Promise((resolve) => server.close(resolve));
    expect(await dial('127.0.0.1', port, 5_000)).toBe('refused');
  });

  it('reports an unreachable address as silent rather than refused', async () => {
    using connecting = vi.spyOn(Socket.prototype, 'connect');
    connecting.mockImplementationOnce(function (this: Socket) {
      return this.destroy(Object.assign(new Error('connect ENETUNREACH'), { code: 'ENETUNREACH' }));
    });
    expect(await dial('127.0.0.1', await freePort(), 60_000)).toBe('silent');
  });
});

describe('push', () => {
  it('gets a pong from the stand-in server once all bytes have arrived', async () => {
    const port = await answerPushes('127.0.0.1');
    expect(await push({ host: '127.0.0.1', port, bytes: 200_000, within: 5_000 })).not.toBeNull();
    const received: string[] = [];
    const socket = connect({ host: '127.0.0.1', port, noDelay: true });
    socket.on('data', (chunk: Buffer) => received.push(String(chunk)));
    socket.write('\n\npin');
    socket.end('g\n');
    await new Promise((resolve) => socket.on('close', resolve));
    expect(received).toEqual(['pong\n']);
  });

  it('gets a pong from a node, and sends the requested number of bytes with a single ping', async () => {
    const port = await freePort();
    const peers = { kind: 'tcp', host: '127.0.0.1', port } as const;
    const network = new RealNetwork({ listen: { peers, clients: { ...peers, port: 0 } }, peers: new Map() });
    await network.listen({ receivePeer: () => {}, receiveClient: () => {} });
    expect(await push({ host: '127.0.0.1', port, bytes: 20_000, within: 5_000 })).not.toBeNull();
    network.close();
    // There must be only one ping, because a node drops pongs when its output buffer is full.
    const received: Buffer[] = [];
    const server = createServer((socket) =>
      socket.on('data', (chunk) => {
        received.push(chunk as Buffer);
        if (String(chunk).includes('ping')) socket.write('pong\n');
      }),
    );
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port: other } = server.address() as AddressInfo;
    expect(await push({ host: '127.0.0.1', port: other, bytes: 20_000, within: 5_000 })).not.toBeNull();
    server.close();
    expect(Buffer.concat(received)).toHaveLength(20_000);
    expect(String(Buffer.concat(received)).split('ping')).toHaveLength(2);
  });
});
