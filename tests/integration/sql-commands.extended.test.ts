/** The workload `commands` with SQL, on real engines. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { beforeEach, expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { ApiProject } from './api-project.ts';
import { testCommands } from './own-commands.ts';
import { TempProject } from './temp-project.ts';

beforeEach(({ skip }) => skip(whyNoServers !== null, whyNoServers ?? ''));

const example = (path: string): string => fileURLToPath(new URL(`../../examples/${path}`, import.meta.url));
const migrations = example('commands/migrations');

it.each([
  ['postgres', '--env local --node-count 2'],
  [example('commands/mariadb.mjs'), '--env local --node-count 2'],
  [example('sweep/embedded/sqlite.mjs'), '--env sim'],
])('%s passes with random SQL, and accepts much of it', async (system, flags) => {
  using project = new TempProject();
  const { code, out } = await testCommands(
    project,
    system,
    `${flags} --seed 1 --nemesis-interval 1 --set rounds=4,burst=100`,
  );
  expect(Number(/The store accepted (\d+) of/.exec(out)?.[1])).toBeGreaterThan(70);
  expect(out).toMatch(/Integrity checks: [1-9]/);
  expect(code).toBe(0);
});

it("PostgreSQL passes with a user's settings, temporary table and unlogged table", async () => {
  using project = new TempProject();
  const flags = `--env sim --node-count 2 --seed 1 --nemesis stop,kill --set file=${migrations}`;
  const { code, out } = await testCommands(project, 'postgres', flags);
  expect(out).toContain('rejected 1 of the 10 commands');
  expect(out).toContain('unlogged table.rows (of bank.sessions)');
  expect(code).toBe(0);
});

it('an unlogged table fails the run if the definition does not declare it', async () => {
  using project = new TempProject();
  const flags = `--env sim --seed 1 --nemesis kill --set file=${migrations},rounds=1`;
  const { code, anomaly } = await testCommands(project, example('commands/durable-postgres.mjs'), flags);
  expect([code, anomaly]).toEqual([1, 'data changed (unlogged table rows)']);
});

it("MariaDB passes with a user's procedure, variables and MEMORY table", async () => {
  const sql = `/*!40103 SET TIME_ZONE = '+05:00' */;
SET @answer = 42;
CREATE TABLE t (id INT PRIMARY KEY, at TIMESTAMP NOT NULL, note TEXT); # a comment
CREATE TABLE cache (id INT) ENGINE = MEMORY;
DELIMITER //
CREATE PROCEDURE fill() BEGIN INSERT INTO t VALUES (@answer, now(), 'why?'); INSERT INTO cache VALUES (1); END//
DELIMITER ;
CALL fill();
SET autocommit = 0; CREATE TEMPORARY TABLE scratch SELECT 1 AS id; COMMIT;
CREATE TEMPORARY TABLE ids SELECT 1 AS id;
INSERT INTO t (id, at) SELECT id, now() FROM ids;
INSERT INTO t (id, at) SELECT id + 1, now() FROM ids;`;
  using project = new ApiProject({ 'a.sql': sql });
  const flags = '--env local --node-count 2 --seed 1 --nemesis-interval 1 --set file=a.sql,rounds=11';
  const { code, out } = await testCommands(project, example('commands/mariadb.mjs'), flags);
  expect([code, out]).toEqual([0, expect.not.stringContaining('rejected')]);
});

it.each([
  ['nothing', '', 0, 'passed'],
  ['a privilege', 'delete from mysql.columns_priv', 1, 'mysql.columns_priv'],
  ['a role', 'drop role if exists auditor', 1, "'auditor'@''"],
])("MariaDB that loses %s of a user's accounts at a restart", async (_, loss, code, text) => {
  const sql = `CREATE TABLE t (id INT PRIMARY KEY, note TEXT); INSERT INTO t VALUES (1, 'a');
CREATE USER clerk IDENTIFIED BY 'secret'; CREATE ROLE auditor WITH ADMIN clerk;
GRANT SELECT (id, note) ON t TO clerk;`;
  const planted = `else echo 'set sql_log_bin = 0;\n${loss};' >loss.sql; set -- "$@" --init-file="$PWD/loss.sql"\nfi\nexec`;
  const definition = readFileSync(example('commands/mariadb.mjs'), 'utf8');
  using project = new ApiProject({
    'a.sql': sql,
    'store.mjs': loss === '' ? definition : definition.replace('fi\nexec', () => planted),
    'login.mjs': readFileSync(example('commands/login.mjs'), 'utf8'),
  });
  const flags =
    '--env local --node-count 2 --seed 1 --nemesis stop --nemesis-interval 1 --recovery-time 15 --set file=a.sql,rounds=5';
  expect(await testCommands(project, './store.mjs', flags)).toMatchObject({ code, out: expect.stringContaining(text) });
});

it("Redis passes with a user's file", async () => {
  using project = new ApiProject({ 'a.redis': 'HSET user:1 name "Ada L."\nMULTI\nLPUSH jobs 1\nEXEC\nINCR jobs\n' });
  const flags = '--env sim --node-count 2 --seed 1 --nemesis stop --set file=a.redis,rounds=3';
  const { code, out } = await testCommands(project, 'redis', flags);
  expect([code, out]).toEqual([0, expect.stringContaining('a.redis:5 (INCR): WRONGTYPE')]);
});

/** Returns a project with the example for SQLite, whose server has a planted bug. */
function plant(code: string, replacement: string, files = {}): ApiProject {
  const read = (name: string): string => readFileSync(example(`sweep/embedded/${name}`), 'utf8');
  const server = read('sqlite-server.py').replace(code, replacement);
  return new ApiProject({
    'engine.mjs': read('engine.mjs'),
    'sqlite.mjs': read('sqlite.mjs'),
    'sqlite-server.py': server,
    ...files,
  });
}

const explore = (project: ApiProject, flags: string) =>
  project.harness('explore', ...`--system ./sqlite.mjs --workload commands --seed 1 ${flags}`.split(' '));

it('a search finds a rejected statement that keeps its first rows', async () => {
  using project = plant('db.execute(body)', "db.execute(body.replace('INSERT INTO', 'INSERT OR FAIL INTO'))");
  const { code, out } = await explore(project, '--nemesis none --no-shrink');
  expect([code, out]).toEqual([1, expect.stringContaining('rejected command took effect')]);
});

it('a failure shrinks inside its statements, and its report has a script for the shell', async () => {
  const sql = "CREATE TABLE t (a, b UNIQUE);\nINSERT INTO t (a, b) VALUES (1, 'x'), (7, 'y'), (3, 'z');";
  const loseRow =
    "db = connect()\nif db.execute('pragma table_info(t)').fetchall(): db.execute('delete from t where a = 7')\n#";
  using project = plant('db = connect()\n#', loseRow, { 'a.sql': sql });
  const { code } = await explore(project, '--nemesis stop --set file=a.sql,rounds=1');
  expect(code).toBe(1);
  const report = readFileSync(project.path('store/latest/bug-report.md'), 'utf8');
  expect(report).toContain("accepted send 'CREATE TABLE t (a);'\naccepted send 'INSERT INTO t (a) VALUES (7);'\n");
});
