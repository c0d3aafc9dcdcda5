/** MariaDB with Galera: every node takes writes, which are certified in one order for all before they are committed. */
import { setTimeout } from 'node:timers/promises';
import type { Json } from '../../src/core/json.ts';
import type { ServiceSystem } from '../../src/protocol/system.ts';
import type { StartedNode, StoreNode } from '../../src/stores/definition.ts';
import { defineStore } from '../../src/stores/define-store.ts';
import { Refused } from '../../src/stores/refused.ts';

/** `host:port`, with a port for another purpose. */
const beside = (address: string, by: number): string => address.replace(/\d+$/, (port) => String(Number(port) + by));

const settings = (me: StartedNode, all: readonly StoreNode[]): string => `[mariadbd]
datadir=${me.folder}/data
socket=${me.folder}/mariadb.sock
port=${me.client.split(':')[1]}
bind-address=0.0.0.0
skip-grant-tables
skip-name-resolve
binlog-format=ROW
innodb-autoinc-lock-mode=2
innodb-snapshot-isolation=${me.options['snapshots'] === true ? 'ON' : 'OFF'}
wsrep-on=ON
wsrep-provider=/usr/lib/galera/libgalera_smm.so
wsrep-cluster-address=gcomm://${all.map(({ peer }) => peer).join()}
wsrep-node-name=${me.name}
wsrep-node-address=${me.peer}
wsrep-sync-wait=${me.options['syncWait']}
wsrep-sst-method=rsync
wsrep-sst-receive-address=${beside(me.peer, 1000)}
wsrep-provider-options="gmcast.listen_addr=tcp://${me.peer};ist.recv_addr=${beside(me.peer, 2000)};evs.keepalive_period=PT0.2S;evs.suspect_timeout=PT4S;evs.inactive_timeout=PT8S;evs.install_timeout=PT8S"
`;

const start = `set -e
export TMPDIR="$PWD"
if [ "$(id -u)" = 0 ]; then chown -R mysql .; as=--user=mysql; fi
if [ ! -d data/mysql ]; then mariadb-install-db --no-defaults $as --datadir="$PWD/data" --skip-test-db >/dev/null; fi
set -- --defaults-file="$PWD/my.cnf" $as "$@"
# Where it was before it was killed, so that nodes with different data are told apart.
position=$(mariadbd "$@" --wsrep-recover --disable-log-error 2>&1 | sed -n 's/.*Recovered position: *//p' | tail -n 1)
exec mariadbd "$@" \${position:+--wsrep-start-position="$position"}
`;

const put = 'insert into harness.registers values (?, ?) on duplicate key update value = values(value)';
const change = 'update harness.registers set value = ? where id = ? and value = ?';
/** Codes for a deadlock, which is also how a refused certificate is reported, and for a row that has changed meanwhile. */
const aborted = [1213, 1020];

const parsed = (text: string | undefined): Json => (text === undefined ? null : (JSON.parse(text) as Json));

export const galera: ServiceSystem = defineStore({
  name: 'galera',
  summary: 'MariaDB with Galera: all nodes take writes. At its defaults, reads may be stale and updates lost.',
  packages: ['mariadb-server', 'galera-4', 'rsync'],
  user: 'mysql',
  ports: { client: 3306, peer: 4567 },
  startWithin: 90,
  order: ['n1'],
  files: (me, all) => ({ 'my.cnf': settings(me, all), 'start.sh': start }),
  command: ({ folder, name, life }, all) => {
    const isFirst = name === all[0]?.name && life === 1;
    return ['sh', '-c', `cd '${folder}' && exec sh start.sh ${isFirst ? '--wsrep-new-cluster' : ''}`];
  },
  options: {
    syncWait: {
      value: 15,
      range: [0, 15],
      summary: 'wsrep_sync_wait: 15 lets reads wait for all earlier commits; its default is 0.',
    },
    snapshots: {
      value: true,
      summary: 'innodb_snapshot_isolation, which prevents lost updates; off by default in MariaDB 10.11.',
    },
  },
  transactions: ['list-append', 'key-value'],
  promise: ({ syncWait }) => (syncWait === 15 ? 'linearizable' : 'sequential'),
  // Without it, an update may replace another one that it has not seen.
  isolation: ({ snapshots }) => (snapshots === true ? 'snapshot-isolation' : undefined),
  likelyCause({ model, functions }, { syncWait, snapshots }) {
    if (functions.includes('txn') && snapshots !== true)
      return 'Without innodb_snapshot_isolation, a transaction may overwrite a row that has changed since it read it, so that an update is lost.';
    if (model !== 'linearizable' || syncWait !== 0 || !functions.includes('read')) return undefined;
    return 'With wsrep_sync_wait=0, a node answers reads before it has applied the commits of the others.';
  },
  functions: ['read', 'write', 'cas', 'txn'],
  async client({ host, port }) {
    const { createConnection } = await import('mariadb');
    const connection = await createConnection({ host, port, user: 'root' });
    // Each failed call says so itself.
    connection.on('error', () => {});
    const query = async (text: string, values: readonly string[]) => {
      try {
        return await connection.query(text, values);
      } catch (error) {
        const { errno = 0, sqlMessage = '' } = error as { errno?: number; sqlMessage?: string };
        throw aborted.includes(errno) ? new Refused(sqlMessage) : error;
      }
    };
    const valueOf = async (key: string): Promise<Json> =>
      parsed((await query('select value from harness.registers where id = ?', [key]))[0]?.value);
    return {
      connection,
      read: valueOf,
      write: (key, value) => query(put, [key, JSON.stringify(value)]),
      cas: async (key, from, to) =>
        (await query(change, [JSON.stringify(to), key, JSON.stringify(from)])).affectedRows === 1,
      async txn(parts) {
        try {
          await connection.beginTransaction();
          const done = [];
          for (const [f, key, element] of parts) {
            const before = f === 'write' ? null : await valueOf(key);
            const after = f === 'append' ? [...((before ?? []) as Json[]), element] : element;
            if (f !== 'read') await query(put, [key, JSON.stringify(after)]);
            done.push([f, key, f === 'read' ? before : element]);
          }
          await query('commit', []);
          return done;
        } catch (error) {
          await connection.rollback();
          throw error;
        }
      },
      close: () => connection.destroy(),
    };
  },
  ready: async ({ connection }) =>
    (await connection.query("show status like 'wsrep_local_state_comment'"))[0]?.Value === 'Synced',
  clock: async ({ connection }) =>
    Number((await connection.query('select unix_timestamp(sysdate(6)) * 1000 as now'))[0].now),
  async setup({ connection }) {
    const statements = [
      'create database if not exists harness',
      'create table if not exists harness.registers (id varchar(99) primary key, value text)',
    ];
    // A node that hands its data to others takes no writes meanwhile.
    for (let tries = 0; statements.length > 0; tries++)
      try {
        await connection.query(statements[0] ?? '');
        statements.shift();
      } catch (error) {
        if (tries > 100) throw error;
        await setTimeout(200);
      }
  },
});
