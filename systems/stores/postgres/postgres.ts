/** PostgreSQL with synchronous replication: the primary waits until one standby has each commit. */
import type { Client } from 'pg';
import { messageOf } from '../../../src/core/errors.ts';
import type { Json } from '../../../src/core/json.ts';
import type { AnyTransactionModel, ServiceSystem } from '../../../src/protocol/system.ts';
import { defineStore } from '../../../src/store-api/define-store.ts';
import { Refused } from '../../../src/store-api/failures.ts';
import { password } from '../password.ts';
import { listMembers, setMembers } from './failover.ts';
import { connector, followed, startScript } from './server.ts';

const add = `insert into registers values ($1, jsonb_build_array($2::jsonb))
  on conflict (key) do update set value = registers.value || excluded.value`;
const put = 'insert into registers values ($1, $2) on conflict (key) do update set value = excluded.value';

const valueOf = async (connection: Client, key: string): Promise<Json> =>
  (await connection.query('select value from registers where key = $1', [key])).rows[0]?.value ?? null;

/** The consistency model that each PostgreSQL isolation level guarantees. */
const levels: { readonly [level: string]: AnyTransactionModel } = {
  serializable: 'serializable',
  'repeatable read': 'snapshot-isolation',
  'read committed': 'read-committed',
};

/** Whether the transaction was rolled back because of a serialization failure or a deadlock. */
const isAborted = (error: unknown): boolean => ['40001', '40P01'].includes((error as { code?: string }).code ?? '');

export const postgres: ServiceSystem = defineStore({
  name: 'postgres',
  vocabulary: { leader: 'primary', follower: 'standby' },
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
    reads: {
      value: 'primary',
      choices: ['primary', 'standby'],
      summary: 'Which nodes serve single-key reads. With standby, every node does.',
    },
    level: {
      value: 'serializable',
      choices: ['serializable', 'repeatable read', 'read committed'],
      summary: 'Isolation level of transactions.',
    },
  },
  transactions: ['list-append', 'key-value'],
  claim: ({ reads }) => (reads === 'standby' ? 'monotonic-writes' : 'linearizable'),
  isolation: ({ level }) => levels[String(level)],
  likelyCause({ model, functions }, { reads, level }) {
    if (functions.includes('txn') && level === 'read committed' && !model.endsWith('committed'))
      return 'Under read committed, each statement sees all commits made before that statement started.';
    if (functions.includes('txn') && level === 'repeatable read' && model.endsWith('serializable'))
      return 'Under repeatable read, two transactions may each miss the writes of the other (write skew).';
    if (reads !== 'standby' || !functions.includes('read')) return undefined;
    return 'A standby acknowledges a commit once it is stored, but readers see it only after it is replayed.';
  },
  functions: ['read', 'write', 'cas', 'txn'],
  async client(address) {
    const { reads, level } = address.options;
    const connect = connector(address);
    const own = await connect(address);
    let known: Client | undefined;
    /**
     * Connects to the primary. This can fail, for example while a standby has no primary. Such a failure is definite,
     * since the operation has not been sent.
     */
    async function findPrimary(): Promise<Client> {
      try {
        const primary = known === undefined ? await followed(own) : null;
        return (known ??= primary === null ? own : await connect(primary));
      } catch (error) {
        throw new Refused(messageOf(error));
      }
    }
    const query = async (text: string, values: unknown[]) => await (await findPrimary()).query(text, values);
    return {
      own,
      connect,
      findPrimary,
      used: (f: string) => (f === 'read' && reads === 'standby' ? own : known),
      read: async (key) => await valueOf(reads === 'standby' ? own : await findPrimary(), key),
      write: async (key, value) => void (await query(put, [key, JSON.stringify(value)])),
      async cas(key, from, to) {
        const change = 'update registers set value = $3 where key = $1 and value = $2';
        return (await query(change, [key, JSON.stringify(from), JSON.stringify(to)])).rowCount === 1;
      },
      async txn(parts) {
        const primary = await findPrimary();
        try {
          await primary.query(`begin isolation level ${String(level)}`);
          const done = [];
          for (const [f, key, element] of parts) {
            if (f !== 'read') await primary.query(f === 'append' ? add : put, [key, JSON.stringify(element)]);
            done.push([f, key, f === 'read' ? await valueOf(primary, key) : element]);
          }
          await primary.query('commit');
          return done;
        } catch (error) {
          await primary.query('rollback');
          throw isAborted(error) ? new Refused(String(error)) : error;
        }
      },
      async close() {
        await Promise.all([own.end(), known?.end()]);
      },
    };
  },
  ready: async ({ own }) => (await own.query('select 1')).rowCount === 1,
  version: async ({ own }) => (await own.query('show server_version')).rows[0].server_version,
  async setup({ own }) {
    await own.query('create table registers (key text primary key, value jsonb)');
  },
  clock: async ({ own }) =>
    Number((await own.query('select extract(epoch from clock_timestamp()) * 1000 as now')).rows[0].now),
  members: async ({ findPrimary }) => await listMembers(await findPrimary()),
  setMembers: ({ connect }, wanted, all) => setMembers(connect, wanted, all),
  answeredBy: ({ used }, f) => used(f),
  status: async ({ own }) => ({ leader: (await followed(own)) === null }),
});
