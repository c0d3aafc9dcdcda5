/** The workload `commands` changes only what its run has created, and its dumps cover what a user's file can create. */
import { chmodSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { ApiProject } from '../integration/api-project.ts';
import { testCommands } from '../integration/own-commands.ts';

const local = '--env local --seed 1 --nemesis stop --nemesis-interval 0.5 --recovery-time 5';
const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');

/** Returns a definition whose node is a shell script. The script gets the node's host and port, and runs in its folder. */
const defineRedis = (script: string): string => `import { clients, defineStore } from 'harness-ts';
  export default defineStore({
    ...clients.redis,
    name: 'one-redis',
    claim: 'linearizable',
    nodeCount: 1,
    ports: { client: 6379 },
    command: ({ client, folder }) => ['sh', '-c', 'cd "$0"; ' + ${JSON.stringify(script)}, folder, ...client.split(':')],
  });`;

const serve = 'exec redis-server --appendonly yes --bind $1 --port $2';
/** Runs commands on the node's data before the node starts. */
const offline = (commands: string): string => `redis-server --appendonly yes --port 0 --unixsocket sock &
  for try in $(seq 100); do redis-cli -s sock dbsize 2>&1 | grep -qx '[0-9]*' && break; sleep 0.1; done
  printf '${commands}\nSHUTDOWN\n' | redis-cli -s sock; wait; ${serve}`;

describe('Redis', () => {
  it("that seeds its own folder is tested, and the user's configuration file stays as it is", async () => {
    const settings = 'appendfsync always\n';
    const script = offline('SET seed 1').replace('exec redis-server', 'exec redis-server $PROJECT/redis.conf');
    using project = new ApiProject({ 'redis.conf': settings });
    await writeFile(project.path('store.mjs'), defineRedis(script.replace('$PROJECT', project.folder)));
    const { code, out } = await testCommands(
      project,
      './store.mjs',
      `${local.replace('--nemesis stop', '--nemesis pause')} --set rounds=4,burst=30`,
    );
    expect([code, out]).toEqual([0, expect.stringContaining('CONFIG SET (')]);
    expect(readFileSync(project.path('redis.conf'), 'utf8')).toBe(settings);
  });

  const file = `SET session ada EX 3600\nSET lock 1 EX 2\nCOPY session copy DB 1
FUNCTION LOAD "#!lua name=shop\\nredis.register_function('one', function() return 1 end)"`;

  it.each([
    ['PING', 0, 'could have expired: lock'],
    ['DEL session', 1, '“session” disappeared'],
    ['FUNCTION FLUSH', 1, '“library shop” disappeared'],
    ['SELECT 1\\nFLUSHDB', 1, '“copy (database 1)” disappeared'],
  ])('that runs %s at every start exits with %i', async (loss, code, text) => {
    using project = new ApiProject({ 'store.mjs': defineRedis(offline(loss)), 'a.redis': file });
    const result = await testCommands(project, './store.mjs', `${local} --set file=a.redis,rounds=1`);
    expect(result).toMatchObject({ code, out: expect.stringContaining(text) });
  });

  it('is not blamed for the writes of a worker', async () => {
    const worker = `(while sleep 1.5; do redis-cli -h $1 -p $2 incr heartbeat; done) & ${serve}`;
    using project = new ApiProject({ 'store.mjs': defineRedis(worker), 'a.redis': 'SET a 1' });
    const flags = '--env local --seed 1 --nemesis pause --nemesis-interval 2 --set file=a.redis,rounds=2';
    expect(await testCommands(project, './store.mjs', flags)).toMatchObject({
      code: 2,
      out: expect.stringContaining('Another writer'),
    });
  });
});

/** Returns the example for PostgreSQL, which runs `mistake` on its data before every restart. */
function plantPostgres(sql: string, mistake = ':'): ApiProject {
  const planted = `rm -f data/postmaster.pid\nif [ -e started ]; then ${mistake}; fi; touch started`;
  const project = new ApiProject({
    'store.mjs': read('../../examples/commands/durable-postgres.mjs').replace(
      'rm -f data/postmaster.pid',
      () => planted,
    ),
    'login.mjs': read('../../examples/commands/login.mjs'),
    'a.sql': sql,
  });
  // If root runs the tests, the server switches to a user of its own.
  chmodSync(project.folder, 0o755);
  return project;
}

const single = (sql: string): string => `echo "${sql}" | postgres --single -D data postgres`;
const onPostgres = `test --system ./store.mjs ${local} --set file=a.sql,rounds=1`.split(' ');

describe('PostgreSQL', () => {
  const schema = `CREATE TABLE t (id int); INSERT INTO t VALUES (1); SELECT lo_from_bytea(4242, 'contract');
    CREATE ROLE clerk PASSWORD 'marked-secret'; CREATE POLICY own ON t USING (id > 0);
    CREATE FUNCTION f() RETURNS int RETURN 1; CREATE EXTENSION hstore; SELECT 'color'::hstore;
    CREATE TEMP TABLE scratch (id int); COMMENT ON TABLE scratch IS 'gone'; CREATE POLICY p ON scratch USING (true);`;

  it('passes with bad input for an extension, and stores no password of the file', async () => {
    using project = plantPostgres(schema);
    expect(await project.harness(...onPostgres)).toMatchObject({
      code: 0,
      out: expect.stringContaining('Unexpected end of string'),
    });
    expect((await execa('grep', ['-rl', 'marked-secret', project.path('store')], { reject: false })).stdout).toBe('');
  });

  it.each([
    [single('select lo_unlink(4242)'), 'pg_largeobject'],
    [single('drop role clerk'), 'pg_roles'],
    [single('alter policy own on t using (true)'), 'pg_policies'],
    [single('create or replace function f() returns int return 2'), 'pg_catalog'],
    [
      'rm $(' + single("select pg_relation_filepath('t')") + " | grep -o 'base/[0-9/]*' | sed 's,^,data/,')",
      'could not open file',
    ],
  ])('fails after %s', async (mistake, text) => {
    using project = plantPostgres(schema, mistake);
    expect(await project.harness(...onPostgres)).toMatchObject({ code: 1, out: expect.stringContaining(text) });
  });

  it.each([
    ["ALTER ROLE postgres PASSWORD 'other'", /a.sql:2: ALTER ROLE.*password authentication failed/],
    ["DO $$ BEGIN EXECUTE format('COPY t TO %L', 'rows.csv'); END $$", /a.sql, line 2: dynamic SQL/],
  ])('refuses a file with %s', async (sql, message) => {
    using project = plantPostgres(`CREATE TABLE t (id int);\n${sql};`);
    expect(await project.harness(...onPostgres)).toMatchObject({ code: 254, err: expect.stringMatching(message) });
  });
});
