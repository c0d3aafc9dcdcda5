/** The client for etcd's v3 API. */
import type { Etcd3 } from 'etcd3';
import type { Json } from '../../../src/core/json.ts';
import { unknownVersion } from '../../../src/protocol/store-node.ts';
import type { ClientDefinition, StoreAddress, ExtendedStoreClient } from '../../../src/store-api/definition.ts';
import { Refused } from '../../../src/store-api/failures.ts';
import { isStaleRead } from '../../../src/protocol/violation-kinds.ts';
import { expectGreeting } from '../greeting.ts';
import { library } from '../library.ts';
import { authenticate, connectTimeoutMs, fromVariables, loginOptions } from '../login.ts';
import { optional } from '../optional.ts';
import { type TlsSettings, tlsOptions } from '../tls.ts';
import { etcdCommands } from './commands/commands.ts';
import { acquire, release, revokeLeases } from './locks.ts';
import { watchClient, watchFunctions } from './watches.ts';

const supported = [
  'read',
  'scan',
  'write',
  'cas',
  'delete',
  'insert',
  'add',
  'elements',
  'acquire',
  'release',
  'txn',
] as const;

export interface EtcdClient extends Required<
  Pick<ExtendedStoreClient, (typeof supported | typeof watchFunctions)[number] | 'close'>
> {
  readonly connection: Etcd3;
  /** Opens another connection, by default to the same node. */
  readonly open: (url?: string) => Etcd3;
}

const encode = (value: Json): string => JSON.stringify(value);
const decode = (text: string | null | undefined): Json => (text ? (JSON.parse(text) as Json) : null);

const loadEtcd = library('etcd3', () => import('etcd3'), 'etcd3 cockatiel');
const loadPolicies = library('cockatiel', () => import('cockatiel'), 'etcd3 cockatiel');
const load = () => Promise.all([loadEtcd(), loadPolicies()]);

/**
 * By default, gRPC shares one TCP connection among all clients of a node, and keeps it after they have closed. It also
 * collects statistics for channelz, which cost CPU time.
 */
const grpcOptions = { 'grpc.use_local_subchannel_pool': 1, 'grpc.enable_channelz': 0 };
const limit = () => ({ deadline: Date.now() + connectTimeoutMs });

/** Whether the server lacks or forbids a call. The library keeps the gRPC status only in the message. */
const isDeclined = (error: unknown): boolean => /UNIMPLEMENTED|PERMISSION_DENIED|permission denied/.test(String(error));

const askStatus = ({ connection }: EtcdClient) => optional(isDeclined, connection.maintenance.status());
const readThroughLeader = ({ connection }: EtcdClient) => optional(isDeclined, connection.get('status').exec());

/** For each client, the last term in which its node has served a read as the leader. */
const confirmedTerms = new WeakMap<EtcdClient, string>();

/**
 * etcd reports the term of the last entry that it has applied. A new leader therefore reports its predecessor's term
 * until it has committed an entry, which would look like two leaders in one term. A linearizable read waits for that
 * entry, so each new leader is asked for one first.
 */
async function askCurrentStatus(own: EtcdClient): ReturnType<typeof askStatus> {
  const status = await askStatus(own);
  if (status === null || status.raftTerm === '0' || status.leader !== status.header.member_id) return status;
  if (confirmedTerms.get(own) === status.raftTerm) return status;
  await readThroughLeader(own);
  const current = await askStatus(own);
  if (current?.leader === status.leader) confirmedTerms.set(own, current.raftTerm);
  return current;
}

interface GrpcCredentials {
  _createSecureConnector(...args: unknown[]): { connectionOptions: object };
}

/**
 * Applies the TLS settings by patching the internals of the etcd3 library. The library's public options are not enough:
 * they cannot skip certificate verification or change the server name for the connection that logs in.
 */
function applyTls(connection: Etcd3, tls: TlsSettings): Etcd3 {
  const { credentials } = (Reflect.get(connection, 'pool') as { authenticator: { credentials: GrpcCredentials } })
    .authenticator;
  const create = credentials['_createSecureConnector'].bind(credentials);
  credentials['_createSecureConnector'] = (...args) =>
    Object.assign(create(...args), { connectionOptions: { ...tls, ALPNProtocols: ['h2'] } });
  return connection;
}

const connect = authenticate({
  find: fromVariables([['', 'ETCD_ROOT_PASSWORD']]),
  fallback: {},
  async open({ user: username = 'root', password }, { host, port, url, run }, tls) {
    // An HTTP/2 server answers the preface with a SETTINGS frame, whose type is 4.
    const preface = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\u0004\0\0\0\0\0';
    // oxlint-disable-next-line no-control-regex
    await expectGreeting({ host, port }, preface, /^\0\0.\u0004/s, tls && { ...tls, ALPNProtocols: ['h2'] });
    const [{ Etcd3 }, { noop }] = await load();
    const login = password === undefined ? {} : { auth: { username, password, callOptions: limit } };
    // Disable retries. By default, the client retries indeterminate writes, which may then be applied twice.
    const faultHandling = { host: () => noop, global: noop };
    const open = (hosts = url) =>
      tls === undefined
        ? new Etcd3({ hosts, ...login, grpcOptions, faultHandling })
        : applyTls(new Etcd3({ hosts: hosts.replace('http:', 'https:'), ...login, grpcOptions, faultHandling }), tls);
    const connection = open();
    try {
      // Check the connection now, so that a down node causes a definite failure. An operation that later fails to
      // connect would count as indeterminate.
      await connection.get(`${run}-ready`).serializable(true).options(limit());
      return { connection, open };
    } catch (error) {
      connection.close();
      throw error;
    }
  },
  isDenied: (error) =>
    /authentication (?:failed|is not enabled)|user name is empty|permission denied/.test(String(error)),
});

async function client(address: StoreAddress): Promise<EtcdClient> {
  const { url, options } = address;
  const { connection, open } = await connect(address);
  const isSerializable = options['reads'] === 'serializable';
  const get = (key: string) => connection.get(key).serializable(isSerializable);
  const list = (prefix: string) => connection.getAll().serializable(isSerializable).prefix(prefix).strings();
  const lastChange = async (key: string) => (await connection.get(key).exec()).kvs[0];
  return {
    connection,
    open,
    read: async (key) => decode(await get(key)),
    scan: async (prefix) => Object.entries(await list(prefix)).map(([key, text]) => [key, decode(text)]),
    write: async (key, value) => await connection.put(key).value(encode(value)),
    delete: async (key) => await connection.delete().key(key),
    async cas(key, from, to) {
      const swap = connection.if(key, 'Value', '==', encode(from)).then(connection.put(key).value(encode(to)));
      return (await swap.commit()).succeeded;
    },
    insert: async (key, value) =>
      (
        await connection
          .if(key, 'Create', '==', 0)
          .then(connection.put(key).value(encode(value)))
          .commit()
      ).succeeded,
    add: async (key, element) => await connection.put(`${key}/${encode(element)}`).value(encode(element)),
    elements: async (key) => Object.values(await list(`${key}/`)).map(decode),
    acquire: (key, owner) => acquire(connection, { key, owner }, { url, seconds: Number(options['lease']), open }),
    release: (key, owner) => release(connection, key, owner),
    /**
     * An optimistic transaction: reads the keys, computes the new values, and commits if no key has changed since.
     */
    async txn(parts) {
      const keys = [...new Set(parts.map(([, key]) => key))];
      const found = await Promise.all(keys.map(lastChange));
      const values = new Map(keys.map((key, at) => [key, decode(found[at]?.value.toString())]));
      const done = parts.map(([f, key, value]) => {
        const before = values.get(key) ?? null;
        if (f === 'append') values.set(key, [...((before ?? []) as Json[]), value]);
        if (f === 'write') values.set(key, value);
        return [f, key, f === 'read' ? before : value];
      });
      const changed = keys.filter((key) => parts.some(([f, other]) => f !== 'read' && other === key));
      const [first = '', ...others] = keys;
      const unchanged = connection.if(first, 'Mod', '==', found[0]?.mod_revision ?? 0);
      for (const [at, key] of others.entries()) unchanged.and(key, 'Mod', '==', found[at + 1]?.mod_revision ?? 0);
      const puts = changed.map((key) => connection.put(key).value(encode(values.get(key) ?? null)));
      if (!(await unchanged.then(...puts).commit()).succeeded)
        throw new Refused('another transaction changed one of the keys');
      return done;
    },
    ...watchClient(connection),
    close: () => connection.close(),
  };
}

export const etcdOptions: NonNullable<ClientDefinition['options']> = {
  reads: {
    value: 'linearizable',
    choices: ['linearizable', 'serializable'],
    summary: 'Read mode. With serializable, a node serves reads from its local state.',
  },
  lease: {
    value: 60,
    range: [2, 600],
    summary: 'Seconds until a lock expires if its owner does not renew the lease.',
  },
};

export const etcd: ClientDefinition<EtcdClient> = {
  usualPorts: [2379],
  usualClaims: ['linearizable', 'strict-serializable'],
  options: { ...loginOptions, ...tlsOptions, ...etcdOptions },
  functions: [...supported, ...watchFunctions],
  locksExpire: true,
  transactions: ['list-append', 'key-value'],
  load,
  client,
  ready: async (own, { run }) => (await own.read(`${run}-ready`)) === null,
  async teardown({ connection }, { run }) {
    await connection.delete().prefix(`${run}-`);
    await revokeLeases();
  },
  version: async (own) => (await askStatus(own))?.version || unknownVersion,
  async status(own) {
    const status = await askCurrentStatus(own);
    // A store without Raft, such as Kine, reports no term.
    if (status === null || status.raftTerm === '0') return [];
    const { header, leader, raftTerm } = status;
    // A node without a leader responds to status requests but cannot serve clients.
    if (leader === '0') throw new Refused('it has no leader');
    // Check with a read that a follower can reach its leader. After a partition heals, the follower may receive
    // heartbeats for seconds before TCP retransmits its own requests.
    if (leader !== header.member_id) await readThroughLeader(own);
    return { leader: leader === header.member_id, term: Number(raftTerm), id: BigInt(header.member_id).toString(16) };
  },
  peek: async ({ connection }, key) => decode(await connection.get(key).serializable(true)),
  ...etcdCommands,
  likelyCause(violation, { reads, lease }) {
    const { model, functions, faults, failover } = violation;
    if (
      functions.includes('acquire') &&
      faults.some((fault) => ['pause', 'kill', 'power', 'partition'].includes(fault))
    ) {
      const revoked =
        failover && faults.includes('pause')
          ? ' A paused leader that resumes may also revoke leases that it wrongly considers expired.'
          : '';
      return `The first owner lost its lease without being notified. A lease expires if it is not renewed for ${lease} s: raise --set lease.${revoked}`;
    }
    if (model !== 'linearizable' || reads !== 'serializable' || !isStaleRead(violation)) return undefined;
    return 'With serializable reads, a node serves its local state even if it is lagging or partitioned. Use --set reads=linearizable.';
  },
};
