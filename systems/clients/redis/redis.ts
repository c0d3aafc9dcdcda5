/** The client for Redis and Valkey: a single server, a primary with replicas, or a cluster. */
import type { Json } from '../../../src/core/json.ts';
import type {
  ClientDefinition,
  DescribedOption,
  StoreAddress,
  ExtendedStoreClient,
} from '../../../src/store-api/definition.ts';
import type { Violation } from '../../../src/protocol/system.ts';
import { Redirect, isRedirect } from '../../../src/store-api/failures.ts';
import { isFailoverLoss, isStaleRead } from '../../../src/protocol/violation-kinds.ts';
import { loginOptions } from '../login.ts';
import { firstAnswer, optional } from '../optional.ts';
import { listAddresses } from '../../../src/store-api/reach.ts';
import { atPrimary, withClient } from '../primary.ts';
import { tlsOptions } from '../tls.ts';
import { parseStatus } from './cluster.ts';
import { type CommandClient, redisCommands } from './commands/commands.ts';
import { type Connection, askHello, askInfo, classify, connect, isDeclined, loadRedis } from './connection.ts';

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

interface Role {
  readonly isReplica: boolean;
  /** The `host:port` of the primary that a replica follows. */
  readonly primary?: string;
  /** The state of a replica's link to its primary. */
  readonly link?: string | undefined;
}

export interface RedisClient
  extends CommandClient, Required<Pick<ExtendedStoreClient, (typeof functions)[number] | 'close'>> {
  /** Returns null if the server does not reveal its role. */
  role(): Promise<Role | null>;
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

const toRole = ([name, host, port, link]: readonly (string | undefined)[]): Role =>
  name === 'slave' || name === 'replica'
    ? { isReplica: true, link, ...(host && { primary: `${host}:${port}` }) }
    : { isReplica: false };

/**
 * Returns a function that asks for the node's role. It falls back on HELLO and on a trial write, because ROLE and INFO
 * are in the ACL category `dangerous`, which an account may lack.
 */
function roleQuestion({ server }: Connection, { run }: StoreAddress): RedisClient['role'] {
  const fields = ['role', 'master_host', 'master_port', 'master_link_status'];
  return firstAnswer(
    isDeclined,
    async () => toRole((await server.call('role')) as string[]),
    () => askInfo(server, 'replication').then((info) => toRole(fields.map((name) => info[name]))),
    async () => toRole([(await askHello(server))['role']]),
    // A replica rejects even a write that would change nothing.
    () =>
      server.set(`${run}-absent`, '', 'XX').then(
        () => ({ isReplica: false }),
        (error: Error) => (error.message.startsWith('READONLY') ? { isReplica: true } : Promise.reject(error)),
      ),
  );
}

/**
 * Matches the link states of a replica that has not yet synced with its primary. Matching the synced state instead
 * would be less reliable, because its name varies more among Redis-compatible stores.
 */
const unsynced = /^(?:none|unknown|down|connect|connecting|handshake|preparation|sync|full.sync)$/;

/** Like `role`, but throws for a replica that has not synced yet. Such a replica could be promoted with no data. */
async function syncedRole(own: RedisClient): Promise<Role | null> {
  const role = await own.role();
  if (unsynced.test(role?.link ?? '')) throw new Error(`the replica has no data yet: ${role?.link}`);
  return role;
}

async function client(address: StoreAddress): Promise<RedisClient> {
  const connection = await connect(address);
  const { server, isCluster } = connection;
  const wait = Number(address.options['wait'] ?? 0);
  const role = roleQuestion(connection, address);
  const requirePrimary = async (): Promise<void> => {
    // Ask before each command, because a primary becomes a replica without a restart. A cluster redirects by itself.
    const found = isCluster ? null : await role();
    if (found?.isReplica) throw new Redirect('the node is a replica', found.primary);
  };
  const call: RedisClient['call'] = async (command, ...args) => {
    await requirePrimary();
    return await server.call(command, ...args).catch(classify);
  };
  const awaitReplicas = async (result: unknown): Promise<unknown> => {
    if (wait === 0 || (await server.wait(wait, 1000)) >= wait) return result;
    throw new Error(`fewer than ${wait} replicas have the write`);
  };
  const update: RedisClient['call'] = async (...command) => await awaitReplicas(await call(...command));
  /** Writes 0 and then the value in one transaction. No workload writes 0, so a read of it shows half a transaction. */
  const writeInMulti = async (key: string, text: string): Promise<unknown> => {
    await requirePrimary();
    const results = await server.multi().set(key, 0).set(key, text).exec().catch(classify);
    for (const [error] of results ?? [[new Error('the transaction was aborted')]]) if (error) throw error;
    return await awaitReplicas(results);
  };
  const usesMulti = address.options['writes'] === 'multi';
  const readLocal: RedisClient['call'] = async (command, ...args) => {
    // READONLY lets a replica serve reads for its shard. Turn it on, read and turn it off in one pipeline, so that it
    // affects no other read.
    const [, value] = await Promise.all([
      isCluster && optional(isDeclined, server.readonly()),
      server.call(command, ...args).catch(classify),
      isCluster && optional(isDeclined, server.readwrite()),
    ]);
    return value;
  };
  const query = address.options['reads'] === 'replica' ? readLocal : call;
  return {
    ...connection,
    role,
    async forEachNode(action) {
      for (const node of listAddresses(address)) await withClient(client(node), (other) => action(other, node));
    },
    call,
    peek: async (key) => decode(await readLocal('get', key)),
    read: async (key) => decode(await query('get', key)),
    write: (key, value) => (usesMulti ? writeInMulti(key, encode(value)) : update('set', key, encode(value))),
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

function likelyCause(violation: Violation): string | undefined {
  if (violation.lostStableData === true)
    return violation.faults.some((fault) => ['kill', 'stop', 'power'].includes(fault))
      ? 'If a node restarts with missing data and then acts as primary, the replicas copy that state. Check that its data survives a restart, or that it rejoins as a replica.'
      : undefined;
  if (!isFailoverLoss(violation) && !(violation.failover && isStaleRead(violation))) return undefined;
  const limit =
    violation.errors?.some((error) => error.startsWith('NOREPLICAS')) === true
      ? 'min-replicas-to-write is already set. It limits the loss, but cannot prevent it.'
      : 'Set min-replicas-to-write to limit the loss; no setting prevents it.';
  return `Redis replicates asynchronously, so a promoted replica may lack acknowledged writes. The old primary keeps serving clients for a while, and then discards the writes that it accepted. ${limit}`;
}

export const waitOption: DescribedOption = {
  value: 0,
  range: [0, 98],
  summary: 'Number of replicas that must acknowledge each write (WAIT).',
};

/** It has no `explored` value, because not every server that speaks the protocol of Redis has transactions. */
export const writesOption: DescribedOption = {
  value: 'plain',
  choices: ['plain', 'multi'],
  summary: 'With multi, each write is a transaction of two commands.',
};

export const redis: ClientDefinition<RedisClient> = {
  vocabulary: { leader: 'primary', follower: 'replica', term: 'epoch' },
  usualPorts: [6379, 6380, 7000],
  usualClaims: ['eventual', 'linearizable'],
  options: {
    ...loginOptions,
    ...tlsOptions,
    reads: {
      value: 'primary',
      choices: ['primary', 'replica'],
      summary: 'Which nodes serve reads. With replica, every node does.',
    },
    wait: waitOption,
    writes: writesOption,
  },
  functions,
  load: loadRedis,
  client,
  async ready(own) {
    await syncedRole(own);
    await optional(isDeclined, own.server.ping());
    const info = own.isCluster ? await optional(isDeclined, own.server.cluster('INFO')) : null;
    return info?.includes('cluster_state:ok') ?? true;
  },
  async teardown(own, address) {
    if (!own.isCluster) return await atPrimary(client, (primary) => deleteKeys(primary, address))(own, address);
    for (const node of listAddresses(address))
      await withClient(client(node), (shard) => deleteKeys(shard, address)).catch((error: unknown) => {
        if (!isRedirect(error)) throw error;
      });
  },
  version: async ({ version }) => version,
  async status(own) {
    if (own.isCluster) return parseStatus((await optional(isDeclined, own.server.cluster('NODES').then(String))) ?? '');
    const role = await syncedRole(own);
    return role === null ? [] : { leader: !role.isReplica };
  },
  peek: (own, key) => own.peek(key),
  ...redisCommands,
  likelyCause,
};
