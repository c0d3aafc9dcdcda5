import { expect, test } from 'vitest';
import { nameMessage } from '../../../core/messages.ts';
import { TcpConversation } from './tcp-conversation.ts';

/** Plays writes of the caller, which arrive at once, and replies, which are in a list. Returns the sites of each. */
function play(...writes: (Buffer | string | [Buffer | string])[]) {
  const conversation = new TcpConversation('api', 'db', new Map());
  return writes.map((write) => {
    if (Array.isArray(write)) return conversation.reply(Buffer.from(write[0]));
    const sites = conversation.request(Buffer.from(write as string));
    conversation.arrived();
    return sites;
  });
}

const names = (...writes: Parameters<typeof play>): readonly string[] =>
  play(...writes)
    .flat()
    .map(nameMessage);

const withLength = (body: Buffer): Buffer => {
  const length = Buffer.alloc(4);
  length.writeInt32BE(body.length + 4);
  return Buffer.concat([length, body]);
};
const frames = (...all: readonly string[]): Buffer =>
  Buffer.concat(
    all.flatMap((one) => [
      Buffer.from(one.charAt(0)),
      withLength(Buffer.from(`${one.slice(1)}${one.startsWith('Z') ? '' : '\0'}`)),
    ]),
  );
const askForTls = withLength(Buffer.from([4, 210, 22, 47]));
const startup = withLength(Buffer.from('\0\u0003\0\0user\0app\0\0'));
const command = (...words: readonly string[]): string =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;

test("PostgreSQL's messages are named by their statement, without its data", () => {
  expect(
    names(
      askForTls,
      ['N'],
      startup,
      [frames('R')],
      frames('psecret'),
      [frames('R', 'ZI')],
      frames('QBEGIN'),
      [frames('CBEGIN', 'ZT')],
      frames("Pdebit\0UPDATE t1 SET n = n - $1\n WHERE id IN ('a', 'it''s') -- why", 'B\0debit', 'E', 'S'),
      [frames('CUPDATE 0', 'ZT')],
      frames('QCOMMIT;'),
      [frames('ESERROR', 'ZI')],
      frames('QBEGIN'),
      [frames('CBEGIN', 'ZT')],
      frames('B\0debit', 'E', 'S'),
      [frames('CUPDATE 1', 'ZT')],
      frames('QCOMMIT'),
    ),
  ).toEqual([
    'request `login`',
    'reply to `login`',
    'request `BEGIN`',
    'reply to `BEGIN`',
    'request `UPDATE t1 SET n = n - ? WHERE id = ?`',
    'empty reply to `UPDATE t1 SET n = n - ? WHERE id = ?`',
    'request `COMMIT after an empty UPDATE t1 SET n = n - ? WHERE id = ?`',
    'error reply to `COMMIT after an empty UPDATE t1 SET n = n - ? WHERE id = ?`',
    'request `BEGIN`',
    'reply to `BEGIN`',
    'request `UPDATE t1 SET n = n - ? WHERE id = ?`',
    'reply to `UPDATE t1 SET n = n - ? WHERE id = ?`',
    'request `COMMIT after UPDATE t1 SET n = n - ? WHERE id = ?`',
  ]);
});

test('each pipelined command of Redis gets its own reply, and no password is shown', () => {
  expect(
    names(command('auth', 'hunter') + command('get', 'cart:17'), ['+OK\r\n$-1\r\n'], command('rpop', 'jobs'), [
      '$-1\r\n',
    ]),
  ).toEqual([
    'request `AUTH`',
    'request `GET cart:*`',
    'reply to `AUTH`',
    'empty reply to `GET cart:*`',
    'request `RPOP jobs`',
    'empty reply to `RPOP jobs`',
  ]);
});

test('a script has one site, whether its text or its hash is sent', () => {
  const hash = 'e0e1f9fabfc9d4800c877a703b823ac0578ff8db';
  const [text, hashed] = play(command('EVAL', 'return 1', '1', 'lock:k1'), command('EVALSHA', hash, '1', 'lock:k2'));
  expect(text).toEqual(hashed);
});

test('the body of an HTTP message is no message of its own', () => {
  expect(
    names(
      'POST /v1/orders/17/pay?x=y HTTP/1.1\r\nContent-Length: 2\r\n\r\n',
      '{}',
      ['HTTP/1.1 503 Busy\r\n\r\n'],
      ['later'],
    ),
  ).toEqual(['request `POST /v1/orders/*/pay`', 'error reply to `POST /v1/orders/*/pay`']);
});

test('TLS is opaque, also after a plain start', () => {
  const hello = Buffer.from('\u0016\u0003\u0001\0\u0040\u0001 postgresql');
  expect(play(askForTls, ['S'], hello, ['\u0017']).flat()).toMatchObject([{ isOpaque: true }, { isOpaque: true }]);
});

test('a WebSocket is opaque', () => {
  const sites = play('GET /ws HTTP/1.1\r\n\r\n', ['HTTP/1.1 101 Switching Protocols\r\n\r\n'], 'masked');
  expect(sites.at(-1)).toMatchObject([{ isOpaque: true }]);
});

test('an API with one path is named by its operation', () => {
  expect(
    names(
      'POST / HTTP/1.1\r\nX-Amz-Target: DynamoDB_20120810.GetItem\r\n\r\n',
      'POST /graphql HTTP/1.1\r\nContent-Type: application/json\r\nContent-Length: 23\r\n\r\n',
      '{"operationName":"Pay"}',
      'POST /rpc HTTP/1.1\r\ncontent-type: application/json\r\ntransfer-encoding: chunked\r\n\r\n',
      '10\r\n{"method":"add",\r\n10\r\n"jsonrpc":"2.0"}\r\n0\r\n\r\n',
    ),
  ).toEqual(['request `POST / GetItem`', 'request `POST /graphql Pay`', 'request `POST /rpc add`']);
});

test('pipelined HTTP requests are paired with their replies, whatever the bodies contain', () => {
  const replies = [
    'HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n',
    'HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nc\r\n',
    'HTTP/1.1 500\r\n0\r\n\r\n',
    'HTTP/1.1 404 Not Found\r\n\r\n',
  ];
  const requests = ['HEAD /a', 'GET /b/xWMyZbYEGZkqTnRvLp', 'GET /c'].map((line) => `${line} HTTP/1.1\r\n\r\n`);
  expect(names(requests.join(''), ...replies.map((reply): [string] => [reply])).slice(3)).toEqual([
    'reply to `HEAD /a`',
    'reply to `GET /b/*`',
    'error reply to `GET /c`',
  ]);
});

test("a long statement keeps its table and its end in the site's name", () => {
  const columns = ['id', 'created_at', 'updated_at', 'status', 'payload', 'attempts'];
  const select = `QSELECT ${columns.map((name) => `"jobs"."${name}"`).join(', ')} FROM "jobs" WHERE "jobs"."id" = 1 FOR UPDATE`;
  const insert = `QINSERT INTO jobs (${columns.join(', ')}) VALUES (1) ON CONFLICT DO NOTHING`;
  expect(names(startup, frames(select, insert)).slice(1)).toEqual([
    'request `SELECT ... FROM jobs WHERE id = ? FOR UPDATE`',
    'request `INSERT INTO jobs (...) VALUES (?) ON CONFLICT DO NOTHING`',
  ]);
});

test('statements that are too long to be read share a site, whatever their length', () => {
  const insert = (padding: number): Buffer =>
    frames(`QINSERT INTO t VALUES ${`(1, '${'x'.repeat(padding)}'), `.repeat(2_000)}(1)`);
  expect(names(startup, insert(600), insert(701), frames('QSELECT 1')).slice(1)).toEqual([
    'request `long query INSERT INTO t VALUES (`',
    'request `long query INSERT INTO t VALUES (`',
    'request `SELECT ?`',
  ]);
});

test('a connection that violates its protocol becomes opaque, and its requests durable', () => {
  expect(play(command('GET', 'a'), 'AUTH hunter\r\n').at(-1)).toMatchObject([{ isOpaque: true, role: 'durable' }]);
});

test('generated names, quoted bodies and local settings are left out of a statement', () => {
  const batch = frames("QBEGIN; SET LOCAL lock_timeout = '1s'; SAVEPOINT sa_7; SELECT $$hunter$$");
  expect(names(startup, batch).at(-1)).toBe('request `BEGIN; SAVEPOINT ?; SELECT ?`');
});

test('another protocol is named by its first words, except for a login', () => {
  expect(names('CONNECT {"pass":"swordfish"}\r\n', 'PUB orders.created 17 a8f3\r\n')).toEqual([
    'request `login`',
    'request `PUB orders created`',
  ]);
});
