/**
 * Reads, restores and checks the two tables on which SQL races run. Each row has a `tag` that no statement changes, and that
 * no other row has. It identifies the row in a dump, whatever happens to its keys.
 */
import { groupBy } from '../../../../src/core/group-by.ts';
import type { Race, RaceData } from '../../../../src/core/race.ts';
import type { Dump } from '../../../../src/core/store-commands.ts';
import type { Constraint, Query, Reader } from '../dialect.ts';
import { type RacingSql, alone } from './command.ts';

/** The columns of each table. `t` comes first, because `c.p` may be a foreign key to it. */
const tables = { t: ['id', 'a', 'b'], c: ['id', 'p'] } as const;

type Row = { readonly [column: string]: number | null };

const nameRow = (table: string, tag: unknown): string => `row ${Number(tag)} of ${table}`;

const listRows = <Facets>(dump: { readonly [name: string]: Facets }, table: string): [string, Facets][] =>
  Object.entries(dump).filter(([name]) => name.endsWith(` of ${table}`));

export const dropStatements: readonly string[] = Object.keys(tables)
  .toReversed()
  .map((table) => `DROP TABLE IF EXISTS ${table}`);

export async function dropTables(query: Query): Promise<void> {
  for (const sql of dropStatements) await query(sql);
}

/** Converts data from the history, in which each value is JSON text, back to a dump. */
export const parseDump = (data: RaceData): Dump =>
  Object.fromEntries(
    Object.entries(data).map(([name, row]) => [
      name,
      Object.fromEntries(Object.entries(row).map(([column, json]) => [column, JSON.parse(json) as number | null])),
    ]),
  );

/** Returns a full scan of each table, with the rows that it must return if the database matches `dump`. */
export const listScans = (dump: Dump): readonly { readonly sql: string; readonly rows: unknown }[] =>
  Object.entries(tables).map(([table, own]) => {
    const columns = ['tag', ...own];
    const rows = listRows(dump, table).map(([, row]) => columns.map((column) => row?.[column]));
    return { sql: `SELECT ${columns.join(', ')} FROM ${table}`, rows };
  });

/** Dumps both tables, with one object per row. A missing table counts as empty, because shrinking may remove its CREATE. */
export async function dumpTables({ tryRead }: Reader): Promise<Dump> {
  const dump: Record<string, Row> = {};
  for (const [table, own] of Object.entries(tables)) {
    const columns = ['tag', ...own];
    for (const cells of (await tryRead(`SELECT ${columns.join(', ')} FROM ${table} ORDER BY ${columns.join(', ')}`)) ??
      []) {
      let name = nameRow(table, cells[0]);
      // A faulty engine may have duplicated a row.
      while (name in dump) name = `another ${name}`;
      dump[name] = Object.fromEntries(
        columns.map((column, at) => [column, cells[at] === null ? null : Number(cells[at])]),
      );
    }
  }
  return dump;
}

/** Returns the setup with the rows of `data` in place of its own. */
export function restore({ setup }: Race<RacingSql>, data: RaceData): readonly RacingSql[] {
  const inserts = Object.entries(tables).flatMap(([table, own]) => {
    const columns = ['tag', ...own];
    const rows = listRows(data, table).map(([, row]) => `(${columns.map((column) => row[column]).join(', ')})`);
    return rows.length === 0
      ? []
      : alone({ sql: `INSERT INTO ${table} (${columns.join(', ')}) VALUES ${rows.join(', ')}` });
  });
  return [...setup.filter(({ steps }) => steps[0]?.fills !== true), ...inserts];
}

const listValues = (dump: Dump, table: string, column: string): readonly (number | null)[] =>
  listRows(dump, table).map(([, row]) => (row as Row)[column] ?? null);

function checkConstraint(dump: Dump, { kind, table, column }: Constraint): string | undefined {
  const values = listValues(dump, table, column);
  if (kind === 'not null')
    return values.includes(null) ? `the column ${column} of ${table} has NULL, although it is NOT NULL` : undefined;
  const parents = listValues(dump, 't', 'id');
  const bad = values.find(
    (value, index) => value !== null && (kind === 'unique' ? values.indexOf(value) < index : !parents.includes(value)),
  );
  if (bad === undefined) return undefined;
  return kind === 'unique'
    ? `two rows of ${table} have ${column} = ${bad}, although that column is unique`
    : `a row of ${table} has ${column} = ${bad}, although its foreign key needs a row of t with that id`;
}

export const findBrokenConstraint = (dump: Dump, accepted: readonly RacingSql[]): string | undefined =>
  accepted
    .flatMap(({ steps }) => steps.flatMap(({ adds = [] }) => adds))
    .map((one) => checkConstraint(dump, one))
    .find((text) => text !== undefined);

/** Returns a condition for each value of each column of `t`, and the number of rows in the dump that meet it. */
export const listLookups = (dump: Dump): readonly { readonly condition: string; readonly length: number }[] =>
  tables.t.flatMap((column) =>
    [...groupBy(listValues(dump, 't', column), (value) => value)].flatMap(([value, { length }]) =>
      value === null ? [] : { condition: `${column} = ${value}`, length },
    ),
  );

/** Checks that lookups by value, which use an index if there is one, agree with the table scan in `dump`. */
async function checkLookups({ tryRead }: Reader, dump: Dump): Promise<string | undefined> {
  const lookups = listLookups(dump);
  if (lookups.length === 0) return undefined;
  const selects = lookups.map(({ condition }, index) => `SELECT ${index}, tag FROM t WHERE ${condition}`);
  const found = (await tryRead(selects.join(' UNION ALL ')))?.map(([index]) => Number(index));
  for (const [index, { condition, length }] of lookups.entries()) {
    const count = found?.filter((one) => one === index).length ?? length;
    if (count !== length) return `a scan of t finds ${length} rows with ${condition}, but a lookup finds ${count}`;
  }
  return undefined;
}

export async function checkTables(
  reader: Reader,
  dump: Dump,
  accepted: readonly RacingSql[],
): Promise<string | undefined> {
  return findBrokenConstraint(dump, accepted) ?? (await checkLookups(reader, dump));
}
