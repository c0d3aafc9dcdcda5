import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, Socket, connect } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { clientScope, whileLoading } from './address-translation.ts';

async function serve(name: string): Promise<number> {
  const server = createServer((_, response) => response.end(name)).listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}

async function remotePort(socket: Socket): Promise<number | undefined> {
  await once(socket, 'connect');
  const port = socket.remotePort;
  socket.destroy();
  return port;
}

test("sends a client to the test's node, and other code to the user's own server", async () => {
  const own = await serve('own');
  const port = await serve('node');
  const endpoint = { host: '127.0.0.1', port };
  const address = { addresses: { 'kv.invalid:80': endpoint, [`127.0.0.1:${own}`]: endpoint } };
  const seen = await clientScope(address)(async () => [
    await (await fetch('http://kv.invalid')).text(),
    await remotePort(connect(own, '127.0.0.1')),
    await remotePort(new Socket().connect(80, 'KV.invalid')),
  ]);
  expect(seen).toEqual(['node', port, port]);
  expect(await remotePort(connect(own, '127.0.0.1'))).toBe(own);
});

test('refuses a client whose file connected to a published port while it was loaded', async () => {
  const own = await serve('own');
  await whileLoading(() => remotePort(connect(own, '127.0.0.1')));
  expect(() => clientScope({ addresses: { [`127.0.0.1:${own}`]: { host: '127.0.0.1', port: 1 } } })).toThrow(
    `connects to 127.0.0.1:${own} when it is loaded`,
  );
});
