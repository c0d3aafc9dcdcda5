/**
 * A run that must reproduce a known behavior of a store in `systems/stores/`. Cases that expect `violation` are
 * negative controls: they check a weak setting against a stronger claim, under the load and faults that expose the
 * difference.
 */
export interface StoreCase {
  readonly store: string;
  readonly flags: readonly string[];
  /**
   * The expected verdict. `either` means that the store gives no guarantee here, so the verdict depends on luck. The
   * case's note explains why.
   */
  readonly expected: 'pass' | 'violation' | 'either';
  readonly note: string;
}

/** Default flags, which a case can override. */
export const defaultFlags: { readonly [flag: string]: string } = {
  '--node-count': '3',
  '--time-limit': '20',
  '--nemesis-interval': '5',
};

/** Returns the `harness` arguments for a case, without the seed. */
export function buildArgs({ store, flags }: StoreCase, environment: string): readonly string[] {
  const others = Object.entries({ ...defaultFlags, '--env': environment }).filter(([flag]) => !flags.includes(flag));
  return ['test', '--system', store, ...flags, ...others.flat()];
}

/** Published analyses with the same findings, by store. */
export const published: { readonly [store: string]: { readonly title: string; readonly url: string } } = {
  etcd: { title: 'Jepsen: etcd 3.4.3', url: 'https://etcd.io/blog/jepsen-343-results/' },
  galera: {
    title: 'Jepsen: MariaDB Galera Cluster 12.1.2',
    url: 'https://jepsen.io/blog/2026-03-16-mariadb-galera-cluster-12.1.2',
  },
  mongodb: { title: 'Jepsen: MongoDB 4.2.6', url: 'https://jepsen.io/analyses/mongodb-4.2.6' },
  nats: { title: 'Jepsen: NATS 2.12.1', url: 'https://jepsen.io/analyses/nats-2.12.1' },
  postgres: {
    title: 'PostgreSQL: synchronous replication',
    url: 'https://www.postgresql.org/about/featurematrix/detail/205/',
  },
  redis: {
    title: 'Jepsen: Redis-Raft, which also covers the earlier replication modes',
    url: 'https://jepsen.io/analyses/redis-raft-1b3fbf6',
  },
  'redis-cluster': { title: 'Redis Cluster specification', url: 'https://redis.io/topics/cluster-spec/' },
  zookeeper: {
    title: 'ZooKeeper: consistency guarantees',
    url: 'https://zookeeper.apache.org/doc/r3.10.0/developer/programmers-guide/consistency-guarantees/',
  },
};

const linearizable = ['--claim', 'linearizable'];
/** Holds locks for longer than their lease. */
const longHeld = 'lease=2,operations-per-key=1000,release-fraction=0.05';
/** Partitions the primary for long enough to cause a failover. */
const failover = ['--nemesis', 'partition:primary', '--nemesis-interval', '8', '--time-limit', '40'];
/** Power loss cases run locally, because containers share the container engine's disk, which cannot lose power. */
const powerCut = ['--env', 'local', '--nemesis', 'power:all', '--nemesis-interval', '12', '--time-limit', '60'];
const threeShards = ['--node-count', '6'];
const allThree = 'partition,kill,pause';
const clockFaults = ['--env', 'local', '--nemesis', 'clock'];
const diskFaults = ['--env', 'local', '--nemesis', 'disk', '--nemesis-interval', '6', '--time-limit', '40'];

export const cases: readonly StoreCase[] = [
  ...['none', 'partition', 'kill', 'pause', allThree].map((nemesis): StoreCase => ({
    store: 'etcd',
    flags: ['--nemesis', nemesis],
    expected: 'pass',
    note: '',
  })),
  { store: 'etcd', flags: powerCut, expected: 'pass', note: 'Acknowledged writes are on disk.' },
  { store: 'etcd', flags: diskFaults, expected: 'pass', note: 'Full and slow disks.' },
  {
    store: 'etcd',
    flags: ['--nemesis', 'membership'],
    expected: 'pass',
    note: 'Removed members rejoin without their data.',
  },
  { store: 'etcd', flags: ['--workload', 'append', '--nemesis', 'kill'], expected: 'pass', note: 'Transactions.' },
  { store: 'etcd', flags: ['--workload', 'set', '--nemesis', 'partition'], expected: 'pass', note: 'Sets.' },
  { store: 'etcd', flags: ['--workload', 'lock'], expected: 'pass', note: 'Locks without faults.' },
  {
    store: 'etcd',
    flags: ['--workload', 'lock', '--set', longHeld, '--nemesis', 'pause', ...linearizable],
    expected: 'violation',
    note: 'An owner that is paused for longer than its lease loses the lock without noticing.',
  },
  {
    store: 'etcd',
    flags: ['--set', 'reads=serializable', '--nemesis', 'partition', ...linearizable],
    expected: 'violation',
    note: 'A partitioned node serves stale reads.',
  },
  ...['none', 'partition', 'kill'].map((nemesis): StoreCase => ({
    store: 'zookeeper',
    flags: ['--nemesis', nemesis],
    expected: 'pass',
    note: '',
  })),
  {
    store: 'zookeeper',
    flags: ['--nemesis', 'partition', ...linearizable],
    expected: 'violation',
    note: 'Every node serves reads from its local state.',
  },
  {
    store: 'zookeeper',
    flags: ['--rate', '2000', ...linearizable],
    expected: 'violation',
    note: 'Under high load, stale reads occur even without faults.',
  },
  ...['none', 'kill'].map((nemesis): StoreCase => ({
    store: 'nats',
    flags: ['--set', 'cas=0', '--nemesis', nemesis, '--nemesis-interval', '12', ...linearizable],
    expected: 'pass',
    note: 'Stronger than NATS guarantees.',
  })),
  {
    store: 'nats',
    flags: ['--set', 'cas=0', '--nemesis', 'partition', '--nemesis-interval', '12', ...linearizable],
    expected: 'either',
    note: 'A deposed leader may serve stale reads.',
  },
  {
    store: 'nats',
    flags: ['--set', 'cas=0', '--nemesis', allThree, '--nemesis-interval', '12', '--time-limit', '60'],
    expected: 'either',
    note: 'A deposed leader may serve stale reads.',
  },
  {
    store: 'nats',
    flags: ['--rate', '1000'],
    expected: 'either',
    note: 'Two updates of the same revision may both succeed.',
  },
  {
    store: 'nats',
    flags: ['--set', 'cas=0', ...powerCut],
    expected: 'violation',
    note: 'Acknowledged writes are synced to disk only every two minutes.',
  },
  {
    store: 'nats',
    flags: ['--set', 'reads=any,cas=0', '--rate', '3000', ...linearizable],
    expected: 'violation',
    note: 'By default, any replica serves reads. Stale reads show only under high load.',
  },
  ...['none', 'partition', 'kill'].map((nemesis): StoreCase => ({
    store: 'postgres',
    flags: ['--nemesis', nemesis],
    expected: 'pass',
    note: nemesis === 'none' ? '' : 'There is no automatic failover, so writes wait for the primary.',
  })),
  {
    store: 'postgres',
    flags: ['--nemesis', 'membership:primary', '--time-limit', '30'],
    expected: 'pass',
    note: 'Failover: the primary is stopped, and the standby with the most WAL is promoted.',
  },
  {
    store: 'postgres',
    flags: ['--nemesis', 'membership:primary,kill', '--time-limit', '40'],
    expected: 'either',
    note: 'A restarted primary exposes unreplicated commits, which a failover may lose.',
  },
  { store: 'postgres', flags: powerCut, expected: 'pass', note: 'Acknowledged commits are on disk.' },
  { store: 'postgres', flags: clockFaults, expected: 'pass', note: 'Clock faults.' },
  { store: 'postgres', flags: ['--workload', 'append'], expected: 'pass', note: 'Transactions.' },
  {
    store: 'postgres',
    flags: ['--workload', 'append', '--set', 'level=repeatable read', '--claim', 'serializable'],
    expected: 'violation',
    note: 'Write skew.',
  },
  {
    store: 'postgres',
    flags: ['--set', 'reads=standby', '--rate', '1000', ...linearizable],
    expected: 'violation',
    note: 'A standby acknowledges a commit before it is visible to readers.',
  },
  { store: 'galera', flags: [], expected: 'pass', note: '' },
  { store: 'galera', flags: clockFaults, expected: 'pass', note: 'Clock faults.' },
  { store: 'galera', flags: ['--workload', 'append'], expected: 'pass', note: 'Transactions.' },
  {
    store: 'galera',
    flags: ['--nemesis', 'kill', '--nemesis-interval', '20', '--time-limit', '60'],
    expected: 'either',
    note: 'Commits may be lost when nodes crash one after the other.',
  },
  {
    store: 'galera',
    flags: ['--nemesis', 'partition', '--nemesis-interval', '10', '--time-limit', '40'],
    expected: 'either',
    note: 'Jepsen has seen lost commits under partitions, too.',
  },
  {
    store: 'galera',
    flags: ['--set', 'syncWait=0', '--rate', '1000', ...linearizable],
    expected: 'violation',
    note: 'Stale reads with the default settings.',
  },
  {
    store: 'galera',
    flags: ['--workload', 'append', '--set', 'snapshots=false', '--claim', 'snapshot-isolation'],
    expected: 'violation',
    note: 'Lost updates with the defaults of MariaDB 10.11, even on a single node.',
  },
  { store: 'redis', flags: ['--nemesis', 'kill'], expected: 'pass', note: 'Replicas converge.' },
  {
    store: 'redis',
    flags: [...failover, ...linearizable],
    expected: 'violation',
    note: 'The old primary acknowledges writes, then loses them when it becomes a replica.',
  },
  ...['kill:primary', 'pause:primary', allThree].map((nemesis): StoreCase => ({
    store: 'redis',
    flags: ['--nemesis', nemesis, '--nemesis-interval', '12', '--time-limit', '60', '--rate', '900', ...linearizable],
    expected: nemesis === 'pause:primary' ? 'violation' : 'either',
    note:
      nemesis === 'pause:primary'
        ? 'The old primary keeps serving after it resumes.'
        : 'A failover may lose writes, and the old primary restarts as a primary.',
  })),
  {
    store: 'redis',
    flags: [...powerCut, ...linearizable],
    expected: 'either',
    note: 'Acknowledged writes are durable on the primary, but another node may be promoted.',
  },
  {
    store: 'redis',
    flags: ['--set', 'fsync=everysec', ...powerCut, ...linearizable],
    expected: 'violation',
    note: 'The last second of writes is not durable.',
  },
  {
    store: 'redis',
    flags: ['--set', 'wait=1', ...failover, ...linearizable],
    expected: 'either',
    note: 'WAIT makes lost writes rare, but the old primary still serves stale reads.',
  },
  {
    store: 'redis-cluster',
    flags: [...threeShards, ...linearizable],
    expected: 'pass',
    note: 'Without a failover, one primary serves each key.',
  },
  {
    store: 'redis-cluster',
    flags: [...threeShards, ...failover, ...linearizable],
    expected: 'violation',
    note: 'A partitioned primary acknowledges writes until the node timeout, then loses them.',
  },
  {
    store: 'redis-cluster',
    flags: [...threeShards, '--workload', 'converge', '--nemesis', allThree],
    expected: 'pass',
    note: 'The replicas of each shard converge.',
  },
  {
    store: 'mongodb',
    flags: ['--nemesis', allThree, '--nemesis-interval', '12', '--time-limit', '60'],
    expected: 'pass',
    note: 'Majority writes and linearizable reads.',
  },
  {
    store: 'mongodb',
    flags: ['--workload', 'append', '--nemesis', 'partition:primary'],
    expected: 'pass',
    note: 'Transactions.',
  },
  {
    store: 'mongodb',
    flags: ['--set', 'w=1,readConcern=local', ...failover, ...linearizable],
    expected: 'violation',
    note: 'A deposed primary rolls back acknowledged writes.',
  },
  {
    store: 'mongodb',
    flags: ['--set', 'readPreference=secondary', '--nemesis', 'partition', ...linearizable],
    expected: 'violation',
    note: 'Secondaries serve stale reads.',
  },
];
