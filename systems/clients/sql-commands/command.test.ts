import { expect, test } from 'vitest';
import { Redirect, Refused } from '../../../src/store-api/failures.ts';
import { type SqlCommand, kindOf, runSql } from './command.ts';

const transaction = { begin: ['BEGIN'], statements: ['a', 'b', 'c'], end: ['COMMIT'] };
const internal = new Refused('corrupt');

async function run(command: SqlCommand, errors: Record<string, Error>) {
  const sent: string[] = [];
  const execute = (sql: string) => (sent.push(sql) && sql in errors ? Promise.reject(errors[sql]) : Promise.resolve());
  const error = await runSql(command, execute, (one) => one === internal).catch((one: Error) => one);
  return [sent.join(' '), error && `${error.constructor.name}: ${error.message}`];
}

test.each<[string, SqlCommand, Record<string, Error>, (string | undefined)[]]>([
  ['a transaction is sent whole', transaction, {}, ['BEGIN a b c COMMIT', undefined]],
  ['a rejection skips to the end', transaction, { b: new Refused('no') }, ['BEGIN a b COMMIT', 'Refused: no']],
  [
    "a user's transaction goes on",
    { ...transaction, continues: true },
    { a: new Refused('no'), b: new Refused('later') },
    ['BEGIN a b c COMMIT', 'Refused: no'],
  ],
  [
    'a rejected commit is rolled back',
    transaction,
    { COMMIT: new Refused('no') },
    ['BEGIN a b c COMMIT ROLLBACK', 'Refused: no'],
  ],
  [
    'nothing runs outside the transaction',
    transaction,
    { BEGIN: new Refused('no') },
    ['BEGIN ROLLBACK', 'Refused: no'],
  ],
  ['an internal error ends it', transaction, { a: internal }, ['BEGIN a', 'Refused: corrupt']],
  ['another node may take it', transaction, { BEGIN: new Redirect('standby') }, ['BEGIN', 'Redirect: standby']],
  ['a later redirect is indeterminate', transaction, { b: new Redirect('standby') }, ['BEGIN a b', 'Error: standby']],
])('%s', async (_, command, errors, expected) => {
  expect(await run(command, errors)).toEqual(expected);
});

test.each([
  ['insert into t values (1)', 'INSERT'],
  ['CREATE OR REPLACE MATERIALIZED VIEW w AS TABLE t', 'CREATE MATERIALIZED VIEW'],
  ['ALTER TABLE t RENAME COLUMN a TO b', 'ALTER TABLE RENAME'],
  ['PRAGMA page_size = 512', 'PRAGMA page_size'],
  ['/*!40101 SET NAMES utf8 */', 'SET'],
])('the kind of %s is %s', (sql, kind) => {
  expect(kindOf({ statements: [sql] })).toBe(kind);
});
