/** MariaDB with Galera: every node accepts writes, which are certified in a global order before they commit. */
import { setTimeout } from 'node:timers/promises';
import type { Json } from '../../../src/core/json.ts';
import type { ServiceSystem } from '../../../src/protocol/system.ts';
import { defineStore } from '../../../src/store-api/define-store.ts';
import { Refused } from '../../../src/store-api/failures.ts';
import { isStartedByHarness, password } from '../password.ts';
import { settings, startScript } from './server.ts';

const put = 'insert into harness.registers values (?, ?) on duplicate key update value = values(value)';
const change = 'update harness.registers set value = ? where id = ? and value = ?';
/**
 * The error codes for a deadlock (also used for certification failures) and for a row that changed since it was read.
 */
const aborted = [1213, 1020];

const parsed = (text: string | undefined): Json => (text === undefined ? null : (JSON.parse(text) as Json));

export const galera: ServiceSystem = defineStore({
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
  },
  transactions: ['list-append', 'key-value'],
  claim: ({ syncWait }) => (syncWait === 15 ? 'linearizable' : 'sequential'),
  // Without innodb_snapshot_isolation, a transaction may overwrite an update that it has not seen.
  isolation: ({ snapshots }) => (snapshots === true ? 'snapshot-isolation' : undefined),
  likelyCause({ model, functions }, { syncWait, snapshots }) {
    if (functions.includes('txn') && snapshots !== true)
      return 'Without innodb_snapshot_isolation, a transaction may overwrite a row that changed after it was read, which loses an update.';
    if (model !== 'linearizable' || syncWait !== 0 || !functions.includes('read')) return undefined;
    return 'With wsrep_sync_wait=0, a node serves reads before it has applied the commits of other nodes.';
  },
  functions: ['read', 'write', 'cas', 'txn'],
  async client(address) {
    const { createConnection } = await import('mariadb');
    const login = isStartedByHarness(address) ? { user: 'harness', password } : { user: 'root' };
    const connection = await createConnection({ host: address.host, port: address.port, ...login });
    // Ignore error events, since each failed call also rejects.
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
  async version({ connection }) {
    const [server] = await connection.query('select version() as version');
    const [provider] = await connection.query("show status like 'wsrep_provider_version'");
    return `${provider.Value} on ${server.version}`;
  },
  clock: async ({ connection }) =>
    Number((await connection.query('select unix_timestamp(sysdate(6)) * 1000 as now'))[0].now),
  async setup({ connection }) {
    const statements = [
      'create database if not exists harness',
      'create table if not exists harness.registers (id varchar(99) primary key, value text)',
    ];
    // Retry, because a node rejects writes while it is the donor of a state transfer.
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
