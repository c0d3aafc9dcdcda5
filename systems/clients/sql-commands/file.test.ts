import { describe, expect, test } from 'vitest';
import { listStatements } from './command.ts';
import { parseSql } from './file.ts';
import { sqlDialects } from './registry.ts';

type Name = keyof typeof sqlDialects;

const parse = (name: Name, text: string) => [...parseSql(`${text}\n`, sqlDialects[name])];
const split = (name: Name, text: string) =>
  parse(name, text).map((entry) => ('command' in entry ? listStatements(entry.command).join(' | ') : entry));

describe('a semicolon does not end a statement', () => {
  test.each<[Name, string]>([
    ['postgres', `SELECT 'a;''b', "c;d", 'e\\'`],
    ['postgres', `SELECT E'a\\';b'`],
    ['postgres', 'SELECT /* a; /* b; */ c; */ 1 -- d;\n, 2'],
    ['postgres', 'DO $body$ BEGIN PERFORM $$;$$; END $body$'],
    ['postgres', 'CREATE RULE r AS ON INSERT TO t DO (DELETE FROM a; DELETE FROM b)'],
    ['postgres', 'CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT CASE WHEN true THEN 1 END; END'],
    ['mysql', `SELECT 'a\\';', "b\\";", \`c;\` # d;\n, 1`],
    ['mysql', '/*!40101 SET NAMES utf8 */'],
    ['mysql', 'CREATE PROCEDURE p() BEGIN IF a THEN SELECT 1; END IF; CASE a WHEN 1 THEN SELECT 2; END CASE; END'],
    ['sqlite', 'CREATE TRIGGER g AFTER UPDATE OF begin ON t BEGIN UPDATE t SET end = CASE WHEN a THEN 1 END; END'],
    ['sqlite', 'CREATE TRIGGER g AFTER INSERT ON t BEGIN UPDATE [a;] SET append = new.end; END'],
  ])('in %s: %s', (name, statement) => {
    expect(split(name, `${statement};\nSELECT 2`)).toEqual([statement, 'SELECT 2']);
  });
});

test('a word of a routine in another statement opens no block', () => {
  const statements = ['CREATE TABLE t (event int, begin int)', 'CREATE VIEW event AS SELECT a$1$ FROM t', 'SELECT 1'];
  expect(split('postgres', statements.join(';'))).toEqual(statements);
});

test('DELIMITER changes the end of a statement', () => {
  const text = 'delimiter $$\nCREATE PROCEDURE p() BEGIN SELECT 1; END$$\nDELIMITER ;\nCALL p();';
  expect(split('mysql', text)).toEqual(['CREATE PROCEDURE p() BEGIN SELECT 1; END', 'CALL p()']);
});

test('the rows of COPY stay with their statement', () => {
  const text = "COPY t (a)\nFROM stdin; -- rows\nit's;\n\\N\n\\.\nCOPY t FROM STDIN;\n\\. \nSELECT\u00A01";
  expect(split('postgres', text)).toEqual([
    "COPY t (a) FROM stdin;\nit's;\n\\N\n\\.",
    'COPY t FROM STDIN;\n\\.',
    'SELECT 1',
  ]);
});

test.each<[Name, string]>([
  ['postgres', 'BEGIN | SAVEPOINT a | ROLLBACK TO a | COMMIT AND CHAIN | SELECT 1 | END'],
  ['mysql', 'LOCK TABLES t WRITE | INSERT INTO t VALUES (1) | COMMIT | UNLOCK TABLES'],
  ['mysql', 'SET @old = @@autocommit, @@AUTOCOMMIT=0 | DELETE FROM t | COMMIT'],
  ['sqlite', 'SAVEPOINT a | SAVEPOINT b | RELEASE b | ROLLBACK TO a | RELEASE "A"'],
  ['sqlite', 'begin immediate | DELETE FROM t | rollback'],
])('a transaction of %s is one command: %s', (name, transaction) => {
  expect(split(name, `${transaction.replaceAll(' | ', ';\n')};\nSELECT 2;`)).toEqual([transaction, 'SELECT 2']);
});

test('each entry has its line, and a statement that sets up the connection has a name', () => {
  const text =
    '-- A title\n\nSET search_path = a;\n\\d t\nSET synchronous_commit = off;\nCREATE TEMP TABLE T (a int); SET LOCAL a = 1; DROP TABLE u, pg_temp.t';
  expect(parse('postgres', `${text}\n-- +goose Down\nDROP TABLE t;`)).toEqual([
    { line: 3, command: { statements: ['SET search_path = a'], isFromFile: true }, session: 'setting search_path' },
    { line: 4, skipped: '\\d' },
    { line: 5, skipped: 'SET synchronous_commit = off' },
    { line: 6, command: { statements: ['CREATE TEMP TABLE T (a int)'], isFromFile: true }, session: 'table t' },
    { line: 6, command: { statements: ['SET LOCAL a = 1'], isFromFile: true } },
    {
      line: 6,
      command: { statements: ['DROP TABLE u, pg_temp.t'], isFromFile: true },
      ends: ['table u', 'table t'],
      objects: [
        ['table u', null],
        ['table pg_temp.t', null],
      ],
    },
    { line: 7, skipped: 'the down migration' },
    expect.objectContaining({ line: 3, session: 'setting search_path', resets: 'search_path' }),
  ]);
});

test.each<[Name, string, string]>([
  ['postgres', '\\i other.sql', "a command for the database's shell"],
  ['postgres', '\\! date', "a command for the database's shell"],
  ['postgres', '\\echo `date`', "a command for the database's shell"],
  ['postgres', 'SELECT 1 \\gset', "a command for the database's shell"],
  ['sqlite', '.read other.sql', "a command for the database's shell"],
  ['mysql', 'source other.sql;', "a command for the database's shell"],
  ['postgres', "COPY t TO PROGRAM 'date';", 'can run a program'],
  ['postgres', "copy t /* a */ from\n'rows.csv';", 'can run a program'],
  ['postgres', "DO $$ BEGIN EXECUTE 'COPY t TO PROGRAM ''date'''; END $$;", 'can run a program'],
  ['postgres', 'CREATE EXTENSION dblink;', 'reach another host'],
  ['mysql', "/*!50000 SELECT 1 INTO OUTFILE 'a' */;", 'use a file'],
  ['sqlite', "ATTACH 'other.db' AS other;", 'use a file'],
  ['duckdb', "CREATE TABLE t AS FROM 'rows.csv';", 'use a file'],
  ['postgres', "SELECT 'a;\nSELECT 2;", 'never ends'],
  ['postgres', 'SELECT (1;\nSELECT 2;', 'never ends'],
  ['mysql', 'SET @a = 1, GLOBAL max_connections = 10;', 'reconfigure'],
  ['postgres', 'BEGIN;\nSELECT 2;', 'Add COMMIT'],
])('%s refuses %j with its line', (name, text, phrase) => {
  expect(parse(name, `SELECT 1;\n${text}`).at(-1)).toEqual({ line: 2, problem: expect.stringContaining(phrase) });
});

test('data that only looks like a forbidden statement is sent', () => {
  const insert = "INSERT INTO t VALUES ('copy it to program x', 'dblink')";
  expect(split('postgres', `-- ALTER SYSTEM\n${insert}`)).toEqual([insert]);
});

test.each<[Name, string]>([
  ['mysql', 'UPDATE t SET global_id = 1'],
  ['mysql', "CREATE TABLE t (a int COMMENT 'time to load data')"],
  ['postgres', 'CREATE TABLE t (dblink_id int)'],
])('%s sends %s', (name, statement) => {
  expect(split(name, statement)).toEqual([statement]);
});

test('a value that the database stores is no setting of the connection', () => {
  const text = 'PRAGMA user_version = 1; PRAGMA main.application_id = 2; PRAGMA foreign_keys = on';
  expect(parse('sqlite', text).map((entry) => 'session' in entry && entry.session)).toEqual([
    false,
    false,
    'setting foreign_keys',
  ]);
});

test('the objects that a statement creates, renames and drops are named alike', () => {
  const text = `CREATE UNLOGGED TABLE IF NOT EXISTS public."T" (a int); ALTER TABLE t ADD COLUMN b int, ADD CONSTRAINT c CHECK (b > 0), DROP a;
    ALTER TABLE t RENAME TO u; DROP TABLE IF EXISTS u CASCADE`;
  expect(parse('postgres', text).flatMap((entry) => ('objects' in entry ? entry.objects : []))).toEqual([
    [null, 'table t'],
    [null, 'column t.b'],
    ['column t.a', null],
    ['table t', 'table u'],
    ['table u', null],
  ]);
});

test.each<[Name, string, boolean]>([
  ['postgres', "DO $$ BEGIN EXECUTE format('COPY %I TO %L', 't', p); END $$", true],
  ['postgres', "DO $$ BEGIN EXECUTE 'CO' || 'PY t TO ' || quote_literal(p); END $$", true],
  ['postgres', 'DO $a$ BEGIN EXECUTE format($b$COPY t FROM %1$L$b$, p); END $a$', true],
  ['postgres', "DO $$ BEGIN EXECUTE 'ALTER ' || 'SYSTEM SET a = 1'; END $$", true],
  ['mysql', "SET @a = concat('SELECT 1 INTO ', 'OUTFILE ', quote(@path))", true],
  ['postgres', "DO $$ BEGIN EXECUTE format('CREATE TABLE %I (LIKE t)', 'copy'); END $$", false],
  ['postgres', "INSERT INTO t VALUES ('execute', 'copy it to ', 'x')", false],
  ['postgres', 'CREATE TRIGGER copy_to AFTER INSERT ON t EXECUTE FUNCTION f()', false],
])('in %s, the dynamic SQL of %s may reach outside its node: %s', (name, text, escapes) => {
  expect(parse(name, text).map((entry) => 'escape' in entry)).toEqual([escapes]);
});

test.each<[Name, string]>([
  ['postgres', "ALTER ROLE app ENCRYPTED PASSWORD 'SECRET'"],
  ['postgres', "CREATE USER app PASSWORD 'a''SECRET' VALID UNTIL 'infinity'"],
  ['postgres', 'CREATE ROLE app PASSWORD $p$SECRET$p$'],
  ['postgres', "CREATE ROLE app PASSWORD 'SECRET\\'"],
  ['postgres', "DO $$ BEGIN EXECUTE format('CREATE ROLE %I PASSWORD %L', 'app', 'SECRET'); END $$"],
  ['postgres', "DO $$ BEGIN EXECUTE 'CREATE ROLE app PASSWORD ' || quote_literal('SECRET'); END $$"],
  ['mysql', "ALTER USER a IDENTIFIED BY 'SECRET' REPLACE 'SECRET'"],
  ['postgres', "DO $$ BEGIN EXECUTE 'CREATE ROLE app PASSWORD ''SECRET'''; END $$"],
  ['mysql', "CREATE USER 'a'@'%' IDENTIFIED BY 'SECRET', b IDENTIFIED WITH mysql_native_password BY \"SECRET\""],
  ['mysql', "SET PASSWORD FOR 'a'@'%' = PASSWORD('SECRET')"],
])('in %s, the password of %s is replaced', (name, text) => {
  expect(split(name, text)).toEqual([text.replaceAll(/(?:a'')?SECRET\\?/g, 'Redacted-by-harness-1')]);
});

test('a column named password keeps its value', () => {
  expect(split('postgres', "UPDATE users SET password = 'a'")).toEqual(["UPDATE users SET password = 'a'"]);
});

test.each([
  ['SET search_path TO a, public; SELECT 1', ['RESET search_path']],
  ["SELECT pg_catalog.set_config('search_path', '', false)", ['RESET search_path']],
  ['BEGIN; SET ROLE a; SET SESSION search_path = a; COMMIT', ['RESET search_path', 'SET ROLE NONE']],
  ['BEGIN; SET LOCAL search_path = a; COMMIT', []],
  ["CREATE FUNCTION f() RETURNS int LANGUAGE sql SET search_path = a AS 'SELECT 1'", []],
  ["UPDATE users\nSET role = 'admin'", []],
])('the file “%s” is followed by %j', (text, resets) => {
  const entries = parse('postgres', text).flatMap((entry) => ('resets' in entry ? entry.command.statements : []));
  expect(entries).toEqual(resets);
});
