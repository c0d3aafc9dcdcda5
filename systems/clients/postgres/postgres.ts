/** The client for PostgreSQL. Each key is a row of the run's table. */
import type { Client } from 'pg';
import type { Json } from '../../../src/core/json.ts';
import type {
  ClientDefinition,
  DescribedOption,
  StoreAddress,
  StoreClient,
} from '../../../src/store-api/definition.ts';
import { Redirect } from '../../../src/store-api/failures.ts';
import { databaseOption, loginOptions } from '../login.ts';
import { atPrimary } from '../primary.ts';
import { isolationLevel, levelOption, tableOf, transact, unreplicatedTable } from '../sql.ts';
import { codeOf, connect, execute, loadPg } from './connection.ts';

const functions = ['read', 'write', 'cas', 'delete', 'insert', 'add', 'elements', 'increment', 'count', 'txn'] as const;

export interface PostgresClient extends Required<Pick<StoreClient, (typeof functions)[number] | 'close'>> {
  readonly connection: Client;
  readonly address: StoreAddress;
  readonly table: string;
  /** Runs a statement on the primary. Throws `Redirect` on a standby. */
  query(text: string, values?: readonly unknown[]): ReturnType<typeof execute>;
  /** Reads the node's own copy of a key. */
  peek(key: string): Promise<Json>;
}

const isStandby = async (connection: Client): Promise<boolean> =>
  (await execute(connection, 'select pg_is_in_recovery() as standby')).rows[0].standby;

/** Returns the address of the primary that a standby follows, if it is connected and the user may see it. */
async function findFollowed(connection: Client): Promise<string | null> {
  const sender = "select sender_host || ':' || sender_port as sender from pg_stat_wal_receiver";
  return (await execute(connection, sender).catch(() => null))?.rows[0]?.sender ?? null;
}

async function client(address: StoreAddress): Promise<PostgresClient> {
  const connection = await connect(address);
  const table = tableOf(address);
  // A primary becomes a standby only through a restart, which ends the connection.
  let isPrimary = false;
  const query: PostgresClient['query'] = async (text, values) => {
    isPrimary ||= !(await isStandby(connection));
    if (!isPrimary) throw new Redirect('the node is a standby', await findFollowed(connection));
    return await execute(connection, text, values);
  };
  const select = `select (select value from ${table} where key = $1), pg_is_in_recovery() as standby`;
  async function readPrimary(key: string): Promise<Json> {
    const [{ value, standby }] = (await query(select, [key])).rows;
    // A connection pooler may send any statement to another server.
    if (standby) throw new Redirect('the node is a standby');
    return value;
  }
  const peek = (key: string): Promise<Json> =>
    execute(connection, select, [key]).then(
      ({ rows }) => rows[0].value,
      // A standby may not have the table yet.
      (error: unknown) => (codeOf(error) === '42P01' ? null : Promise.reject(error)),
    );
  const read = address.options['reads'] === 'standby' ? peek : readPrimary;
  const upsert = (action: string) => (key: string, value: Json) =>
    query(`insert into ${table} as old values ($1, $2) on conflict (key) do ${action}`, [key, JSON.stringify(value)]);
  const write = upsert('update set value = excluded.value');
  const append = (key: string, element: Json) =>
    upsert('update set value = old.value || excluded.value')(key, [element]);
  const begin = () => query(`begin isolation level ${isolationLevel(address)}`);
  return {
    connection,
    address,
    table,
    query,
    peek,
    read,
    write,
    async cas(key, from, to) {
      const update = `update ${table} set value = $3 where key = $1 and value = $2`;
      return (await query(update, [key, JSON.stringify(from), JSON.stringify(to)])).rowCount === 1;
    },
    delete: (key) => query(`delete from ${table} where key = $1`, [key]),
    insert: async (key, value) => (await upsert('nothing')(key, value)).rowCount === 1,
    add: append,
    elements: async (key) => ((await read(key)) ?? []) as Json[],
    increment: upsert('update set value = to_jsonb(old.value::text::bigint + excluded.value::text::bigint)'),
    count: async (key) => Number(await read(key)),
    txn: (parts) => transact({ begin, query, read: readPrimary, write, append }, parts),
    close: () => connection.end(),
  };
}

export const readsOption: DescribedOption = {
  value: 'primary',
  choices: ['primary', 'standby'],
  summary: 'Which nodes serve single-key reads. With standby, every node does.',
};

export const postgres: ClientDefinition<PostgresClient> = {
  vocabulary: { leader: 'primary', follower: 'standby' },
  usualPorts: [5432, 6432, 5433, 26_257],
  usualClaims: ['linearizable', 'serializable', 'snapshot-isolation', 'read-committed'],
  options: {
    ...loginOptions,
    database: databaseOption,
    reads: readsOption,
    level: levelOption,
  },
  functions,
  transactions: ['list-append', 'key-value'],
  load: loadPg,
  client,
  ready: async ({ connection }) => (await execute(connection, 'select 1')).rowCount === 1,
  setup: atPrimary(client, (own) =>
    own.query(`create table if not exists ${own.table} (key text primary key, value jsonb)`),
  ),
  teardown: atPrimary(client, (own) => own.query(`drop table if exists ${own.table}`)),
  version: async ({ connection }) => (await execute(connection, 'show server_version')).rows[0].server_version,
  async status({ connection, table }) {
    const query = 'select pg_is_in_recovery() as standby, to_regclass($1) is null as lacks';
    const [{ standby, lacks }] = (await execute(connection, query, [table])).rows;
    if (standby && lacks) throw new Error(unreplicatedTable);
    return { leader: !standby };
  },
  peek: (own, key) => own.peek(key),
  likelyCause: ({ failover }) =>
    failover
      ? 'Unless replication is synchronous, a failover may promote a standby that lacks acknowledged commits. The old primary also keeps serving clients until it is stopped.'
      : undefined,
};
