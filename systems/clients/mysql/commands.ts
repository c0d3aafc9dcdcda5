/** The hooks of the workload `commands` for MySQL and MariaDB. */
import type { SqlError, UpsertResult } from 'mariadb';
import { messageOf } from '../../../src/core/errors.ts';
import type { Json } from '../../../src/core/json.ts';
import type { StoreAddress } from '../../../src/store-api/definition.ts';
import { Redirect, Refused, isRedirect, isRefused } from '../../../src/store-api/failures.ts';
import { tableOf } from '../sql.ts';
import type { SqlCommand } from '../sql-commands/command.ts';
import { mysql as dialect } from '../sql-commands/dialects/mysql.ts';
import { type SqlFields, sqlCommands } from '../sql-commands/hooks.ts';
import { LazyConnection } from '../sql-commands/lazy-connection.ts';
import { dumpAccounts, trackAccounts } from './accounts.ts';
import { type Session, connect } from './connection.ts';
import type { ResendGuard } from './proxysql.ts';

export interface CommandClient extends Pick<ResendGuard, 'annotate'> {
  readonly main: Session;
  /** The commands have their own connection, so that their settings and temporary tables cannot affect a dump. */
  readonly session: LazyConnection<Session>;
  readonly reader: LazyConnection<Session>;
  /**
   * The address with which the client was opened. Unlike the address passed to hooks, it has any login that the
   * definition added.
   */
  readonly address: StoreAddress;
  isReplica(): Promise<boolean>;
  close(): void;
}

const end = (session: Session): void => session.close();

export function createConnections(main: Session, address: StoreAddress): Omit<CommandClient, 'isReplica' | 'annotate'> {
  const open = (settings: readonly string[]) => async (): Promise<Session> => {
    const session = await connect(address);
    try {
      if (session.database === undefined) await session.connection.query(`use ${tableOf(address)}`);
      for (const setting of settings) await session.connection.query(setting);
      return session;
    } catch (error) {
      session.close();
      throw error;
    }
  };
  const session = new LazyConnection(open([]), end);
  const reader = new LazyConnection(open(["set time_zone = '+00:00', sql_mode = ''"]), end);
  function close(): void {
    session.close();
    reader.close();
    main.close();
  }
  return { main, session, reader, address, close };
}

/**
 * The errors that leave the outcome unknown: a shutdown (1053), a failed commit (1180, 1181), an interrupted statement
 * (1317, 1927), a deadlock, which Galera also reports for an interrupted commit (1213), and Group Replication's failed
 * commit (3100, and in old versions 3101).
 */
const indeterminate = new Set([1053, 1180, 1181, 1213, 1317, 1927, 3100, 3101]);

/** Any other error of the server is a rejection. The library's own errors have no `sqlMessage`, or the numbers from 45,000. */
function reject(error: SqlError): never {
  const { errno, sqlMessage, fatal } = error;
  if (fatal || !sqlMessage || errno >= 45_000 || indeterminate.has(errno)) throw error;
  // A Galera node that is outside the primary component (1047) has not looked at the statement.
  throw errno === 1047 ? new Redirect(sqlMessage) : new Refused(sqlMessage, { cause: error });
}

async function query(own: CommandClient, sql: string): Promise<readonly never[]> {
  if (await own.isReplica()) throw new Redirect('the node is a replica');
  const { connection } = await own.session.get().catch((error: unknown) => {
    throw new Redirect(messageOf(error));
  });
  await connection.query(await own.annotate(sql)).catch(reject);
  return [];
}

/** Returns each value as the text that the server has sent. Bytes that are not UTF-8 become hexadecimal. */
function toText(bytes: Buffer | null): string | null {
  const text = bytes?.toString() ?? null;
  return text?.includes('\uFFFD') === true ? `0x${bytes?.toString('hex')}` : text;
}

async function read(own: CommandClient, sql: string): Promise<readonly Json[][]> {
  const { connection } = await own.reader.get();
  return await connection
    .query<Json[][]>({ sql, rowsAsArray: true, typeCast: (column) => toText(column.buffer()) })
    .catch(reject);
}

/**
 * Returns the queries for the last transaction of Galera, of MariaDB, and of MySQL if it uses GTIDs. A MariaDB replica
 * has transactions of its own, for example when it has emptied a MEMORY table, and gtid_slave_pos leaves those out.
 */
const listPositionQueries = (isReplica: boolean): readonly string[] => [
  "show status where variable_name = 'wsrep_last_committed' and value > 0",
  `show global variables where variable_name in ('gtid_${isReplica ? 'slave' : 'current'}_pos', 'gtid_executed') and value <> ''`,
];

/** The bit SERVER_STATUS_IN_TRANS of the status that the server sends with each reply. */
const inTransaction = 1;

/** The clients whose main connection has been set up for races: it is not on a replica, and has selected the database. */
const racing = new WeakSet<CommandClient>();

const deadlock = 1213;

/** Runs a statement of a race on the main connection, where settings such as `innodb_snapshot_isolation` already apply. */
async function querySession(own: CommandClient, sql: string): Promise<readonly Json[][]> {
  const { connection, database } = own.main;
  if (!racing.has(own)) {
    if (await own.isReplica()) throw new Redirect('the node is a replica');
    if (database === undefined) await connection.query(`use ${tableOf(own.address)}`);
    racing.add(own);
  }
  const result = await connection
    .query<Json[][] | UpsertResult>({ sql, rowsAsArray: true, typeCast: (column) => toText(column.buffer()) })
    .catch(async (error: SqlError) => {
      if (error.errno !== deadlock) return reject(error);
      // A Galera node also reports a deadlock if it loses its cluster during a commit, which may still take effect.
      const lost = await connection.query<unknown[]>(
        "show status where variable_name = 'wsrep_cluster_status' and value = 'non-Primary'",
      );
      throw lost.length > 0 ? error : new Refused(error.sqlMessage ?? '', { cause: error });
    });
  return Array.isArray(result) ? result : [[result.affectedRows]];
}

const fields = sqlCommands<CommandClient>({ dialect, query, read, querySession });

const ignoreRejection = (error: unknown): void => {
  if (!isRefused(error)) throw error;
};

async function send(own: CommandClient, command: SqlCommand, address: StoreAddress): Promise<void> {
  // A replica that gets statements instead of rows loses a temporary table when it restarts, and then stops replicating.
  if (command.statements.some((sql) => /^create\s+(?:or\s+replace\s+)?temporary\b/i.test(sql)))
    await query(own, 'set session binlog_format = row').catch(ignoreRejection);
  // A transaction is still open if a user's file has turned off autocommit, or if a procedure has started one.
  const commit = async (): Promise<void> => {
    const session = await own.session.get();
    if (((session.connection.info?.status ?? 0) & inTransaction) !== 0) await session.connection.query('commit');
  };
  await fields.commands.run(own, command as never, address).then(commit, async (error: unknown) => {
    if (isRefused(error) && !isRedirect(error)) await commit();
    throw error;
  });
}

/** A procedure or a prepared statement may create an account too. */
const mayCreateAccount = /\b(?:user|role|grant|call|execute)\b/i;

const run: typeof send = (own, command, address) =>
  command.isFromFile && command.statements.some((sql) => mayCreateAccount.test(sql))
    ? trackAccounts(
        async () => (await own.reader.get()).connection,
        own.address,
        () => send(own, command, address),
      )
    : send(own, command, address);

export const mysqlCommands: SqlFields<CommandClient> = {
  ...fields,
  async dump(own, address) {
    const objects = await fields.dump(own, address);
    return { ...objects, ...(await dumpAccounts((await own.reader.get()).connection, address).catch(reject)) };
  },
  commands: { ...fields.commands, run, onlyIfNamed: true },
  async position(own) {
    for (const sql of listPositionQueries(await own.isReplica())) {
      const [row] = await read(own, sql);
      if (row !== undefined) return row[1];
    }
    return undefined;
  },
};
