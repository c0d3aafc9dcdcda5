import { mkdtempSync, rmSync } from 'node:fs';
import type { Socket } from 'node:net';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { Body } from '../../protocol/wire.ts';
import { encodeFrame } from '../../protocol/wire.ts';
import type { ProbeFate } from '../real/link-checker.ts';
import { LinkProxy } from './link-proxy.ts';

let folder = '';
let closing: (() => void)[] = [];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'proxy-'));
});
afterEach(() => {
  for (const close of closing) close();
  closing = [];
  rmSync(folder, { recursive: true });
});

const path = (name: string): string => join(folder, name);

/** A receiving node, which records its input and answers pings. */
const receiver = async (name: string): Promise<{ readonly received: () => string; close(): void }> => {
  let received = '';
  const sockets: Socket[] = [];
  const server = createServer((socket) => {
    sockets.push(socket);
    socket.on('error', () => {});
    socket.on('data', (chunk: Buffer) => {
      received += chunk.toString();
      if (chunk.toString().includes('ping')) socket.write('pong\n');
    });
  });
  const close = (): void => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
  closing.push(close);
  await new Promise<void>((resolve) => server.listen(path(name), resolve));
  return { received: () => received, close };
};

const proxy = async (name: string, target: string, fates: [number, ProbeFate][] = []): Promise<LinkProxy> => {
  const made = new LinkProxy({ name, listen: path(name), target: path(target) }, (nonce, fate) =>
    fates.push([nonce, fate]),
  );
  closing.push(() => made.close());
  await made.open();
  return made;
};

const sender = (name: string): { readonly socket: Socket; readonly received: () => string } => {
  const socket = connect(path(name));
  closing.push(() => socket.destroy());
  let received = '';
  socket.on('data', (chunk: Buffer) => (received += chunk.toString()));
  socket.on('error', () => {});
  return { socket, received: () => received };
};

const probe = (nonce: number): string => encodeFrame('n1', 'n2', { type: 'harness/probe', nonce } as Body);

describe('a link proxy', () => {
  test('forwards complete frames, and the responses in the opposite direction', async () => {
    const n2 = await receiver('n2');
    await proxy('n1>n2', 'n2');
    const n1 = sender('n1>n2');
    n1.socket.write('ping\n{"a":1}\n{"b"');
    await expect.poll(() => n2.received()).toBe('ping\n{"a":1}\n');
    await expect.poll(() => n1.received()).toBe('pong\n');
    n1.socket.write(':2}\n');
    await expect.poll(() => n2.received()).toBe('ping\n{"a":1}\n{"b":2}\n');
  });

  test('drops frames and pings only in its own direction while it is cut', async () => {
    const n1 = await receiver('n1');
    const n2 = await receiver('n2');
    const fates: [number, ProbeFate][] = [];
    const there = await proxy('n1>n2', 'n2', fates);
    await proxy('n2>n1', 'n1');
    const from1 = sender('n1>n2');
    const from2 = sender('n2>n1');
    from1.socket.write('{"a":1}\n');
    await expect.poll(() => n2.received()).toBe('{"a":1}\n');

    there.cut = true;
    from1.socket.write(`ping\n{"a":2}\n{"a":3}\n${probe(1)}\n`);
    await expect.poll(() => fates).toEqual([[1, 'cut']]);
    from2.socket.write('ping\n{"b":1}\n');
    await expect.poll(() => [n1.received(), from2.received()]).toEqual(['ping\n{"b":1}\n', 'pong\n']);

    there.cut = false;
    from1.socket.write('{"a":4}\n');
    await expect.poll(() => n2.received()).toBe('{"a":1}\n{"a":4}\n');
    expect(from1.received()).toBe('');
  });

  test('reports whether a probe was forwarded, cut, or lost for lack of a receiver', async () => {
    const n2 = await receiver('n2');
    const fates: [number, ProbeFate][] = [];
    const link = await proxy('n1>n2', 'n2', fates);
    const n1 = sender('n1>n2');
    n1.socket.write(`{"a":1}\n${probe(1)}\n`);
    await expect.poll(() => fates).toEqual([[1, 'forwarded']]);
    link.cut = true;
    n1.socket.write(`${probe(2)}\n`);
    link.inject(probe(3));
    await expect.poll(() => fates).toContainEqual([2, 'cut']);
    expect(fates).toContainEqual([3, 'cut']);
    link.cut = false;
    n2.close();
    await expect.poll(() => n1.socket.closed).toBe(true);
    link.inject(probe(4));
    expect(fates).toHaveLength(4);
    expect(fates).toContainEqual([4, 'lost']);
    expect(n2.received()).toBe(`{"a":1}\n${probe(1)}\n`);
  });

  test('closes the connection if the receiver is not listening', async () => {
    await proxy('n1>n2', 'n2');
    const n1 = sender('n1>n2');
    await expect.poll(() => n1.socket.closed).toBe(true);
  });

  test('delivers forwarded frames even if their sender has died', async () => {
    const readers: Socket[] = [];
    let received = 0;
    const server = createServer((socket) => readers.push(socket.pause()));
    closing.push(() => {
      server.close();
      for (const socket of readers) socket.destroy();
    });
    await new Promise<void>((resolve) => server.listen(path('n2'), resolve));
    await proxy('n1>n2', 'n2');
    const n1 = sender('n1>n2');
    // This is more than the kernel's socket buffers hold.
    const frames = Array.from({ length: 4_000 }, (_, n) => `{"n":${n},"fill":"${'x'.repeat(500)}"}\n`);
    n1.socket.end(frames.join(''));
    await expect.poll(() => n1.socket.closed).toBe(true);
    for (const socket of readers) socket.on('data', (chunk: Buffer) => (received += chunk.length)).resume();
    await expect.poll(() => received).toBe(frames.join('').length);
  });
});
