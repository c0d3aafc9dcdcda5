/** Redis with Sentinel: replicas follow a primary, and the Sentinels promote a replica when the primary fails. */
import type { Json } from '../../src/core/json.ts';
import { type Endpoint, translateAddress } from '../../src/protocol/service.ts';
import type { ServiceSystem } from '../../src/protocol/system.ts';
import { defineStore } from '../../src/stores/define-store.ts';
import { isStartedByHarness, password } from '../password.ts';
import { configuration, sentinelId, withConfiguration } from './server.ts';

const encode = (value: Json): string => JSON.stringify(value);
const decode = (text: string | null): Json => (text === null ? null : (JSON.parse(text) as Json));

const swap = `if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end redis.call('set', KEYS[1], ARGV[2]) return 1`;

/** The port of the Sentinel that runs next to each Redis server. */
const sentinelPort = 26_379;

export const redis: ServiceSystem = defineStore({
  name: 'redis',
  summary: 'Redis with Sentinel: replication is asynchronous, so a failover may lose acknowledged writes.',
  packages: ['redis-server', 'redis-sentinel'],
  ports: { client: 6379, peer: sentinelPort },
  // Otherwise the Sentinels might replace a primary that is still starting.
  order: ['n1'],
  environment: configuration,
  command: ({ folder }) =>
    withConfiguration(folder, {
      'redis-server': ['redis-server', `${folder}/redis.conf`],
      'redis-sentinel': ['redis-sentinel', `${folder}/sentinel.conf`],
    }),
  options: {
    wait: { value: 0, range: [0, 98], summary: 'Number of replicas that must acknowledge each write (WAIT).' },
    fsync: {
      value: 'always',
      choices: ['always', 'everysec'],
      summary: 'When writes are synced to disk (appendfsync).',
    },
  },
  promise: 'eventual',
  likelyCause({ faults, failover }, { fsync }) {
    if (faults.includes('power') && fsync === 'everysec')
      return 'With appendfsync everysec, Redis acknowledges writes up to a second before they are on disk.';
    if (!failover) return undefined;
    return 'In a failover, Sentinel may promote a replica that lacks acknowledged writes. The old primary keeps serving clients until it learns of the new one, and then discards the writes it accepted in the meantime.';
  },
  functions: ['read', 'write', 'cas', 'add', 'elements'],
  async client(address) {
    const { wait } = address.options;
    const { Redis } = await import('ioredis');
    const open = async ({ host, port }: Endpoint) => {
      const connection = new Redis({
        host,
        port,
        ...(isStartedByHarness(address) ? { password } : {}),
        lazyConnect: true,
        maxRetriesPerRequest: 0,
        retryStrategy: () => null,
      });
      // Ignore error events, since each failed call also rejects.
      connection.on('error', () => {});
      await connection.connect();
      return connection;
    };
    const own = await open(address);
    const [role, primaryHost, primaryPort] = (await own.call('role')) as [string, string, number];
    const followed =
      role === 'master' ? undefined : translateAddress(address, { host: primaryHost, port: primaryPort });
    const primary =
      followed === undefined
        ? own
        : await open(followed).catch((error: unknown) => {
            own.disconnect();
            throw error;
          });
    /** Waits until `wait` replicas have acknowledged the write. */
    const confirmed = async (): Promise<void> => {
      if (wait === 0 || (await primary.wait(Number(wait), 1000)) >= Number(wait)) return;
      throw new Error(`fewer than ${wait} replicas have the write`);
    };
    return {
      own,
      followed,
      read: async (key) => decode(await primary.get(key)),
      async write(key, value) {
        await primary.set(key, encode(value));
        await confirmed();
      },
      async cas(key, from, to) {
        const swapped = (await primary.eval(swap, 1, key, encode(from), encode(to))) === 1;
        await confirmed();
        return swapped;
      },
      async add(key, element) {
        await primary.sadd(key, encode(element));
        await confirmed();
      },
      elements: async (key) => (await primary.smembers(key)).map(decode),
      close() {
        own.disconnect();
        primary.disconnect();
      },
    };
  },
  async ready({ own }, address) {
    if (!isStartedByHarness(address)) return true;
    // Clients cannot always reach the Sentinel's port, so look for its named connection to this server instead.
    const name = `name=sentinel-${sentinelId(address.node).slice(0, 8)}-cmd`;
    if (!String(await own.client('LIST')).includes(name)) throw new Error('its Sentinel has not connected yet');
    return true;
  },
  version: async ({ own }) => /^redis_version:(\S+)/m.exec(await own.info('server'))?.[1] ?? '',
  async status({ own }) {
    const [role, , , link] = (await own.call('role')) as [string, unknown, unknown, string];
    // A replica that has not synced with its primary could be promoted with no data.
    if (role !== 'master' && link !== 'connected') throw new Error(`the replica has no data yet: ${link}`);
    return { leader: role === 'master' };
  },
  answeredBy: ({ followed }) => followed,
  peek: async ({ own }, key) => decode(await own.get(key)),
});
