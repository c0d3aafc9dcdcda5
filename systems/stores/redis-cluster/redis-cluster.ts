/** Redis Cluster: each shard has a primary, and a majority of the primaries elects its replacement when it fails. */
import { defineStore } from '../../../src/store-api/define-store.ts';
import type { DefinedStore } from '../../../src/store-api/defined-store.ts';
import type { RedisClient } from '../../clients/redis/redis.ts';
import { isStartedByHarness } from '../password.ts';
import { redisClient } from '../redis/client.ts';
import { explainPowerLoss } from '../redis/durability.ts';
import { serverCommand, serverSettings } from '../redis/server.ts';
import { createShards, shardCount, tagKey } from './shards.ts';

// The drawn commands have keys of several slots, which a cluster rejects.
const { commands: _commands, ...clusterClient } = redisClient;

export const redisCluster: DefinedStore = defineStore<RedisClient>({
  ...clusterClient,
  name: 'redis-cluster',
  title: 'Redis Cluster',
  summary: 'Redis Cluster: three shards replicate asynchronously, so a failover may lose acknowledged writes.',
  packages: ['redis-server'],
  ports: { client: 6379, peer: 16_379 },
  nodeCount: 2 * shardCount,
  environment(me) {
    const [host, busPort] = me.peer.split(':');
    const settings = [
      ...serverSettings(me),
      'cluster-enabled yes',
      `cluster-port ${busPort}`,
      `cluster-announce-ip ${host}`,
      'cluster-node-timeout 1500',
      // Keep healthy shards serving while another shard is down, and keep replicas from migrating between shards.
      'cluster-require-full-coverage no',
      'cluster-migration-barrier 99',
    ];
    return { SERVER_CONF: settings.join('\n') };
  },
  command({ folder }, all) {
    if (all.length >= shardCount) return serverCommand(folder);
    throw new Error(`each shard needs a node. Use --node-count ${shardCount} or more.`);
  },
  claim: 'eventual',
  likelyCause: (violation, options) =>
    explainPowerLoss(violation, options) ?? redisClient.likelyCause?.(violation, options),
  async client(address) {
    const plain = await redisClient.client(address);
    // Tag keys only in clusters that the harness started. An existing cluster may have more shards than there are tags.
    if (!isStartedByHarness(address)) return plain;
    return {
      ...plain,
      peek: (key: string) => plain.peek(tagKey(key)),
      read: (key: string) => plain.read(tagKey(key)),
      write: (key, value) => plain.write(tagKey(key), value),
      delete: (key) => plain.delete(tagKey(key)),
      cas: (key, from, to) => plain.cas(tagKey(key), from, to),
      add: (key, element) => plain.add(tagKey(key), element),
      elements: (key) => plain.elements(tagKey(key)),
    };
  },
  ready: async ({ server }) => (await server.ping()) === 'PONG',
  async setup(_client, address) {
    if (isStartedByHarness(address)) await createShards(address);
  },
});
