/** Bugs that others have published, each with a packaged version that has it and the command that finds it. */

/** Where a server comes from: packages of conda-forge with spaces between them, Debian 12's packages, or an embedded engine from npm. */
export type Server = { readonly conda: string } | { readonly debian: readonly string[] } | { readonly npm: string };

export interface PublishedBug {
  readonly name: string;
  readonly source: string;
  readonly server: Server;
  /** The arguments of harness, without the seed. Single quotes keep an argument together. */
  readonly command: string;
  /** Fields of the symptom that the published bug has. A failure with another symptom does not count. */
  readonly symptom: { readonly [field: string]: string };
  /** What must pass: another version, other arguments, or both. Absent if no packaged version or setting avoids the bug. */
  readonly control?: { readonly server?: Server; readonly command?: string };
}

const etcd = { debian: ['etcd-server'] };
const oldEtcd = { conda: 'etcd=3.4.16' };
const postgres = { debian: ['postgresql-15'] };
const nats = { debian: ['nats-server'] };
const seaweedfs = { conda: 'seaweedfs=4.18' };

const longFork =
  "test --system postgres --claim snapshot-isolation --env local --node-count 2 --concurrency 16 --rate 2000 --time-limit 30 --set 'level=repeatable read' --set keys=8,operations-per-key=8,max-txn-length=1,read-fraction=0,read-all-fraction=0.7,selects=single";
const watches = 'test --system etcd --workload watch --node-count 1 --env local --time-limit 10 --set';
const watchControl = { command: `${watches} compact=puts,progress-fraction=0` };
const sweep = 'sweep disk --stages 1 --no-shrink --system';
const commands = 'explore --workload commands --system';
const natsRace = 'test --system nats --node-count 3 --env local --rate 1000 --time-limit 20';

export const publishedBugs: readonly PublishedBug[] = [
  {
    name: 'postgres-write-skew',
    source: 'https://jepsen.io/analyses/postgresql-12.3',
    server: { conda: 'postgresql=12.3' },
    command: 'explore --system postgres --claim serializable',
    symptom: { anomaly: 'write skew (G2-item)' },
    control: { server: postgres },
  },
  {
    name: 'postgres-long-fork',
    source: 'https://jepsen.io/analyses/amazon-rds-for-postgresql-17.4',
    server: postgres,
    command: `${longFork} --set transactions=replicas`,
    symptom: { anomaly: 'long fork (G-nonadjacent)' },
    control: { command: `${longFork} --set transactions=primary` },
  },
  {
    name: 'redis-clock',
    source: 'https://github.com/valkey-io/valkey/issues/5406',
    server: { debian: ['redis-server', 'redis-sentinel'] },
    command: 'explore --system redis --claim eventual --fail-on clock',
    // A restarted replica waits for its sync, and so never becomes ready.
    symptom: { finding: 'no-restart' },
    control: { command: 'explore --system redis --claim eventual --fail-on clock --set tuning=fast' },
  },
  {
    name: 'etcd-stale-read',
    source: 'https://github.com/etcd-io/etcd/issues/20418',
    server: etcd,
    // The other version's folder has only the bugs in watches.
    command: 'explore --system etcd --failures .ci/failures/etcd-3.4.16',
    symptom: { anomaly: 'stale read' },
    control: { server: oldEtcd },
  },
  {
    name: 'etcd-returning-key',
    source: 'https://github.com/etcd-io/etcd/pull/11613',
    server: { conda: 'etcd=3.4.3' },
    command: `${sweep} etcd --node-count 1 --site Tx.writeMeta`,
    symptom: { site: 'write data/member/snap/db.tmp in Tx.writeMeta < Tx.Commit < backend.defragdb' },
    control: { server: oldEtcd },
  },
  {
    name: 'redis-torn-multi',
    source: 'https://github.com/valkey-io/valkey/pull/4342',
    server: { debian: ['redis-server', 'redis-sentinel'] },
    command: `${sweep} redis --node-count 1 --site flushAppendOnlyFile --set writes=multi`,
    symptom: { fault: 'power-torn' },
  },
  {
    name: 'etcd-early-progress',
    source: 'https://github.com/etcd-io/etcd/issues/15220',
    server: etcd,
    command: `${watches} compact=none,future-fraction=0`,
    symptom: { claim: 'watch-integrity' },
    control: watchControl,
  },
  {
    name: 'etcd-skipped-delete',
    source: 'https://github.com/etcd-io/etcd/issues/18089',
    server: etcd,
    command: `${watches} progress-fraction=0`,
    symptom: { claim: 'watch-integrity' },
    control: watchControl,
  },
  {
    name: 'etcd-future-watch',
    source: 'https://github.com/etcd-io/etcd/issues/20221',
    server: etcd,
    command: `${watches} compact=none,future-fraction=1`,
    symptom: { claim: 'watch-integrity' },
    control: watchControl,
  },
  {
    name: 'etcd-single-node',
    source: 'https://github.com/etcd-io/etcd/issues/14370',
    server: oldEtcd,
    command:
      'explore --system etcd --node-count 1 --nemesis power --workload watch --set compact=puts,progress-fraction=0',
    symptom: { claim: 'watch-integrity' },
    control: { server: etcd },
  },
  {
    name: 'etcd-defragment',
    source: 'https://github.com/etcd-io/etcd/issues/18810',
    server: etcd,
    command: `${sweep} etcd --site db.tmp --fail-on crash`,
    symptom: { outcome: 'crashed' },
  },
  {
    name: 'nats-double-update',
    source: 'https://github.com/nats-io/nats-server/commit/244dda809',
    server: nats,
    command: natsRace,
    symptom: { claim: 'sequential' },
    control: { command: `${natsRace} --set cas=0` },
  },
  {
    name: 'nats-power-loss',
    source: 'https://jepsen.io/analyses/nats-2.12.1',
    server: nats,
    command: 'test --system nats --node-count 3 --env local --nemesis power:all --nemesis-interval 12 --set cas=0',
    symptom: { claim: 'sequential' },
  },
  {
    name: 'valkey-zeros',
    source: 'https://github.com/redis/redis/issues/5177',
    server: { conda: 'valkey-server=9.1.0' },
    command: `${sweep} examples/sweep/valkey.mjs --site flushAppendOnlyFile --fail-on down`,
    symptom: { outcome: 'refused' },
  },
  {
    name: 'seaweedfs-vacuum',
    source: 'https://github.com/seaweedfs/seaweedfs/pull/9944',
    server: seaweedfs,
    command: `${sweep} examples/sweep/seaweedfs.mjs --site rename`,
    symptom: { kind: 'case' },
  },
  {
    name: 'seaweedfs-index',
    source: 'https://github.com/seaweedfs/seaweedfs/issues/7036',
    server: seaweedfs,
    command: `${sweep} examples/sweep/seaweedfs.mjs --site 'sync *.dat'`,
    symptom: { kind: 'case' },
  },
  {
    name: 'valkey-pipeline',
    source: 'https://github.com/valkey-io/valkey/issues/4531',
    server: { conda: 'valkey-server=9.1.0' },
    command: `${commands} redis --keep-going`,
    symptom: { anomaly: 'unanswered command (pipeline)' },
  },
  {
    name: 'redis-consumer',
    source: 'https://github.com/redis/redis/issues/6744',
    server: { conda: 'redis-server=8.8.0' },
    command: `${commands} redis --keep-going`,
    symptom: { anomaly: 'replicas differ (stream consumer-name)' },
  },
  {
    name: 'sqlite-savepoint',
    source: 'https://www.sqlite.org/changes.html',
    server: { conda: 'python=3.12 libsqlite=3.49.2' },
    command: `${commands} examples/sweep/embedded/sqlite.mjs --keep-going`,
    symptom: { anomaly: 'data changed (table indexes)' },
  },
  {
    name: 'duckdb-default',
    source: 'https://github.com/duckdb/duckdb/issues/18259',
    server: { npm: '@duckdb/node-api@1.4.0-r.2' },
    command: `${commands} examples/sweep/embedded/duckdb.mjs`,
    symptom: { finding: 'no-restart' },
    control: { server: { npm: '@duckdb/node-api@2.0.0-r.1' } },
  },
  {
    name: 'turso-upsert',
    source: 'https://github.com/tursodatabase/turso/issues/8718',
    server: { npm: '@tursodatabase/database@0.8.4' },
    command: `${commands} examples/sweep/embedded/turso.mjs --keep-going`,
    symptom: { file: 'insert.rs' },
  },
];
