/** The dialect of DuckDB. It has no savepoints, and no integrity check. */
import type { Dump } from '../../../../src/core/store-commands.ts';
import { type Reader, type SqlDialect, type SqlShell, extendGrammar } from '../dialect.ts';
import { collectFacets, filterFacets, readCatalogs, readRows } from '../dumps.ts';
import { commonGrammar, postgresLikeGrammar, richTypeGrammar } from './common-grammar.ts';
import { defineEmbeddedShell } from './embedded-shell.ts';
import { onConflictClauses, postgresLikeChanges } from './race-statements.ts';

const grammar = extendGrammar(commonGrammar, postgresLikeGrammar, richTypeGrammar, {
  setting: [
    "SET checkpoint_threshold = '{1KB|100KB|1GB}'",
    "SET force_compression = '{auto|rle|bitpacking|dictionary|fsst|alp|zstd|roaring|uncompressed}'",
    'SET preserve_insertion_order = {TRUE|FALSE}',
    'PRAGMA disable_checkpoint_on_shutdown',
  ],
  createTable: ['CREATE OR REPLACE TABLE {newTable} (i0 {keyType}{primaryKey?}, {definition,})'],
  columnOption: ['USING COMPRESSION {rle|bitpacking|dictionary|fsst|zstd|uncompressed}'],
  onError: ['OR REPLACE', 'OR IGNORE'],
  // The kind m is a struct.
  kind: ['m'],
  'type.m': ['STRUCT(x INTEGER, y TEXT)'],
  'literal.m': ["struct_pack(x := {0..9}, y := 's')", 'struct_pack(x := NULL, y := NULL)'],
  'ofN.m': ["struct_pack(x := n, y := 's' || (n % 5))"],
  'type.i': ['HUGEINT', 'UBIGINT'],
  'type.t': ['TEXT COLLATE NOCASE'],
  'type.r': ['DECIMAL(38,10)'],
  'type.b': ['BLOB'],
  'type.a': ['INTEGER[2]'],
  'type.e': ["ENUM('a', 'b', 'c')"],
});

/** The name of an object as a statement would write it. */
const nameOf = (column: string): string =>
  `if(schema_name = 'main', '', '"' || replace(schema_name, '"', '""') || '".') ||
   if(regexp_full_match(${column}, '[a-z]\\d+'), ${column}, '"' || replace(${column}, '"', '""') || '"')`;

const select = (source: string, name: string, facet: string, value: string): string =>
  `SELECT ${nameOf(name)}, '${facet}', concat_ws(' ', ${value}) FROM duckdb_${source}() WHERE database_name = current_database()`;

/** The text of a sequence is left out, because it has the current value. */
const schemaQuery = [
  select('tables', 'table_name', 'type', "'table'"),
  select('tables', 'table_name', 'schema', 'sql, comment'),
  select('indexes', 'table_name', 'indexes', 'sql, comment'),
  select('views', 'view_name', 'type', "'view'"),
  select('views', 'view_name', 'schema', 'sql, comment'),
  select('sequences', 'sequence_name', 'sequence', 'min_value, max_value, increment_by, cycle'),
].join(' UNION ALL ');

const selectOwn = (source: string, value: string): string =>
  `SELECT '${source}', concat_ws(' ', schema_name, ${value}) FROM duckdb_${source}()
    WHERE database_name = current_database() AND NOT internal`;

const catalogQueries = {
  'duckdb_schemas()': selectOwn('schemas', 'comment'),
  'duckdb_types()': selectOwn('types', 'type_name, logical_type, labels'),
  'duckdb_functions()': selectOwn('functions', 'function_name, parameters, macro_definition'),
};

async function dump(reader: Reader): Promise<Dump> {
  const objects = collectFacets(await reader.read(schemaQuery));
  for (const [name, facets] of Object.entries(objects).filter(([, { type }]) => type === 'table')) {
    const from = `FROM ${name} whole_row`;
    const checksum = `SELECT count(*), sum(hash(whole_row::VARCHAR)) ${from}`;
    facets['rows'] = await readRows(reader, `SELECT whole_row::VARCHAR ${from}`, checksum);
  }
  return { ...objects, ...(await readCatalogs(reader, catalogQueries)) };
}

const shell: SqlShell = {
  software: /duckdb/i,
  isEmbedded: true,
  define: () =>
    defineEmbeddedShell(
      'duckdb',
      '-batch -init /dev/null -list -noheader',
      'SET threads = 1; SET autoinstall_known_extensions = false; SET enable_external_access = false;',
    ),
  error: '^[A-Za-z ]*Error:',
  internalError: '(INTERNAL|FATAL|Serialization) Error|IO Error: Corrupt',
  endMark: '.print %s',
  read(object, facet) {
    if (Object.hasOwn(catalogQueries, object)) return catalogQueries[object as keyof typeof catalogQueries];
    return facet === 'rows'
      ? `SELECT whole_row::VARCHAR FROM ${object} whole_row`
      : filterFacets(schemaQuery, object, facet);
  },
  listReads: `SELECT 'SELECT sum(hash(x::VARCHAR)) FROM ' || ${nameOf('table_name')} || ' x;' FROM duckdb_tables()`,
  admin: new Map([['compact', 'CHECKPOINT']]),
};

export const duckdb: SqlDialect = {
  grammar,
  lexicon: { family: 'postgres', metaPrefix: '.' },
  unsafe:
    /^(?:attach|(?:force )?install|load|copy|(?:export|import) database)\b|\b(?:read_\w+|\w+_scan|glob) ?\(|\b(?:from|join) '|\bcreate [a-z ]{0,30}secret\b/i,
  dynamic: /\bquery(?:_table)? ?\(|\bjson_execute_serialized_sql\b/i,
  listColumns: ({ read }) =>
    read(
      `SELECT ${nameOf('table_name')}, column_name FROM duckdb_columns() WHERE table_oid IN (SELECT table_oid FROM duckdb_tables())
       ORDER BY 1, column_index`,
    ),
  dump,
  // Only the start of a message counts, because the rest may be a user's text.
  isInternalError: ({ message }) =>
    /^(?:\w+ Error: Failed to commit: )?(?:(?:INTERNAL|FATAL|Serialization) Error|IO Error: Corrupt)/i.test(message),
  shell,
  races: {
    model: 'snapshot-isolation',
    // Constraints are checked against the latest rows, including those that are not committed yet.
    isAbort: ({ message }) => /^(?:Transaction(?:Context)?|Constraint) Error/.test(message),
    hasSavepoints: false,
    upserts: onConflictClauses,
    maintenance: ['CHECKPOINT', 'CHECKPOINT', 'VACUUM ANALYZE t'],
    schemaChanges: postgresLikeChanges,
    driver: { program: 'duckdb-race.js' },
  },
};
