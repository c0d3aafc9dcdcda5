import { expect, test } from 'vitest';
import { namingRules } from './rules.ts';
import { SqlSession, parseSql } from './sql.ts';

test.each([
  [
    'postgres',
    "UPDATE t SET n = n - 5, m = -1.5e-3 WHERE s = E'it\\'s' -- why",
    'UPDATE t SET n = n - ?, m = ? WHERE s = ?',
  ],
  [
    'postgres',
    "SELECT 'a\\', $x1$ ; $x1$ /* at 12:00 */ FROM t1 WHERE a IS NOT NULL",
    'SELECT ? FROM t1 WHERE a IS NOT NULL',
  ],
  [
    'postgres',
    "INSERT INTO t VALUES (DEFAULT, now(), 'a'::uuid), (2, now(), NULL)",
    'INSERT INTO t VALUES (?, now(), ?)',
  ],
  [
    'postgres',
    'SELECT a FROM t WHERE (a, b) IN ((1, 2), (3, 4)) AND c = ANY(ARRAY[1,2])',
    'SELECT a FROM t WHERE (a, b) IN ((?)) AND c = ANY(?)',
  ],
  [
    'postgres',
    'DELETE FROM t WHERE (a = $1 AND b = $2) OR (a = $3 AND b = $4)',
    'DELETE FROM t WHERE (a = ? AND b = ?)',
  ],
  ['postgres', 'DELETE FROM t WHERE t.id = 1 OR t.id = 2 OR t.id = 3', 'DELETE FROM t WHERE t.id = ?'],
  [
    'postgres',
    'UPDATE t SET a = CASE WHEN (id = 1) THEN 5 WHEN (id = 2) THEN -6 END',
    'UPDATE t SET a = CASE WHEN (id = ?) THEN ? END',
  ],
  [
    'postgres',
    'ROLLBACK TO SAVEPOINT "s14_x2"; FETCH 100 FROM c7; DEALLOCATE a1',
    'ROLLBACK TO SAVEPOINT ?; FETCH ? FROM ?; DEALLOCATE ?',
  ],
  ['postgres', 'DROP TABLE tmp_9f3a61c0, events_2026_12', 'DROP TABLE tmp_?, events_?'],
  ['postgres', "ALTER USER a PASSWORD 'unterminated", 'ALTER USER a PASSWORD ?'],
  [
    'mysql',
    "INSERT /* Job::run 10.0.0.1 */ INTO `t` VALUES ('a\\'b', \"c\\\"\", 0xFF, x'0a', _binary'\\\\') # why",
    'INSERT INTO t VALUES (?)',
  ],
  ['mysql', 'SET STATEMENT max_statement_time=30 FOR SELECT a FROM t LIMIT 5, 10', 'SELECT a FROM t LIMIT ?'],
  ['mysql', 'SELECT a FROM t WHERE b IN (1, 2) AND c NOT IN (3, 4)', 'SELECT a FROM t WHERE b = ? AND c NOT IN (?)'],
  ['mysql', 'INSERT INTO t SELECT 1 UNION SELECT 2 UNION SELECT 3', 'INSERT INTO t SELECT ?'],
  ['mysql', '/*!40101 SET NAMES utf8 */', 'SET NAMES utf8'],
] as const)('the name of a statement has no data: %s %s', (dialect, query, name) => {
  expect(parseSql(query, dialect).join('; ')).toBe(name);
});

test.each([
  ['SELECT 1', 'handshake', 'handshake'],
  ["SET TIME ZONE 'UTC'", 'handshake', 'handshake'],
  ['SET GLOBAL read_only = 1', 'durable', 'durable'],
  ["SELECT count(*) FROM t WHERE a IN (1) AND b = 'for update'", 'read', 'read'],
  ['SELECT a FROM t FOR NO KEY UPDATE SKIP LOCKED', 'durable', 'durable'],
  ['SELECT a FROM t LOCK IN SHARE MODE', 'durable', 'durable'],
  ['SELECT pg_advisory_lock(1)', 'durable', 'durable'],
  ['SELECT * FROM jobs.claim(1)', 'durable', 'durable'],
  ['SELECT to_archive()', 'durable', 'durable'],
  ['SELECT json_import(1)', 'durable', 'durable'],
  ['SELECT refresh_agg()', 'durable', 'durable'],
  ['SELECT stock.count(1)', 'durable', 'durable'],
  ['SELECT to_char(now()), json_build_object(1), pg_catalog.current_schema()', 'handshake', 'handshake'],
  ['CALL transfer(1)', 'durable', 'durable'],
  ['DELETE FROM t', 'durable', 'in-transaction'],
  ['WITH gone AS (DELETE FROM t RETURNING a) SELECT a FROM gone', 'durable', 'in-transaction'],
  ['UPDATE t SET a = 1; COMMIT', 'durable', 'durable'],
  ["PREPARE TRANSACTION 'a'", 'durable', 'durable'],
])('%s has the role %s outside a transaction, and %s inside', (query, outside, inside) => {
  const roleAfter = (before: readonly string[]): string => {
    const session = new SqlSession(namingRules);
    session.run(before);
    return session.run(parseSql(query, 'postgres')).role;
  };
  expect([roleAfter([]), roleAfter(['BEGIN'])]).toEqual([outside, inside]);
});

test.each(['COMMIT', 'BEGIN', 'SET autocommit = ?'])('%s is durable if it commits a write', (statement) => {
  const session = new SqlSession(namingRules);
  session.synchronize(false, false);
  session.run(['DELETE FROM t']);
  expect(session.run([statement]).role).toBe('durable');
});
