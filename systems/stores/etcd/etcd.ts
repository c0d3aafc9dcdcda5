/** etcd: the Raft-based key-value store that Kubernetes uses. */
import { defineStore } from '../../../src/store-api/define-store.ts';
import type { DefinedStore } from '../../../src/store-api/defined-store.ts';
import { etcdCommands } from '../../clients/etcd/commands/commands.ts';
import { type EtcdClient, etcd as client, etcdOptions } from '../../clients/etcd/etcd.ts';
import { ifFast, tuningOption } from '../vendor-defaults.ts';
import { compact, snapshot, transferLeadership } from './admin.ts';

const isAt = (peer: string, urls: readonly string[]): boolean => urls.includes(`http://${peer}`);

export const etcd: DefinedStore = defineStore<EtcdClient>({
  ...client,
  name: 'etcd',
  title: 'etcd',
  summary: 'A Raft-based key-value store: linearizable, unless reads are set to serializable.',
  packages: ['etcd-server'],
  ports: { client: 2379, peer: 2380 },
  command: (me, all) => [
    'etcd',
    `--name=${me.name}`,
    `--data-dir=${me.folder}/data`,
    `--listen-client-urls=http://${me.client}`,
    `--advertise-client-urls=http://${me.client}`,
    `--listen-peer-urls=http://${me.peer}`,
    `--initial-advertise-peer-urls=http://${me.peer}`,
    `--initial-cluster=${all.map(({ name, peer }) => `${name}=http://${peer}`).join()}`,
    `--initial-cluster-state=${me.joins ? 'existing' : 'new'}`,
    // With the strict check, etcd rejects membership changes for five seconds after any other fault.
    ...ifFast(me, '--strict-reconfig-check=false'),
    ...(me.options['snapshot-count'] ? [`--snapshot-count=${me.options['snapshot-count']}`] : []),
  ],
  options: {
    ...etcdOptions,
    'snapshot-count': {
      value: 0,
      range: [0, 1_000_000],
      explored: [10, 100],
      summary: 'Number of log entries between snapshots. With 0, etcd uses its default.',
    },
    tuning: tuningOption('strict-reconfig-check'),
  },
  claim: ({ reads }) => (reads === 'serializable' ? 'sequential' : 'linearizable'),
  isolation: 'strict-serializable',
  converges: true,
  anyMajorityServes: true,
  async members({ connection: { cluster } }, all) {
    const { members } = await cluster.memberList({});
    return all.flatMap(({ name, peer }) => (members.some(({ peerURLs }) => isAt(peer, peerURLs)) ? name : []));
  },
  async setMembers({ connection: { cluster } }, wanted) {
    const { members } = await cluster.memberList({});
    for (const { ID, peerURLs } of members)
      if (!wanted.some(({ peer }) => isAt(peer, peerURLs))) await cluster.memberRemove({ ID });
    for (const { peer } of wanted)
      if (!members.some(({ peerURLs }) => isAt(peer, peerURLs)))
        await cluster.memberAdd({ peerURLs: [`http://${peer}`] });
  },
  commands: {
    ...etcdCommands.commands,
    onlyIfNamed: false,
    races: { ...etcdCommands.commands.races, isPromised: true },
  },
  admin: {
    compact: ({ connection }) => compact(connection),
    defragment: ({ connection }) => connection.maintenance.defragment(),
    snapshot: ({ connection }) => snapshot(connection),
    transferLeadership,
  },
});
