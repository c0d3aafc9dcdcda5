/** Redis with Sentinel: replicas that copy a primary, and watchers that promote one of them when it is gone. */
import type { Json } from '../../src/core/json.ts';
import type { ServiceSystem } from '../../src/protocol/system.ts';
import { defineStore } from '../../src/stores/define-store.ts';

const encoded = (value: Json): string => JSON.stringify(value);
const decoded = (text: string | null): Json => (text === null ? null : (JSON.parse(text) as Json));

const swap = `if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end redis.call('set', KEYS[1], ARGV[2]) return 1`;

/** The port of the Sentinel beside each Redis. */
const watcher = 26_379;

export const redis: ServiceSystem = defineStore({
  name: 'redis',
  summary: 'Redis with Sentinel: copies follow their primary later, so that a failover may lose acknowledged writes.',
  packages: ['redis-server', 'redis-sentinel'],
  ports: { client: 6379, peer: watcher },
  files(me, all) {
    const [host, port] = me.client.split(':');
    const [primary = '', primaryPort] = (all[0]?.client ?? '').split(':');
    const majority = Math.floor(all.length / 2) + 1;
    const follows = me.name === all[0]?.name ? '' : `replicaof ${primary} ${primaryPort}\n`;
    return {
      'redis.conf': `port ${port}\ndir ${me.folder}\nprotected-mode no\nappendonly yes\nappendfsync ${me.options['fsync']}\nsave ""
repl-timeout 5\nrepl-diskless-sync-delay 0\nreplica-announce-ip ${host}\n${follows}`,
      'sentinel.conf': `port ${me.peer.split(':')[1]}\ndir ${me.folder}\nprotected-mode no
sentinel monitor main ${primary} ${primaryPort} ${majority}
sentinel down-after-milliseconds main 1000\nsentinel failover-timeout main 5000\n`,
    };
  },
  command: ({ folder }) => [
    'sh',
    '-c',
    `redis-sentinel ${folder}/sentinel.conf & exec redis-server ${folder}/redis.conf`,
  ],
  options: {
    wait: { value: 0, range: [0, 98], summary: 'Replicas that must confirm a write before it counts (WAIT).' },
    fsync: { value: 'always', choices: ['always', 'everysec'], summary: 'When writes reach the disk (appendfsync).' },
  },
  promise: 'eventual',
  likelyCause({ faults, failover }, { fsync }) {
    if (faults.includes('power') && fsync === 'everysec')
      return 'With appendfsync everysec, Redis acknowledges writes up to a second before they are on disk.';
    if (!failover) return undefined;
    return 'A failover. Sentinel may promote a replica that lacks acknowledged writes. The old primary serves its clients until it learns of the new one, and then discards what it has accepted meanwhile.';
  },
  functions: ['read', 'write', 'cas', 'add', 'elements'],
  async client({ host, port, options: { wait } }) {
    const { Redis } = await import('ioredis');
    const open = async (address: { host: string; port: number }) => {
      const connection = new Redis({
        ...address,
        lazyConnect: true,
        maxRetriesPerRequest: 0,
        retryStrategy: () => null,
      });
      // Each failed call says so itself.
      connection.on('error', () => {});
      await connection.connect();
      return connection;
    };
    const own = await open({ host, port });
    const [role, primaryHost, primaryPort] = (await own.call('role')) as [string, string, number];
    const primary =
      role === 'master'
        ? own
        : await open({ host: primaryHost, port: primaryPort }).catch((error: unknown) => {
            own.disconnect();
            throw error;
          });
    /** Waits until this many replicas have confirmed the write. */
    const confirmed = async (): Promise<void> => {
      if (wait === 0 || (await primary.wait(Number(wait), 1000)) >= Number(wait)) return;
      throw new Error(`fewer than ${wait} replicas have the write`);
    };
    return {
      own,
      followed: role === 'master' ? undefined : { host: primaryHost, port: primaryPort },
      read: async (key) => decoded(await primary.get(key)),
      async write(key, value) {
        await primary.set(key, encoded(value));
        await confirmed();
      },
      async cas(key, from, to) {
        const swapped = (await primary.eval(swap, 1, key, encoded(from), encoded(to))) === 1;
        await confirmed();
        return swapped;
      },
      async add(key, element) {
        await primary.sadd(key, encoded(element));
        await confirmed();
      },
      elements: async (key) => (await primary.smembers(key)).map(decoded),
      close() {
        own.disconnect();
        primary.disconnect();
      },
    };
  },
  async status({ own }) {
    const [role, , , link] = (await own.call('role')) as [string, unknown, unknown, string];
    // Without the data of its primary, it would be promoted empty.
    if (role !== 'master' && link !== 'connected') throw new Error(`the replica has no data yet: ${link}`);
    return { leader: role === 'master' };
  },
  answeredBy: ({ followed }) => followed,
  peek: async ({ own }, key) => decoded(await own.get(key)),
});
