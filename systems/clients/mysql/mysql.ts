/** The client for MySQL and MariaDB, with replicas or with Galera. Each key is a row of the run's table. */
import type { Connection, SqlError } from 'mariadb';
import type { Json } from '../../../src/core/json.ts';
import { unknownVersion } from '../../../src/protocol/store-node.ts';
import type { ClientDefinition, StoreAddress, StoreClient } from '../../../src/store-api/definition.ts';
import { Redirect } from '../../../src/store-api/failures.ts';
import { databaseOption, loginOptions } from '../login.ts';
import { firstAnswer, optional } from '../optional.ts';
import { listAddresses } from '../../../src/store-api/reach.ts';
import { atPrimary, withClient } from '../primary.ts';
import {
  type Statements,
  isolationLevel,
  levelOption,
  mayRunAtReplica,
  requireLevel,
  snapshotModels,
  sqlSettings,
  tableOf,
  transact,
  transactionOptions,
  unreplicatedTable,
} from '../sql.ts';
import { tlsOptions } from '../tls.ts';
import { type CommandClient, createConnections, mysqlCommands } from './commands.ts';
import { type Session, classify, connect, errnoOf, isDeclined, loadMariadb } from './connection.ts';
import { createResendGuard } from './proxysql.ts';
import { createStatements } from './statements.ts';
import { messageOf } from '../../../src/core/errors.ts';

const functions = ['read', 'write', 'cas', 'delete', 'insert', 'add', 'elements', 'increment', 'count', 'txn'] as const;

export interface MysqlClient extends Session, CommandClient, Required<Pick<StoreClient, (typeof functions)[number]>> {
  readonly table: string;
  readonly isGalera: boolean;
  /** The statements of which `txn` consists. */
  readonly statements: Statements;
  /** Runs a statement on the primary. Throws `Redirect` on a replica. */
  query(text: string, values?: readonly string[]): Promise<unknown>;
  /** Reads the node's own copy of a key. */
  peek(key: string): Promise<Json>;
}

/** Returns the values of the named system or status variables, except those that the server lacks or hides. */
async function show(
  connection: Connection,
  kind: 'variables' | 'status',
  ...names: string[]
): Promise<Map<string, string>> {
  const rows: { Variable_name: string; Value: string }[] | null = await optional(
    isDeclined,
    connection.query(`show ${kind} where variable_name in (?)`, [names]),
  );
  return new Map(rows?.map((row) => [row.Variable_name, row.Value]));
}

/**
 * Returns whether the claimed models need reads to wait for earlier commits (`syncWait`), and a transaction to abort if a
 * row that it writes has changed since its snapshot (`snapshots`). Both are false with `session=server`, which keeps the server's values.
 */
function sessionNeeds({ options, claims = [] }: Pick<StoreAddress, 'options' | 'claims'>) {
  const needs = (models: RegExp): boolean =>
    options['session'] !== 'server' && claims.some((claim) => models.test(claim));
  return { syncWait: needs(/linearizable|^strict|^strong/), snapshots: needs(snapshotModels) };
}

/** Applies the session settings that the claim needs, and returns whether the node belongs to a Galera cluster. */
async function prepareSession(connection: Connection, address: StoreAddress): Promise<boolean> {
  const variables = await show(connection, 'variables', 'wsrep_on', 'innodb_snapshot_isolation', 'tidb_txn_mode');
  const isGalera = variables.get('wsrep_on') === 'ON';
  const { syncWait, snapshots } = sessionNeeds(address);
  // 7 makes reads, updates and inserts wait until the node has applied all earlier commits.
  if (isGalera && syncWait) await connection.query('set session wsrep_sync_wait = 7');
  if (variables.has('innodb_snapshot_isolation') && snapshots)
    await connection.query('set session innodb_snapshot_isolation = on');
  // TiDB's pessimistic transactions write to the latest row instead. Only they support read committed.
  if (variables.has('tidb_txn_mode') && snapshots && isolationLevel(address) === 'repeatable read')
    await connection.query("set session tidb_txn_mode = 'optimistic'");
  return isGalera;
}

/**
 * Classifies an error of a Galera node. If the node loses its cluster while it replicates a commit that an applier has
 * marked for abort, it reports a deadlock (1213), although the other nodes may still commit the write set.
 */
async function classifyOnGalera(connection: Connection, error: SqlError): Promise<never> {
  if (error.errno !== 1213) return classify(connection, error);
  const status = await show(connection, 'status', 'wsrep_ready').catch(() => null);
  if (status === null || status.get('wsrep_ready') === 'OFF') throw error;
  return classify(connection, error);
}

/**
 * Whether a replica thread is running, according to status variables that any user can read. Returns null if the server
 * lacks these variables, as MySQL 8 does.
 */
async function runsReplicaThreads(connection: Connection): Promise<boolean | null> {
  const values = [...(await show(connection, 'status', 'Slave_running', 'Slaves_running')).values()];
  return values.length === 0 ? null : values.some((value) => !['0', 'OFF'].includes(value));
}

/**
 * Returns a function that tells whether the node is a replica. Checking `read_only` is not enough: many replicas do not
 * set that variable, and root can write in spite of it.
 */
function replicaTest(connection: Connection): () => Promise<boolean> {
  const ask = (query: string): Promise<{ [column: string]: string | number | bigint }[]> => connection.query(query);
  const hasSource = (query: string) => async () =>
    (await ask(query)).some((source) =>
      Object.entries(source).some(([name, value]) => /_(?:IO|SQL)_Running$/.test(name) && value !== 'No'),
    );
  const readOnly = firstAnswer(isDeclined, () => ask('select @@global.read_only as read_only'));
  const replicates = firstAnswer(
    isDeclined,
    // In MariaDB, the next statement leaves out the connections that have a name.
    hasSource('show all slaves status'),
    hasSource('show replica status'),
    // Older servers know the statement only by this name.
    hasSource('show slave status'),
    () => runsReplicaThreads(connection),
  );
  return async () =>
    !['0', 'OFF'].includes(String((await readOnly())?.[0]?.['read_only'] ?? 0)) || (await replicates()) === true;
}

/** Whether a missing privilege (1227) keeps the client from recognizing a writable replica. */
async function hidesReplication(connection: Connection): Promise<boolean> {
  const isDenied = await connection.query('show replica status').then(
    () => false,
    (error: unknown) => (isDeclined(error) ? errnoOf(error) === 1227 : Promise.reject(error)),
  );
  return isDenied && (await runsReplicaThreads(connection)) === null;
}

/**
 * Throws if several unrelated servers accept writes, and the account lacks the privilege to ask which of them are
 * replicas. Without this check, the test would write to a replica and blame the store for the resulting stale reads.
 */
async function requireKnownPrimary(first: MysqlClient, address: StoreAddress): Promise<void> {
  if (first.isGalera || !(await hidesReplication(first.connection))) return;
  const identify = async (own: MysqlClient): Promise<string | undefined> => {
    const variables = await show(own.connection, 'variables', 'group_replication_group_name', 'server_id');
    // Count the members of a replication group as one writer, because all of them can accept writes. Identify any other
    // node by its server id, because several proxies may lead to the same server.
    return (await own.isReplica())
      ? undefined
      : variables.get('group_replication_group_name') || variables.get('server_id');
  };
  const writers = await Promise.all(
    listAddresses(address).map((one) => withClient(client(one), identify).catch(() => undefined)),
  );
  if (new Set(writers.filter((id) => id !== undefined)).size > 1)
    throw new Error(
      `several servers accept writes, and the user may not ask which of them are replicas. ${replicaAdvice}`,
    );
}

const replicaAdvice = 'Grant the user REPLICATION CLIENT, or set read_only on the replicas';

async function client(address: StoreAddress): Promise<MysqlClient> {
  const session = await connect(address);
  const { connection, database = tableOf(address) } = session;
  const isGalera = await prepareSession(connection, address).catch((error: unknown) => {
    session.close();
    throw error;
  });
  const table = `${connection.escapeId(database)}.${tableOf(address)}`;
  const execute = (text: string, values: readonly string[] = []) =>
    connection
      .query(text, values)
      .catch((error: SqlError) => (isGalera ? classifyOnGalera : classify)(connection, error));
  const isReplica = replicaTest(connection);
  // Ask before each operation, because a primary becomes a replica without a restart.
  async function atOwnPrimary<T>(operation: () => Promise<T>): Promise<T> {
    if (!isGalera && (await isReplica())) throw new Redirect('the node is a replica');
    return await operation();
  }
  const { once, annotate } = createResendGuard(execute);
  const query = (text: string, values?: readonly string[]) =>
    atOwnPrimary(async () => execute(await annotate(text), values));
  const change = <T>(operation: () => Promise<T>) => atOwnPrimary(() => once(operation));
  const update = (text: string, values: readonly string[]) => change(() => execute(text, values));
  const { statements, write, append, increment } = createStatements(execute, table, address);
  // A replica may not have the table yet.
  const peek = (key: string) =>
    statements
      .read(key)
      .catch((error: unknown) => ([1049, 1146].includes(errnoOf(error)) ? null : Promise.reject(error)));
  const read = (key: string) =>
    address.options['reads'] === 'replica' ? peek(key) : atOwnPrimary(() => statements.read(key));
  return {
    ...session,
    ...createConnections(session, address),
    table,
    isGalera,
    isReplica,
    annotate,
    statements,
    query,
    peek,
    read,
    write: (key, value) => change(() => write(key, value)),
    async cas(key, from, to) {
      const text = `update ${table} set value = ? where id = ? and value = ?`;
      return (await update(text, [JSON.stringify(to), key, JSON.stringify(from)])).affectedRows === 1;
    },
    delete: (key) => update(`delete from ${table} where id = ?`, [key]),
    insert: (key, value) =>
      update(`insert into ${table} values (?, ?)`, [key, JSON.stringify(value)]).then(
        () => true,
        (error: unknown) => (errnoOf(error) === 1062 ? false : Promise.reject(error)),
      ),
    add: (key, element) => change(() => append(key, element)),
    elements: async (key) => ((await read(key)) ?? []) as Json[],
    increment: (key, by) => change(() => increment(key, by)),
    count: async (key) => Number(await read(key)),
    txn(parts) {
      const run = () => transact(statements, parts, address.options);
      return mayRunAtReplica(address, parts) ? run() : atOwnPrimary(run);
    },
  };
}

const galeraState = async ({ connection }: MysqlClient, name: string): Promise<string | undefined> =>
  (await show(connection, 'status', name)).get(name);

export const mysql: ClientDefinition<MysqlClient> = {
  vocabulary: { leader: 'primary', follower: 'replica' },
  usualPorts: [3306, 4000, 6033],
  usualClaims: ['linearizable', 'serializable', 'snapshot-isolation', 'read-committed'],
  options: {
    ...loginOptions,
    ...tlsOptions,
    database: databaseOption,
    reads: {
      value: 'primary',
      choices: ['primary', 'replica'],
      summary: 'Which nodes serve single-key reads. With replica, every node does.',
    },
    level: levelOption,
    ...transactionOptions,
    session: {
      value: 'auto',
      choices: ['auto', 'server'],
      summary:
        "auto sets wsrep_sync_wait, innodb_snapshot_isolation and tidb_txn_mode if the claim needs them. server keeps the server's values.",
    },
  },
  settings: (run) => ({
    ...sqlSettings(run),
    ...(sessionNeeds(run).syncWait && {
      wsrep_sync_wait: "7 (on Galera, set for the test's sessions; session=server tests the server's value)",
    }),
    ...(sessionNeeds(run).snapshots && {
      innodb_snapshot_isolation: "on (if the server has it, set for the test's sessions)",
      ...(isolationLevel(run) === 'repeatable read' && {
        tidb_txn_mode: "optimistic (on TiDB, set for the test's sessions)",
      }),
    }),
  }),
  functions,
  transactions: ['list-append', 'key-value'],
  ...mysqlCommands,
  load: loadMariadb,
  client,
  ready: async (own) =>
    !own.isGalera || ((await galeraState(own, 'wsrep_local_state_comment')) ?? 'Synced') === 'Synced',
  async setup(first, address) {
    await requireKnownPrimary(first, address);
    await atPrimary(client, async (own) => {
      if (own.database === undefined) await own.query(`create database if not exists ${tableOf(address)}`);
      await own.query(
        `create table if not exists ${own.table} (id varchar(191) primary key, value longtext) engine = InnoDB`,
      );
      await requireLevel(address, own.statements, isDeclined);
    })(first, address);
  },
  teardown: (first, address) =>
    atPrimary(client, (own) =>
      own.query(
        own.database === undefined
          ? `drop database if exists ${tableOf(address)}`
          : `drop table if exists ${own.table}`,
      ),
    )(first, address),
  async version(own) {
    const version = (await show(own.connection, 'variables', 'version')).get('version') ?? unknownVersion;
    const provider = own.isGalera && (await galeraState(own, 'wsrep_provider_version'));
    return provider ? `${provider} on ${version}` : version;
  },
  remarks: async (own, { nodes = [] }) =>
    nodes.length > 1 && !own.isGalera && (await hidesReplication(own.connection))
      ? [
          `The user may not ask for replica status, so a replica without read_only counts as a primary. ${replicaAdvice}.`,
        ]
      : [],
  async status(own) {
    if (!own.isGalera) {
      if (!(await own.isReplica())) return { leader: true };
      await own.connection.query(`select 1 from ${own.table} limit 0`).catch((error: unknown) => {
        throw new Error(`${unreplicatedTable}: ${messageOf(error)}`);
      });
      return { leader: false };
    }
    if ((await galeraState(own, 'wsrep_ready')) === 'OFF') throw new Error('the node is outside the primary component');
    // Galera has no leader.
    return [];
  },
  peek: (own, key) => own.peek(key),
};
