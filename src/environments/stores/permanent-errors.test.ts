import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { asLoginRejection } from '../../core/errors.ts';
import { type Duration, seconds } from '../../core/time.ts';
import type { ConnectionContext, Endpoint } from '../../protocol/store-node.ts';
import type { StoreSystem } from '../../protocol/system.ts';
import { PermanentErrors } from './permanent-errors.ts';
import { findOtherProtocol } from './port-protocol.ts';

/** Starts a server that responds to the first bytes of each connection, and closes it. */
async function serve(respond: (request: string) => string): Promise<Endpoint> {
  const server = createServer((socket) => {
    socket.on('error', () => {}).once('data', (data) => socket.end(respond(data.toString('latin1')), 'latin1'));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
}

const redis = () => "-ERR wrong number of arguments for 'get' command\r\n";
const rejected = asLoginRejection(new Error('db rejected the login.'), 'wrong password');

interface Scenario {
  readonly start?: Duration;
  readonly pendingUntil?: number;
  /** Whether another node accepts the login. */
  readonly hasPeer?: boolean;
}

/** Lets a PostgreSQL client fail on a Redis port once per second. Returns the first permanent error with its time. */
async function watch(errorAt: (second: number) => Error, { start, pendingUntil = 0, hasPeer }: Scenario = {}) {
  const endpoint = await serve(redis);
  let second = 0;
  const connect = async (host: string) => (host === 'peer' ? {} : await Promise.reject(errorAt(second)));
  const errors = new PermanentErrors({ usualPorts: [5432], connect } as unknown as StoreSystem, {
    start,
    isPending: async () => second < pendingUntil,
    now: () => 1000 * second,
  });
  const context = {} as ConnectionContext;
  if (hasPeer === true) await errors.system.connect('peer', 1, context);
  for (; second < 100; second++) {
    await errors.system.connect(endpoint.host, endpoint.port, context).catch(() => null);
    const found = await errors.find(endpoint);
    if (found !== null) return `${found.kind} at ${second} s`;
  }
  return 'keeps waiting';
}

const refused = new Error('connect ECONNREFUSED');

test.each<[string, (second: number) => Error, Scenario, string]>([
  ['a rejected login', () => rejected, {}, 'login at 15 s'],
  [
    'a rejection after a slow start',
    (at) => (at < 20 ? new Error('starting up') : rejected),
    { pendingUntil: 18 },
    'login at 35 s',
  ],
  ['a given start time', () => rejected, { start: seconds(40) }, 'login at 40 s'],
  ['a pending job', () => rejected, { pendingUntil: 31 }, 'login at 45 s'],
  ['a login that another node accepts', () => rejected, { hasPeer: true }, 'keeps waiting'],
  ['a closed port', () => refused, {}, 'keeps waiting'],
  ['another protocol', (at) => (at < 5 ? refused : new Error('bad packet')), {}, 'protocol at 20 s'],
])('decides when to stop waiting after %s', async (_case, errorAt, scenario, expected) => {
  expect(await watch(errorAt, scenario)).toBe(expected);
});

const postgres = (request: string) => (request.startsWith('\0') ? 'N' : '');
const http = () => 'HTTP/1.0 404 Not Found\r\n\r\n';

test.each([
  ['Redis to a PostgreSQL client', redis, [5432], 'Redis'],
  ['PostgreSQL to a Redis client', postgres, [6379], 'PostgreSQL'],
  ['HTTP to a Redis client', http, [6379], 'HTTP'],
  ['HTTP to an S3 client', http, [9000], undefined],
  ['Redis to a Redis client', redis, [6379], undefined],
  ['Redis to an unknown client', redis, [8080], undefined],
  ['nothing', () => '', [6379], undefined],
])('identifies a port that speaks %s', async (_case, respond, usualPorts, expected) => {
  expect((await findOtherProtocol(await serve(respond), usualPorts))?.title).toBe(expected);
});
