/** Lets Node's HTTP/2 client and server talk in memory. The captures have the tests with real gRPC libraries. */
import { once } from 'node:events';
import { type ServerHttp2Stream, type OutgoingHttpHeaders, connect, createServer } from 'node:http2';
import { Duplex } from 'node:stream';
import { expect, test } from 'vitest';
import { type SeenSite, nameMessage } from '../../../../core/observed/messages.ts';
import type { Chain } from '../causes.ts';
import { TcpConversation } from '../tcp-conversation.ts';

function openSession() {
  const conversation = new TcpConversation('api', 'db', new Map());
  const sites: SeenSite[] = [];
  const state = { chain: { cause: { kind: 'timer' } } as Chain };
  const openEnd = (side: 'request' | 'reply', peer: () => Duplex): Duplex =>
    new Duplex({
      read() {},
      write(bytes: Buffer, _, done) {
        sites.push(...conversation[side](bytes, state.chain));
        setImmediate(() => (peer().push(bytes), done()));
      },
    });
  const near: Duplex = openEnd('request', () => far);
  const far: Duplex = openEnd('reply', () => near);
  // A larger table makes the client announce a new size in its next header block.
  const server = createServer({ settings: { headerTableSize: 65_536 }, paddingStrategy: 1 });
  server.on('stream', (stream, { ':path': path = '' }) => {
    stream.once('data', () => (stream as ServerHttp2Stream).respond({ ':status': path === '/missing' ? 404 : 200 }));
    stream.pipe(stream);
  });
  server.emit('connection', far);
  const client = connect('http://db', { createConnection: () => near, paddingStrategy: 1 });
  return {
    state,
    open: (headers: OutgoingHttpHeaders) => client.request({ ':method': 'POST', ...headers }),
    names: () => sites.filter(({ role }) => role === 'durable').map(nameMessage),
    [Symbol.dispose]: () => client.destroy(),
  };
}

test('a request is named by its path, also after headers that span several frames and overflow the table', async () => {
  using session = openSession();
  for (const [index, path] of ['/orders/17?code=hunter', '/missing', '/orders/18'].entries()) {
    const stream = session.open({ ':path': path, 'x-large': `é${index}~`.repeat(6_000), 'x-small': `${index}` });
    await once(stream.end('body').resume(), 'close');
  }
  expect(session.names()).toEqual([
    'request `POST /orders/*`',
    'reply to `POST /orders/*`',
    'request `POST /missing`',
    'error reply to `POST /missing`',
    'request `POST /orders/*`',
    'reply to `POST /orders/*`',
  ]);
});

test('a gRPC message may span frames, and the later ones of a stream are named by their cause', async () => {
  using session = openSession();
  const stream = session.open({ ':path': '/shop.v1.Cart/Session', 'content-type': 'application/grpc' });
  const message = Buffer.alloc(40_005);
  message.writeUInt32BE(40_000, 1);
  for (const f of ['open', 'add', 'list']) {
    session.state.chain = { cause: { kind: 'call', f } };
    stream.write(message);
    for (let left = message.length; left > 0; left -= stream.read()?.length ?? 0) await once(stream, 'readable');
  }
  expect(session.names()).toEqual([
    'request `shop.v1.Cart/Session`',
    'reply to `shop.v1.Cart/Session`',
    'request `shop.v1.Cart/Session, later message of add`',
    'message `shop.v1.Cart/Session, later message of add`',
    'request `shop.v1.Cart/Session, later message of list`',
    'message `shop.v1.Cart/Session, later message of list`',
  ]);
});

test('an API with one path is named by its operation, and the later data of another stream is unread', async () => {
  using session = openSession();
  const stream = session.open({ ':path': '/graphql', 'content-type': 'application/json' });
  for (const f of ['pay', 'refund']) {
    session.state.chain = { cause: { kind: 'call', f } };
    stream.write('{"operationName":"Pay"}');
    await once(stream, 'data');
  }
  expect(session.names().map((name) => name.replace(/ \(.*/, ''))).toEqual([
    'request `POST /graphql Pay`',
    'reply to `POST /graphql Pay`',
    '1st message of `refund`',
    'reply to 1st message of `refund`',
  ]);
});
