/** Replays the errors with which real servers reject an address, through the real client libraries. */
import { once } from 'node:events';
import { type AddressInfo, type Socket, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { isLoginRejection, messageOf } from '../../src/core/errors.ts';
import type { StoreAddress } from '../../src/store-api/definition.ts';
import { connect as mysql } from './mysql/connection.ts';
import { connect as postgres } from './postgres/connection.ts';
import { connect as redis } from './redis/connection.ts';

/** Returns the message with which `connect` fails on a server that treats each connection with `serve`. */
async function reject(connect: (address: StoreAddress) => Promise<unknown>, serve: (socket: Socket) => void) {
  const server = createServer((socket) => serve(socket.on('error', () => {}).resume())).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const address = { host: '127.0.0.1', port, url: `http://127.0.0.1:${port}`, node: 'n1', options: { password: '' } };
  const error = await connect(address).catch((thrown: unknown) => thrown);
  expect(isLoginRejection(error)).toBe(true);
  return messageOf(error);
}

/** A server without TLS. A request for TLS is 8 bytes long. */
const postgresError = (code: string, text: string) => (socket: Socket) =>
  void socket.once('data', (request: Buffer) => {
    const fields = `SFATAL\0C${code}\0M${text}\0\0`;
    socket.end(
      request.length === 8 ? 'N' : Buffer.from(`E\0\0\0${String.fromCharCode(fields.length + 4)}${fields}`, 'latin1'),
    );
  });

const mysqlError = (errno: number, text: string) => (socket: Socket) =>
  void socket.end(
    Buffer.concat([Buffer.of(text.length + 3, 0, 0, 0, 0xff, errno & 0xff, errno >> 8), Buffer.from(text)]),
  );

test('PostgreSQL: a missing line in pg_hba.conf is told apart from a wrong password', async () => {
  const text = 'no pg_hba.conf entry for host "10.0.0.1", user "postgres", database "postgres", no encryption';
  expect(await reject(postgres, postgresError('28000', text))).toMatchInlineSnapshot(
    `"n1 does not accept connections from harness's address (no pg_hba.conf entry for host "10.0.0.1", user "postgres", database "postgres", no encryption). Allow it in pg_hba.conf, as with "host all all all scram-sha-256". If that file allows only another user or database, add --set user=NAME,database=NAME"`,
  );
  expect(await reject(postgres, postgresError('28P01', 'password authentication failed'))).toMatchInlineSnapshot(
    `"n1 rejected the login (password authentication failed). Set the right one with --set password=TEXT"`,
  );
});

test('MariaDB: a host without accounts is told apart from a denied login, which may also be due to the host', async () => {
  expect(await reject(mysql, mysqlError(1130, "Host '10.0.0.1' is not allowed to connect"))).toMatchInlineSnapshot(
    `"n1 does not accept connections from harness's address ((conn:-1, no: 1130, SQLState: HY000) Host '10.0.0.1' is not allowed to connect). Create an account for any host, such as 'root'@'%', and grant it access"`,
  );
  expect(await reject(mysql, mysqlError(1045, "Access denied for user 'root'@'10.0.0.1'"))).toMatchInlineSnapshot(
    `"n1 rejected the login ((conn:-1, no: 1045, SQLState: HY000) Access denied for user 'root'@'10.0.0.1'). Set the right one with --set password=TEXT. The account must also exist for harness's address, as 'NAME'@'%' does"`,
  );
});

test('Redis: protected mode is a rejected address, and only the first sentence of its error is quoted', async () => {
  const text =
    '-DENIED Redis is running in protected mode. In this mode connections are only accepted from loopback.\r\n';
  expect(await reject(redis, (socket) => void socket.once('data', () => socket.end(text)))).toMatchInlineSnapshot(
    `"n1 does not accept connections from harness's address (DENIED Redis is running in protected mode). Start it with --protected-mode no"`,
  );
});
