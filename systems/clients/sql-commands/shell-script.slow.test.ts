import { rmSync } from 'node:fs';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import type { CommandFailure, CommandStep } from '../../../src/core/command-steps.ts';
import type { SqlCommand } from './command.ts';
import { sqlDialects } from './registry.ts';
import { writeScript } from './shell-script.ts';

type Step = CommandStep<SqlCommand>;
type Failure = Partial<CommandFailure<SqlCommand>>;

const fault = (nemesis: string, node = 'n1'): Step[] =>
  (['inject', 'heal'] as const).map((type) => ({ type, nemesis, variant: 'one', nodes: [node] }));
const send = (...statements: string[]) =>
  ({ type: 'command', command: { statements }, node: 'n1', reply: 'accepted' }) as const;
const rejected = (sql: string): Step => ({ ...send(sql), reply: 'rejected', keepsDump: 'rejected' });
const offending = (sql: string): Step => ({
  type: 'command',
  command: { statements: [sql] },
  node: 'n1',
  isOffending: true,
});
const dump = { type: 'dump' } as const;

const rows = { object: 't', facet: 'rows', objectType: 'table' };
const twoNodes = { ...rows, nodes: ['n1', 'n2'] };

/** The replicas of MariaDB need fixed ports, so these lie below the range from which the kernel picks free ones. */
const env = { PORT: String(30_000 + (process.pid % 200) * 10), PGHOSTADDR: 'not-an-address' };

async function runScript(name: keyof typeof sqlDialects, steps: readonly Step[], more: Failure) {
  const failure = { nodes: ['n1'], options: {}, steps, object: undefined, hasCrashed: false, ...more };
  const script = writeScript(failure, sqlDialects[name]);
  const { exitCode, all } = await execa('sh', ['-c', script], { env, all: true, reject: false });
  const folder = /The logs are in (\S+)\.$/m.exec(all)?.[1];
  if (folder !== undefined) rmSync(folder, { recursive: true, maxRetries: 5 });
  return { exitCode, all, script };
}

type Case = [title: string, steps: readonly Step[], failure: Failure, code: number, output: RegExp];

const verdict = (exitCode: number, output: RegExp) => ({ exitCode, all: expect.stringMatching(output) });

describe('for SQLite', () => {
  const table = send('CREATE TABLE t (a UNIQUE) -- a comment', 'INSERT INTO t VALUES (1)');
  const index = [table, send('CREATE INDEX x ON t (a + 1)')];
  const failedTransaction: Step = {
    ...rejected(''),
    command: {
      begin: ['BEGIN'],
      statements: ['INSERT OR ROLLBACK INTO t VALUES (1)', 'DELETE FROM t'],
      end: ['COMMIT'],
    },
  } as Step;
  const failedCheck = send(
    'CREATE TABLE c (a CHECK (a > 0))',
    'PRAGMA ignore_check_constraints = 1',
    'INSERT INTO c VALUES (0)',
  );
  const error = { rule: 'internal', error: 'no such table: t12' } as const;

  test.each<Case>([
    ['rows that survive restarts', [table, dump, ...fault('kill'), dump, ...fault('stop'), dump], rows, 0, /not show/],
    [
      'rows that a kill loses',
      [table, send('BEGIN', 'INSERT INTO t VALUES (2)'), dump, ...fault('kill'), dump],
      rows,
      1,
      /^-2$/m,
    ],
    [
      'a rejected statement with an effect',
      [table, dump, rejected('INSERT OR FAIL INTO t VALUES (2), (1)'), dump],
      rows,
      1,
      /^\+2$/m,
    ],
    ['a transaction that ends at its first error', [table, dump, failedTransaction, dump], rows, 0, /not show/],
    [
      'a lost index',
      [...index, dump, { ...send('DROP INDEX x'), keepsDump: 'neutral' }, dump],
      { object: 't', facet: 'indexes' },
      1,
      /INDEXx/,
    ],
    ['a statement that is rejected this time', [table, send('NONSENSE'), dump], rows, 125, /not accepted/],
    ['a table that it cannot read', [dump], rows, 125, /cannot read/],
    ['a failed integrity check', [failedCheck, ...fault('stop'), dump], { rule: 'verify' }, 1, /CHECK constraint/],
    ['a passed integrity check', [...index, dump], { rule: 'verify' }, 0, /not show/],
    ['the same internal error', [offending('DELETE FROM t7')], error, 1, /internal error/],
    ['an ordinary error in its place', [offending('NONSENSE')], error, 0, /not show/],
    ['a statement that uses a file', [send("SELECT readfile('x')")], rows, 125, /outside the database/],
  ])('the script judges %s', async (_, steps, failure, code, output) => {
    expect(await runScript('sqlite', steps, failure)).toMatchObject(verdict(code, output));
  });

  test('any text reaches the engine unchanged, and invisible characters are escaped in the script', async () => {
    const value = 'é\u001B[2J\u009B\\n $HOME `date` "\n.quit\n';
    const check = `CREATE TABLE t (a CHECK (hex(a) = '${Buffer.from(value).toString('hex').toUpperCase()}'))`;
    const { exitCode, script } = await runScript(
      'sqlite',
      [send(check, `INSERT INTO t VALUES ('${value}')`), dump],
      rows,
    );
    expect([exitCode, script.replaceAll('\n', '')]).toEqual([0, expect.not.stringMatching(/\p{Cc}/u)]);
  });
});

describe('for PostgreSQL', () => {
  const table = send('CREATE TABLE t (a int PRIMARY KEY)', 'COPY t FROM stdin;\n1\n\\.');
  const unlogged = send('CREATE UNLOGGED TABLE t (a int)', 'INSERT INTO t VALUES (7)');
  const brokenIndex = send(
    "CREATE FUNCTION f(a int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT a'",
    'CREATE INDEX ON t (f(a))',
    "CREATE OR REPLACE FUNCTION f(a int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT a + 1'",
  );
  const restarts = [...fault('kill'), dump, ...fault('stop', 'n2'), dump];

  test.each<Case>([
    ['a standby that has all rows', [table, dump, ...restarts], { ...twoNodes, hasCrashed: true }, 0, /not show/],
    ['rows that a kill loses', [unlogged, dump, ...fault('kill'), dump], rows, 1, /^-\(7\)$/m],
    [
      'only the facet that differed',
      [unlogged, dump, ...fault('kill'), dump],
      { ...rows, facet: 'columns' },
      0,
      /not show/,
    ],
    ['a corrupt index', [table, brokenIndex, dump], { rule: 'verify' }, 1, /index is corrupt/],
  ])('the script judges %s', async (_, steps, failure, code, output) => {
    expect(await runScript('postgres', steps, failure)).toMatchObject(verdict(code, output));
  });
});

describe('for MariaDB', () => {
  const table = send('CREATE TABLE t (a int PRIMARY KEY)', 'INSERT INTO t VALUES (1)');
  const local = [send('SET sql_log_bin = 0'), send('INSERT INTO t VALUES (2)')];

  test.each<Case>([
    [
      'a replica that lacks a row',
      [table, dump, ...fault('kill', 'n2'), dump, ...local, dump],
      twoNodes,
      1,
      /sql_log_bin.*^-2$/ms,
    ],
    [
      'a table that survives a kill',
      [table, rejected('INSERT INTO t VALUES (1)'), dump, ...fault('kill'), dump],
      { rule: 'verify' },
      0,
      /not show/,
    ],
  ])('the script judges %s', async (_, steps, failure, code, output) => {
    expect(await runScript('mysql', steps, failure)).toMatchObject(verdict(code, output));
  });
});
