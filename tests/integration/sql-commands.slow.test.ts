/** End-to-end tests of the workload `commands` with SQL, on SQLite. */
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { ApiProject } from './api-project.ts';
import { testCommands } from './own-commands.ts';

const sqlite = fileURLToPath(new URL('../../examples/sweep/embedded/sqlite.mjs', import.meta.url));
const local = '--env local --seed 1 --nemesis-interval 0.5';

it("a user's file passes although a restart ends its connection, and its rejection is shown", async () => {
  const sql = `PRAGMA foreign_keys = on;
CREATE TABLE parent (id INTEGER PRIMARY KEY);
CREATE TEMP TABLE scratch AS SELECT 1 AS id;
CREATE TABLE child (id REFERENCES parent);
INSERT INTO parent SELECT id FROM scratch;
INSERT INTO child VALUES (2);
CREATE TRIGGER g BEFORE DELETE ON parent BEGIN SELECT RAISE(ABORT, 'malformed or corrupt'); END;
DELETE FROM parent;`;
  using project = new ApiProject({ 'a.sql': sql.replaceAll('\n', '\r\n') });
  const { code, out } = await testCommands(project, sqlite, `${local} --nemesis stop --set file=a.sql,rounds=8`);
  expect(out).toContain('rejected 2 of the 8 commands');
  expect(out).toContain('a.sql:6 (INSERT): FOREIGN KEY');
  expect(code).toBe(0);
});

it('a command of the shell is refused with its line', async () => {
  using project = new ApiProject({ 'a.sql': 'SELECT 1;\n.shell date\n' });
  const { code, err } = await project.harness(
    'test',
    '--system',
    sqlite,
    '--workload',
    'commands',
    '--set',
    'file=a.sql',
  );
  expect([code, err]).toEqual([254, expect.stringContaining('a.sql, line 2: “.shell date”')]);
});
