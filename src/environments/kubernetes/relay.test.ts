import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer, text } from 'node:stream/consumers';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { multiplex } from './relay-pod/multiplexer.ts';
import { readRelayProgram } from './relay.ts';

/** Runs the relay's program on this machine, with an echo server. */
async function startRelay() {
  const folder = mkdtempSync(join(tmpdir(), 'relay-'));
  const child = execa(process.execPath, ['-e', readRelayProgram('serve'), join(folder, 'heartbeat')], {
    buffer: false,
    reject: false,
  });
  const server = createServer({ allowHalfOpen: true }, (socket) => socket.on('error', () => {}).pipe(socket));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const relay = multiplex(child.stdout, child.stdin);
  const timer = setInterval(() => relay.heartbeat(), 1000);
  onTestFinished(async () => {
    clearInterval(timer);
    child.stdin.end();
    await child;
    server.close();
    rmSync(folder, { recursive: true });
  });
  const open = (port = (server.address() as AddressInfo).port) =>
    relay.open(JSON.stringify({ host: '127.0.0.1', port }));
  return { relay, open };
}

test('a stream that nobody reads holds up its own sender, and no other stream', async () => {
  const { open } = await startRelay();
  const slow = open();
  const fast = open();
  const data = randomBytes(32 * 2 ** 20);
  for (let at = 0; at < data.length; at += 2 ** 16) slow.write(data.subarray(at, at + 2 ** 16));
  slow.end();

  expect(await text(fast.end('hello'))).toBe('hello');
  expect(slow.writableLength).toBeGreaterThan(0);
  expect(slow.readableLength).toBeLessThan(2 ** 20);
  expect((await buffer(slow)).equals(data)).toBe(true);
});

test('a refused connection is an error, and is never reported as open', async () => {
  const { open } = await startRelay();
  await expect(once(open(1), 'connect')).rejects.toThrow('connect ECONNREFUSED 127.0.0.1:1');
});

test('the loss of the relay breaks its streams instead of ending them', async () => {
  const { relay, open } = await startRelay();
  const stream = open();
  await once(stream, 'connect');
  relay.fail(new Error('no relay'));
  await expect(text(stream)).rejects.toThrow('no relay');
});

test('the main process of the pod exits if the last heartbeat is too old', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'relay-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'heartbeat');
  writeFileSync(file, '');
  utimesSync(file, 1, 1);
  expect(await execa(process.execPath, ['-e', readRelayProgram('watch'), file])).toMatchObject({ exitCode: 0 });
});
