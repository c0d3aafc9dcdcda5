/** The hooks of the workload `commands` for PostgreSQL. */
import { once } from 'node:events';
import type { Client, DatabaseError } from 'pg';
import { messageOf } from '../../../src/core/errors.ts';
import type { Json } from '../../../src/core/json.ts';
import type { StoreAddress } from '../../../src/store-api/definition.ts';
import { Redirect, Refused, isRefused } from '../../../src/store-api/failures.ts';
import { optional } from '../optional.ts';
import { postgres as dialect } from '../sql-commands/dialects/postgres.ts';
import { type SqlFields, sqlCommands } from '../sql-commands/hooks.ts';
import { LazyConnection } from '../sql-commands/lazy-connection.ts';
import { codeOf, connect, execute, isDeclined, loadPg } from './connection.ts';

export interface CommandClient {
  readonly connection: Client;
  /** The commands have their own connection, so that their settings and temporary tables cannot affect a dump. */
  readonly session: LazyConnection<Client>;
  readonly reader: LazyConnection<Client>;
  /** Throws `Redirect` on a standby. */
  requirePrimary(): Promise<void>;
  close(): Promise<void>;
}

/** The settings that affect the text of a dump. A command may change their defaults, as ALTER DATABASE does. */
const readerSettings = `SET search_path = public; SET datestyle = ISO; SET intervalstyle = postgres; SET timezone = UTC;
  SET extra_float_digits = 3; SET bytea_output = hex; SET lc_monetary = 'C'; SET quote_all_identifiers = off;
  SET statement_timeout = 0`;

const end = (connection: Client): Promise<void> => connection.end();

export function createConnections(connection: Client, address: StoreAddress): Omit<CommandClient, 'requirePrimary'> {
  async function openReader(): Promise<Client> {
    const reader = await connect(address);
    await reader.query(readerSettings).catch(async (error: unknown) => {
      await reader.end();
      throw error;
    });
    return reader;
  }
  const session = new LazyConnection(() => connect(address), end);
  const reader = new LazyConnection(openReader, end);
  function close(): Promise<void> {
    session.close();
    reader.close();
    return connection.end();
  }
  return { connection, session, reader, close };
}

/**
 * Any error of the server is a rejection, unless it ends the connection (FATAL, PANIC, classes 08 and 57P), comes from
 * the operating system (58), or says that the outcome is unknown (40003).
 */
function reject(error: unknown): never {
  const { severity } = error as Partial<DatabaseError>;
  const isAnswer = severity !== undefined && !/^(?:FATAL|PANIC)$/.test(severity);
  if (!isRefused(error) && (!isAnswer || /^(?:08|57P|58|40003)/.test(codeOf(error)))) throw error;
  throw new Refused(messageOf(error), { cause: error });
}

/** Whether an error has SQLSTATE class 58, which covers operating system errors such as a table's missing file. */
const isFileError = (error: unknown): boolean => error !== undefined && codeOf(error).startsWith('58');

/** A read has no side effects, so a file error is a definite failure. */
function rejectRead(error: unknown): never {
  if (isFileError(error)) throw new Refused(messageOf(error), { cause: error });
  return reject(error);
}

/** The methods with which the library's connection sends the rows of `COPY ... FROM STDIN`. Its types omit them. */
interface CopyConnection {
  sendCopyFromChunk(chunk: Buffer): void;
  endCopyFrom(): void;
}

async function copyRows(session: Client, sql: string, rows: string): Promise<void> {
  const { Query } = await loadPg();
  const copy = Object.assign(new Query(sql), {
    handleCopyInResponse(connection: CopyConnection): void {
      connection.sendCopyFromChunk(Buffer.from(rows));
      connection.endCopyFrom();
    },
  });
  await once(session.query(copy), 'end');
}

async function query(own: CommandClient, sql: string): Promise<readonly never[]> {
  await own.requirePrimary();
  const session = await own.session.get().catch((error: unknown) => {
    throw new Redirect(messageOf(error));
  });
  const [, copy, rows = ''] = /^(copy\b[^\n]*);\n(.*)\\\.$/is.exec(sql) ?? [];
  await (copy === undefined ? execute(session, sql) : copyRows(session, copy, rows)).catch(reject);
  return [];
}

async function read(own: CommandClient, text: string): Promise<readonly Json[][]> {
  const reader = await own.reader.get();
  return (await reader.query<Json[]>({ text, rowMode: 'array' }).catch(rejectRead)).rows;
}

async function querySession(own: CommandClient, sql: string): Promise<readonly Json[][]> {
  await own.requirePrimary();
  const { fields, rows, rowCount } = await execute(own.connection, sql).catch(reject);
  return fields.length === 0 ? [[rowCount]] : rows.map((row) => Object.values(row));
}

const fields = sqlCommands<CommandClient>({
  dialect: { ...dialect, isInternalError: (error) => dialect.isInternalError(error) || isFileError(error.cause) },
  query,
  read,
  querySession,
});

export const postgresCommands: SqlFields<CommandClient> = {
  ...fields,
  commands: { ...fields.commands, onlyIfNamed: true },
  async position({ connection }) {
    const position = `select case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_flush_lsn() end as lsn`;
    return (await optional(isDeclined, execute(connection, position)))?.rows[0].lsn ?? undefined;
  },
};
