import { mkdtempSync, rmSync } from 'node:fs';
import type { Socket } from 'node:net';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { nodeId } from '../../core/ids.ts';
import type { RequestBody } from '../../protocol/wire.ts';
import { clientId } from '../../protocol/wire.ts';
import { realClock } from '../os/clock.ts';
import type { ClientConnection } from '../environment.ts';
import { RealWorld } from '../stores/real-world.ts';
import { frameChannels } from './client-channel.ts';

const n1 = nodeId('n1');
let folder = '';
let cleanups: (() => void)[] = [];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'channel-'));
});
afterEach(() => {
  for (const close of cleanups) close();
  cleanups = [];
  rmSync(folder, { recursive: true });
});

/** Starts a fake node whose behavior the test defines. */
const node = async (take: (text: string, socket: Socket) => void): Promise<void> => {
  const sockets: Socket[] = [];
  const server = createServer((socket) => {
    sockets.push(socket);
    socket.on('error', () => {});
    socket.on('data', (chunk: Buffer) => take(chunk.toString(), socket));
  });
  cleanups.push(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  await new Promise<void>((resolve) => server.listen(join(folder, 'n1'), resolve));
};

const connect = (): { readonly connection: ClientConnection; readonly received: string[] } => {
  const world = new RealWorld(
    realClock(Date.now()),
    frameChannels(() => ({ kind: 'unix', path: join(folder, 'n1') })),
  );
  const received: string[] = [];
  const connection = world.connect(clientId(3), {
    reply: (attempt, body) => received.push(`${attempt} ${body.type}`),
    undeliverable: (attempt, when, why) => received.push(`${attempt} ${when}: ${why}`),
  });
  cleanups.push(() => connection.close());
  return { connection, received };
};

const read: RequestBody = { type: 'read', key: 'k' };
const answer = (attempt: number): string =>
  `${JSON.stringify({ src: 'n1', dest: 'c3', body: { type: 'read_ok', value: null, in_reply_to: attempt } })}\n`;

describe('a client of a local node', () => {
  test('sends the attempt as msg_id and accepts responses in any order', async () => {
    let sent = '';
    await node((text, socket) => {
      sent += text;
      if (sent.split('\n').length === 3) socket.write(answer(8) + answer(99) + answer(7) + answer(7));
    });
    const { connection, received } = connect();
    connection.request(7, n1, read);
    connection.request(8, n1, read);
    await expect.poll(() => received).toEqual(['8 read_ok', '7 read_ok']);
    const frame = (attempt: number): string =>
      JSON.stringify({ src: 'c3', dest: 'n1', body: { type: 'read', key: 'k', msg_id: attempt } });
    expect(sent).toBe(`${frame(7)}\n${frame(8)}\n`);
  });

  test('reports that nothing was sent if connecting fails, and reconnects for the next request', async () => {
    const { connection, received } = connect();
    connection.request(1, n1, read);
    connection.request(2, n1, read);
    await expect.poll(() => received).toHaveLength(2);
    expect(received).toEqual([
      expect.stringMatching(/^1 before: .*ENOENT/),
      expect.stringMatching(/^2 before: .*ENOENT/),
    ]);
    await node((_text, socket) => void socket.write(answer(3)));
    connection.request(3, n1, read);
    await expect.poll(() => received[2]).toBe('3 read_ok');
  });

  test('reports an unknown outcome if the connection closes before the response', async () => {
    await node((text, socket) => void (text.includes('"msg_id":2') ? socket.destroy() : socket.write(answer(1))));
    const { connection, received } = connect();
    connection.request(1, n1, read);
    await expect.poll(() => received).toEqual(['1 read_ok']);
    connection.request(2, n1, read);
    connection.request(3, n1, read);
    await expect.poll(() => received).toHaveLength(3);
    const why = 'the connection was closed before a response arrived';
    expect(received.slice(1)).toEqual([`2 after: ${why}`, `3 after: ${why}`]);
  });

  test.each([
    ['invalid JSON', 'nonsense\n'],
    ['an invalid frame', '{"src":"n1"}\n'],
    ['a response without in_reply_to', '{"src":"n1","dest":"c3","body":{"type":"read_ok"}}\n'],
  ])('reports an unknown outcome when it receives %s', async (_what, bytes) => {
    await node((_text, socket) => void socket.write(bytes));
    const { connection, received } = connect();
    connection.request(1, n1, read);
    await expect.poll(() => received).toEqual([expect.stringMatching(/^1 after: invalid response/)]);
  });

  test('receives nothing after it was closed', async () => {
    let asked = 0;
    await node(() => asked++);
    const { connection, received } = connect();
    connection.request(1, n1, read);
    await expect.poll(() => asked).toBe(1);
    connection.close();
    connection.request(2, n1, read);
    await new Promise((resolve) => setTimeout(resolve, 50));
    expect([received, asked]).toEqual([[], 1]);
  });
});
