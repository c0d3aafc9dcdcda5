/** Creates the shards of a Redis Cluster, and spreads keys over them. */
import type { Redis } from 'ioredis';
import type { StoreAddress, StoreNode } from '../../../src/store-api/definition.ts';
import { redisClient } from '../redis/client.ts';

const slotCount = 16_384;
/** One hash tag per shard. They hash to the slots 3300, 7365 and 15495. */
const hashTags = ['b', 'c', 'a'];
export const shardCount: number = hashTags.length;

/**
 * Adds a hash tag to a key, so that numbered keys are assigned to the shards round-robin. Without hash tags, five keys
 * would leave a shard unused in more than a third of all runs.
 */
export function tagKey(key: string): string {
  const number = /\d{1,9}$/.exec(key)?.[0];
  return number === undefined ? key : `{${hashTags.at((Number(number) - 1) % shardCount)}}${key}`;
}

interface Member extends StoreNode {
  readonly server: Redis;
}

/**
 * Makes the first nodes primaries, and assigns the other nodes to them as replicas, round-robin. Resolves when every
 * shard can fail over.
 */
export async function createShards(address: StoreAddress): Promise<void> {
  const members: Member[] = [];
  try {
    for (const node of address.nodes ?? [])
      members.push({ ...node, server: (await redisClient.client({ ...address, ...node })).server });
    await joinCluster(members);
    await startReplication(members);
  } finally {
    for (const { server } of members) server.disconnect();
  }
}

const firstSlot = (shard: number): number => Math.round((shard * slotCount) / shardCount);

async function joinCluster(members: readonly Member[]): Promise<void> {
  for (const [index, { server }] of members.entries()) {
    // Give each node a different epoch. Redis would otherwise resolve the collision by raising epochs, which would look
    // like an election.
    await server.cluster('SET-CONFIG-EPOCH', index + 1);
    if (index < shardCount) await server.cluster('ADDSLOTSRANGE', firstSlot(index), firstSlot(index + 1) - 1);
    for (const { client, peer } of members.slice(0, index))
      await server.call('CLUSTER', 'MEET', ...client.split(':'), ...peer.split(':').slice(1));
  }
  await waitForAll(
    members,
    'meet all nodes',
    async (server) => (await countNodes(server, 'master')) === members.length,
  );
}

async function startReplication(members: readonly Member[]): Promise<void> {
  const ids = await Promise.all(members.slice(0, shardCount).map(({ server }) => server.cluster('MYID')));
  const replicas = members.slice(shardCount);
  for (const [index, { server }] of replicas.entries())
    await server.cluster('REPLICATE', String(ids[index % shardCount]));
  await waitForAll(replicas, 'sync with its primary', async (server) => (await server.role())[3] === 'connected');
  await waitForAll(
    members,
    'learn of all shards and replicas',
    async (server) =>
      (await countNodes(server, 'slave')) === replicas.length &&
      /cluster_state:ok\s+cluster_slots_assigned:16384/.test(await server.cluster('INFO')),
  );
}

/** Counts the nodes that have this flag in the server's view of the cluster. */
const countNodes = async (server: Redis, flag: string): Promise<number> =>
  String(await server.cluster('NODES')).split(flag).length - 1;

const pollIntervalMs = 100;
const maxPolls = 250;

async function waitForAll(
  members: readonly Member[],
  goal: string,
  isReached: (server: Redis) => Promise<boolean>,
): Promise<void> {
  let polls = 0;
  for (const { name, server } of members)
    while (!(await isReached(server))) {
      if (++polls > maxPolls) throw new Error(`${name} did not ${goal} in time`);
      await new Promise((resolve) => setTimeout(resolve, pollIntervalMs));
    }
}
