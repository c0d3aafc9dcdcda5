/** NATS JetStream key-value buckets, which are streams replicated with Raft. */
import { UsageError } from '../../../src/core/errors.ts';
import type { ServiceSystem } from '../../../src/protocol/system.ts';
import { defineStore } from '../../../src/store-api/define-store.ts';
import { nats as client, readsOption } from '../../clients/nats/nats.ts';

const replicas = 3;

export const nats: ServiceSystem = defineStore({
  ...client,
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
  options: { reads: readsOption },
  claim: ({ reads }) =>
    reads === 'any' ? ['monotonic-reads', 'monotonic-writes', 'log-integrity'] : ['sequential', 'log-integrity'],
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
});
