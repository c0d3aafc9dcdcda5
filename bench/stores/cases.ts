/**
 * What is known about the stores in `stores/`, as runs that must show it again. `broken` rows are negative controls: a weaker
 * setting that is judged by the stronger promise. Their flags say which load and which fault expose it.
 */
export interface StoreCase {
  readonly store: string;
  readonly flags: readonly string[];
  /** `either`: what holds here is luck and not a promise. The note says why. */
  readonly expected: 'kept' | 'broken' | 'either';
  readonly note: string;
}

/** The flags of a case that does not say otherwise. */
export const usual: { readonly [flag: string]: string } = {
  '--node-count': '3',
  '--time-limit': '20',
  '--nemesis-interval': '5',
};

/** The arguments of `harness`, without the seed. */
export function wordsOf({ store, flags }: StoreCase, environment: string): readonly string[] {
  const others = Object.entries({ ...usual, '--env': environment }).filter(([flag]) => !flags.includes(flag));
  return ['test', '--system', store, ...flags, ...others.flat()];
}

/** Who else has found the same, by store. */
export const published: { readonly [store: string]: { readonly title: string; readonly url: string } } = {
  etcd: { title: 'Jepsen: etcd 3.4.3', url: 'https://etcd.io/blog/jepsen-343-results/' },
  galera: {
    title: 'Jepsen: MariaDB Galera Cluster 12.1.2',
    url: 'https://jepsen.io/blog/2026-03-16-mariadb-galera-cluster-12.1.2',
  },
  nats: { title: 'Jepsen: NATS 2.12.1', url: 'https://jepsen.io/analyses/nats-2.12.1' },
  postgres: {
    title: 'PostgreSQL: synchronous replication',
    url: 'https://www.postgresql.org/about/featurematrix/detail/205/',
  },
  redis: {
    title: 'Jepsen: Redis-Raft, about the older ways to replicate',
    url: 'https://jepsen.io/analyses/redis-raft-1b3fbf6',
  },
  zookeeper: {
    title: 'ZooKeeper: consistency guarantees',
    url: 'https://zookeeper.apache.org/doc/r3.10.0/developer/programmers-guide/consistency-guarantees/',
  },
};

const linearizable = ['--claim', 'linearizable'];
/** Locks must be held for longer than their lease. */
const longHeld = 'lease=2,operations-per-key=1000,release-fraction=0.05';
/** Long enough to replace the primary. */
const failover = ['--nemesis', 'partition:primary', '--nemesis-interval', '8', '--time-limit', '40'];
/** Containers share the disk of their engine, which keeps its power. */
const powerCut = ['--env', 'local', '--nemesis', 'power:all', '--nemesis-interval', '12', '--time-limit', '60'];
const allThree = 'partition,kill,pause';
const wrongClocks = ['--env', 'local', '--nemesis', 'clock'];
const badDisks = ['--env', 'local', '--nemesis', 'disk', '--nemesis-interval', '6', '--time-limit', '40'];

export const cases: readonly StoreCase[] = [
  ...['none', 'partition', 'kill', 'pause', allThree].map((nemesis): StoreCase => ({
    store: 'etcd',
    flags: ['--nemesis', nemesis],
    expected: 'kept',
    note: '',
  })),
  { store: 'etcd', flags: powerCut, expected: 'kept', note: 'Acknowledged writes are on disk.' },
  { store: 'etcd', flags: badDisks, expected: 'kept', note: 'Full and slow disks.' },
  { store: 'etcd', flags: ['--nemesis', 'membership'], expected: 'kept', note: 'Members come back without data.' },
  { store: 'etcd', flags: ['--workload', 'append', '--nemesis', 'kill'], expected: 'kept', note: 'transactions' },
  { store: 'etcd', flags: ['--workload', 'set', '--nemesis', 'partition'], expected: 'kept', note: 'sets' },
  { store: 'etcd', flags: ['--workload', 'lock'], expected: 'kept', note: 'Locks, while there are no faults.' },
  {
    store: 'etcd',
    flags: ['--workload', 'lock', '--set', longHeld, '--nemesis', 'pause', ...linearizable],
    expected: 'broken',
    note: 'An owner that is silent for longer than its lease loses the lock, and does not know.',
  },
  {
    store: 'etcd',
    flags: ['--set', 'reads=serializable', '--nemesis', 'partition', ...linearizable],
    expected: 'broken',
    note: 'A node that is cut off answers reads from what it has.',
  },
  ...['none', 'partition', 'kill'].map((nemesis): StoreCase => ({
    store: 'zookeeper',
    flags: ['--nemesis', nemesis],
    expected: 'kept',
    note: '',
  })),
  {
    store: 'zookeeper',
    flags: ['--nemesis', 'partition', ...linearizable],
    expected: 'broken',
    note: 'Every node answers reads from what it has.',
  },
  {
    store: 'zookeeper',
    flags: ['--rate', '2000', ...linearizable],
    expected: 'broken',
    note: 'Also without faults, if the load is high.',
  },
  ...['none', 'kill'].map((nemesis): StoreCase => ({
    store: 'nats',
    flags: ['--set', 'cas=0', '--nemesis', nemesis, '--nemesis-interval', '12', ...linearizable],
    expected: 'kept',
    note: 'More than it promises.',
  })),
  {
    store: 'nats',
    flags: ['--set', 'cas=0', '--nemesis', 'partition', '--nemesis-interval', '12', ...linearizable],
    expected: 'either',
    note: 'A leader that was replaced may still answer reads.',
  },
  {
    store: 'nats',
    flags: ['--set', 'cas=0', '--nemesis', allThree, '--nemesis-interval', '12', '--time-limit', '60'],
    expected: 'either',
    note: 'As under partitions.',
  },
  {
    store: 'nats',
    flags: ['--rate', '1000'],
    expected: 'either',
    note: 'Two updates may win on one revision.',
  },
  {
    store: 'nats',
    flags: ['--set', 'cas=0', ...powerCut],
    expected: 'broken',
    note: 'Acknowledged writes reach the disk two minutes later.',
  },
  {
    store: 'nats',
    flags: ['--set', 'reads=any,cas=0', '--rate', '3000', ...linearizable],
    expected: 'broken',
    note: 'Any replica answers reads, which is the default of NATS. A slow load does not show it.',
  },
  ...['none', 'partition', 'kill'].map((nemesis): StoreCase => ({
    store: 'postgres',
    flags: ['--nemesis', nemesis],
    expected: 'kept',
    note: nemesis === 'none' ? '' : 'Nobody replaces the primary, so writes wait for it.',
  })),
  {
    store: 'postgres',
    flags: ['--nemesis', 'membership:primary', '--time-limit', '30'],
    expected: 'kept',
    note: 'Failover: the primary is stopped, and the standby with the most WAL is promoted.',
  },
  {
    store: 'postgres',
    flags: ['--nemesis', 'membership:primary,kill', '--time-limit', '40'],
    expected: 'either',
    note: 'A restarted primary shows commits that no standby has, and a failover may lose them.',
  },
  { store: 'postgres', flags: powerCut, expected: 'kept', note: 'Acknowledged commits are on disk.' },
  { store: 'postgres', flags: wrongClocks, expected: 'kept', note: 'Wrong clocks.' },
  { store: 'postgres', flags: ['--workload', 'append'], expected: 'kept', note: 'transactions' },
  {
    store: 'postgres',
    flags: ['--workload', 'append', '--set', 'level=repeatable read', '--claim', 'serializable'],
    expected: 'broken',
    note: 'Write skew.',
  },
  {
    store: 'postgres',
    flags: ['--set', 'reads=standby', '--rate', '1000', ...linearizable],
    expected: 'broken',
    note: 'A standby confirms that it has a commit before it shows it to readers.',
  },
  { store: 'galera', flags: [], expected: 'kept', note: '' },
  { store: 'galera', flags: wrongClocks, expected: 'kept', note: 'Wrong clocks.' },
  { store: 'galera', flags: ['--workload', 'append'], expected: 'kept', note: 'transactions' },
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
    expected: 'broken',
    note: 'Stale reads at its defaults.',
  },
  {
    store: 'galera',
    flags: ['--workload', 'append', '--set', 'snapshots=false', '--claim', 'snapshot-isolation'],
    expected: 'broken',
    note: 'Lost updates at the defaults of MariaDB 10.11, also on a single node.',
  },
  { store: 'redis', flags: ['--nemesis', 'kill'], expected: 'kept', note: 'Replicas converge.' },
  {
    store: 'redis',
    flags: [...failover, ...linearizable],
    expected: 'broken',
    note: 'The old primary acknowledges writes that are lost when it follows the new one.',
  },
  ...['kill:primary', 'pause:primary', allThree].map((nemesis): StoreCase => ({
    store: 'redis',
    flags: ['--nemesis', nemesis, '--nemesis-interval', '12', '--time-limit', '60', '--rate', '900', ...linearizable],
    expected: nemesis === 'pause:primary' ? 'broken' : 'either',
    note:
      nemesis === 'pause:primary'
        ? 'The old primary goes on when it wakes up.'
        : 'A failover may lose writes, and the old primary comes back as one.',
  })),
  {
    store: 'redis',
    flags: [...powerCut, ...linearizable],
    expected: 'either',
    note: 'Acknowledged writes are on the disk of the primary, but another node may be promoted.',
  },
  {
    store: 'redis',
    flags: ['--set', 'fsync=everysec', ...powerCut, ...linearizable],
    expected: 'broken',
    note: 'The last second is not on disk.',
  },
  {
    store: 'redis',
    flags: ['--set', 'wait=1', ...failover, ...linearizable],
    expected: 'either',
    note: 'WAIT makes lost writes rare. The old primary still answers reads.',
  },
];
