/**
 * Tests the built-in clients against stores that only speak their protocol, and with restricted accounts. Stores that
 * cannot be installed are imitated by a real server with their replies.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { needs, whyNoLinux } from '../../src/environments/testing/needs.ts';
import type { ClientDefinition, StoreAddress, StoreClient } from '../../src/store-api/definition.ts';
import { isRedirect, isRefused } from '../../src/store-api/failures.ts';
import { mysql } from '../../systems/clients/mysql/mysql.ts';
import { nats } from '../../systems/clients/nats/nats.ts';
import { postgres } from '../../systems/clients/postgres/postgres.ts';
import { redis } from '../../systems/clients/redis/redis.ts';
import { s3 } from '../../systems/clients/s3/s3.ts';
import {
  ServerFolder,
  addressAt,
  awaitReady,
  freePort,
  onConnection,
  startMariadb,
  startPostgres,
  unprivileged,
} from './server-folder.ts';

const outcomeOf = (call: Promise<unknown> | undefined): Promise<unknown> =>
  Promise.resolve(call).catch((error: unknown) =>
    isRedirect(error) ? 'redirected' : isRefused(error) ? 'refused' : 'indeterminate',
  );

/** Sets up a node, and returns its status and the outcome of a read after a write of 7. */
async function exercise<C extends StoreClient>(client: ClientDefinition<C>, address: StoreAddress) {
  await awaitReady(client, address);
  return await onConnection(client, address, async (own) => {
    await outcomeOf(client.setup?.(own, address));
    await outcomeOf(own.write?.('test-k', 7));
    return { read: await outcomeOf(own.read?.('test-k')), status: await client.status?.(own, address) };
  });
}

const primary = { read: 7, status: { leader: true } };
const replica = { read: 'redirected', status: { leader: false } };

/**
 * Forwards connections to a port. If `answer` returns bytes for a request, they are sent instead of the response. `edit`
 * may change the other requests.
 */
async function relay(
  port: number,
  answer: (request: string) => Buffer | string | null,
  edit = (request: Buffer) => request,
): Promise<number> {
  const server = createServer((client) => {
    const target = connect(port, '127.0.0.1').setNoDelay();
    target.on('error', () => client.destroy()).pipe(client.setNoDelay());
    client.on('error', () => {}).on('close', () => target.destroy());
    client.on('data', (chunk) => {
      const reply = answer(chunk.toString('latin1'));
      return reply === null ? target.write(edit(chunk as Buffer)) : client.write(reply);
    });
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}

describe('redis', needs(whyNoLinux), () => {
  const without = (...commands: readonly string[]): string =>
    commands.map((command) => `--rename-command ${command} ''`).join(' ');

  async function startPair(folder: ServerFolder, flags: string): Promise<readonly [number, number]> {
    const ports = [await freePort(), await freePort()] as const;
    const common = `exec redis-server --bind 127.0.0.1 --save '' --repl-diskless-sync-delay 0 ${flags}`;
    await folder.start(`${common} --port ${ports[0]}`);
    await folder.start(`${common} --port ${ports[1]} --replicaof 127.0.0.1 ${ports[0]}`);
    return ports;
  }

  test.each([
    ['an ACL without dangerous commands', "--user default on nopass '~*' +@all -@dangerous +psync +replconf"],
    ['no ROLE', without('role')],
    ['no ROLE, INFO or HELLO', without('role', 'info', 'hello')],
  ])('a replica serves no reads on servers with %s', async (_, flags) => {
    await using folder = new ServerFolder();
    const [first, second] = await startPair(folder, flags);
    expect(await exercise(redis, addressAt(redis, first))).toEqual(primary);
    await expect.poll(() => exercise(redis, addressAt(redis, second))).toEqual(replica);
  });

  test.each([
    ['online', true],
    ['stable_sync', true],
    ['full_sync', 'indeterminate'],
    ['connecting', 'indeterminate'],
  ])("with Dragonfly's link state %s, the readiness of a replica is %s", async (link, expected) => {
    await using folder = new ServerFolder();
    const [port] = await startPair(folder, '');
    await awaitReady(redis, addressAt(redis, port));
    const role = `*4\r\n+replica\r\n+127.0.0.1\r\n+${port}\r\n+${link}\r\n`;
    const address = addressAt(redis, await relay(port, (request) => (request.includes('role') ? role : null)));
    expect(await onConnection(redis, address, (own) => outcomeOf(redis.ready?.(own, address)))).toBe(expected);
  });

  test('a server that has no free connection is reported with its own error', async () => {
    await using folder = new ServerFolder();
    const port = await freePort();
    await folder.start(`exec redis-server --bind 127.0.0.1 --save '' --port ${port}`);
    const address = addressAt(redis, port);
    await awaitReady(redis, address);
    await onConnection(redis, address, async ({ server }) => {
      await server.config('SET', 'maxclients', 1);
      await expect(redis.client(address)).rejects.toThrow('ERR max number of clients reached');
    });
  });

  test('Kvrocks passes, and reports its own version', async () => {
    await using folder = new ServerFolder();
    const port = await freePort();
    await folder.start(`exec kvrocks --bind 127.0.0.1 --port ${port} --dir data --workers 1`);
    await awaitReady(redis, addressAt(redis, port));
    expect(await folder.test('redis', 'linearizable', [port])).toMatchObject({
      code: 0,
      out: expect.stringMatching(/tested +redis [\d.]+ \(kvrocks\), 1 node/),
    });
  });
});

describe('mysql', needs(whyNoLinux), () => {
  const folder = new ServerFolder();
  let port = 0;
  beforeAll(async () => {
    port = await startMariadb(folder);
    await awaitReady(mysql, addressAt(mysql, port));
  });
  afterAll(() => folder[Symbol.asyncDispose]());

  const rejecting = (statement: RegExp, errno: number, state: string, target = port): Promise<number> =>
    relay(target, (request) => {
      const error = Buffer.from([0xff, errno % 256, errno >> 8, ...Buffer.from(`#${state}Rejected`)]);
      return statement.test(request) ? Buffer.from([error.length, 0, 0, 1, ...error]) : null;
    });

  test.each([
    [/show (?:replica|slave|all slaves) status/, 1235, '42000'],
    [/show (?:replica|slave|all slaves) status/, 1105, 'HY000'],
    [/@@global.read_only/, 1193, 'HY000'],
    [/show variables/, 1142, '42000'],
  ])('the client works if %s fails with %i', async (statement, errno, state) => {
    expect(await exercise(mysql, addressAt(mysql, await rejecting(statement, errno, state)))).toEqual(primary);
  });

  /** Replaces parts of statements, so that MariaDB answers as another server would. */
  const rewriting = (target: number, ...edits: readonly (readonly [RegExp, string])[]): Promise<number> =>
    relay(
      target,
      () => null,
      (request) => {
        const original = request.subarray(5).toString('latin1');
        const text = edits.reduce((result, [from, to]) => result.replace(from, to), original);
        if (text === original) return request;
        const header = Buffer.from(request.subarray(0, 5));
        header.writeUIntLE(text.length + 1, 0, 3);
        return Buffer.concat([header, Buffer.from(text, 'latin1')]);
      },
    );
  const showing = (kind: string, name: string, value: string) =>
    [new RegExp(`^show ${kind} .*'${name}'.*`), `select '${name}' as Variable_name, '${value}' as Value`] as const;
  const selectIn = (target: number, claim: string, expression: string) =>
    onConnection(mysql, { ...addressAt(mysql, target), claims: [claim] }, async ({ connection }) =>
      String((await connection.query(`select ${expression} as value`))[0].value),
    );

  test.each([
    ['snapshot-isolation', '1', 'optimistic'],
    ['read-atomic', '1', 'optimistic'],
    ['read-committed', '0', 'null'],
  ])(
    "with the claim %s, MariaDB's snapshot isolation is %s, and TiDB's mode is set to %s",
    async (claim, ...expected) => {
      const tidb = await rewriting(port, showing('variables', 'tidb_txn_mode', 'pessimistic'), [
        /session (?=tidb)/,
        '@',
      ]);
      expect([
        await selectIn(port, claim, '@@innodb_snapshot_isolation'),
        await selectIn(tidb, claim, '@tidb_txn_mode'),
      ]).toEqual(expected);
    },
  );

  const commitAt = (target: number) => onConnection(mysql, addressAt(mysql, target), (own) => outcomeOf(own.txn([])));

  test("TiDB's write conflict at a commit is definite", async () => {
    expect(await commitAt(await rejecting(/commit$/, 9007, 'HY000'))).toBe('refused');
  });

  test.each([
    ['ON', 'refused'],
    ['OFF', 'indeterminate'],
  ])("if Galera's wsrep_ready is %s after a deadlock at a commit, the transaction is %s", async (isReady, expected) => {
    const galera = await rewriting(
      port,
      showing('variables', 'wsrep_on', 'ON'),
      showing('status', 'wsrep_ready', isReady),
    );
    expect(await commitAt(await rejecting(/commit$/, 1213, '40001', galera))).toBe(expected);
  });

  /**
   * Imitates a ProxySQL that loses the server's first reply to each write, and resends it unless a transaction is open or
   * a comment forbids it.
   */
  async function resending(): Promise<number> {
    const server = createServer((client) => {
      const target = connect(port, '127.0.0.1').setNoDelay();
      let isInTransaction = false;
      let unanswered: Buffer | null = null;
      target.on('error', () => client.destroy());
      client.on('error', () => {}).on('close', () => target.destroy());
      client.on('data', (request: Buffer) => {
        const text = request.subarray(5).toString('latin1');
        if (/^(?:begin|commit|rollback)$/.test(text)) isInTransaction = text === 'begin';
        const mayResend = !isInTransaction && !text.startsWith('/* query_retries=0 */');
        if (mayResend && /\b(?:insert|update|delete) /.test(text)) unanswered = request;
        target.write(request);
      });
      target.on('data', (reply) => {
        if (unanswered === null) client.write(reply);
        else target.write(unanswered);
        unanswered = null;
      });
    }).listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    return await rewriting((server.address() as AddressInfo).port, [
      /^select @@version_comment limit 1$/,
      "select '(ProxySQL)' as `@@version_comment`",
    ]);
  }

  test('behind ProxySQL, each write takes effect once, and reports its true result', async () => {
    const direct = addressAt(mysql, port);
    await exercise(mysql, direct);
    const results = await onConnection(mysql, addressAt(mysql, await resending()), async (own) => {
      await own.increment('counter', 1);
      await own.add('set', 1);
      return [await own.insert('key', 1), await own.cas('key', 1, 2), await own.insert('key', 3)];
    });
    const stored = await onConnection(mysql, direct, async (own) => [
      await own.count('counter'),
      await own.elements('set'),
      await own.read('key'),
    ]);
    expect({ results, stored }).toEqual({ results: [true, true, false], stored: [1, [1], 2] });
  });

  test("behind ProxySQL, a command and a user's statement are not rejected for their own first attempt", async () => {
    await exercise(mysql, addressAt(mysql, port));
    const address = addressAt(mysql, await resending());
    const outcomes = await onConnection(mysql, address, async (own) => {
      const insert = (key: string): string => `insert into ${own.table} values ('${key}', '1')`;
      const command = { statements: [insert('command')] };
      const attempt = (call: unknown) => outcomeOf(Promise.resolve(call).then(() => 'ok'));
      return [
        await attempt(own.query(insert('query'))),
        await attempt(mysql.commands?.run(own, command as never, address)),
      ];
    });
    expect(outcomes).toEqual(['ok', 'ok']);
  });

  test('behind ProxySQL, a write whose commit loses the server is indeterminate', async () => {
    const address = addressAt(mysql, await rejecting(/commit$/, 2013, 'HY000', await resending()));
    await exercise(mysql, addressAt(mysql, port));
    expect(await onConnection(mysql, address, (own) => outcomeOf(own.write('lost', 1)))).toBe('indeterminate');
  });

  test('a writable replica is recognized by its named connection, and by a user who may not ask for its status', async () => {
    await using second = new ServerFolder();
    const other = await startMariadb(second, '--server-id=2');
    await awaitReady(mysql, addressAt(mysql, other));
    const asRoot = (...statements: readonly string[]) =>
      onConnection(mysql, addressAt(mysql, other), async ({ connection }) => {
        for (const statement of statements) await connection.query(statement);
      });
    const ask = (user: string) => onConnection(mysql, addressAt(mysql, other, { user }), (own) => own.isReplica());
    await asRoot('create user app@localhost');
    expect([await ask('root'), await ask('app')]).toEqual([false, false]);
    await asRoot(`change master 'a' to master_host = '127.0.0.1', master_port = ${port}`, "start replica 'a'");
    expect(await ask('root')).toBe(true);
    await asRoot("stop replica 'a'", "reset replica 'a' all");
    await asRoot(`change master to master_host = '127.0.0.1', master_port = ${port}`, 'start replica');
    expect([await ask('root'), await ask('app')]).toEqual([true, true]);
  });

  test.each([
    [
      1227,
      /show (?:replica|slave|all slaves) status|Slave_running/,
      [expect.stringContaining('Grant the user REPLICATION CLIENT')],
    ],
    [1227, /show (?:replica|slave|all slaves) status/, []],
    [1235, /show (?:replica|slave|all slaves) status|Slave_running/, []],
  ])('a remark names the privilege only if that would reveal replicas: %i, %s', async (errno, statement, expected) => {
    const single = addressAt(mysql, await rejecting(statement, errno, '42000'));
    const nodes = ['n1', 'n2'].map((name) => ({ ...single, name, client: '', peer: '' }));
    const remarks = await onConnection(mysql, single, async (own) => await mysql.remarks?.(own, { ...single, nodes }));
    expect(remarks).toEqual(expected);
  });

  test('a node whose replica status was interrupted does not count as a primary', async () => {
    const address = addressAt(mysql, await rejecting(/show all slaves status/, 1317, '70100'));
    expect(await onConnection(mysql, address, (own) => outcomeOf(mysql.status?.(own, address)))).toBe('indeterminate');
  });

  test('a user who cannot tell replicas from the primary may test only one writable server', async () => {
    await using second = new ServerFolder();
    const other = await startMariadb(second, '--server-id=2');
    await awaitReady(mysql, addressAt(mysql, other));
    const hiding = (target: number) =>
      rejecting(/show (?:replica|slave|all slaves) status|Slave_running/, 1227, '42000', target);

    expect(await folder.test('mysql', 'linearizable', [await hiding(port), await hiding(other)])).toMatchObject({
      code: 254,
      err: expect.stringContaining('Grant the user REPLICATION CLIENT'),
    });
    expect(await folder.test('mysql', 'linearizable', [await hiding(port), await hiding(port)])).toMatchObject({
      code: 0,
    });
  });

  test('a store without the level serializable is tested only for weaker claims', async () => {
    const tidb = await rejecting(/level serializable/, 8048, 'HY000');
    expect(await folder.test('mysql', 'serializable', [tidb])).toMatchObject({
      code: 254,
      err: expect.stringContaining('rejects the isolation level serializable'),
    });
    expect(await folder.test('mysql', 'read-committed', [tidb])).toMatchObject({ code: 0 });
  });
});

describe('postgres', needs(whyNoLinux), () => {
  const folder = new ServerFolder();
  let port = 0;
  const sql = (database: string, text: string) =>
    onConnection(postgres, addressAt(postgres, port, { database }), ({ connection }) => connection.query(text));
  async function createDatabase(database: string, text: string): Promise<StoreAddress> {
    await sql('postgres', `create database ${database}`);
    await sql(database, text);
    return addressAt(postgres, port, { database });
  }
  beforeAll(async () => {
    port = await startPostgres(folder);
    await awaitReady(postgres, addressAt(postgres, port));
  });
  afterAll(() => folder[Symbol.asyncDispose]());

  test('a user who may not call pg_is_in_recovery can tell a primary from a standby', async () => {
    await createDatabase(
      'restricted',
      `create user app; grant all on schema public to app; revoke all on pg_extension from public;
       revoke all on function pg_is_in_recovery, to_regclass from public`,
    );
    const login = { user: 'app', database: 'restricted' };
    expect(await exercise(postgres, addressAt(postgres, port, login))).toEqual(primary);
    const other = await freePort();
    await folder.run(`${unprivileged} pg_basebackup -h 127.0.0.1 -p ${port} -U postgres -D standby -RN -c fast`);
    await folder.start(`exec ${unprivileged} postgres -D standby -F -h 127.0.0.1 -p ${other} -k ''`);
    const address = addressAt(postgres, other, login);
    await awaitReady(postgres, address);
    expect(
      await onConnection(postgres, address, async (own) => ({
        read: await outcomeOf(own.read('test-k')),
        status: await postgres.status?.(own, address),
      })),
    ).toEqual(replica);
  });

  test.each([
    ['could not serialize access due to concurrent update', '', 'refused'],
    ['Operation expired: Transaction 1 expired or aborted by a conflict', '', 'indeterminate'],
    ['could not serialize access due to concurrent update', 'Transaction 1 expired', 'indeterminate'],
    ['Unknown transaction, could be recently aborted: 1', '', 'indeterminate'],
  ])('40001 with the message "%s" and the detail "%s" is %s', async (message, detail, expected) => {
    const raise = `do $$ begin raise '${message}' using errcode = '40001', detail = '${detail}'; end $$`;
    expect(await onConnection(postgres, addressAt(postgres, port), (own) => outcomeOf(own.query(raise)))).toBe(
      expected,
    );
  });

  const citus = (group: number): string =>
    `insert into pg_extension values (99999, 'citus', 10, 11, false, '13.0');
     create table pg_dist_local_group as select ${group} as groupid`;

  test('a pass of Citus says that no worker was tested, also when the run is analyzed again', async () => {
    await createDatabase('coordinator', citus(0));
    const remarked = { code: 0, out: expect.stringContaining('No Citus worker was tested') };
    expect(await folder.test('postgres', 'linearizable', [port], '--set=database=coordinator')).toMatchObject(remarked);
    expect(await folder.project.harness('check')).toMatchObject(remarked);
    const address = addressAt(postgres, port);
    expect(await onConnection(postgres, address, (own) => postgres.remarks?.(own, address))).toEqual([]);
  });

  test('a Citus worker is no leader and no replica', async () => {
    const address = await createDatabase('worker', citus(1));
    const ask = (own: Awaited<ReturnType<typeof postgres.client>>) =>
      Promise.all([postgres.status?.(own, address), outcomeOf(own.write('k', 1)), outcomeOf(own.peek('k'))]);
    expect(await onConnection(postgres, address, ask)).toEqual([[], 'redirected', 'redirected']);
  });

  test('PgBouncer gets the TLS that it demands, and a wrong password names the option', async () => {
    const pooler = await freePort();
    await folder.run(
      'openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=pooler -keyout key.pem -out cert.pem; chmod a+r key.pem',
    );
    folder.write('users', '"postgres" "right"\n');
    folder.write(
      'pgbouncer.ini',
      `[databases]\n* = host=127.0.0.1 port=${port}\n[pgbouncer]\nlisten_addr = 127.0.0.1\nlisten_port = ${pooler}
unix_socket_dir =\nauth_type = md5\nauth_file = users
client_tls_sslmode = require\nclient_tls_key_file = key.pem\nclient_tls_cert_file = cert.pem\n`,
    );
    await folder.start(`exec ${unprivileged} pgbouncer pgbouncer.ini`);
    expect(await exercise(postgres, addressAt(postgres, pooler, { password: 'right' }))).toEqual(primary);
    await expect(postgres.client(addressAt(postgres, pooler, { password: 'wrong' }))).rejects.toThrow(
      /rejected the login.*--set \S*password=/,
    );
  });
});

test('nats works for a user who may not ask about the account or a stream', needs(whyNoLinux), async () => {
  await using folder = new ServerFolder();
  const port = await freePort();
  const permissions = '{ publish: { deny: ["$JS.API.INFO", "$JS.API.STREAM.INFO.>"] } }';
  folder.write('nats.conf', `authorization { users: [{ user: app, password: secret, permissions: ${permissions} }] }`);
  await folder.start(`exec nats-server -c nats.conf -a 127.0.0.1 -p ${port} -js -sd data`);
  expect(await exercise(nats, addressAt(nats, port, { user: 'app', password: 'secret' }))).toEqual(primary);
});

describe('s3', needs(whyNoLinux), () => {
  const login = { user: `GK${'0'.repeat(24)}`, password: 'a'.repeat(64) };
  const flag = `--set=user=${login.user},password=${login.password}`;

  test('Garage passes without its region, and a wrong key names the option', async () => {
    await using folder = new ServerFolder();
    const port = await freePort();
    const rpc = await freePort();
    folder.write(
      'garage.toml',
      `metadata_dir = "meta"\ndata_dir = "data"\ndb_engine = "sqlite"\nreplication_factor = 1
rpc_bind_addr = "127.0.0.1:${rpc}"\nrpc_public_addr = "127.0.0.1:${rpc}"\nrpc_secret = "${'b'.repeat(64)}"
[s3_api]\ns3_region = "garage"\napi_bind_addr = "127.0.0.1:${port}"\n`,
    );
    const garage = 'garage -c garage.toml';
    await folder.start(`exec ${garage} server`);
    await expect.poll(() => folder.run(`${garage} status`), { interval: 100 }).toContain('HEALTHY');
    await folder.run(`${garage} layout assign -z a -c 1G $(${garage} node id -q | cut -c 1-16)
${garage} layout apply --version 1
${garage} key import --yes -n test ${login.user} ${login.password}
${garage} key allow --create-bucket test`);
    expect(await folder.test('s3', 'linearizable', [port], flag)).toMatchObject({ code: 0 });
    await expect(s3.client(addressAt(s3, port, { ...login, password: 'wrong' }))).rejects.toThrow('rejected the login');
  });
});
