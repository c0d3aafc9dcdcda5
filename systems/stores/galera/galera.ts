/** MariaDB with Galera: every node accepts writes, which are certified in a global order before they commit. */
import type { Json } from '../../../src/core/json.ts';
import { defineStore } from '../../../src/store-api/define-store.ts';
import type { DefinedStore } from '../../../src/store-api/defined-store.ts';
import { isStaleRead, lacksSnapshot } from '../../../src/protocol/violation-kinds.ts';
import { type MysqlClient, mysql } from '../../clients/mysql/mysql.ts';
import { transact, transactionOptions } from '../../clients/sql.ts';
import { isStartedByHarness, password, withLogin, withVariables } from '../password.ts';
import { settings, startScript } from './server.ts';

// Galera has no leader for faults to target, so the store leaves out the status.
const { status: _status, ...client } = withLogin(mysql, (address) => ({
  ...withVariables(
    address,
    isStartedByHarness(address)
      ? { MARIADB_USER: 'harness', MARIADB_PASSWORD: password, MARIADB_DATABASE: 'harness' }
      : {},
  ),
  // The store's options configure the server, so the sessions must not override them.
  options: { ...address.options, session: 'server', level: 'repeatable read' },
}));

export const galera: DefinedStore = defineStore<MysqlClient>({
  ...client,
  name: 'galera',
  summary: 'MariaDB with Galera: all nodes accept writes. MariaDB defaults allow stale reads and lost updates.',
  packages: ['mariadb-server', 'galera-4', 'rsync'],
  user: 'mysql',
  ports: { client: 3306, peer: 4567 },
  startWithin: 90,
  order: ['n1'],
  files: (me, all) => ({ 'my.cnf': settings(me, all), 'start.sh': startScript }),
  environment: () => ({ HARNESS_PASSWORD: password }),
  command: ({ folder, name, life }, all) => {
    const isFirst = name === all[0]?.name && life === 1;
    return ['sh', '-c', `cd "$0" && exec sh start.sh ${isFirst ? '--wsrep-new-cluster' : ''}`, folder];
  },
  options: {
    syncWait: {
      value: 15,
      range: [0, 15],
      summary: 'wsrep_sync_wait: 15 makes reads wait for all earlier commits. MariaDB defaults to 0.',
    },
    snapshots: {
      value: true,
      summary: 'innodb_snapshot_isolation, which prevents lost updates; off by default in MariaDB 10.11.',
    },
    writes: transactionOptions.writes,
    selects: transactionOptions.selects,
    'think-time': transactionOptions['think-time'],
  },
  settings: ({ options: { syncWait = 0, snapshots = false }, functions }) => ({
    syncWait,
    ...(functions.includes('txn') && { level: 'repeatable read', snapshots }),
  }),
  claim: ({ syncWait }) => (syncWait === 15 ? 'linearizable' : 'sequential'),
  // Without innodb_snapshot_isolation, a transaction may overwrite an update that it has not seen.
  isolation: ({ snapshots }) => (snapshots === true ? 'snapshot-isolation' : undefined),
  likelyCause(violation, { syncWait, snapshots }) {
    if (lacksSnapshot(violation) && snapshots !== true)
      return 'Without innodb_snapshot_isolation, a transaction may overwrite a row that changed after it was read, which loses an update. Use --set snapshots=true.';
    if (violation.model !== 'linearizable' || syncWait !== 0 || !isStaleRead(violation)) return undefined;
    return 'With wsrep_sync_wait=0, a node serves reads before it has applied the commits of other nodes. Use --set syncWait=15.';
  },
  functions: ['read', 'write', 'cas', 'txn'],
  async client(address) {
    const own = await client.client(address);
    const { statements } = own;
    // Append in the client, so that a lost update can show.
    const append = async (key: string, element: Json) =>
      await statements.write(key, [...(((await statements.read(key)) ?? []) as Json[]), element]);
    return { ...own, txn: (parts) => transact({ ...statements, append }, parts, address.options) };
  },
  clock: async ({ connection }) =>
    Number((await connection.query('select unix_timestamp(sysdate(6)) * 1000 as now'))[0].now),
});
