/** The flags of `harness maelstrom`, which are those of Maelstrom and of Jepsen's command line. */
import { type Flag, type Flags, inGroup, toggle, withValue } from '../../frontend/options/flag.ts';
import { availability, logFlags, topology } from '../../frontend/options/run-flags.ts';

const ignored = (flag: Flag): Flag => ({ ...flag, isHidden: true });

/** Maelstrom inherits these flags from Jepsen, but they do not affect its tests. */
const jepsenFlags: Flags = {
  username: ignored(withValue('USER', 'ignored')),
  password: ignored(withValue('PASSWORD', 'ignored')),
  'ssh-private-key': ignored(withValue('FILE', 'ignored')),
  ssh: ignored(toggle('ignored')),
  'strict-host-key-checking': ignored(toggle('ignored')),
  'leave-db-running': ignored(toggle('ignored')),
  'logging-json': ignored(toggle('ignored')),
};

export const maelstromFlags: Flags = {
  ...inGroup('What to test', {
    bin: withValue('FILE', 'node program to test'),
    workload: {
      ...withValue(
        'NAME',
        'client workload: echo, unique-ids, broadcast, g-set, g-counter, pn-counter, lin-kv, txn-list-append, txn-rw-register or kafka (default lin-kv)',
      ),
      short: 'w',
    },
    'consistency-models': withValue(
      'MODELS',
      'transactional workloads: models to check, separated by commas; one must imply the others (default strict-serializable)',
    ),
    availability,
  }),
  ...inGroup('Faults', {
    nemesis: withValue('partition', 'inject network partitions (default none)'),
    'nemesis-interval': withValue(
      'TIME',
      'average length of a partition, and of the pause between partitions (default 10s; at most half the time limit)',
    ),
  }),
  ...inGroup('Load', {
    'time-limit': withValue('TIME', 'length of the main phase (default 60s)'),
    concurrency: withValue('N', 'number of clients, such as 10, or 2n for two per node (default 1n)'),
    rate: withValue('N', 'operations per second, across all clients (default 5)'),
    'key-count': withValue('N', 'transactional workloads and kafka: number of keys in use at a time'),
    'max-txn-length': withValue(
      'N',
      'transactional workloads: maximum number of reads and writes in a transaction (default 4)',
    ),
    'max-writes-per-key': withValue(
      'N',
      'transactional workloads and kafka: number of writes before a key is replaced',
    ),
  }),
  ...inGroup('Environment', {
    env: withValue('NAME', 'local: real time; sim: deterministic simulation on virtual time (default local)'),
    'node-count': withValue('N', 'number of nodes, named from n0; overrides the other ways to name nodes'),
    nodes: withValue('NAMES', 'names of the nodes, separated by commas (default n1,n2,n3,n4,n5)'),
    node: { ...withValue('NAME', 'name of a node; repeat the flag for more nodes'), short: 'n', isRepeatable: true },
    'nodes-file': withValue('FILE', 'file with the name of a node on each line'),
    latency: withValue('MS', 'mean delay of the messages between nodes, in milliseconds'),
    'latency-dist': withValue(
      'NAME',
      'distribution of that delay: constant, uniform (up to twice the mean) or exponential (default constant)',
    ),
    topology,
  }),
  ...inGroup('Runs', {
    'test-count': withValue('N', 'number of runs, with consecutive seeds; stops at the first failure (default 1)'),
    seed: withValue('N', 'first random seed (default: chosen at random and printed)'),
  }),
  ...inGroup('Output', {
    ...logFlags,
    store: withValue('DIR', 'results folder (default ./store)'),
    port: { ...withValue('N', 'serve: port to listen on (default 8080)'), short: 'p' },
  }),
  ...jepsenFlags,
};
