/**
 * The rules that several dialects share. generator.ts explains the templates.
 *
 * The generator itself uses the rules `setup`, `statement`, `createTable`, `dropTable`, `begin`, `step`, `savepoint`,
 * `doomed`, `maintenance`, `tableName`, `kind` and `count`. A `step` must be something that a rollback undoes, and
 * `maintenance` must leave the dump as it is. `doomed` is a statement that will probably be rejected.
 * No template may weaken durability, or name a file.
 *
 * The kinds of column are i (integer), t (text), r (real), b (bytes), d (date), o (boolean) and j (JSON).
 */
import type { Grammar } from '../dialect.ts';

const schemaRules: Grammar = {
  schemaChange: [
    '{createTable}',
    '{createIndex}',
    '{createIndex}',
    '{createIndex}',
    '{alterTable}',
    '{alterTable}',
    '{alterTable}',
    '{view}',
    '{drop}',
  ],
  tableName: ['t{0..3}'],
  createTable: [
    'CREATE TABLE {newTable} (i0 {keyType} {primaryKey}, {definition,}{constraint?}){tableOption?}',
    'CREATE TABLE {newTable} (i0 {keyType} {primaryKey}, {definition,}, {definition,}){tableOption?}',
  ],
  keyType: ['INTEGER', 'INTEGER', 'BIGINT'],
  primaryKey: ['PRIMARY KEY'],
  definition: [
    '{newColumn} {type}{columnOption?}',
    '{newColumn} {type}{columnOption?}{columnOption?}',
    '{derived} {type} GENERATED ALWAYS AS ({expression}) {generated}',
  ],
  generated: ['VIRTUAL'],
  kind: ['i', 'i', 't', 't', 'r', 'b', 'd', 'o', 'j'],
  columnOption: ['DEFAULT {literal}', 'NOT NULL', 'UNIQUE', 'CHECK ({it} <> {literal})'],
  constraint: [', UNIQUE ({columns})', ', CHECK ({condition} OR {condition})'],
  createIndex: ['CREATE{unique?} INDEX x{0..7} ON {table} ({indexPart,}){indexOption?}'],
  unique: ['UNIQUE'],
  indexPart: ['{column}', '{column}', '{column} DESC', '({expression})'],
  alterTable: [
    'ALTER TABLE {table} ADD COLUMN {definition}',
    'ALTER TABLE {table} DROP COLUMN {column}',
    'ALTER TABLE {table} RENAME COLUMN {column} TO {renamed}',
    'ALTER TABLE {table} RENAME TO {tableName}',
  ],
  view: ['CREATE VIEW v{0..2} AS SELECT {columns} FROM {table}{where?}', 'DROP VIEW v{0..2}'],
  drop: ['{dropTable}'],
  dropTable: ['DROP TABLE {table}'],
};

const writeRules: Grammar = {
  write: ['{insert}', '{insert}', '{insert}', '{insert}', '{bulk}', '{bulk}', '{update}', '{update}', '{delete}'],
  insert: ['INSERT{onError?} INTO {table} ({targets}) VALUES {row,}{upsert?}{returning?}'],
  row: ['({each.value})'],
  bulk: [
    'INSERT{onError?} INTO {table} ({targets}) SELECT {each.ofN} FROM {series} WHERE TRUE{upsert?}',
    'INSERT{onError?} INTO {table} ({targets}) SELECT {each.ofN} FROM {series} WHERE n % 3 = 0',
    'INSERT{onError?} INTO {table} ({targets}) SELECT {each.copied} FROM {table}{where?} LIMIT 20',
  ],
  count: ['10', '60', '300'],
  copied: ['{it}'],
  'copied.i0': ['i0 + {1..999}'],
  update: [
    'UPDATE {table} SET {assignment,} {where}',
    'UPDATE {table} SET {assignment}',
    'UPDATE {table} SET {writable} = {value} WHERE i0 = {lastKey}',
  ],
  assignment: ['{writable} = {literal}', '{writable} = {expression}', '{writable} = NULL'],
  delete: ['DELETE FROM {table} {where}', 'DELETE FROM {table} {where}{returning?}', 'DELETE FROM {table}'],
  doomed: ['INSERT{onError?} INTO {table} ({targets}) VALUES {row,}, ({each.wrongValue})', '{update}', '{bulk}'],
  wrongValue: ['{literal}', '{literal}', 'NULL', "'x'"],
  'wrongValue.i0': ['{lastKey}', '{key}', "'x'", 'NULL'],
  where: ['WHERE {condition}', 'WHERE {condition} {AND|OR} {condition}'],
  condition: [
    '{column} {=|<|>|>=|<>} {literal}',
    '{column} IS {NOT |}NULL',
    '{column} IN ({literal,})',
    'i0 % {2..5} = 0',
  ],
};

const valueRules: Grammar = {
  'type.i': ['INTEGER', 'BIGINT', 'SMALLINT'],
  'type.t': ['TEXT', 'VARCHAR(20)', 'CHAR(5)'],
  'type.r': ['REAL', 'DOUBLE PRECISION', 'DECIMAL(18,3)'],
  'type.d': ['DATE'],
  'type.o': ['BOOLEAN'],
  'type.j': ['JSON'],
  'literal.i': ['{0..9}', '{0..99}', '{0..30000}', '-{1..50}', '{0|32767|2147483647|-2147483648|9223372036854775807}'],
  'literal.t': ["'{a|A|b|a |abc|ab cd}'", "'k{0..999}'", "'{0..19}'", `'{|é😀|it''s|1e2| |a"b;--}'`],
  'literal.r': ['{0..24}.{0|25|5}', '0.1', '{-0.0|1e15|1e-7|1e308}'],
  'literal.d': ["'20{10..29}-0{1..9}-1{0..9}'", "'0001-01-01'"],
  'literal.o': ['{TRUE|FALSE}'],
  'literal.j': [`'{"a":{0..9}}'`, "'{}'", `'[1,null,"x"]'`, "'null'"],
  value: ['{literal}', '{literal}', '{literal}', 'NULL'],
  'value.t': ['{literal}', '{literal}', '{literal}', 'NULL', '{largeText}'],
  'value.b': ['{literal}', '{literal}', 'NULL', '{largeBytes}'],
  'value.i0': ['{key}', '{key}', '{literal}'],
  // These lengths lie around the sizes of pages, and the limits for values that are stored in a row.
  length: ['100', '1000', '2100', '4090', '8200', '70000'],
  expression: ['coalesce({it}, {literal})'],
  'expression.i': ['{it} + 1', '{it} % 7', '-{it}', '{it} * 2'],
  'expression.r': ['{it} + 0.5', 'abs({it})'],
  'expression.t': ['lower({it})', 'substr({it}, 1, 3)'],
  // The value of a column in the row with the number n.
  ofN: ['{literal}', 'CASE WHEN n % {2..9} = 0 THEN NULL ELSE {literal} END'],
  'ofN.i0': ['n'],
  'ofN.i': ['n', 'n % {2..50}', '(n * 7919) % 30011', '-n', '{literal}', 'nullif(n % {2..9}, 0)'],
  'ofN.r': ['n / 4.0', 'n * 0.1', '{literal}'],
  'ofN.t': ['{literal}'],
};

export const commonGrammar: Grammar = {
  statement: [
    '{write}',
    '{write}',
    '{write}',
    '{write}',
    '{write}',
    '{createIndex}',
    '{alterTable}',
    '{schemaChange}',
    '{schemaChange}',
    '{setting}',
  ],
  begin: ['BEGIN'],
  step: ['{write}', '{write}', '{write}'],
  ...schemaRules,
  ...writeRules,
  ...valueRules,
};

export const savepointGrammar: Grammar = {
  step: ['{savepoint}'],
  savepoint: [
    'SAVEPOINT p\n{write}\nROLLBACK TO p',
    'SAVEPOINT p\n{write}\nRELEASE SAVEPOINT p',
    'SAVEPOINT p\n{write}\nSAVEPOINT q\n{write}\nROLLBACK TO {p|q}\n{write}',
  ],
};

/** What SQLite and DuckDB have taken from PostgreSQL, or share with it. MySQL has none of this. */
export const postgresLikeGrammar: Grammar = {
  step: ['{schemaChange}'],
  tableName: ['t{0..3}', 't{0..3}', '"T {0..1}"'],
  createTable: [
    'CREATE TABLE {newTable} (i0 {keyType}, {definition,}{constraint?}){tableOption?}',
    'CREATE TABLE {newTable} (i0 {keyType}, {definition,}, PRIMARY KEY ({columns})){tableOption?}',
  ],
  schemaChange: ['CREATE TABLE {tableName} AS SELECT * FROM {table}{where?}'],
  columnOption: ['REFERENCES {other} (i0){onReference?}'],
  drop: ['DROP INDEX x{0..7}'],
  count: ['2100'],
  upsert: [
    'ON CONFLICT DO NOTHING',
    'ON CONFLICT (i0) DO UPDATE SET {writable} = excluded.{it}',
    'ON CONFLICT ({column}) DO UPDATE SET {writable} = {literal}',
  ],
  returning: ['RETURNING {column}'],
  where: ['WHERE i0 IN (SELECT i0 FROM {table} WHERE {condition})'],
  'expression.t': ["{it} || 'x'"],
  'ofN.t': ["'k' || n", "'k' || n", "'v' || (n % 7)", "CASE WHEN n % 50 = 0 THEN {largeText} ELSE 'k' || n END"],
};

/** The rules for an engine that has `generate_series`, `repeat`, arrays and named enums, as PostgreSQL and DuckDB have. */
export const richTypeGrammar: Grammar = {
  setup: ["CREATE TYPE en AS ENUM ('a', 'b', 'c')", 'CREATE SEQUENCE q0', 'CREATE SCHEMA s1'],
  tableName: ['s1.t{0..1}'],
  // These kinds are a (array), u (UUID) and e (enum).
  kind: ['a', 'u', 'e'],
  'type.a': ['INTEGER[]'],
  'type.u': ['UUID'],
  'type.e': ['en'],
  'type.d': ['TIMESTAMP', 'TIMESTAMPTZ'],
  'literal.a': ['ARRAY[{0..9}, {0..9}]', 'ARRAY[{0..9}, NULL]'],
  'literal.u': ["'{00000000|ffffffff|80000000}-0000-4000-8000-00000000000{0..9}'"],
  'literal.e': ["'{a|b|c}'"],
  'literal.b': ["'{|\\x00|ab|\\xff}'"],
  'literal.r': ["'{NaN|Infinity}'"],
  'literal.d': ["'infinity'"],
  'ofN.t': ['md5(n::TEXT)'],
  'ofN.a': ['ARRAY[n % 9, n]'],
  'ofN.d': ["DATE '2020-01-01' + n::INTEGER"],
  largeText: [
    "repeat('{x|ab|é}', {length})",
    "(SELECT string_agg(md5(m::TEXT), '' ORDER BY m) FROM generate_series(1, {4|70|260|2000}) r(m))",
  ],
  largeBytes: ["repeat('z', {length})::BYTEA"],
  series: ['generate_series({key}, {endKey}) s(n)', 'generate_series({0..99}, {100..400}) s(n)'],
  columnOption: ['DEFAULT {volatile}'],
  volatile: ['{literal}'],
  'volatile.i': ["nextval('q0')", '(random() * 1000)'],
  'volatile.d': ['CURRENT_TIMESTAMP'],
  'volatile.u': ['gen_random_uuid()'],
  update: [
    'MERGE INTO {table} USING {series} ON i0 = n WHEN MATCHED AND n % 3 = 0 THEN DELETE WHEN MATCHED THEN UPDATE SET {assignment} WHEN NOT MATCHED THEN INSERT (i0) VALUES (n)',
  ],
  delete: ['TRUNCATE {table}'],
  alterTable: [
    'ALTER TABLE {table} ALTER COLUMN {column} TYPE {type}',
    'ALTER TABLE {table} ALTER COLUMN {column} TYPE {type} USING {expression}',
    'ALTER TABLE {table} ALTER COLUMN {column} SET DEFAULT {volatile}',
    'ALTER TABLE {table} ALTER COLUMN {column} {DROP DEFAULT|SET NOT NULL|DROP NOT NULL}',
    'ALTER TABLE {table} ADD PRIMARY KEY ({columns})',
  ],
  view: ['CREATE OR REPLACE VIEW v{0..2} AS SELECT {columns} FROM {table}', 'ALTER VIEW v{0..2} RENAME TO v{0..2}'],
  schemaChange: ['{otherObject}'],
  otherObject: [
    "COMMENT ON TABLE {table} IS 'k{0..9}'",
    "COMMENT ON COLUMN {table}.{column} IS 'k{0..9}'",
    'CREATE SEQUENCE q{1..2} {INCREMENT BY 3|START WITH 1000|MAXVALUE 50 CYCLE}',
    'DROP SEQUENCE q{1..2}',
  ],
  dropTable: ['DROP TABLE {table} CASCADE'],
  maintenance: ['CHECKPOINT', 'ANALYZE {table}', 'VACUUM {table}'],
};
