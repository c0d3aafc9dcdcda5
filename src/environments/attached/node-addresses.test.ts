import { once } from 'node:events';
import { type AddressInfo, type Server, connect, createServer } from 'node:net';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { messageOf } from '../../core/errors.ts';
import { parseNodes, requireListening } from './node-addresses.ts';

let server: Server;
beforeAll(async () => {
  server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
});
afterAll(() => void server.close());

const portOf = (listening: Server): number => (listening.address() as AddressInfo).port;

const refused = (list: string): string => {
  try {
    return `accepted ${JSON.stringify(parseNodes(list))}`;
  } catch (error) {
    return messageOf(error);
  }
};

it('parses host names, IPv4 addresses and IPv6 addresses', () => {
  expect(parseNodes('kv-0.kv:80, 10.0.0.1:65535,[::1]:8080').map(({ host, port }) => [host, port])).toEqual([
    ['kv-0.kv', 80],
    ['10.0.0.1', 65_535],
    ['::1', 8080],
  ]);
});

it.for(['', '10.0.0.1', 'http://kv:80', 'kv:0', 'kv:65536', 'kv:80,', 'kv:80/x', '::1:80'])('rejects "%s"', (list) => {
  expect(refused(list)).toMatch(/^--nodes must be a list of host:port, for example .*; got ".*"\.$/);
});

it('rejects a duplicate address', () => {
  expect(refused('kv:80,kv:81,kv:80')).toMatchInlineSnapshot(
    `"--nodes lists kv:80 twice. Give each node its own address."`,
  );
});

it('reports an unknown host and a closed port', async () => {
  const known = async (host: string): Promise<void> => {
    if (host === 'kv') throw new Error('ENOTFOUND');
  };
  const problem = (list: string): Promise<string> =>
    requireListening(parseNodes(list), known).then(() => 'none', messageOf);
  const listening = `127.0.0.1:${portOf(server)}`;
  // Use a client's local port: it is in use, so no server can listen on it.
  const client = connect(portOf(server), '127.0.0.1');
  await once(client, 'connect');
  const silent = `127.0.0.1:${client.localPort}`;

  expect(await problem(listening)).toBe('none');
  expect(await problem(`${listening},kv:80`)).toMatchInlineSnapshot(
    `"Cannot resolve the host name kv in --nodes (ENOTFOUND). Correct it, or use the IP address."`,
  );
  expect(await problem(`${listening},${silent}`)).toBe(
    `Nothing is listening on ${silent}. Start that node, or correct --nodes, which takes the client ports.`,
  );
  client.destroy();
});
