/** AMQP 0-9-1, with RabbitMQ's publisher confirms. */
import {
  type Message,
  type Parser,
  type Parsers,
  type WireProtocol,
  type Rules,
  Transaction,
  answer,
  joinWords,
  login,
  remember,
} from './protocol.ts';

export const amqp: WireProtocol = {
  recognizes: (opening) => opening.toString('latin1', 0, 8) === 'AMQP\0\0\u0009\u0001',
  open: ({ rules }) => new Amqp(rules),
};

/** The names of methods, by their class and their number. */
const methods: Readonly<Record<number, Readonly<Record<number, string>>>> = {
  10: { 0: 'connection', 50: 'close', 51: 'close-ok', 60: 'blocked', 61: 'unblocked' },
  20: { 0: 'channel', 10: 'open', 20: 'flow', 40: 'close', 41: 'close-ok' },
  40: { 0: 'exchange', 10: 'declare', 20: 'delete', 30: 'bind', 40: 'unbind' },
  50: { 0: 'queue', 10: 'declare', 20: 'bind', 30: 'purge', 40: 'delete', 50: 'unbind' },
  60: {
    0: 'basic',
    10: 'qos',
    20: 'consume',
    21: 'consume-ok',
    30: 'cancel',
    40: 'publish',
    50: 'return',
    60: 'deliver',
    70: 'get',
    71: 'get-ok',
    72: 'get-empty',
    80: 'ack',
    90: 'reject',
    110: 'recover',
    120: 'nack',
  },
  85: { 0: 'confirm', 10: 'select' },
  90: { 0: 'tx', 10: 'select', 20: 'commit', 30: 'rollback' },
};

/** Declarations count as handshakes, because they are idempotent, and clients repeat them whenever they connect. */
const handshakes = /^(?:connection|channel)\.|\.(?:declare|bind|qos|consume|cancel|select)$/;

interface Method {
  readonly name: string;
  readonly channel: number;
  readonly args: Buffer;
}

/** Returns the next method or heartbeat. A method with content is returned once the content is complete. */
function* readMethod(incomplete: Map<number, { readonly method: Method; left: number }>): Parser<Method> {
  for (;;) {
    const header = yield 7;
    const type = header[0];
    const channel = header.readUInt16BE(1);
    const size = header.readUInt32BE(3);
    const payload = yield size + 1;
    if (type === 8) return { name: 'heartbeat', channel, args: payload };
    if (type === 1) {
      const group = payload.readUInt16BE();
      const number = payload.readUInt16BE(2);
      const name = `${methods[group]?.[0] ?? group}.${methods[group]?.[number] ?? number}`;
      const method = { name, channel, args: payload.subarray(4) };
      if (!/\.(?:publish|return|deliver|get-ok)$/.test(name)) return method;
      remember(incomplete, channel, { method, left: Infinity });
      continue;
    }
    // A content header (2) gives the size of the body, whose frames follow.
    const content = incomplete.get(channel);
    if (content === undefined) continue;
    content.left = type === 2 ? payload.readUIntBE(6, 6) : content.left - size;
    if (content.left <= 0 && incomplete.delete(channel)) return content.method;
  }
}

const readString = (args: Buffer, at: number): string => args.toString('latin1', at + 1, at + 1 + args.readUInt8(at));

/** Hides the data in the name of a queue or an exchange, or in a routing key. */
const hideName = (name: string, { hideData }: Rules): string =>
  hideData(name.replace(/^(amq\.gen-|amq\.rabbitmq\.reply-to\.).*/s, '$1*'), name.includes('@') ? /.+/gs : /[^/:.]+/g);

/** Removes and returns the entries that an ack, a nack or a reject refers to. */
function settle<Entry>(open: Map<number, Entry>, { name, args }: Method): readonly Entry[] {
  const tag = args.readUIntBE(2, 6);
  const isMultiple = name !== 'basic.reject' && (args.readUInt8(8) & 1) !== 0;
  const settled: Entry[] = [];
  for (const key of isMultiple ? open.keys() : [tag]) {
    if (key > tag && tag !== 0) break;
    if (open.has(key)) settled.push(open.get(key) as Entry);
    open.delete(key);
  }
  return settled;
}

interface Channel {
  /** The last request that the server answers directly, and the queue or exchange that it names. */
  request: Message;
  target: string;
  /** The queue of each consumer, and of each unacknowledged delivery. */
  readonly consumers: Map<string, string>;
  readonly deliveries: Map<number, string>;
  /** The number of publishes since confirms were turned on. */
  published?: number;
  readonly unconfirmed: Map<number, Message>;
  transaction?: Transaction;
}

class Amqp implements Parsers {
  readonly #rules: Rules;
  readonly #channels = new Map<number, Channel>();

  constructor(rules: Rules) {
    this.#rules = rules;
  }

  #channelOf({ name, channel }: Method): Channel {
    const known = name === 'channel.open' ? undefined : this.#channels.get(channel);
    return (
      known ??
      remember(this.#channels, channel, {
        request: login,
        target: '',
        consumers: new Map(),
        deliveries: new Map(),
        unconfirmed: new Map(),
      })
    );
  }

  *requests(): Parser {
    yield 8;
    yield login;
    for (const incomplete = new Map(); ;) {
      const method = yield* readMethod(incomplete);
      const { name, args } = method;
      const channel = this.#channelOf(method);
      const write = (...words: readonly string[]): Message => {
        const whole = joinWords(name, ...words);
        return channel.transaction?.add({ name: whole, role: 'in-transaction' }) ?? { name: whole, role: 'durable' };
      };
      if (name === 'heartbeat') yield { name, role: 'handshake' };
      else if (/\.(?:ack|nack|reject)$/.test(name)) {
        const queues = new Set(settle(channel.deliveries, method));
        for (const queue of queues.size === 0 ? [''] : queues) yield write(queue);
      } else if (name === 'basic.publish') {
        const exchange = readString(args, 2);
        const request = write(
          ...[exchange, readString(args, 3 + exchange.length)].map((one) => hideName(one, this.#rules)),
        );
        if (channel.published !== undefined) remember(channel.unconfirmed, ++channel.published, request);
        yield request;
      } else {
        channel.target = /^(?:queue|exchange)\.|\.(?:consume|get)$/.test(name)
          ? hideName(readString(args, 2), this.#rules)
          : '';
        channel.request = /^connection\.\d/.test(name)
          ? login
          : { name: joinWords(name, channel.target), role: handshakes.test(name) ? 'handshake' : 'durable' };
        if (name === 'confirm.select') channel.published ??= 0;
        if (name === 'tx.commit') channel.request = channel.transaction?.commit(name) ?? channel.request;
        if (name.startsWith('tx.')) channel.transaction = new Transaction();
        yield channel.request;
      }
    }
  }

  *replies(): Parser {
    for (const incomplete = new Map(); ;) {
      const method = yield* readMethod(incomplete);
      const { name, args } = method;
      const channel = this.#channelOf(method);
      if (name === 'basic.consume-ok') remember(channel.consumers, readString(args, 0), channel.target);
      if (name === 'basic.get-ok') remember(channel.deliveries, args.readUIntBE(2, 6), channel.target);
      if (name === 'basic.deliver') {
        const consumer = readString(args, 0);
        const queue = remember(
          channel.deliveries,
          args.readUIntBE(consumer.length + 3, 6),
          channel.consumers.get(consumer) ?? '',
        );
        yield { name: joinWords(name, queue), role: 'durable', reply: 'push' };
      } else if (name === 'basic.ack' || name === 'basic.nack')
        for (const request of settle(channel.unconfirmed, method))
          yield answer(request, name === 'basic.ack' ? 'plain' : 'error');
      else if (/heartbeat|blocked|\.(?:cancel|close|flow|return)$/.test(name))
        yield { name, role: name === 'basic.return' ? 'durable' : 'handshake', reply: 'push' };
      else yield answer(channel.request, name === 'basic.get-empty' ? 'empty' : 'plain');
    }
  }
}
