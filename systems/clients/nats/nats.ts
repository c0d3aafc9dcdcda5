/** The client for NATS JetStream: a key-value bucket, whose stream also holds the logs. */
import type { JetStreamManager } from '@nats-io/jetstream';
import type { NatsConnection } from '@nats-io/transport-node';
import { messageOf } from '../../../src/core/errors.ts';
import type { Json } from '../../../src/core/json.ts';
import { type Endpoint, unknownVersion } from '../../../src/protocol/store-node.ts';
import type {
  ClientDefinition,
  DescribedOption,
  StoreAddress,
  ExtendedStoreClient,
} from '../../../src/store-api/definition.ts';
import { Refused } from '../../../src/store-api/failures.ts';
import { expectGreeting } from '../greeting.ts';
import { library } from '../library.ts';
import { authenticate, connectTimeoutMs, findFlag, fromVariables, loginOptions } from '../login.ts';
import { optional } from '../optional.ts';
import { retryRefused } from '../primary.ts';
import { type TlsSettings, tlsOptions } from '../tls.ts';
import { swap } from './swap.ts';

export interface NatsClient extends Required<
  Pick<ExtendedStoreClient, 'read' | 'write' | 'cas' | 'send' | 'poll' | 'close'>
> {
  readonly connection: NatsConnection;
  readonly manager: JetStreamManager;
  /** The name of the bucket's stream. */
  readonly stream: string;
  /** Creates the bucket unless it exists. */
  create(): Promise<unknown>;
}

const packages = '@nats-io/transport-node @nats-io/kv @nats-io/jetstream';
const loadTransport = library('@nats-io/transport-node', () => import('@nats-io/transport-node'), packages);
const loadKv = library('@nats-io/kv', () => import('@nats-io/kv'), packages);
const loadJetStream = library('@nats-io/jetstream', () => import('@nats-io/jetstream'), packages);
const load = () => Promise.all([loadTransport(), loadKv(), loadJetStream()]);

/** Whether the server starts with the TLS handshake. By default, it sends its greeting in plain text before that. */
const isHandshakeFirst = (endpoint: Endpoint, tls: TlsSettings): Promise<boolean> =>
  expectGreeting(endpoint, '', /^INFO/, tls).then(
    () => true,
    (error: unknown) =>
      /wrong version number|packet length too long/.test(String(error)) ? false : Promise.reject(error),
  );

const connect = authenticate({
  find(settings) {
    const password = findFlag(settings, 'pass') ?? findFlag(settings, 'auth');
    return [
      ...(password === undefined ? [] : [{ user: findFlag(settings, 'user'), password }]),
      ...fromVariables([
        ['NATS_USERNAME|NATS_USER', 'NATS_PASSWORD'],
        ['', 'NATS_TOKEN'],
      ])(settings),
    ];
  },
  fallback: {},
  async open({ user, password }, { host, port }, tls) {
    const handshakeFirst = tls !== undefined && (await isHandshakeFirst({ host, port }, tls));
    if (!handshakeFirst) await expectGreeting({ host, port }, '', /^INFO/);
    const login = password === undefined ? {} : user === undefined ? { token: password } : { user, pass: password };
    const settings = {
      ignoreClusterUpdates: true,
      reconnect: false,
      timeout: connectTimeoutMs,
      ...(tls && { tls: { ...tls, handshakeFirst } }),
    };
    return await (await loadTransport()).connect({ servers: `${host}:${port}`, ...login, ...settings });
  },
  isDenied: (error) => /authorization violation/i.test(String(error)),
});

const isDeclined = (error: unknown): boolean => /permissions violation/i.test(String(error));

/** The maximum number of messages in a poll. Each takes one request. */
const maxPolled = 4;

async function client(address: StoreAddress): Promise<NatsClient> {
  const [, { Kvm }, { jetstream }] = await load();
  const connection = await connect(address);
  const streams = jetstream(connection, { checkAPI: false });
  const buckets = new Kvm(streams);
  const bucket = `harness_${address.run}`;
  const { reads, replicas = 3 } = address.options;
  // The library mutates its options, so each call gets a copy.
  const settings = {
    replicas: connection.info?.cluster === undefined ? 1 : Number(replicas),
    allow_direct: reads === 'any',
  };
  const values = await buckets.open(bucket, { ...settings });
  const read = async (key: string): Promise<Json> => (await values.get(key))?.json() ?? null;
  const manager = await streams.jetstreamManager(false);
  const stream = `KV_${bucket}`;
  const config = { name: stream, subjects: [`$KV.${bucket}.>`], max_msgs_per_subject: 1 };
  return {
    connection,
    manager,
    stream,
    // `buckets.create` first asks whether the stream exists, which the account may not be allowed to do. In that case,
    // create the bucket's stream directly.
    create: async () =>
      (await optional(isDeclined, buckets.create(bucket, { ...settings }))) ??
      (await manager.streams.add({ ...config, num_replicas: settings.replicas, allow_direct: settings.allow_direct })),
    read,
    write: (key, value) => values.put(key, JSON.stringify(value)),
    cas: (key, from, to) => swap(values, key, from, to),
    // The stream keeps one message per subject, so each message gets its own. Its sequence number is the offset.
    send: (key, value) => values.put(`${key}.${JSON.stringify(value)}`, JSON.stringify(value)),
    async poll(key, from) {
      const source = reads === 'any' ? manager.direct : manager.streams;
      const messages: [number, Json][] = [];
      for (let seq = Math.max(from, 1); messages.length < maxPolled;) {
        const query = { seq, next_by_subj: `$KV.${bucket}.${key}.*` };
        const message = await source.getMessage(stream, query);
        if (message === null) break;
        messages.push([message.seq, message.json()]);
        seq = message.seq + 1;
      }
      return messages;
    },
    close: () => connection.close(),
  };
}

const isMissing = (error: unknown): boolean => String(error).includes('stream not found');

export const readsOption: DescribedOption = {
  value: 'leader',
  choices: ['leader', 'any'],
  summary: 'Which nodes serve reads. With any, every replica does (allow_direct, the NATS default).',
};

export const nats: ClientDefinition<NatsClient> = {
  usualPorts: [4222],
  usualClaims: ['sequential', 'monotonic-reads', 'linearizable'],
  options: {
    ...loginOptions,
    ...tlsOptions,
    reads: readsOption,
    replicas: { value: 3, range: [1, 5], summary: 'Number of replicas of the bucket in a cluster.' },
  },
  functions: ['read', 'write', 'cas', 'send', 'poll'],
  load,
  client,
  ready: async ({ manager }) => (await optional(isDeclined, manager.getAccountInfo())) !== undefined,
  // The cluster cannot place the bucket until enough servers have joined.
  setup: (own) =>
    retryRefused(() => own.create().catch((error: unknown) => Promise.reject(new Refused(messageOf(error))))),
  teardown: ({ manager, stream }) =>
    manager.streams.delete(stream).catch((error: unknown) => isMissing(error) || Promise.reject(error)),
  version: async ({ connection }) => connection.info?.version ?? unknownVersion,
  async status(own) {
    const info = await optional(isDeclined, own.manager.streams.info(own.stream)).catch(async (error: unknown) => {
      // A power failure can lose the bucket itself. Recreate it, as an application would on startup.
      if (isMissing(error)) await own.create();
      throw error;
    });
    const { server_name: name, cluster: clusterName } = own.connection.info ?? {};
    if (clusterName === undefined) return { leader: true };
    if (info === null) return [];
    if (info.cluster?.leader === undefined) throw new Error('the stream has no leader');
    return { leader: info.cluster.leader === name };
  },
};
