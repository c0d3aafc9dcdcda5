import { once } from 'node:events';
import { type AddressInfo, type Socket, createServer } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { messageOf } from '../../src/core/errors.ts';
import { expectGreeting } from './greeting.ts';
import { connectTimeoutMs } from './login.ts';

it.each<[string, (socket: Socket) => unknown, string]>([
  ['sends the greeting', (socket) => socket.write('INFO {}'), 'greeted'],
  ['sends something else', (socket) => socket.write('HTTP/1.1 400'), 'the port speaks another protocol'],
  ['closes the connection', (socket) => socket.end(), 'the port speaks another protocol'],
  ['stays silent', () => vi.advanceTimersByTime(connectTimeoutMs), 'The operation was aborted'],
])('closes its connection to a server that %s', async (_, respond, expected) => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => {
    vi.useRealTimers();
    server.close();
  });
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const outcome = expectGreeting({ host: '127.0.0.1', port }, 'hello', /^INFO/).then(() => 'greeted', messageOf);
  const [socket] = (await once(server, 'connection')) as [Socket];
  await once(socket, 'data');
  const closed = once(socket, 'close');
  respond(socket);
  expect(await outcome).toBe(expected);
  await closed;
});
