/** The maintenance tasks of Redis with Sentinel, for `--nemesis admin`. */
import { setTimeout } from 'node:timers/promises';
import type { StoreAddress, StoreDefinition } from '../../../src/store-api/definition.ts';
import { type Connection, askInfo, loadRedis } from '../../clients/redis/connection.ts';
import type { RedisClient } from '../../clients/redis/redis.ts';
import { password } from '../password.ts';

/** Shorter than the time that an admin function has, so that the reason is reported instead of a timeout. */
const maxWaitMs = 8000;
const pollIntervalMs = 25;

/** `since` is when the admin function started, if it has waited before. */
async function waitUntil(what: string, isDone: () => Promise<boolean>, since = Date.now()): Promise<void> {
  const deadline = since + maxWaitMs;
  while (!(await isDone())) {
    if (Date.now() > deadline) throw new Error(`${what} did not finish within ${maxWaitMs / 1000} s`);
    await setTimeout(pollIntervalMs);
  }
}

/** Rewrites the node's append-only file. */
async function rewrite({ server }: Connection): Promise<void> {
  await server.bgrewriteaof().catch((error: unknown) => {
    if (!String(error).includes('already in progress')) throw error;
  });
  await waitUntil('the rewrite', async () => {
    const info = await askInfo(server, 'persistence');
    if (info['aof_rewrite_in_progress'] === '1' || info['aof_rewrite_scheduled'] === '1') return false;
    if (info['aof_last_bgrewrite_status'] === 'err') throw new Error('the rewrite failed');
    return true;
  });
}

/** Makes this node copy all data from its primary again. If it is the primary, its first replica does. */
async function resync(own: RedisClient): Promise<void> {
  if (await syncFully(own)) return;
  let hasSynced = false;
  await own.forEachNode(async (other) => void (hasSynced ||= await syncFully(other)));
  if (!hasSynced) throw new Error('the cluster has no replica');
}

/** Returns false if the node is no replica. */
async function syncFully({ server }: Connection): Promise<boolean> {
  const { master_host: host, master_port: port } = await askInfo(server, 'replication');
  if (host === undefined || port === undefined) return false;
  // Leaving the primary gives the node a replication id that the primary does not know. The transaction keeps clients and
  // Sentinel from seeing the node as a primary.
  await server.multi().call('replicaof', 'no', 'one').call('replicaof', host, port).exec();
  await waitUntil('the full sync', async () => (await askInfo(server, 'replication'))['master_link_status'] === 'up');
  return true;
}

/** Asks this node's Sentinel for a failover, and then makes the old primary follow the new one. */
async function promote(own: RedisClient, { node, nodes = [] }: StoreAddress): Promise<void> {
  if (nodes.length < 2) throw new Error('the cluster has no replica');
  const [host, port] = nodes.find(({ name }) => name === node)?.peer.split(':') ?? [];
  const options = {
    password,
    protocol: 2,
    enableReadyCheck: false,
    maxRetriesPerRequest: 0,
    retryStrategy: () => null,
  } as const;
  const sentinel = new (await loadRedis()).Redis({ host, port: Number(port), ...options });
  sentinel.on('error', () => {});
  try {
    const askPrimary = async (): Promise<string> =>
      ((await sentinel.call('sentinel', 'get-master-addr-by-name', 'main')) as string[]).join(':');
    const since = Date.now();
    const old = await askPrimary();
    const startFailover = (): Promise<boolean> =>
      sentinel.call('sentinel', 'failover', 'main').then(
        () => true,
        // Sentinel needs a moment to trust a replica that has just restarted, or to finish the previous failover.
        (error: unknown) => (/NOGOODSLAVE|INPROG/i.test(String(error)) ? false : Promise.reject(error as Error)),
      );
    await waitUntil("Sentinel's search for a replica to promote", startFailover);
    await waitUntil('the failover', async () => (await askPrimary()) !== old, since);
    const primary = (await askPrimary()).split(':');
    // Sentinel would demote the old primary only after about ten seconds, and the writes of that time would be lost.
    await own.forEachNode(async ({ server }, { node: name }) => {
      if (nodes.find((one) => one.name === name)?.client !== old) return;
      await server.call('replicaof', ...primary);
      await server.config('REWRITE');
    });
  } finally {
    sentinel.disconnect();
  }
}

export const admin: NonNullable<StoreDefinition<RedisClient>['admin']> = { rewrite, resync, promote };
