/** NATS JetStream key-value buckets, which are streams replicated with Raft. */
import { UsageError } from '../../../src/core/errors.ts';
import { defineStore } from '../../../src/store-api/define-store.ts';
import type { DefinedStore } from '../../../src/store-api/defined-store.ts';
import { followsPowerLoss, isCasRace, isStaleRead } from '../../../src/protocol/violation-kinds.ts';
import { nats as client, readsOption } from '../../clients/nats/nats.ts';

const replicas = 3;

export const nats: DefinedStore = defineStore({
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
  likelyCause(violation, { reads }) {
    if (followsPowerLoss(violation))
      return 'NATS acknowledges writes up to two minutes before it flushes them to disk. NATS 2.10 adds the setting sync_interval.';
    if (violation.model === 'monotonic-reads' && reads === 'any')
      return 'Each direct get may be served by a different replica. The NATS user guide still guarantees monotonic reads, but its design document (ADR-8) allows this anomaly. Use --set reads=leader.';
    if (isCasRace(violation))
      return 'Before 2.9.21, NATS may accept an update for a revision that a concurrent update has already replaced. Upgrade, or use --set cas=0.';
    if (!isStaleRead(violation)) return undefined;
    if (reads === 'any')
      return 'With direct gets, any replica serves its local state, even if it is lagging. Use --set reads=leader.';
    return violation.failover && violation.model === 'linearizable'
      ? 'A leader serves reads without checking that it is still the leader. Use --claim sequential.'
      : undefined;
  },
});
