/** NATS JetStream key-value buckets, which are streams replicated with Raft. */
import { UsageError } from '../../../src/core/errors.ts';
import type { Json } from '../../../src/core/json.ts';
import type { ServiceSystem } from '../../../src/protocol/system.ts';
import { defineStore } from '../../../src/store-api/define-store.ts';

const bucket = 'harness';
const replicas = 3;

export const nats: ServiceSystem = defineStore({
  name: 'nats',
  title: 'NATS',
  summary: 'NATS JetStream key-value buckets: writes are totally ordered, but reads may be stale after a failover.',
  packages: ['nats-server'],
  ports: { client: 4222, peer: 6222 },
  files(me, all) {
    if (all.length < replicas)
      throw new UsageError(`nats needs ${replicas} replicas. Set --node-count to ${replicas} or more.`);
    const routes = all.map(({ peer }) => `"nats://${peer}"`).join();
    return {
      'nats.conf': `server_name: ${me.name}
listen: "${me.client}"
jetstream { store_dir: "${me.folder}/jetstream" }
cluster { name: harness, listen: "${me.peer}", no_advertise: true, routes: [${routes}] }
`,
    };
  },
  command: ({ folder }) => ['nats-server', '--config', `${folder}/nats.conf`],
  options: {
    reads: {
      value: 'leader',
      choices: ['leader', 'any'],
      summary: 'Which nodes serve reads. With any, every replica does (allow_direct, the NATS default).',
    },
  },
  claim: ({ reads }) => (reads === 'any' ? ['monotonic-reads', 'monotonic-writes'] : 'sequential'),
  likelyCause({ model, functions, faults, failover, anomaly }, { reads }) {
    if (faults.includes('power')) return 'NATS acknowledges writes up to two minutes before it flushes them to disk.';
    const isRead = functions.includes('read');
    if (model === 'monotonic-reads' && reads === 'any')
      return 'Each direct get may be served by a different replica. The NATS user guide still guarantees monotonic reads, but its design document (ADR-8) allows this anomaly.';
    if (isRead && reads === 'any')
      return 'With direct gets, any replica serves its local state, even if it is lagging.';
    if (functions.includes('cas') && !failover)
      return 'NATS 2.9 may accept an update for a revision that a concurrent update has already replaced.';
    return anomaly === 'stale read' && faults.length > 0
      ? 'A leader serves reads without checking that it is still the leader.'
      : undefined;
  },
  functions: ['read', 'write', 'cas'],
  async client({ host, port, node, options: { reads } }) {
    const [{ connect }, { Kvm }, { jetstream }] = await Promise.all([
      import('@nats-io/transport-node'),
      import('@nats-io/kv'),
      import('@nats-io/jetstream'),
    ]);
    const connection = await connect({ servers: `${host}:${port}`, ignoreClusterUpdates: true, reconnect: false });
    const streams = jetstream(connection, { checkAPI: false });
    const buckets = new Kvm(streams);
    // The library mutates its options, so each call gets a copy.
    const settings = { replicas, allow_direct: reads === 'any' };
    const values = await buckets.open(bucket, { ...settings });
    const read = async (key: string): Promise<Json> => (await values.get(key))?.json() ?? null;
    return {
      node,
      version: connection.info?.version ?? '',
      manager: await streams.jetstreamManager(false),
      create: () => buckets.create(bucket, { ...settings }),
      read,
      write: (key, value) => values.put(key, JSON.stringify(value)),
      async cas(key, from, to) {
        const found = await values.get(key);
        if (found === null || found.string() !== JSON.stringify(from)) return false;
        // "wrong last sequence" is not a definite failure. The update reaches every node that considers itself the
        // leader, and the first reply wins, so a deposed leader can reject an update that its successor commits.
        await values.update(key, JSON.stringify(to), found.revision);
        return true;
      },
      close: () => connection.close(),
    };
  },
  ready: async ({ create }) => (await create()) !== undefined,
  version: async ({ version }) => version,
  async status({ manager, node, create }) {
    const { cluster } = await manager.streams.info(`KV_${bucket}`).catch(async (error: unknown) => {
      // A power failure can lose the bucket itself. Recreate it, as an application would on startup.
      if (/stream not found/.test(String(error))) await create();
      throw error;
    });
    if (cluster?.leader === undefined) throw new Error('the stream has no leader');
    return { leader: cluster.leader === node };
  },
});
