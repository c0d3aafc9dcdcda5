/** The transactions of the PostgreSQL client. */
import type { Client } from 'pg';
import type { Json } from '../../../src/core/json.ts';
import type { StoreAddress, StoreClient } from '../../../src/store-api/definition.ts';
import { optional } from '../optional.ts';
import { type Statements, isolationLevel, mayRunAtReplica, tableOf, transact } from '../sql.ts';
import { execute, isDeclined } from './connection.ts';

type Query = (text: string, values?: readonly unknown[]) => ReturnType<typeof execute>;

/** The parts of the client that transactions use. `write` and `append` are upserts, and the reads need the primary. */
interface Session extends Pick<Statements, 'read' | 'readAll' | 'write' | 'append'> {
  readonly connection: Client;
  readonly address: StoreAddress;
  readonly isStandby: () => Promise<boolean>;
  /** Runs a statement on the primary. Throws `Redirect` on any other node. */
  readonly query: Query;
}

/**
 * PostgreSQL looks for a deadlock only after a second by default, so a workload with few keys would mostly wait. Only a
 * superuser may shorten that time, and compatible stores may lack the setting. `set local` ends with the transaction,
 * so it does not stay on a pooler's connection.
 */
const deadlockTimeout = {
  test: "select from pg_settings where name = 'deadlock_timeout' and current_setting('is_superuser') = 'on'",
  statement: "set local deadlock_timeout = '10ms'",
};

export function createTransactions(session: Session): Pick<Statements, 'begin'> & Required<Pick<StoreClient, 'txn'>> {
  const { connection, address, query } = session;
  const table = tableOf(address);
  const level = isolationLevel(address);
  let setsDeadlockTimeout: boolean | undefined;
  async function begin(): Promise<unknown> {
    setsDeadlockTimeout ??= (await optional(isDeclined, query(deadlockTimeout.test)))?.rowCount === 1;
    return await query(`begin isolation level ${level}${setsDeadlockTimeout ? `; ${deadlockTimeout.statement}` : ''}`);
  }
  async function updateOrInsert(update: string, key: string, value: Json): Promise<void> {
    const values = [key, JSON.stringify(value)];
    const { rowCount } = await query(`update ${table} set value = ${update} where key = $1`, values);
    if (rowCount === 0) await query(`insert into ${table} values ($1, $2)`, values);
  }
  const onPrimary: Statements = {
    ...session,
    begin,
    ...(address.options['writes'] === 'update-insert' && {
      write: (key, value) => updateOrInsert('$2', key, value),
      append: (key, element) => updateOrInsert('value || $2', key, [element]),
    }),
  };
  const here: Query = (text, values) => execute(connection, text, values);
  async function readHere(keys: readonly string[]): Promise<ReadonlyMap<string, Json>> {
    const { rows } = await here(`select key, value from ${table} where key = any($1)`, [keys]);
    return new Map(rows.map(({ key, value }) => [key, value]));
  }
  const onAnyNode: Statements = {
    ...onPrimary,
    // A standby rejects the level serializable.
    begin: () => here(`begin isolation level ${level === 'serializable' ? 'repeatable read' : level}`),
    query: here,
    read: async (key) => (await readHere([key])).get(key) ?? null,
    readAll: readHere,
    // A single select has one snapshot anyway, so it saves two round trips.
    ...(address.options['selects'] === 'single' && { begin: async () => {}, query: async () => {} }),
  };
  return {
    begin,
    async txn(parts) {
      // The primary keeps the level serializable, so that a store without standbys is not blamed for a weaker one.
      const isLocal = mayRunAtReplica(address, parts) && (level !== 'serializable' || (await session.isStandby()));
      return await transact(isLocal ? onAnyNode : onPrimary, parts, address.options);
    },
  };
}
