/**
 * The client for AMQP 0-9-1, as RabbitMQ speaks it. Each key is a quorum queue.
 *
 * A message is acknowledged only after the history has recorded it. If the call has timed out, the harness has closed
 * the client by then, and the broker requeues the message. An indeterminate call therefore never hides a value.
 */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ConfirmChannel, Message } from 'amqplib';
import { messageOf } from '../../../src/core/errors.ts';
import type { Json } from '../../../src/core/json.ts';
import { unknownVersion } from '../../../src/protocol/store-node.ts';
import type { ClientDefinition, StoreAddress, StoreClient } from '../../../src/store-api/definition.ts';
import { Refused } from '../../../src/store-api/failures.ts';
import { library } from '../library.ts';
import { authenticate, connectTimeoutMs, fromVariables, loginOptions } from '../login.ts';
import { tlsOptions } from '../tls.ts';

const functions = ['enqueue', 'dequeue', 'drain'] as const;

export interface AmqpClient extends Required<Pick<StoreClient, (typeof functions)[number] | 'close'>> {
  /** Returns the open session, and connects again if the last one has ended. */
  session(): Promise<AmqpSession>;
}

export interface AmqpSession {
  readonly channel: ConfirmChannel;
  readonly version: string;
  /** Aborting it destroys the socket. The broker then requeues the unacknowledged messages. */
  readonly end: AbortController;
}

const load = library('amqplib', () => import('amqplib'));

const connect = authenticate<AmqpSession>({
  find: fromVariables(
    [
      ['RABBITMQ_DEFAULT_USER', 'RABBITMQ_DEFAULT_PASS', 'RABBITMQ_DEFAULT_VHOST'],
      ['RABBITMQ_USERNAME', 'RABBITMQ_PASSWORD', 'RABBITMQ_VHOST'],
    ],
    { user: 'guest' },
  ),
  fallback: { user: 'guest', password: 'guest' },
  isDenied: (error) => messageOf(error).includes('ACCESS-REFUSED'),
  addressCaveat: 'RabbitMQ also rejects the user guest from other hosts, unless it has loopback_users = none',
  async open({ user: username = '', password = '', database }, { host: hostname, port, options }, tls) {
    const end = new AbortController();
    const stop = (error?: unknown): void => end.abort(error ?? new Error('the connection was closed'));
    const vhost = encodeURIComponent(String(options['vhost'] || (database ?? '/')));
    const socket = { noDelay: true, timeout: connectTimeoutMs, signal: end.signal, ...tls };
    const protocol = tls === undefined ? 'amqp' : 'amqps';
    const connection = await (await load()).connect({ protocol, hostname, port, username, password, vhost }, socket);
    const channel = await connection.on('error', stop).createConfirmChannel();
    channel.on('error', stop).on('close', stop);
    return { channel, end, version: connection.connection.serverProperties.version || unknownVersion };
  },
});

// RabbitMQ 4 drops a message after 20 deliveries by default.
const queueOptions = { durable: true, arguments: { 'x-queue-type': 'quorum', 'x-delivery-limit': 1_000_000 } };

/**
 * The queues that this process has tried to declare, and whether it has succeeded. A queue is not declared again, so
 * that a node that does not know it cannot replace it with an empty one.
 */
const queues = new Map<string, boolean>();

/** The last drain of each queue. Drains take turns, because each waits until it is the only consumer. */
const drains = new Map<string, Promise<unknown>>();

const queueOf = (key: string): string => `harness-${key}`;

const parse = ({ content }: Message): Json => JSON.parse(content.toString()) as Json;

/**
 * The body of the marker message. A drain publishes the marker, and then reads until the marker arrives. The body is
 * not JSON, so it differs from every test message. It must not be empty, because some brokers wait forever for an empty
 * body.
 */
const markerText = 'marker';
const isMarker = ({ content }: Message): boolean => content.toString() === markerText;

function refuse(error: unknown): never {
  throw new Refused(messageOf(error));
}

/** Resolves when the broker has confirmed the message. A message that it has nacked may still be delivered. */
async function publish({ channel }: AmqpSession, queue: string, text: string, messageId = ''): Promise<void> {
  // The broker confirms a message that it could not route too, but returns it first.
  let isReturned = false;
  channel.removeAllListeners('return').once('return', () => (isReturned = true));
  await new Promise((resolve, reject) => {
    const options = { persistent: true, mandatory: true, messageId };
    channel.sendToQueue(queue, Buffer.from(text), options, (error) => (error ? reject(error) : resolve(null)));
  });
  if (isReturned) throw new Refused('the node does not know the queue');
}

/** Acknowledges the messages up to this one in the next turn of the event loop, when the call has been recorded. */
function acknowledgeLater({ channel, end }: AmqpSession, last: Message): void {
  setImmediate(() => end.signal.aborted || channel.ack(last, true));
}

async function take(session: AmqpSession, queue: string): Promise<Json> {
  const message = await session.channel.get(queue);
  if (message === false) return null;
  if (isMarker(message)) return await take(session, queue);
  acknowledgeLater(session, message);
  return parse(message);
}

const maxPrefetch = 65_535;
const consumerPollMs = 50;

/**
 * An empty queue is not enough, since other channels may hold messages that the broker will requeue. A quorum queue
 * counts each such channel as a consumer. It reports no consumers if its leader does not answer, so the count must be
 * exactly one. A marker then shows when all earlier messages have arrived.
 */
async function takeAll(session: AmqpSession, queue: string): Promise<readonly Json[]> {
  const { channel, end } = session;
  const messages = [] as Message[];
  const marker = randomUUID();
  const arrived = new EventTarget();
  await channel.prefetch(maxPrefetch);
  const { consumerTag } = await channel.consume(queue, (message) => {
    if (message === null) return end.abort(new Error('the broker cancelled the consumer'));
    messages.push(message);
    if (message.properties.messageId === marker) arrived.dispatchEvent(new Event('marker'));
  });
  while ((await channel.checkQueue(queue)).consumerCount !== 1) await sleep(consumerPollMs);
  await Promise.all([once(arrived, 'marker', { signal: end.signal }), publish(session, queue, markerText, marker)]);
  await channel.cancel(consumerTag);
  acknowledgeLater(session, messages.at(-1) as Message);
  return messages.filter((message) => !isMarker(message)).map(parse);
}

async function client(address: StoreAddress): Promise<AmqpClient> {
  let current = await connect(address);
  let isClosed = false;
  const close = (): void => {
    isClosed = true;
    current.end.abort();
  };
  async function session(): Promise<AmqpSession> {
    if (current.end.signal.aborted && !isClosed) current = await connect(address);
    if (isClosed) close();
    current.end.signal.throwIfAborted();
    return current;
  }
  async function declare(queue: string): Promise<AmqpSession> {
    const open = await session();
    if (queues.get(queue) === true) return open;
    queues.set(queue, false);
    await open.channel.assertQueue(queue, queueOptions);
    queues.set(queue, true);
    return open;
  }
  /** A failed call has acknowledged nothing, so ending its session undoes it. */
  async function receive<T>(queue: string, read: (open: AmqpSession, queue: string) => Promise<T>): Promise<T> {
    const open = await declare(queue).catch(refuse);
    return await read(open, queue).catch((error: unknown) => {
      open.end.abort();
      return refuse(error);
    });
  }
  return {
    session,
    close,
    enqueue: async (key, value) =>
      await publish(await declare(queueOf(key)).catch(refuse), queueOf(key), JSON.stringify(value)),
    dequeue: (key) => receive(queueOf(key), take),
    drain(key) {
      const drained = Promise.allSettled([drains.get(key)]).then(() => receive(queueOf(key), takeAll));
      drains.set(key, drained);
      return drained;
    },
  };
}

export const amqp: ClientDefinition<AmqpClient> = {
  usualPorts: [5672],
  usualClaims: ['total-queue'],
  options: {
    ...loginOptions,
    ...tlsOptions,
    vhost: {
      value: '',
      summary: 'An existing virtual host. Default: from the variables of the Compose service, or /.',
    },
  },
  functions,
  load,
  client,
  ready: async (own) => (await own.session()) !== undefined,
  version: async (own) => (await own.session()).version,
  async teardown(own, { run }) {
    for (const queue of queues.keys())
      if (queue.startsWith(queueOf(`${run}-`))) {
        await (await own.session()).channel.deleteQueue(queue);
        queues.delete(queue);
      }
  },
};
