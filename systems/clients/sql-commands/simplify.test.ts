import { expect, test } from 'vitest';
import { sqlDialects } from './registry.ts';
import { simplify } from './simplify.ts';

const { lexicon } = sqlDialects.sqlite;
const formsOf = (sql: string) => simplify({ statements: [sql] }, lexicon).map(({ statements }) => statements.join());

test('an INSERT loses a row, a column with all its values, or a clause', () => {
  expect(formsOf("INSERT OR IGNORE INTO t (a, b) VALUES (1, 'x,y'), (2, max(3, 4)) RETURNING a")).toEqual([
    "INSERT OR IGNORE INTO t (a, b) VALUES (1, 'x,y') RETURNING a",
    'INSERT OR IGNORE INTO t (a, b) VALUES (2, max(3, 4)) RETURNING a',
    'INSERT OR IGNORE INTO t (a) VALUES (1), (2) RETURNING a',
    "INSERT OR IGNORE INTO t (b) VALUES ('x,y'), (max(3, 4)) RETURNING a",
    "INSERT INTO t (a, b) VALUES (1, 'x,y'), (2, max(3, 4)) RETURNING a",
    "INSERT OR IGNORE INTO t (a, b) VALUES (1, 'x,y'), (2, max(3, 4))",
  ]);
});

test('an INSERT loses a column together with its expression in the SELECT', () => {
  expect(formsOf('INSERT INTO t (a, b) SELECT n, -n FROM s')).toEqual([
    'INSERT INTO t (a) SELECT n FROM s',
    'INSERT INTO t (b) SELECT -n FROM s',
  ]);
});

test('a table loses a column or a constraint', () => {
  expect(formsOf('CREATE TABLE t (a INT PRIMARY KEY, b TEXT NOT NULL UNIQUE) STRICT')).toEqual([
    'CREATE TABLE t (a INT PRIMARY KEY) STRICT',
    'CREATE TABLE t (b TEXT NOT NULL UNIQUE) STRICT',
    'CREATE TABLE t (a INT PRIMARY KEY, b TEXT NOT NULL UNIQUE)',
    'CREATE TABLE t (a INT, b TEXT NOT NULL UNIQUE) STRICT',
    'CREATE TABLE t (a INT PRIMARY KEY, b TEXT UNIQUE) STRICT',
    'CREATE TABLE t (a INT PRIMARY KEY, b TEXT NOT NULL) STRICT',
  ]);
});

test('an UPDATE loses an assignment or a condition', () => {
  expect(formsOf('UPDATE t SET a = 1, b = 2 WHERE a > 0 AND b > 0')).toEqual([
    'UPDATE t SET a = 1 WHERE a > 0 AND b > 0',
    'UPDATE t SET b = 2 WHERE a > 0 AND b > 0',
    'UPDATE t SET a = 1, b = 2',
    'UPDATE t SET a = 1, b = 2 WHERE a > 0',
  ]);
});

test('a statement that leaves a rolled-back transaction is no longer neutral', () => {
  const rollback = { begin: ['BEGIN'], statements: ['DELETE FROM t'], end: ['ROLLBACK'], isNeutral: true } as const;
  expect(simplify({ ...rollback, statements: ['DELETE FROM t', 'DROP TABLE t'] }, lexicon)).toEqual([
    { statements: ['DELETE FROM t'] },
    { statements: ['DROP TABLE t'] },
    { ...rollback, statements: ['DROP TABLE t'] },
    rollback,
  ]);
});
