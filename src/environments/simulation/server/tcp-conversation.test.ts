import { describe, expect, test } from 'vitest';
import { nameMessage } from '../../../core/observed/messages.ts';
import { type Chain, startTimerChain } from './causes.ts';
import { TcpConversation } from './tcp-conversation.ts';

/** Plays writes of the caller, which arrive at once, and replies, which are in a list. Returns the sites of each. */
function play(...writes: (Buffer | string | [Buffer | string])[]) {
  const conversation = new TcpConversation('api', 'db', new Map());
  const chain = startTimerChain();
  return writes.map((write) => {
    if (Array.isArray(write)) return conversation.reply(Buffer.from(write[0]), chain);
    const sites = conversation.request(Buffer.from(write as string), chain);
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

test('a chunked JSON request is one site, even if its last chunk is a write of its own', () => {
  const conversation = new TcpConversation('api', 'db', new Map());
  const head = 'POST /pay HTTP/1.1\r\ncontent-type: application/json\r\ntransfer-encoding: chunked\r\n\r\n';
  const sites = [`${head}2\r\n{}\r\n`, '0\r\n\r\n'].flatMap((text) => conversation.request(Buffer.from(text)));
  expect(sites.map(nameMessage)).toEqual(['request `POST /pay`']);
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

test('generated names, quoted bodies and local settings are left out of a statement', () => {
  const batch = frames("QBEGIN; SET LOCAL lock_timeout = '1s'; SAVEPOINT sa_7; SELECT $$hunter$$");
  expect(names(startup, batch).at(-1)).toBe('request `BEGIN; SAVEPOINT ?; SELECT ?`');
});

test.each([
  ['order_17', 'order_*'],
  ['cart:line_item_3', 'cart:line_item_*'],
  ['alice-17', '*'],
  ['shop.v1p1beta1.S3Store', 'shop.v1p1beta1.S3Store'],
  ['shop.v1.Orders', 'shop.v1.Orders'],
  ['shop.v2beta1.Orders', 'shop.v2beta1.Orders'],
  ['shop.v1.17', '*'],
  ['order_3f2b8c1e-9a4d-4e6f-8b7a-1c2d3e4f5a6b', 'order_*'],
  ['cus_9s6XKzkNRiz8i3', '*'],
  ['v1.xWMyZbYEGZkqTnRvLp', '*'],
  ['alice_17@example.com', '*'],
  ['10.0.0.17', '*'],
])('the key %s is named %s', (key, name) => {
  expect(names(command('GET', key))).toEqual([`request \`GET ${name}\``]);
});

test('only a write that starts an HTTP/1 reply without an error can be replaced by another reply', () => {
  const get = 'GET /a HTTP/1.1\r\n\r\n';
  const ok = 'HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\n';
  const sites = play(get.repeat(3), [ok], [`1${ok}1`], ['HTTP/1.1 404 Not Found\r\n\r\n']);
  expect(sites.flat().map(({ isHttpReply }) => isHttpReply)).toEqual([undefined, true, undefined, undefined]);
});

const tlsHello = '\u0016\u0003\u0001\0\u0040\u0001';
const psync: Parameters<typeof play> = [command('PSYNC', '?', '-1'), ['+CONTINUE\r\n']];
const events = 'HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n';
const packet = (sequence: number, body: Buffer): Buffer =>
  Buffer.concat([Buffer.of(body.length, 0, 0, sequence), body]);
const mysqlLogin: Parameters<typeof play> = [
  [packet(0, Buffer.concat([Buffer.from('\n8.0\0'), Buffer.alloc(40)]))],
  packet(1, Buffer.alloc(40)),
];

describe('a write that no parser reads', () => {
  test.each<[string, Parameters<typeof play>]>([
    ['another protocol', ['CONNECT {"user":"hunter"}\r\n']],
    ['TLS after a plain start', [askForTls, ['S'], tlsHello]],
    ['a violation of the protocol', [command('GET', 'a'), 'AUTH hunter\r\n']],
    ['a WebSocket', ['GET /ws HTTP/1.1\r\n\r\n', ['HTTP/1.1 101 Switching Protocols\r\n\r\n'], 'hunter']],
    ['a tunnel', ['CONNECT pay:443 HTTP/1.1\r\n\r\n', ['HTTP/1.1 200 OK\r\n\r\n'], ['hunter']]],
    ['an event', ['GET / HTTP/1.1\r\n\r\n', [`${events}Transfer-Encoding: chunked\r\n\r\n`], ['6\r\nhunter\r\n']]],
    ['an event without chunks', ['GET / HTTP/1.1\r\n\r\n', [`${events}\r\n`], ['hunter']]],
    ["Redis's replication", [...psync, [command('SET', 'hunter', '1')]]],
    ["PostgreSQL's replication", [startup, frames('QSTART_REPLICATION'), [frames('W')], [frames('dhunter')]]],
    ["MySQL's replication", [...mysqlLogin, packet(0, Buffer.of(18)), [packet(1, Buffer.from('hunter'))]]],
    ['HTTP/2 with an invalid header', ['PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n', Buffer.of(0, 0, 1, 1, 4, 0, 0, 0, 1, 0xfe)]],
  ])('is durable and unread: %s', (_, writes) => {
    expect(play(...writes).at(-1)).toMatchObject([{ request: 'message of a timer', role: 'durable', unread: {} }]);
  });

  test('may be a chunk of a reply, if it has another cause than the request and the head', () => {
    const conversation = new TcpConversation('api', 'db', new Map());
    const watch = startTimerChain();
    conversation.request(Buffer.from('GET /watch HTTP/1.1\r\n\r\n'), watch);
    conversation.reply(Buffer.from('HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n'), watch);
    const chains: readonly Chain[] = [watch, { cause: { kind: 'call', f: 'put' } }];
    const sites = chains.map((chain) => conversation.reply(Buffer.from('1\r\nx\r\n'), chain).map(nameMessage));
    expect(sites).toEqual([[], ['1st message of `put` (6 bytes)']]);
  });

  test('has the same name and id, whatever its bytes are', () => {
    const [one, other] = ['PUB wallet.get', 'AUTH swordfish'].map((text) => play(text)[0]?.[0]);
    expect(one).toEqual(other);
  });

  test('is named by its cause, its position among the messages of that cause, and its size', () => {
    const call = (): Chain => ({ cause: { kind: 'call', f: 'buy' } });
    const first = call();
    const second = call();
    const timer = startTimerChain();
    const conversation = new TcpConversation('api', 'db', new Map(), first);
    const ask = (chain: Chain, size: number) => conversation.request(Buffer.alloc(size), chain);
    const reply = (chain: Chain, size: number) => conversation.reply(Buffer.alloc(size), chain);
    const sites = [ask(first, 5), reply(second, 6), ask(second, 7), ask(timer, 8), ask(second, 9)];
    sites.push(reply(timer, 10), reply(second, 11), reply(second, 12), ask(timer, 13));
    expect(sites.flat().map(nameMessage)).toEqual([
      '1st message of `buy` on a new connection (5 bytes)',
      '1st message of `buy` (6 bytes)',
      '1st message of `buy` (7 bytes)',
      '1st message of a timer (8 bytes)',
      '2nd message of `buy` (9 bytes)',
      'reply to 1st message of a timer (8 bytes, answered with 10)',
      'reply to 2nd message of `buy` (9 bytes, answered with 11)',
      '2nd reply to 2nd message of `buy` (9 bytes, answered with 12)',
      'message of a timer (13 bytes)',
    ]);
    const loop = Array.from({ length: 100 }, () => ask(second, 1)[0]?.id);
    expect(new Set(loop).size).toBe(29);
  });
});
