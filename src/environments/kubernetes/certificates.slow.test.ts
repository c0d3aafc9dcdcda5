import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { type AddressInfo, type Server, connect, createServer as createPlainServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer } from 'node:tls';
import { execaSync } from 'execa';
import { afterAll, expect, test } from 'vitest';
import { detectTls } from './certificates.ts';

const cwd = mkdtempSync(join(tmpdir(), 'certificates-'));
afterAll(() => rmSync(cwd, { recursive: true }));

function create(name: string, issuer?: string) {
  const signed =
    issuer === undefined ? '' : ` -CA ${issuer}.crt -CAkey ${issuer}.key -addext basicConstraints=CA:FALSE`;
  const words = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${name} -keyout ${name}.key -out ${name}.crt${signed}`;
  execaSync('openssl', words.split(' '), { cwd });
  const [cert = '', key = ''] = ['crt', 'key'].map((ending) => readFileSync(join(cwd, `${name}.${ending}`), 'utf8'));
  return { cert, key };
}

const ca = create('ca');
const peerCa = create('peers');
const own = create('own', 'ca');
const peer = create('peer', 'peers');
const pems = [peerCa.cert, peer.cert, peer.key, ca.cert, own.cert, own.key];

async function detect(server: Server) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const open = async () => connect((server.address() as AddressInfo).port, '127.0.0.1');
  return await detectTls(pems, open).finally(() => server.close());
}

test('a port that demands a certificate gets the one that it accepts', async () => {
  const found = await detect(createServer({ ...own, ca: ca.cert, requestCert: true }));
  expect(found).toEqual({ isUsed: true, ca: peerCa.cert + ca.cert, cert: own.cert + ca.cert, key: own.key.trim() });
});

test('a port that demands none gets none', async () => {
  expect(await detect(createServer(own))).toEqual({ isUsed: true, ca: peerCa.cert + ca.cert });
});

test('a plain port of a pod with certificates is recognized', async () => {
  const server = createPlainServer((socket) => socket.on('error', () => {}).end('-ERR unknown command\r\n'));
  expect(await detect(server)).toEqual({ isUsed: false, ca: peerCa.cert + ca.cert });
});
