/** The client for Redis and Valkey: a single server, a primary with replicas, or a cluster. */
import type { Json } from '../../../src/core/json.ts';
import type {
  ClientDefinition,
  DescribedOption,
  StoreAddress,
  ExtendedStoreClient,
} from '../../../src/store-api/definition.ts';
import { Redirect, isRedirect } from '../../../src/store-api/failures.ts';
import { loginOptions } from '../login.ts';
import { atPrimary, listAddresses, withClient } from '../primary.ts';
import { parseStatus } from './cluster.ts';
import { type Connection, classify, connect, loadRedis } from './connection.ts';

const functions = [
  'read',
  'write',
  'cas',
  'delete',
  'insert',
  'add',
  'elements',
  'increment',
  'count',
  'send',
  'poll',
] as const;

export interface RedisClient
  extends Connection, Required<Pick<ExtendedStoreClient, (typeof functions)[number] | 'close'>> {
  /** Runs a command on the primary. Throws `Redirect` on a replica. */
  call(command: string, ...args: readonly (string | number)[]): Promise<unknown>;
  /** Reads the node's own copy of a key. */
  peek(key: string): Promise<Json>;
}

const encode = (value: Json): string => JSON.stringify(value);
const decode = (text: unknown): Json => (text === null ? null : (JSON.parse(text as string) as Json));

/** An offset is a stream id's milliseconds, followed by three digits for its sequence number. */
const idsPerMillisecond = 1000;

function toOffset(id: unknown): number {
  const [milliseconds, sequence] = String(id).split('-').map(Number) as [number, number];
  if (sequence >= idsPerMillisecond) throw new Error(`the stream id ${String(id)} does not fit into an offset`);
  return milliseconds * idsPerMillisecond + sequence;
}

const toStreamId = (offset: number): string =>
  `${Math.floor(offset / idsPerMillisecond)}-${offset % idsPerMillisecond}`;

const swap = `if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end redis.call('set', KEYS[1], ARGV[2]) return 1`;

/** Returns the primary that the node follows and the state of its link, or null if the node is a primary. */
async function findFollowed({ server }: Connection): Promise<{ host: string; port: number; link: string } | null> {
  const [role, host, port, link] = (await server.call('role')) as [string, string, number, string];
  return role === 'slave' || role === 'replica' ? { host, port, link } : null;
}

/** Like `findFollowed`, but throws until a replica has synced. Before that, it could be promoted with no data. */
async function isPrimary(connection: Connection): Promise<boolean> {
  const followed = await findFollowed(connection);
  if (followed !== null && followed.link !== 'connected')
    throw new Error(`the replica has no data yet: ${followed.link}`);
  return followed === null;
}

async function client(address: StoreAddress): Promise<RedisClient> {
  const connection = await connect(address);
  const { server, isCluster } = connection;
  const wait = Number(address.options['wait'] ?? 0);
  const call: RedisClient['call'] = async (command, ...args) => {
    // Ask before each command, because a primary becomes a replica without a restart. A cluster redirects by itself.
    const followed = isCluster ? null : await findFollowed(connection);
    if (followed !== null) throw new Redirect('the node is a replica', followed);
    return await server.call(command, ...args).catch(classify);
  };
  const update: RedisClient['call'] = async (...command) => {
    const result = await call(...command);
    if (wait === 0 || (await server.wait(wait, 1000)) >= wait) return result;
    throw new Error(`fewer than ${wait} replicas have the write`);
  };
  const readLocal: RedisClient['call'] = async (command, ...args) => {
    // READONLY lets a replica serve reads for its shard. Turn it on, read and turn it off in one pipeline, so that it
    // affects no other read.
    const [, value] = await Promise.all([
      isCluster && server.readonly(),
      server.call(command, ...args).catch(classify),
      isCluster && server.readwrite(),
    ]);
    return value;
  };
  const query = address.options['reads'] === 'replica' ? readLocal : call;
  return {
    ...connection,
    call,
    peek: async (key) => decode(await readLocal('get', key)),
    read: async (key) => decode(await query('get', key)),
    write: (key, value) => update('set', key, encode(value)),
    cas: async (key, from, to) => (await update('eval', swap, 1, key, encode(from), encode(to))) === 1,
    delete: (key) => update('del', key),
    insert: async (key, value) => (await update('setnx', key, encode(value))) === 1,
    add: (key, element) => update('sadd', key, encode(element)),
    elements: async (key) => ((await query('smembers', key)) as string[]).map(decode),
    increment: (key, by) => update('incrby', key, by),
    count: async (key) => Number(await query('get', key)),
    send: async (key, value) => toOffset(await update('xadd', key, '*', 'value', encode(value))),
    async poll(key, from) {
      const entries = (await query('xrange', key, toStreamId(from), '+', 'count', 20)) as [string, string[]][];
      return entries.map(([id, [, value]]) => [toOffset(id), decode(value)]);
    },
    close: () => server.disconnect(),
  };
}

/** Deletes the run's keys one by one, because a cluster rejects a command that spans slots. */
async function deleteKeys(own: RedisClient, { run }: StoreAddress): Promise<void> {
  let cursor = '0';
  do {
    const [next, keys] = (await own.call('scan', cursor, 'match', `${run}-*`, 'count', 1000)) as [string, string[]];
    for (const key of keys) await own.call('del', key);
    cursor = next;
  } while (cursor !== '0');
}

export const waitOption: DescribedOption = {
  value: 0,
  range: [0, 98],
  summary: 'Number of replicas that must acknowledge each write (WAIT).',
};

export const redis: ClientDefinition<RedisClient> = {
  vocabulary: { leader: 'primary', follower: 'replica', term: 'epoch' },
  usualPorts: [6379, 6380, 7000],
  usualClaims: ['eventual', 'linearizable'],
  options: {
    ...loginOptions,
    reads: {
      value: 'primary',
      choices: ['primary', 'replica'],
      summary: 'Which nodes serve reads. With replica, every node does.',
    },
    wait: waitOption,
  },
  functions,
  load: loadRedis,
  client,
  async ready(own) {
    await isPrimary(own);
    await own.server.ping();
    return !own.isCluster || (await own.server.cluster('INFO')).includes('cluster_state:ok');
  },
  async teardown(own, address) {
    if (!own.isCluster) return await atPrimary(client, (primary) => deleteKeys(primary, address))(own, address);
    for (const node of listAddresses(address))
      await withClient(client(node), (shard) => deleteKeys(shard, address)).catch((error: unknown) => {
        if (!isRedirect(error)) throw error;
      });
  },
  version: async ({ version }) => version,
  status: async (own) =>
    own.isCluster ? parseStatus(String(await own.server.cluster('NODES'))) : { leader: await isPrimary(own) },
  peek: (own, key) => own.peek(key),
  likelyCause: ({ failover }) =>
    failover
      ? 'Redis replicates asynchronously, so a failover may promote a replica that lacks acknowledged writes. The old primary keeps serving clients until it learns of the new one, and then discards the writes it accepted in the meantime.'
      : undefined,
};
