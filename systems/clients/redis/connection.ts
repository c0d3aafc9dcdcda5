/** Opens connections to Redis and Valkey, and classifies their errors. */
import type { Redis } from 'ioredis';
import { unknownVersion } from '../../../src/protocol/store-node.ts';
import type { StoreAddress } from '../../../src/store-api/definition.ts';
import { Redirect, Refused } from '../../../src/store-api/failures.ts';
import { library } from '../library.ts';
import { authenticate, connectTimeoutMs, findFlag } from '../login.ts';
import { firstAnswer } from '../optional.ts';

export const loadRedis: () => Promise<Pick<typeof import('ioredis'), 'Redis'>> = library(
  'ioredis',
  () => import('ioredis'),
);

export interface Connection {
  readonly server: Redis;
  readonly isCluster: boolean;
  readonly version: string;
}

/**
 * Whether the error means that the server does not support or does not allow a command. Stores and proxies word such
 * errors differently, so every error reply counts, except those with a known other cause, such as `LOADING`.
 */
export const isDeclined = (error: unknown): boolean =>
  (error as Error).name === 'ReplyError' &&
  !(error as Error).message.startsWith('ERR max number of clients') &&
  ![...rejections, 'DENIED', 'NOAUTH'].includes((error as Error).message.split(' ')[0] ?? '');

type Fields = { readonly [name: string]: string | undefined };

/** Returns the fields of a section of INFO. */
export const askInfo = async (server: Redis, section: string): Promise<Fields> =>
  Object.fromEntries([...(await server.info(section)).matchAll(/^(\w+):(\S+)/gm)].map((match) => match.slice(1)));

/** Returns the fields of HELLO, which include the version, the mode and the role. No ACL can forbid it. */
export async function askHello(server: Redis): Promise<Fields> {
  const reply = (await server.call('hello', 2)) as readonly string[];
  return Object.fromEntries(reply.flatMap((name, at) => (at % 2 === 0 ? [[name, reply[at + 1]]] : [])));
}

/** Opens a connection that never reconnects, because a resent command could take effect twice. */
export const connect: (address: StoreAddress) => Promise<Connection> = authenticate({
  find(settings) {
    const names = /^(?:REDIS|VALKEY|KEYDB)(?:CLI_AUTH|_(?:MASTER_|PRIMARY_)?PASS(?:WORD)?)$|^DFLY_requirepass$/;
    const variables = Object.entries(settings.environment).flatMap(([name, value]) => (names.test(name) ? value : []));
    return [findFlag(settings, 'requirepass'), ...variables].flatMap((password) => (password ? { password } : []));
  },
  fallback: {},
  async open({ user, password }, { host, port }, tls) {
    const server = new (await loadRedis()).Redis({
      host,
      port,
      tls,
      lazyConnect: true,
      maxRetriesPerRequest: 0,
      retryStrategy: () => null,
      // Skip the library's handshake. It prints warnings, hides the reason of a failure, and with RESP3 lets the server
      // move the connection.
      protocol: 2,
      enableReadyCheck: false,
      disableClientInfo: true,
    });
    // Each failed call also rejects, but only with "Connection is closed".
    let cause: unknown;
    server.on('error', (error) => (cause ??= error));
    const timer = setTimeout(() => server.disconnect(), connectTimeoutMs);
    try {
      await server.connect();
      if (password !== undefined)
        await server.call('auth', ...(user === undefined ? [] : [user]), password).catch((error: unknown) => {
          if (!/without any password configured|no password is set/.test(String(error))) throw error;
        });
      const fields =
        (await firstAnswer(
          isDeclined,
          () => askInfo(server, 'server'),
          () => askHello(server),
        )()) ?? {};
      const mode = fields['redis_mode'] ?? fields['server_mode'] ?? fields['mode'];
      if (mode === 'sentinel') throw new Error('it is a Sentinel, which holds no data');
      // Kvrocks and Dragonfly have their own version field. Their redis_version is the Redis version that they imitate.
      const product = ['kvrocks', 'dragonfly'].find((name) => `${name}_version` in fields);
      const version = product
        ? `${fields[`${product}_version`]} (${product})`
        : (fields['valkey_version'] ?? fields['redis_version'] ?? fields['version'] ?? unknownVersion);
      return { server, isCluster: mode === 'cluster', version };
    } catch (error) {
      server.disconnect();
      throw cause ?? error;
    } finally {
      clearTimeout(timer);
    }
  },
  isDenied: (error) => /NOAUTH|WRONGPASS|invalid password|protected mode/.test(String(error)),
  adviseAddress: (error) => (/protected mode/.test(String(error)) ? 'Start it with --protected-mode no' : null),
});

/** The errors with which a server rejects a command before it executes it. */
const rejections = ['ASK', 'BUSY', 'CLUSTERDOWN', 'LOADING', 'MASTERDOWN', 'MISCONF', 'NOREPLICAS', 'OOM', 'TRYAGAIN'];

export function classify(error: Error): never {
  const [code = '', , owner] = error.message.split(' ');
  if (code === 'MOVED') throw new Redirect(code, owner);
  if (code === 'READONLY') throw new Redirect(error.message);
  throw rejections.includes(code) ? new Refused(error.message) : error;
}
