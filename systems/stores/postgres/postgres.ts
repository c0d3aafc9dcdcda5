/** PostgreSQL with synchronous replication: the primary waits until one standby has each commit. */
import type { AnyTransactionModel } from '../../../src/protocol/guarantees.ts';
import { defineStore } from '../../../src/store-api/define-store.ts';
import type { DefinedStore } from '../../../src/store-api/defined-store.ts';
import { isLongFork, isStaleRead, isWriteSkew, lacksSnapshot } from '../../../src/protocol/violation-kinds.ts';
import { execute } from '../../clients/postgres/connection.ts';
import { postgres as client, readsOption } from '../../clients/postgres/postgres.ts';
import { transactionOptions } from '../../clients/sql.ts';
import { password, withLogin } from '../password.ts';
import { tuningOption } from '../vendor-defaults.ts';
import { listMembers, setMembers } from './failover.ts';
import { connector, followed, logIn, startScript } from './server.ts';

/** The consistency model that each PostgreSQL isolation level guarantees. */
const levels: { readonly [level: string]: AnyTransactionModel } = {
  serializable: 'serializable',
  'repeatable read': 'snapshot-isolation',
  'read committed': 'read-committed',
};

export const postgres: DefinedStore = defineStore({
  ...withLogin(client, logIn),
  name: 'postgres',
  title: 'PostgreSQL',
  summary: 'PostgreSQL with synchronous standbys: serializable on the primary, with manual failover.',
  packages: ['postgresql-15'],
  user: 'postgres',
  ports: { client: 5432 },
  order: ['n1'],
  files: (me, all) => ({ 'start.sh': startScript(me, all) }),
  environment: () => ({ PGPASSWORD: password }),
  command: ({ folder }) => ['sh', '-c', 'cd "$0" && exec sh start.sh', folder],
  options: {
    reads: readsOption,
    level: {
      value: 'serializable',
      choices: ['serializable', 'repeatable read', 'read committed'],
      summary: 'Isolation level of transactions.',
    },
    ...transactionOptions,
    'wal-segment-mb': { value: 16, range: [1, 1024], explored: [1], summary: 'Size of a WAL file, a power of 2.' },
    'wal-buffers-kb': {
      value: 0,
      range: [0, 1_000_000],
      explored: [32],
      summary: 'Size of the WAL buffers. With 0, PostgreSQL uses its default.',
    },
    tuning: tuningOption('wal_receiver_timeout and wal_retrieve_retry_interval'),
  },
  claim: ({ reads }) => (reads === 'standby' ? 'monotonic-writes' : 'linearizable'),
  isolation: ({ level, transactions }) => (transactions === 'replicas' ? 'read-committed' : levels[String(level)]),
  likelyCause(violation, { reads, level, transactions }) {
    if (transactions === 'replicas' && isLongFork(violation))
      return 'A standby shows commits in the order of the WAL, but the primary may show concurrent commits in another order. Use --set transactions=primary.';
    if (level === 'read committed' && lacksSnapshot(violation))
      return 'Under read committed, each statement sees all commits made before that statement started. Use --set level=serializable.';
    if (level !== 'serializable' && isWriteSkew(violation))
      return `Under ${level}, two transactions may each miss the writes of the other (write skew). Use --set level=serializable.`;
    if (transactions === 'replicas' && isWriteSkew(violation))
      return 'A standby runs transactions at no more than repeatable read. Use --set transactions=primary.';
    if (reads !== 'standby' || !isStaleRead(violation)) return undefined;
    return 'A standby acknowledges a commit once it is stored, but readers see it only after it is replayed. Use --set reads=primary.';
  },
  // The primary keeps 1 GB of WAL, which is more than a run writes, so a standby can always catch up.
  converges: true,
  functions: ['read', 'write', 'cas', 'delete', 'txn'],
  commands: { ...client.commands!, races: { ...client.commands?.races, isPromised: true } },
  admin: {
    checkpoint: ({ connection }) => execute(connection, 'checkpoint'),
    // Rewrites each table into new files. A standby refuses that.
    async vacuum({ connection }) {
      const { rows } = await execute(connection, 'select relid::regclass::text as name from pg_stat_user_tables');
      await execute(connection, `vacuum full ${rows.map(({ name }) => name).join(', ')}`);
    },
  },
  clock: async ({ connection }) =>
    Number((await execute(connection, 'select extract(epoch from clock_timestamp()) * 1000 as now')).rows[0].now),
  async members({ connection, address }) {
    const primary = await followed(connection);
    if (primary === null) return await listMembers(connection);
    const other = await connector(address)(primary);
    return await listMembers(other).finally(() => other.end());
  },
  setMembers: ({ address }, wanted, all) => setMembers(connector(address), wanted, all),
  status: async ({ connection }) => ({ leader: (await followed(connection)) === null }),
});
