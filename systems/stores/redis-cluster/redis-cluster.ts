/** Redis Cluster: each shard has a primary, and a majority of the primaries elects its replacement when it fails. */
import type { ServiceSystem } from '../../../src/protocol/system.ts';
import { defineStore } from '../../../src/store-api/define-store.ts';
import { Redirect, Refused } from '../../../src/store-api/failures.ts';
import { isStartedByHarness } from '../password.ts';
import { connect, functions, operations, readVersion } from '../redis/client.ts';
import { durabilityOptions, explainPowerLoss } from '../redis/durability.ts';
import { serverCommand, serverSettings } from '../redis/server.ts';
import { createShards, parseStatus, shardCount, tagKey } from './shards.ts';

/**
 * Classifies an error. MOVED and CLUSTERDOWN mean that Redis did not execute the command. Any other error leaves the
 * outcome unknown.
 */
function classify(error: Error): never {
  const [code, , owner] = error.message.split(' ');
  if (code === 'MOVED') throw new Redirect(code, owner);
  throw code === 'CLUSTERDOWN' ? new Refused(error.message) : error;
}

export const redisCluster: ServiceSystem = defineStore({
  name: 'redis-cluster',
  vocabulary: { leader: 'primary', follower: 'replica', term: 'epoch' },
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
  options: durabilityOptions,
  claim: 'eventual',
  likelyCause: (violation, options) =>
    explainPowerLoss(violation, options) ??
    (violation.failover
      ? 'Redis Cluster replicates asynchronously, so a promoted replica may lack acknowledged writes. A primary that is cut off keeps serving its shard until the node timeout expires, and discards those writes when it rejoins as a replica.'
      : undefined),
  functions,
  async client(address) {
    const server = await connect(address);
    const plain = operations(server, Number(address.options['wait']));
    // Tag keys only in clusters that the harness started. An existing cluster may have more shards than there are tags.
    const tag = (key: string): string => (isStartedByHarness(address) ? tagKey(key) : key);
    return {
      server,
      read: (key: string) => plain.read(tag(key)).catch(classify),
      write: (key, value) => plain.write(tag(key), value).catch(classify),
      delete: (key) => plain.delete(tag(key)).catch(classify),
      cas: (key, from, to) => plain.cas(tag(key), from, to).catch(classify),
      add: (key, element) => plain.add(tag(key), element).catch(classify),
      elements: (key) => plain.elements(tag(key)).catch(classify),
      close: () => server.disconnect(),
    };
  },
  ready: async ({ server }) => (await server.ping()) === 'PONG',
  async setup(_client, address) {
    if (isStartedByHarness(address)) await createShards(address);
  },
  version: ({ server }) => readVersion(server),
  status: async ({ server }) => parseStatus(String(await server.cluster('NODES'))),
  async peek({ server, read }, key) {
    // READONLY lets a replica serve reads for its shard. Turn it on, read and turn it off in one pipeline, so that it
    // affects no other read.
    const [, value] = await Promise.all([server.readonly(), read(key), server.readwrite()]);
    return value;
  },
});
