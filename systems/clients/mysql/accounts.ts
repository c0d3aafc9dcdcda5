/**
 * Adds the accounts and roles that a user's file has created to the dumps of MySQL and MariaDB. Other accounts are left
 * out, because each node may have its own, such as one for replication or for a health check.
 */
import type { Connection } from 'mariadb';
import type { Dump } from '../../../src/core/store-commands.ts';
import type { StoreAddress } from '../../../src/store-api/definition.ts';
import { listAddresses } from '../../../src/store-api/reach.ts';
import { connect, errnoOf } from './connection.ts';

/** For each run, the names of the accounts that its commands have created. The clients of all nodes share them. */
const created = new Map<string | undefined, ReadonlySet<string>>();

type Row = { readonly [column: string]: unknown };

/**
 * The grant tables, each of which becomes a facet. They are read directly, because the output of `SHOW GRANTS` may change
 * at a restart. Only MariaDB has `roles_mapping`, and only MySQL has the last two.
 */
const grantTables = [
  'user',
  'db',
  'tables_priv',
  'columns_priv',
  'procs_priv',
  'roles_mapping',
  'role_edges',
  'global_grants',
];

/** Matches the columns with a password's hash, and those in which each node records its own time or session. */
const ignoredColumn = /password|authentication|timestamp|grantor/i;

const noSuchTable = 1146;

/** Returns the rows of a grant table, each with the name of its account. */
async function readGrants(connection: Connection, table: string): Promise<readonly { name: string; text: string }[]> {
  const prefix = table === 'role_edges' ? 'to_' : '';
  const rows = await connection
    .query<Row[]>(`SELECT concat(quote(${prefix}user), '@', quote(${prefix}host)) AS name, t.* FROM mysql.${table} t`)
    .catch((error: unknown): Row[] | Promise<never> => (errnoOf(error) === noSuchTable ? [] : Promise.reject(error)));
  return rows.map(({ name, ...columns }) => ({
    name: String(name),
    text: Object.entries(columns)
      .flatMap(([column, value]) => (ignoredColumn.test(column) || value === 'N' ? [] : `${column}=${String(value)}`))
      .join(' '),
  }));
}

export async function dumpAccounts(connection: Connection, { run }: StoreAddress): Promise<Dump> {
  const names = created.get(run);
  if (names === undefined) return {};
  const accounts = new Map<string, Map<string, readonly string[]>>();
  for (const table of grantTables)
    for (const { name, text } of await readGrants(connection, table)) {
      if (!names.has(name)) continue;
      const facets = accounts.get(name) ?? new Map<string, readonly string[]>();
      accounts.set(name, facets.set(`mysql.${table}`, [...(facets.get(`mysql.${table}`) ?? []), text].toSorted()));
    }
  return Object.fromEntries(
    Array.from(accounts, ([name, facets]) => [name, { type: 'account', ...Object.fromEntries(facets) }]),
  );
}

/** Whether a field of a replication status, such as `Replicate_Ignore_DB`, sets a filter. */
const isFilter = ([name, value]: [string, unknown]): boolean =>
  /_(?:Do|Ignore)_(?:DB|Table)$/.test(name) && Boolean(value);

/**
 * Whether this node's accounts can be compared. They cannot if it has a replication filter, or if its grant tables use
 * MyISAM, which a crash may damage. Rejects if the client may not read those tables.
 */
async function keepsAccounts(address: StoreAddress): Promise<boolean> {
  const session = await connect(address);
  const { connection } = session;
  try {
    for (const table of grantTables) await readGrants(connection, table);
    const [{ Engine: engine } = {}] = await connection.query<Row[]>("SHOW TABLE STATUS FROM mysql LIKE 'db'");
    const statuses: Row[] = [];
    // Each server knows only some of these statements.
    for (const subject of ['MASTER', 'BINARY LOG', 'ALL SLAVES', 'REPLICA'])
      statuses.push(...(await connection.query<Row[]>(`SHOW ${subject} STATUS`).catch(() => [])));
    return engine !== 'MyISAM' && !statuses.some((row) => Object.entries(row).some(isFilter));
  } finally {
    session.close();
  }
}

/** Runs `send`, which sends the statements of a file, and notes the accounts that appear meanwhile. */
export async function trackAccounts(
  open: () => Promise<Connection>,
  address: StoreAddress,
  send: () => Promise<void>,
): Promise<void> {
  const list = (): Promise<readonly string[] | null> =>
    open()
      .then((connection) => readGrants(connection, 'user'))
      .then(
        (rows) => rows.map(({ name }) => name),
        () => null,
      );
  const before = await list();
  try {
    await send();
  } finally {
    // A rejected statement may still have created some of its accounts.
    const added = before === null ? [] : ((await list()) ?? []).filter((name) => !before.includes(name));
    const nodes = added.length === 0 ? [] : listAddresses(address);
    const answers = await Promise.all(nodes.map((node) => keepsAccounts(node).catch(() => false)));
    if (added.length > 0 && !answers.includes(false))
      created.set(address.run, new Set([...(created.get(address.run) ?? []), ...added]));
  }
}
