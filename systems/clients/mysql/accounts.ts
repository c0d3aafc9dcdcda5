/**
 * Adds the accounts and roles that a user's file has created to the dumps of MySQL and MariaDB. Other accounts are left
 * out, because each node may have its own, such as one for replication or for a health check.
 */
import type { Json } from '../../../src/core/json.ts';
import type { Dump } from '../../../src/store-api/commands/command-fields.ts';
import type { StoreAddress } from '../../../src/store-api/definition.ts';
import { listAddresses } from '../primary.ts';
import type { Reader } from '../sql-commands/dialect.ts';
import { connect } from './connection.ts';

/** For each run, the names of the accounts that its commands have created. The clients of all nodes share them. */
const created = new Map<string | undefined, Set<string>>();

const nameOf = (user = 'user', host = 'host'): string => `concat(quote(${user}), '@', quote(${host}))`;

/**
 * The query for each facet, whose rows start with the account's name. They read the grant tables, because what
 * `SHOW GRANTS` prints may change at a restart. MariaDB has the first table of roles, and MySQL the second.
 */
const facetQueries = [
  [
    'privileges',
    `SELECT ${nameOf()}, select_priv, insert_priv, update_priv, delete_priv, create_priv, drop_priv, alter_priv,
      grant_priv, super_priv, plugin FROM mysql.user`,
  ],
  ['privileges on databases', `SELECT ${nameOf()}, db.* FROM mysql.db`],
  ['privileges on tables', `SELECT ${nameOf()}, db, table_name, table_priv FROM mysql.tables_priv`],
  ['privileges on columns', `SELECT ${nameOf()}, db, table_name, column_name, column_priv FROM mysql.columns_priv`],
  ['privileges on routines', `SELECT ${nameOf()}, db, routine_name, proc_priv FROM mysql.procs_priv`],
  ['roles', `SELECT ${nameOf()}, role FROM mysql.roles_mapping`],
  ['roles', `SELECT ${nameOf('to_user', 'to_host')}, from_user FROM mysql.role_edges`],
] as const;

export async function dumpAccounts({ tryRead }: Pick<Reader, 'tryRead'>, { run }: StoreAddress): Promise<Dump> {
  const names = created.get(run);
  const accounts = new Map<string, { [facet: string]: Json }>();
  for (const [facet, query] of names === undefined ? [] : facetQueries) {
    const rows = (await tryRead(query)) ?? [];
    for (const name of names ?? []) {
      const own = rows.flatMap(([first, ...rest]) => (first === name ? rest.map(String).join(' ') : []));
      if (own.length > 0) accounts.set(name, { type: 'account', ...accounts.get(name), [facet]: own.toSorted() });
    }
  }
  return Object.fromEntries(accounts);
}

/** Whether a node has a replication filter, which may keep the accounts from a replica by design. */
async function hasFilter(address: StoreAddress): Promise<boolean> {
  const session = await connect(address);
  // Each server knows only some of these statements.
  const queries = ['show master status', 'show binary log status', 'show all slaves status', 'show replica status'];
  const rows: object[] = [];
  for (const query of queries) rows.push(...(await session.connection.query<object[]>(query).catch(() => [])));
  session.close();
  return rows.flatMap(Object.entries).some(([name, value]) => /_(?:Do|Ignore)_(?:DB|Table)$/.test(name) && value);
}

/** Runs `send`, which sends the statements of a file, and notes the accounts that appear meanwhile. */
export async function trackAccounts(
  { read }: Pick<Reader, 'read'>,
  address: StoreAddress,
  send: () => Promise<void>,
): Promise<void> {
  const list = (): Promise<readonly string[] | null> =>
    read(`SELECT ${nameOf()} FROM mysql.user`).then(
      (rows) => rows.map(([name]) => name as string),
      () => null,
    );
  const before = await list();
  try {
    await send();
  } finally {
    // A rejected statement may still have created some of its accounts.
    const added = before === null ? [] : ((await list()) ?? []).filter((name) => !before.includes(name));
    const nodes = added.length === 0 ? [] : listAddresses(address);
    const filters = await Promise.all(nodes.map((node) => hasFilter(node).catch(() => true)));
    if (added.length > 0 && !filters.includes(true))
      created.set(address.run, new Set([...(created.get(address.run) ?? []), ...added]));
  }
}
