/** The dialect of MySQL and MariaDB. Each of them rejects the few templates that are meant for the other. */
import { type Dump, unreadable } from '../../../../src/core/store-commands.ts';
import { isRefused } from '../../../../src/store-api/failures.ts';
import { describeSoftware } from '../../judging-script.ts';
import { quoteText } from '../../shell-text.ts';
import { type Reader, type SqlDialect, type SqlShell, extendGrammar } from '../dialect.ts';
import { collectFacets, filterFacets, readRows } from '../dumps.ts';
import { commonGrammar, savepointGrammar } from './common-grammar.ts';
import { defineMysqlShell } from './mysql-shell.ts';

/** A schema change commits the open transaction, so it is never a `step`. Galera needs a primary key in every table. */
const grammar = extendGrammar(commonGrammar, savepointGrammar, {
  setting: [
    'SET SESSION TRANSACTION ISOLATION LEVEL {READ COMMITTED|REPEATABLE READ|SERIALIZABLE}',
    'SET SESSION sort_buffer_size = {32768|262144}',
  ],
  maintenance: ['OPTIMIZE TABLE {table}', 'ANALYZE TABLE {table}', 'ALTER TABLE {table} FORCE'],
  tableName: ['t{0..3}', 't{0..3}', '`T {0..1}`'],
  primaryKey: ['PRIMARY KEY AUTO_INCREMENT'],
  generated: ['STORED'],
  tableOption: [
    'ROW_FORMAT = {DYNAMIC|COMPACT|REDUNDANT|COMPRESSED}',
    'PARTITION BY HASH (i0) PARTITIONS {2..3}',
    'CHARACTER SET {utf8mb4|latin1}',
  ],
  constraint: [', FOREIGN KEY (i0) REFERENCES {other} (i0) ON DELETE {CASCADE|RESTRICT}'],
  indexPart: ['{column}', '{column}({1..5})'],
  createIndex: ['CREATE FULLTEXT INDEX x{0..7} ON {table} ({column})'],
  alterTable: [
    'ALTER TABLE {table} ADD COLUMN {definition} FIRST{algorithm?}',
    'ALTER TABLE {table} MODIFY COLUMN {writable} {type}{columnOption?}{algorithm?}',
    'ALTER TABLE {table} DROP COLUMN {column}{algorithm?}',
    'ALTER TABLE {table} {tableOption}',
  ],
  algorithm: [', ALGORITHM = {INSTANT|INPLACE|COPY}'],
  schemaChange: ['{trigger}', 'TRUNCATE TABLE {table}', 'CREATE TABLE {tableName} LIKE {table}'],
  trigger: [
    'CREATE TRIGGER g{0..3} BEFORE {INSERT|UPDATE} ON {table} FOR EACH ROW SET NEW.{writable} = {literal}',
    'CREATE TRIGGER g{0..3} AFTER {INSERT|UPDATE|DELETE} ON {table} FOR EACH ROW DELETE FROM {switch} WHERE i0 = {0..9}',
    'DROP TRIGGER g{0..3}',
  ],
  drop: ['DROP INDEX x{0..7} ON {table}'],
  onError: ['IGNORE'],
  upsert: ['ON DUPLICATE KEY UPDATE {writable} = {literal}'],
  insert: ['REPLACE INTO {table} ({targets}) VALUES {row,}'],
  // Both servers end a recursion after 1,000 steps.
  count: ['900'],
  series: [
    '(WITH RECURSIVE s(n) AS (SELECT {key} UNION ALL SELECT n + 1 FROM s WHERE n < {endKey}) SELECT n FROM s) s',
  ],
  'type.t': ['MEDIUMTEXT', 'VARCHAR(300)'],
  'type.b': ['MEDIUMBLOB', 'VARBINARY(300)'],
  'type.d': ['DATETIME(3)'],
  'literal.b': ["x'{|00|ff00|6162}'"],
  'expression.t': ["concat({it}, 'x')"],
  'ofN.t': ["concat('k', n)", "concat('v', n % 7)", 'md5(n)'],
  largeText: ["repeat('{x|ab|é}', {length})"],
  largeBytes: ["repeat('z', {length})"],
});

const quote = (column: string): string => `concat('\`', replace(${column}, '\`', '\`\`'), '\`')`;

/** The name of an object as a statement would write it. The result is converted, because the catalogs' collations differ. */
const nameOf = (schema: string, name: string): string =>
  `convert(concat(if(${schema} = database(), '', concat(${quote(schema)}, '.')),
    if(${name} REGEXP '^[a-z][0-9]+$', ${name}, ${quote(name)})) USING utf8mb4)`;

const isOwn = (schema: string, name: string): string =>
  `${schema} NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema') AND ${name} NOT LIKE 'harness\\_%'`;

const select = (source: string, schema: string, name: string, facet: string, value: string): string =>
  `SELECT ${nameOf(schema, name)}, '${facet}', ${value} FROM information_schema.${source} WHERE ${isOwn(schema, name)}`;

const typeOfTable = `CASE WHEN table_type NOT IN ('BASE TABLE', 'SYSTEM VERSIONED') THEN lower(table_type)
  WHEN engine IN ('MEMORY', 'MyISAM', 'MRG_MyISAM', 'Aria', 'CSV', 'ARCHIVE', 'BLACKHOLE') THEN 'nontransactional table'
  ELSE 'table' END`;

const tablesQuery = select('tables', 'table_schema', 'table_name', 'type', typeOfTable);

const schemaQueries = [
  tablesQuery,
  select('views', 'table_schema', 'table_name', 'schema', 'view_definition'),
  select('triggers', 'trigger_schema', 'event_object_table', 'triggers', "concat(trigger_name, ' ', action_statement)"),
  select('routines', 'routine_schema', 'routine_name', 'routine', 'routine_definition'),
  `SELECT 'databases', 'names', schema_name FROM information_schema.schemata WHERE ${isOwn('schema_name', 'schema_name')}`,
];

async function dump(reader: Reader): Promise<Dump> {
  const rows = [];
  for (const query of schemaQueries) rows.push(...(await reader.read(query)));
  const objects = collectFacets(rows);
  // After a crash, a correct server may report a table without transactions as corrupt.
  const tryRead = (sql: string) =>
    reader.read(sql).catch((error: Error) => (isRefused(error) ? undefined : Promise.reject(error)));
  for (const [name, facets] of Object.entries(objects)) {
    const query = `SELECT * FROM ${name}`;
    if (facets['type'] === 'nontransactional table') facets['rows'] = await readRows({ ...reader, tryRead }, query);
    if (facets['type'] !== 'table') continue;
    const schema = (await reader.tryRead(`SHOW CREATE TABLE ${name}`))?.[0]?.[1] as string | undefined;
    // No rollback restores the counter of a table, and it differs between replicas.
    facets['schema'] = schema?.replace(/ AUTO_INCREMENT=\d+/, '').split('\n') ?? unreadable;
    facets['rows'] = await readRows(reader, query);
  }
  return objects;
}

async function verify({ read }: Reader): Promise<string | undefined> {
  const names = (await read(tablesQuery)).flatMap(([name, , type]) => (type === 'table' ? (name as string) : []));
  // A row has the table, the operation, the type of the message, and the message.
  const rows = names.length === 0 ? [] : await read(`CHECK TABLE ${names.join(', ')}`);
  const problem = rows.find(([, , type]) => /^error$/i.test(type as string));
  return (
    problem &&
    rows
      .flatMap(([table, , , text]) => (table === problem[0] ? `${table as string}: ${text as string}` : []))
      .join('; ')
  );
}

/**
 * The errors for a broken table definition (1033), a row that an index has but its table lacks (1032), a corrupt table or
 * index (1034, 1194, 1712, 1877), a table that the storage engine has lost (1932), and an internal error (1815).
 */
const internalErrors = new Set<unknown>([1032, 1033, 1034, 1194, 1712, 1815, 1877, 1932]);

/**
 * Returns a query that generates the statement `START TABLE_NAME;` for each transactional table, where START is `start`.
 */
const listPerTable = (start: string): string =>
  `WITH t (name, facet, kind) AS (${tablesQuery})\n  SELECT concat('${start} ', name, ';') FROM t WHERE kind = 'table'`;

const shell: SqlShell = {
  software: /mysql|mariadb|percona/i,
  define: defineMysqlShell,
  setup: ({ nodes }) => nodes.slice(1).map((node) => `follow ${node}`),
  findDoubt(failure) {
    if (/wsrep|galera|xtradb|group.replication/i.test(describeSoftware(failure)))
      return 'it sets up only asynchronous replication';
    // harness commits any transaction that a command leaves open, but the script does not.
    return /autocommit|\bcall\b/i.test(JSON.stringify(failure.steps))
      ? 'it may have left a transaction open'
      : undefined;
  },
  error: '^ERROR',
  internalError: `^ERROR (${[...internalErrors].join('|')}) `,
  endMark: "SELECT '%s';",
  read(object, facet, type) {
    if (type?.endsWith('account') === true || object.includes('\\')) return undefined;
    if (facet === 'rows') return `SET time_zone = '+00:00'; SELECT * FROM ${object}`;
    if (facet === 'schema' && type === 'table') return `SHOW CREATE TABLE ${object}`;
    return schemaQueries.map((query) => filterFacets(query, object, facet)).join(';\n');
  },
  filter: "sed 's/ AUTO_INCREMENT=[0-9]*//'",
  listReads: listPerTable('CHECKSUM TABLE'),
  integrity: {
    check: `    ask_each "$node" ${quoteText(`${listPerTable('CHECK TABLE')};`)} || doubt='CHECK TABLE could not run.'
    ! cut -f 3- "$dir/answer" | grep -i '^error[[:space:]]' || found 'CHECK TABLE has failed.'`,
  },
};

/**
 * The errors that a concurrent transaction causes: a row changed since it was read (1020), a lock timeout (1205), a
 * deadlock (1213), a table rebuilt since the snapshot (1412), and a write conflict in TiDB (9007).
 */
const aborts: ReadonlySet<unknown> = new Set([1020, 1205, 1213, 1412, 9007]);

/** A duplicate key, and the two violations of a foreign key. */
const keyErrors: ReadonlySet<unknown> = new Set([1062, 1451, 1452]);

const errnoOf = ({ cause }: Error): unknown => (cause as { readonly errno?: unknown } | undefined)?.errno;

export const mysql: SqlDialect = {
  grammar,
  lexicon: { family: 'mysql', metaPrefix: '\\' },
  unsafe:
    /\binto (?:outfile|dumpfile)\b|\bload (?:data|xml) (?:\w+ ){0,2}infile\b|\bload_file\b|\bsoname\b|\binstall (?:plugin|component)\b|\bchange (?:master|replication)\b|\b(?:start|stop|reset) (?:slave|replica|master|group_replication)\b|\bcreate server\b|\bengine\W{1,3}(?:federated|connect|spider|s3|sphinx)|\b(?:data|index) directory\W{1,3}'|^(?:shutdown|restart|clone|system|kill)\b|^set (?:.{0,500}, ?)?(?:@@)?(?:global|persist(?:_only)?)\b/i,
  // A statement may be built in a variable long before PREPARE reads it.
  dynamic: /\b(?:prepare|execute immediate)\b|^set @|\binto @|:=/i,
  // These settings keep writes from the replicas, and an event writes in the background.
  skipped:
    /^set .{0,500}\b(?:sql_log_bin|wsrep_on|gtid_purged) ?:?=|^create (?:or replace )?(?:definer ?= ?\S+ )?event\b/i,
  listColumns: ({ read }) =>
    read(`SELECT ${nameOf('table_schema', 'table_name')}, column_name FROM information_schema.columns
      WHERE table_schema = database() AND table_name NOT REGEXP '^v[0-9]$' ORDER BY table_name, ordinal_position`),
  dump,
  verify,
  isInternalError: (error) => internalErrors.has(errnoOf(error)),
  // SQLSTATE 45000 comes from a user's SIGNAL statement, which can raise any error number, even an internal one.
  mayBeRejection: ({ cause }) => (cause as { readonly sqlState?: unknown } | undefined)?.sqlState === '45000',
  mayDiffer: {
    'other account.privileges':
      'Only the accounts that a file creates are compared, and only without replication filters, because each node may have its own.',
    'nontransactional table.rows': 'A crash may empty or damage a table of an engine such as MEMORY or MyISAM.',
  },
  shell,
  races: {
    model: 'serializable',
    session: (level) => [`SET SESSION TRANSACTION ISOLATION LEVEL ${level}`],
    // Below serializable, a transaction does not lock the rows that it reads. Its keys are then checked against rows
    // outside its snapshot, so a key violation can be an abort.
    isAbort: (error, model) =>
      aborts.has(errnoOf(error)) || (model === 'snapshot-isolation' && keyErrors.has(errnoOf(error))),
    shortLockWaits: ['SET innodb_lock_wait_timeout = 1, lock_wait_timeout = 1'],
    hasSavepoints: true,
    commitsBeforeSchemaChange: true,
    upserts: ['ON DUPLICATE KEY UPDATE b = b + 1'],
    maintenance: ['OPTIMIZE TABLE t', 'ALTER TABLE t FORCE', 'ANALYZE TABLE t'],
    schemaChanges: [{ sql: 'DROP INDEX i ON t' }, { sql: 'ALTER TABLE t MODIFY b BIGINT' }],
    driver: { program: 'mysql-race.js' },
  },
};
