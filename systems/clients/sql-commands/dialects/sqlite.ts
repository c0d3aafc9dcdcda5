/** The dialects of SQLite and of Turso, which reimplements it. */
import type { Dump } from '../../../../src/core/store-commands.ts';
import {
  type Grammar,
  type RaceDialect,
  type Reader,
  type SqlDialect,
  type SqlShell,
  extendGrammar,
} from '../dialect.ts';
import { collectFacets, quoteName, quoteString, readRows } from '../dumps.ts';
import { commonGrammar, postgresLikeGrammar, savepointGrammar } from './common-grammar.ts';
import { defineEmbeddedShell } from './embedded-shell.ts';
import { dropIndex, onConflictClauses } from './race-statements.ts';

/** The conflict clause FAIL is missing, because it keeps the rows that a rejected statement has already changed. */
const shared: Grammar = extendGrammar(commonGrammar, postgresLikeGrammar, savepointGrammar, {
  // These settings have an effect only before the first table is created.
  setup: ['{pageSize?}', '{autoVacuum?}', '{journalMode?}'],
  pageSize: ['PRAGMA page_size = {512|1024|65536}'],
  autoVacuum: ['PRAGMA auto_vacuum = {1|2}'],
  journalMode: ['PRAGMA journal_mode = WAL'],
  setting: [
    '{journalMode}',
    '{pageSize}',
    'PRAGMA cache_size = {2|10|2000}',
    'PRAGMA {foreign_keys|secure_delete|recursive_triggers|cache_spill} = {0|1}',
    'PRAGMA wal_autocheckpoint = {0|1|20}',
    'PRAGMA max_page_count = {100|1000000|1000000}',
  ],
  maintenance: [
    'VACUUM',
    'ANALYZE',
    'REINDEX',
    'PRAGMA incremental_vacuum',
    'PRAGMA wal_checkpoint({PASSIVE|FULL|RESTART|TRUNCATE})',
  ],
  begin: ['BEGIN IMMEDIATE'],
  primaryKey: ['PRIMARY KEY {DESC|AUTOINCREMENT}', 'PRIMARY KEY {conflict}'],
  conflict: ['ON CONFLICT {REPLACE|IGNORE|ROLLBACK|ABORT}'],
  columnOption: ['UNIQUE {conflict}', 'NOT NULL {conflict}', 'COLLATE {NOCASE|RTRIM}'],
  onReference: ['ON {DELETE|UPDATE} {CASCADE|SET NULL|SET DEFAULT|RESTRICT}', 'DEFERRABLE INITIALLY DEFERRED'],
  generated: ['STORED', 'VIRTUAL {UNIQUE|NOT NULL}'],
  tableOption: ['WITHOUT ROWID'],
  createTable: ['CREATE TABLE {newTable} (i0 INTEGER{primaryKey?}, {strictDefinition,}) STRICT'],
  strictDefinition: ['{newColumn} {strictType}{columnOption?}'],
  strictType: ['TEXT', 'ANY'],
  'strictType.i': ['INTEGER'],
  'strictType.o': ['INT'],
  'strictType.r': ['REAL'],
  'strictType.b': ['BLOB'],
  indexPart: ['{column} COLLATE NOCASE'],
  indexOption: ['WHERE {condition}'],
  schemaChange: ['{trigger}'],
  trigger: [
    'CREATE TRIGGER g{0..3} {BEFORE|AFTER} {INSERT|UPDATE|DELETE} ON {table} BEGIN {triggerBody}; END',
    'DROP TRIGGER g{0..3}',
  ],
  triggerBody: [
    'UPDATE {switch} SET {assignment} WHERE i0 = {0..9}',
    'DELETE FROM {switch} WHERE i0 = {101..120}',
    'INSERT OR REPLACE INTO {switch} (i0) VALUES ({0..9})',
    "SELECT RAISE({IGNORE|ABORT, 'no'})",
  ],
  onError: ['OR REPLACE', 'OR IGNORE', 'OR ROLLBACK'],
  update: ['UPDATE OR {REPLACE|IGNORE} {table} SET {assignment,}{where?}'],
  'type.b': ['BLOB'],
  'literal.b': ["x'{|00|ff00|6162}'"],
  // SQLite lets a column hold a value of any type.
  value: ["{7|1.5|'a'|x'00'}"],
  largeText: ["substr(replace(hex(zeroblob(35000)), '0', '{x|y}'), 1, {length})"],
  largeBytes: ['zeroblob({length})'],
});

const sqliteGrammar = extendGrammar(shared, {
  series: ['(WITH RECURSIVE s(n) AS (SELECT {key} UNION ALL SELECT n + 1 FROM s WHERE n < {endKey}) SELECT n FROM s)'],
  setting: [
    'PRAGMA journal_mode = {DELETE|TRUNCATE|PERSIST}',
    'PRAGMA mmap_size = {0|10000000}',
    'PRAGMA locking_mode = {NORMAL|EXCLUSIVE}',
  ],
  createTable: ['{virtualTable}'],
  virtualTable: [
    "CREATE VIRTUAL TABLE {tableName} USING fts5(i0, t11, t12{|, prefix='2'|, detail=none|, tokenize='trigram'})",
    'CREATE VIRTUAL TABLE {tableName} USING fts4(i0, t11, t12)',
    'CREATE VIRTUAL TABLE {tableName} USING rtree(i0, r1, r2)',
  ],
});

const tursoGrammar = extendGrammar(shared, {
  series: ['(SELECT value AS n FROM generate_series({key}, {endKey}))'],
  journalMode: ["PRAGMA journal_mode = 'mvcc'"],
  begin: ['BEGIN CONCURRENT'],
  createIndex: ['CREATE INDEX x{0..7} ON {table} USING fts ({column})'],
  alterTable: ['ALTER TABLE {table} ALTER COLUMN {column} TO {it} {type}'],
  view: [
    'CREATE MATERIALIZED VIEW w{0..1} AS SELECT {columns} FROM {table}{where?}',
    'CREATE MATERIALIZED VIEW w{0..1} AS SELECT {column}, count(*) AS total FROM {table} GROUP BY {it}',
  ],
});

interface SchemaEntry {
  readonly type: string;
  readonly name: string;
  readonly table: string;
  readonly sql: string;
}

/** The suffixes of the tables of FTS5, FTS4 and R*Tree. */
const innerTable = /_(?:data|idx|content|docsize|config|segments|segdir|stat|node|parent|rowid)$/;

/** Leaves out the engine's own tables, and those in which a virtual table keeps its data. Maintenance rewrites them. */
async function listSchema({ read }: Reader): Promise<readonly SchemaEntry[]> {
  const rows = await read("SELECT type, name, tbl_name, coalesce(sql, '') FROM main.sqlite_master");
  const entries = (rows as readonly (readonly string[])[]).map(([type = '', name = '', table = '', sql = '']) => ({
    type: /^CREATE (VIRTUAL TABLE|MATERIALIZED VIEW)/i.exec(sql)?.[1]?.toLowerCase() ?? type,
    name,
    table,
    sql,
  }));
  const virtual = new Set(entries.flatMap(({ type, name }) => (type === 'virtual table' ? name : [])));
  const isInner = (table: string): boolean => innerTable.test(table) && virtual.has(table.replace(innerTable, ''));
  return entries.filter(({ table }) => !/^(?:sqlite_|__turso_)/.test(table) && !isInner(table));
}

/** Names ignore the case of ASCII letters, and the schema may spell one table in several ways. */
const nameObject = (name: string): string => quoteName(name.replaceAll(/[A-Z]/g, (letter) => letter.toLowerCase()));

const hasRows = ({ type }: SchemaEntry): boolean => type.endsWith('table') || type === 'materialized view';

async function dump(reader: Reader): Promise<Dump> {
  const entries = await listSchema(reader);
  const objects = collectFacets(
    entries.flatMap(({ type, name, table, sql }) => {
      // Turso's VACUUM changes the spaces in the text of the schema.
      const text = sql.replaceAll(/\s+/g, ' ').replaceAll(/ ?(\W) ?/g, '$1') || name;
      const object = nameObject(table);
      if (type === 'index' || type === 'trigger') return [[object, type === 'index' ? 'indexes' : 'triggers', text]];
      return [
        [object, 'type', type],
        [object, 'schema', text],
      ];
    }),
  );
  for (const name of entries.filter(hasRows).map(({ table }) => nameObject(table)))
    objects[name]!['rows'] = await readRows(reader, `SELECT * FROM main.${name}`);
  // Migration tools keep their version in the header of the file.
  for (const field of ['user_version', 'application_id']) {
    const value = (await reader.tryRead(`PRAGMA main.${field}`))?.[0]?.[0] ?? 0;
    if (Number(value) !== 0) objects[field] = { type: 'header field', value };
  }
  return objects;
}

/** Only the start of a message counts, because the rest may be a user's text. Turso first names the call that failed. */
const internalError =
  /^(?:\w+ failed: )?(?:database disk image is malformed|malformed database schema|file is not a database|fts5: corrupt|corrupt database:|internal error:|i\/o error: short read)/i;

/**
 * Returns the query for a table's rows or definition. It strips whitespace from definitions, because Turso's VACUUM
 * changes it.
 */
function selectFacet(object: string, facet: string | undefined, type: string | undefined): string {
  if (type === 'header field') return `PRAGMA main.${object}`;
  if (facet === 'rows') return `SELECT * FROM main.${object}`;
  const name = object.replace(/^"(.*)"$/s, '$1').replaceAll('""', '"');
  return `SELECT type, replace(replace(replace(coalesce(sql, name), ' ', ''), char(9), ''), char(10), '')
    FROM main.sqlite_master WHERE lower(tbl_name) = ${quoteString(name)}`;
}

const shell: SqlShell = {
  software: /sqlite/i,
  isEmbedded: true,
  define: () => defineEmbeddedShell('sqlite3', '-batch -init /dev/null', '.mode quote'),
  error: '^(Parse error|Runtime error|Error)[ :]',
  internalError: 'malformed|not a database|[Cc]orrupt|[Ii]nternal error|short read',
  endMark: '.print %s',
  read: selectFacet,
  listReads: `SELECT 'SELECT * FROM main."' || replace(name, '"', '""') || '";' FROM main.sqlite_master WHERE type = 'table'`,
  integrity: {
    check: `    if ask "$node" 'PRAGMA integrity_check;'; then ! grep -Evx "'?ok'?" "$dir/answer" || found 'the integrity check has failed.'
    else cat "$dir/answer"; doubt='the integrity check could not run.'; fi`,
  },
  admin: new Map([['compact', 'VACUUM']]),
};

/**
 * Turso's experimental features. The script passes `--experimental-NAME` for each one that is set as an option of the
 * store.
 */
const tursoFeatures = ['views', 'generated_columns', 'without_rowid', 'index_method', 'vacuum', 'autovacuum'];

const tursoShell: SqlShell = {
  ...shell,
  software: /turso/i,
  define({ options }) {
    const features = tursoFeatures.filter((name) => options[name] === true);
    const flags = ['-q -m list', ...features.map((name) => `--experimental-${name.replace('_', '-')}`)];
    return defineEmbeddedShell('tursodb', flags.join(' '), '');
  },
  error: '^(Error:| +× )',
  endMark: "SELECT '%s';",
  admin: new Map([['compact', 'PRAGMA wal_checkpoint(truncate)']]),
};

const races: RaceDialect = {
  model: 'serializable',
  session: () => ['PRAGMA foreign_keys = ON'],
  // These are the texts of SQLITE_BUSY, SQLITE_LOCKED and SQLITE_SCHEMA.
  isAbort: ({ message }) => /database (?:table |schema )?is locked|database schema has changed/.test(message),
  hasSavepoints: true,
  upserts: onConflictClauses,
  maintenance: ['PRAGMA wal_checkpoint(TRUNCATE)', 'PRAGMA wal_checkpoint(PASSIVE)', 'VACUUM', 'ANALYZE'],
  schemaChanges: [dropIndex],
  driver: {
    program: 'sqlite-race.js',
    doubt: 'The SQLite that is part of Node may be another version than the tested one.',
  },
};

export const sqlite: SqlDialect = {
  grammar: sqliteGrammar,
  lexicon: { family: 'sqlite', metaPrefix: '.' },
  unsafe: /^attach\b|^vacuum\b.{0,200}\binto\b|\bload_extension\b|\b(?:writable_schema|\w+_store_directory)\b/i,
  // The integrity check depends on the last two, so it could fail once a restart has reset them.
  skipped:
    /^pragma (?:\w+\.)?\W?(?:synchronous|journal_mode\W+(?:off|memory)|ignore_check_constraints|case_sensitive_like)\b/i,
  async listColumns(reader) {
    const rows: string[][] = [];
    for (const { name } of (await listSchema(reader)).filter(({ type }) => type.endsWith('table')))
      for (const [, column] of (await reader.tryRead(`PRAGMA table_xinfo(${quoteName(name)})`)) ?? [])
        // A full-text table has a hidden column with its own name.
        if (column !== name) rows.push([quoteName(name), column as string]);
    return rows;
  },
  dump,
  async verify({ read }) {
    const problems = ((await read('PRAGMA integrity_check')).flat() as string[]).join('; ');
    return problems === 'ok' ? undefined : problems;
  },
  isInternalError: ({ message }) => internalError.test(message),
  shell,
  races,
};

export const turso: SqlDialect = {
  ...sqlite,
  grammar: tursoGrammar,
  shell: tursoShell,
  races: {
    ...races,
    model: 'snapshot-isolation',
    isAbort: (error, model) =>
      races.isAbort(error, model) ||
      /database is busy|snapshot is stale|schema (?:changed|conflict)|write-write conflict|commit dependency aborted/i.test(
        error.message,
      ),
    modeQuery: 'PRAGMA journal_mode',
    beginByMode: { mvcc: 'BEGIN CONCURRENT' },
    driver: { program: 'turso-race.js' },
  },
};
