/** The connection and the operations that Redis with Sentinel and Redis Cluster share. */
import type { Redis } from 'ioredis';
import type { Json } from '../../../src/core/json.ts';
import type { StoreAddress, StoreClient } from '../../../src/store-api/definition.ts';
import { isStartedByHarness, password } from '../password.ts';

const encode = (value: Json): string => JSON.stringify(value);
export const decode = (text: string | null): Json => (text === null ? null : (JSON.parse(text) as Json));

const swap = `if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end redis.call('set', KEYS[1], ARGV[2]) return 1`;

export const functions = ['read', 'write', 'cas', 'delete', 'add', 'elements'] as const;

/** Opens a connection that never reconnects, because a resent command could take effect twice. */
export async function connect(address: StoreAddress): Promise<Redis> {
  const ioredis = await import('ioredis');
  const connection = new ioredis.Redis({
    host: address.host,
    port: address.port,
    ...(isStartedByHarness(address) ? { password } : {}),
    lazyConnect: true,
    maxRetriesPerRequest: 0,
    retryStrategy: () => null,
  });
  // Ignore error events, since each failed call also rejects.
  connection.on('error', () => {});
  await connection.connect();
  return connection;
}

/** Returns the operations on one server. Each update waits until `wait` replicas have acknowledged it. */
export function operations(server: Redis, wait: number): Required<Pick<StoreClient, (typeof functions)[number]>> {
  const replicated = async <T>(update: Promise<T>): Promise<T> => {
    const result = await update;
    if (wait === 0 || (await server.wait(wait, 1000)) >= wait) return result;
    throw new Error(`fewer than ${wait} replicas have the write`);
  };
  return {
    read: async (key) => decode(await server.get(key)),
    write: (key, value) => replicated(server.set(key, encode(value))),
    delete: (key) => replicated(server.del(key)),
    cas: async (key, from, to) => (await replicated(server.eval(swap, 1, key, encode(from), encode(to)))) === 1,
    add: (key, element) => replicated(server.sadd(key, encode(element))),
    elements: async (key) => (await server.smembers(key)).map(decode),
  };
}

export const readVersion = async (server: Redis): Promise<string> =>
  /^redis_version:(\S+)/m.exec(await server.info('server'))?.[1] ?? '';
