/** Tests the TLS options of each built-in client against its real server, which demands TLS. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createConnection } from 'node:net';
import { createServer } from 'node:tls';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { needs, whyNoLinux } from '../../src/environments/testing/needs.ts';
import type { Options, StoreAddress } from '../../src/store-api/definition.ts';
import { etcd } from '../../systems/clients/etcd/etcd.ts';
import { mysql } from '../../systems/clients/mysql/mysql.ts';
import { clients } from '../../systems/clients/index.ts';
import {
  ServerFolder,
  addressAt,
  awaitReady,
  freePort,
  onConnection,
  startMariadb,
  startPostgres,
} from './server-folder.ts';

/** The server's certificate is only for the name store.test, which nothing resolves. */
const createCertificates = `
new() { name=$1 subject=$2; shift 2; openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=$subject -keyout $name.key -out $name.crt "$@"; }
signed='-CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE'
new ca ca; new other other
new server store.test $signed -addext subjectAltName=DNS:store.test
new client client $signed
cat server.crt server.key >server.pem; cat client.crt client.key >client.pem; chmod a+r *.key`;

interface Case {
  readonly name: keyof typeof clients;
  readonly options?: Options;
  /** Whether the server lets in a client without a certificate. */
  readonly allowsAnonymous?: true;
  /** Starts the server, and returns its port. */
  start(folder: ServerFolder, port: number): Promise<number | void>;
}

const cases: readonly Case[] = [
  {
    name: 'postgres',
    start: (folder) =>
      startPostgres(
        folder,
        `cp ../server.* .; cp ../ca.crt ca; chmod 600 server.key; printf "ssl = on\\nssl_ca_file = ca\\n" >>postgresql.conf
echo hostssl all all all trust clientcert=verify-ca >pg_hba.conf`,
      ),
  },
  {
    name: 'mysql',
    options: { user: 'app' },
    start(folder) {
      folder.write('init.sql', 'create user app@localhost require x509;\ngrant all on *.* to app@localhost;\n');
      const files = '--ssl-ca=$PWD/ca.crt --ssl-cert=$PWD/server.crt --ssl-key=$PWD/server.key';
      return startMariadb(folder, `${files} --require-secure-transport --init-file=$PWD/init.sql`);
    },
  },
  {
    name: 'redis',
    start: (folder, port) =>
      folder.start(
        `exec redis-server --bind 127.0.0.1 --port 0 --tls-port ${port} --tls-ca-cert-file ca.crt --tls-cert-file server.crt --tls-key-file server.key`,
      ),
  },
  {
    name: 'etcd',
    // The library logs in on a connection of its own. At the default cost of bcrypt, that times out on a busy machine.
    options: { password: 'secret' },
    async start(folder, port) {
      const plain = `http://127.0.0.1:${await freePort()}`;
      const peer = `http://127.0.0.1:${await freePort()}`;
      await folder.start(
        `exec etcd --listen-client-urls https://127.0.0.1:${port},${plain} --advertise-client-urls ${plain} --listen-peer-urls ${peer} --initial-advertise-peer-urls ${peer} --initial-cluster default=${peer} --bcrypt-cost 4 --client-cert-auth --trusted-ca-file ca.crt --cert-file server.crt --key-file server.key`,
      );
      const address = addressAt(etcd, Number(new URL(plain).port));
      await awaitReady(etcd, address);
      await onConnection(etcd, address, async ({ connection }) => {
        await connection.role('root').create();
        await (await connection.user('root').create('secret')).addRole('root');
        await connection.auth.authEnable();
      });
    },
  },
  {
    name: 'mongodb',
    options: { readConcern: 'local' },
    start: (folder, port) =>
      folder.start(
        `mkdir data; exec mongod --dbpath data --nounixsocket --bind_ip 127.0.0.1 --port ${port} --tlsMode requireTLS --tlsCAFile ca.crt --tlsCertificateKeyFile server.pem`,
      ),
  },
  {
    name: 'nats',
    start: (folder, port) =>
      folder.start(
        `exec nats-server -a 127.0.0.1 -p ${port} -js -sd data --tlsverify --tlscacert ca.crt --tlscert server.crt --tlskey server.key`,
      ),
  },
  {
    name: 's3',
    allowsAnonymous: true,
    start: (folder, port) =>
      folder.start(`mkdir certs; cp server.crt certs/public.crt; cp server.key certs/private.key
MINIO_UPDATE=off MINIO_BROWSER=off exec minio server --address 127.0.0.1:${port} --certs-dir certs data`),
  },
  {
    name: 'amqp',
    async start(folder, port) {
      const { project } = folder;
      folder.write(
        'rabbitmq.conf',
        `listeners.tcp = none
listeners.ssl.1 = 127.0.0.1:${port}
distribution.listener.interface = 127.0.0.1
ssl_options.cacertfile = ${project.path('ca.crt')}
ssl_options.certfile = ${project.path('server.crt')}
ssl_options.keyfile = ${project.path('server.key')}
ssl_options.verify = verify_peer
ssl_options.fail_if_no_peer_cert = true
`,
      );
      await folder.start(`export HOME=$PWD ERL_EPMD_ADDRESS=127.0.0.1 ERL_EPMD_PORT=${await freePort()}
export RABBITMQ_DIST_PORT=${await freePort()} RABBITMQ_NODENAME=rabbit@localhost RABBITMQ_CONFIG_FILE=$PWD/rabbitmq.conf
export RABBITMQ_ENABLED_PLUGINS_FILE=$PWD/plugins RABBITMQ_MNESIA_BASE=$PWD/data RABBITMQ_LOG_BASE=$PWD RABBITMQ_LOGS=-
export RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS='+S 1:1 +sbwt none -start_epmd false'
epmd & exec rabbitmq-server`);
    },
  },
];

describe.each(cases)('$name', needs(whyNoLinux), (one) => {
  const client = clients[one.name];
  const folder = new ServerFolder();
  const file = (name: string): string => folder.project.path(name);
  const identity = { tlsCert: file('client.crt'), tlsKey: file('client.key') };
  const trust = { tlsCa: file('ca.crt'), tlsServerName: 'store.test' };
  let port = 0;
  const addressWith = (options: Options): StoreAddress => addressAt(client, port, { ...one.options, ...options });
  const connect = (address: StoreAddress) => onConnection(client, address, (own) => client.ready?.(own, address));

  beforeAll(async () => {
    await folder.run(createCertificates);
    const free = await freePort();
    port = (await one.start(folder, free)) ?? free;
    await awaitReady(client, addressWith({ ...trust, ...identity }));
  });
  afterAll(() => folder[Symbol.asyncDispose]());

  test('a run passes with a CA, a server name and a client certificate', async () => {
    const settings = Object.entries({ ...one.options, ...trust, tlsCert: 'client.pem' }).map(
      ([name, value]) => `--set=${name}=${value}`,
    );
    const result = await folder.test(
      one.name,
      one.name === 'amqp' ? 'total-queue' : 'linearizable',
      [port],
      ...settings,
    );
    expect(result).toMatchObject({ code: 0, err: expect.not.stringContaining('Warning') });
  });

  test("the certificate may be for the node's Compose service", async () => {
    const address = addressWith({ ...identity, tlsCa: trust.tlsCa });
    await expect.poll(() => connect({ ...address, run: 'compose', service: 'store.test' })).toBe(true);
  });

  test('tlsVerify=false accepts any certificate', async () => {
    await expect.poll(() => connect(addressWith({ ...identity, tlsVerify: false }))).toBe(true);
  });

  test.each([
    ['no CA', { tlsServerName: 'store.test' }, '--set tlsCa=FILE'],
    ['another CA', { ...trust, tlsCa: file('other.crt') }, '--set tlsCa=FILE'],
    ['the name of the host', { tlsCa: trust.tlsCa }, '--set tlsServerName=NAME'],
    ['another name', { ...trust, tlsServerName: 'other.test' }, '--set tlsServerName=NAME'],
  ])('the server is rejected with %s', async (_, options, advice) => {
    const address = addressWith({ ...identity, ...options });
    await expect
      .poll(() => connect(address).catch((error: unknown) => error), { timeout: 30_000 })
      .toMatchObject({
        name: 'UsageError',
        message: expect.stringContaining(advice),
      });
  });

  test('the server rejects a client without TLS or without a certificate', async () => {
    await expect(connect(addressWith({}))).rejects.toThrow(/./);
    expect(await connect(addressWith(trust)).catch(() => false)).toBe(one.allowsAnonymous === true);
  });

  if (one.name === 'mysql')
    test('closing the client rejects its pending call', async () => {
      const own = await mysql.client(addressWith({ ...trust, ...identity }));
      const pending = own.connection.query('select sleep(1000)');
      own.close();
      await expect(pending).rejects.toThrow('closed');
    });
});

// NATS has this mode since 2.10, which Debian lacks, so a proxy does the handshake.
test('nats connects to a server that starts with the handshake', needs(whyNoLinux), async () => {
  await using folder = new ServerFolder();
  await folder.run(createCertificates);
  const plain = await freePort();
  const port = await freePort();
  await folder.start(`exec nats-server -a 127.0.0.1 -p ${plain} -js -sd data`);
  const pem = readFileSync(folder.project.path('server.pem'));
  const proxy = createServer({ cert: pem, key: pem }, (client) => {
    const server = createConnection(plain, '127.0.0.1').on('error', () => client.destroy());
    client
      .on('error', () => {})
      .on('close', () => server.destroy())
      .pipe(server);
    server.on('data', (chunk) => client.write(String(chunk).replace(/^INFO \{/, 'INFO {"tls_required":true,')));
  }).listen(port, '127.0.0.1');
  onTestFinished(() => void proxy.close());
  await once(proxy, 'listening');
  const address = addressAt(clients.nats, port, { tlsCa: folder.project.path('ca.crt'), tlsServerName: 'store.test' });
  await expect.poll(() => onConnection(clients.nats, address, (own) => clients.nats.ready?.(own, address))).toBe(true);
});
