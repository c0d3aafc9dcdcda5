/** The client for PostgreSQL. Each key is a row of the run's table. */
import type { Client } from 'pg';
import type { Json } from '../../../src/core/json.ts';
import { unknownVersion } from '../../../src/protocol/store-node.ts';
import type {
  ClientDefinition,
  DescribedOption,
  StoreAddress,
  StoreClient,
} from '../../../src/store-api/definition.ts';
import { Redirect } from '../../../src/store-api/failures.ts';
import { isFailoverLoss } from '../../../src/protocol/violation-kinds.ts';
import { databaseOption, loginOptions } from '../login.ts';
import { firstAnswer, optional } from '../optional.ts';
import { atPrimary } from '../primary.ts';
import { levelOption, requireLevel, sqlSettings, tableOf, transactionOptions, unreplicatedTable } from '../sql.ts';
import { tlsOptions } from '../tls.ts';
import { type CommandClient, createConnections, postgresCommands } from './commands.ts';
import { codeOf, connect, execute, isDeclined, loadPg } from './connection.ts';
import { createTransactions } from './transactions.ts';

const functions = ['read', 'write', 'cas', 'delete', 'insert', 'add', 'elements', 'increment', 'count', 'txn'] as const;

/** A node's role. `worker` is a worker node of the Citus extension, which does not have the run's table. */
type Role = 'primary' | 'standby' | 'worker';

export interface PostgresClient extends CommandClient, Required<Pick<StoreClient, (typeof functions)[number]>> {
  readonly address: StoreAddress;
  readonly table: string;
  role(): Promise<Role>;
  begin(): Promise<unknown>;
  /** Runs a statement on the primary. Throws `Redirect` on any other node. */
  query(text: string, values?: readonly unknown[]): ReturnType<typeof execute>;
  /** Reads the node's own copy of a key. */
  peek(key: string): Promise<Json>;
}

/**
 * Returns the first value of a query's result. Returns null if the result is empty or the server declines the query.
 */
async function ask(
  connection: Client,
  query: string,
  values?: readonly unknown[],
): Promise<string | number | boolean | null> {
  const result = await optional(isDeclined, execute(connection, query, values));
  return Object.values<string | number | boolean>(result?.rows[0] ?? {})[0] ?? null;
}

const hasCitus = async (connection: Client): Promise<boolean> =>
  (await ask(connection, "select extname from pg_extension where extname = 'citus'")) !== null;

/** Whether the node is a Citus worker. Citus puts its coordinator in group 0, and its workers in higher groups. */
const isWorker = async (connection: Client): Promise<boolean> =>
  (await hasCitus(connection)) && Number(await ask(connection, 'select groupid from pg_dist_local_group')) > 0;

/** The expressions that are true on a standby, the most exact first. */
const standbyTests = ['pg_is_in_recovery()', "current_setting('transaction_read_only') = 'on'"];

/** Returns the address of the primary that a standby follows, if it is connected and the user may see it. */
async function findFollowed(connection: Client): Promise<string | null> {
  const sender = "select sender_host || ':' || sender_port as sender from pg_stat_wal_receiver";
  return (await execute(connection, sender).catch(() => null))?.rows[0]?.sender ?? null;
}

/** Asks for the role of the connection's node. `standbyTest` returns the expression that this server has accepted. */
function trackRole(connection: Client) {
  let standbyTest = 'false';
  const isStandby = firstAnswer<boolean>(
    isDeclined,
    ...standbyTests.map((test) => async () => {
      const [{ standby }] = (await execute(connection, `select ${test} as standby`)).rows;
      standbyTest = test;
      return standby;
    }),
  );
  let worker: boolean | undefined;
  const isOwnWorker = async () => (worker ??= await isWorker(connection));
  const role = async (): Promise<Role> =>
    (await isOwnWorker()) ? 'worker' : (await isStandby()) ? 'standby' : 'primary';
  // A primary becomes a standby only through a restart, which ends the connection.
  let known: Role | undefined;
  async function requirePrimary(): Promise<void> {
    if (known !== 'primary') known = await role();
    if (known !== 'primary') throw new Redirect(`the node is a ${known}`, await findFollowed(connection));
  }
  return {
    role,
    requirePrimary,
    isOwnWorker,
    isStandby: async () => known !== 'primary' && (known = await role()) === 'standby',
    standbyTest: () => standbyTest,
  };
}

async function client(address: StoreAddress): Promise<PostgresClient> {
  const connection = await connect(address);
  const table = tableOf(address);
  const { role, requirePrimary, isOwnWorker, isStandby, standbyTest } = trackRole(connection);
  const query: PostgresClient['query'] = (text, values) =>
    requirePrimary().then(() => execute(connection, text, values));
  const select = `select (select value from ${table} where key = $1)`;
  async function readPrimary(key: string): Promise<Json> {
    await requirePrimary();
    const [{ value, standby }] = (await execute(connection, `${select}, ${standbyTest()} as standby`, [key])).rows;
    // A connection pooler may send any statement to another server.
    if (standby) throw new Redirect('the node is a standby');
    return value;
  }
  async function readAll(keys: readonly string[]): Promise<ReadonlyMap<string, Json>> {
    await requirePrimary();
    // The join returns a row even if no key exists, so that the test for a standby always has a result.
    const join = `select key, value, ${standbyTest()} as standby from (select 1) as one left join ${table} on key = any($1)`;
    const { rows } = await execute(connection, join, [keys]);
    if (rows[0].standby) throw new Redirect('the node is a standby');
    return new Map(rows.map(({ key, value }) => [key, value]));
  }
  async function peek(key: string): Promise<Json> {
    if (await isOwnWorker()) throw new Redirect('the node is a worker');
    return await execute(connection, select, [key]).then(
      ({ rows }) => rows[0].value,
      // A standby may not have the table yet.
      (error: unknown) => (codeOf(error) === '42P01' ? null : Promise.reject(error)),
    );
  }
  const read = address.options['reads'] === 'standby' ? peek : readPrimary;
  const upsert = (action: string) => (key: string, value: Json) =>
    query(`insert into ${table} as old values ($1, $2) on conflict (key) do ${action}`, [key, JSON.stringify(value)]);
  const write = upsert('update set value = excluded.value');
  const append = (key: string, element: Json) =>
    upsert('update set value = old.value || excluded.value')(key, [element]);
  const session = { connection, address, query, isStandby, read: readPrimary, readAll, write, append };
  return {
    ...createTransactions(session),
    ...createConnections(connection, address),
    address,
    table,
    role,
    requirePrimary,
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
    ...tlsOptions,
    database: databaseOption,
    reads: readsOption,
    level: levelOption,
    ...transactionOptions,
  },
  settings(run) {
    const settings = sqlSettings(run);
    const isWeaker = settings['level'] === 'serializable' && settings['transactions'] === 'replicas';
    return isWeaker ? { ...settings, level: 'serializable (repeatable read on standbys)' } : settings;
  },
  functions,
  transactions: ['list-append', 'key-value'],
  ...postgresCommands,
  load: loadPg,
  client,
  ready: async ({ connection }) => (await execute(connection, 'select 1')).rowCount === 1,
  setup: atPrimary(client, async (own) => {
    await own.query(`create table if not exists ${own.table} (key text primary key, value jsonb)`);
    await requireLevel(own.address, own, isDeclined);
  }),
  teardown: atPrimary(client, (own) => own.query(`drop table if exists ${own.table}`)),
  version: async ({ connection }) => String((await ask(connection, 'show server_version')) ?? unknownVersion),
  remarks: async ({ connection }) =>
    (await hasCitus(connection)) ? ["No Citus worker was tested, because the run's table is not distributed."] : [],
  async status(own) {
    const role = await own.role();
    if (role === 'standby' && (await ask(own.connection, 'select to_regclass($1) is null', [own.table])) === true)
      throw new Error(unreplicatedTable);
    return role === 'worker' ? [] : { leader: role === 'primary' };
  },
  peek: (own, key) => own.peek(key),
  likelyCause: (violation) =>
    isFailoverLoss(violation)
      ? 'Unless replication is synchronous, a failover may promote a standby that lacks acknowledged commits. Set synchronous_standby_names, or synchronous_mode in Patroni.'
      : undefined,
};
