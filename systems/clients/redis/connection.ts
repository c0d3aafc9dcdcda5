/** Opens connections to Redis and Valkey, and classifies their errors. */
import type { Redis } from 'ioredis';
import type { StoreAddress } from '../../../src/store-api/definition.ts';
import { Redirect, Refused } from '../../../src/store-api/failures.ts';
import { library } from '../library.ts';
import { authenticate, connectTimeoutMs, findFlag } from '../login.ts';

export const loadRedis: () => Promise<Pick<typeof import('ioredis'), 'Redis'>> = library(
  'ioredis',
  () => import('ioredis'),
);

export interface Connection {
  readonly server: Redis;
  readonly isCluster: boolean;
  readonly version: string;
}

/** Opens a connection that never reconnects, because a resent command could take effect twice. */
export const connect: (address: StoreAddress) => Promise<Connection> = authenticate({
  find(settings) {
    const names = /^(?:REDIS|VALKEY|KEYDB)(?:CLI_AUTH|_(?:MASTER_|PRIMARY_)?PASS(?:WORD)?)$|^DFLY_requirepass$/;
    const variables = Object.entries(settings.environment).flatMap(([name, value]) => (names.test(name) ? value : []));
    return [findFlag(settings, 'requirepass'), ...variables].flatMap((password) => (password ? { password } : []));
  },
  fallback: {},
  async open({ user, password }, { host, port }) {
    const server = new (await loadRedis()).Redis({
      host,
      port,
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
      const info = await server.info('server');
      const field = (name: string): string | undefined => new RegExp(`^${name}:(\\S+)`, 'm').exec(info)?.[1];
      const mode = field('(?:redis|server)_mode');
      if (mode === 'sentinel') throw new Error('it is a Sentinel, which holds no data');
      return {
        server,
        isCluster: mode === 'cluster',
        version: field('valkey_version') ?? field('redis_version') ?? '',
      };
    } catch (error) {
      server.disconnect();
      throw cause ?? error;
    } finally {
      clearTimeout(timer);
    }
  },
  isDenied: (error) => /NOAUTH|WRONGPASS|invalid password/.test(String(error)),
});

/** The errors with which a server rejects a command before it executes it. */
const rejections = ['ASK', 'BUSY', 'CLUSTERDOWN', 'LOADING', 'MASTERDOWN', 'MISCONF', 'NOREPLICAS', 'OOM', 'TRYAGAIN'];

export function classify(error: Error): never {
  const [code = '', , owner] = error.message.split(' ');
  if (code === 'MOVED') throw new Redirect(code, owner);
  if (code === 'READONLY') throw new Redirect(error.message);
  throw rejections.includes(code) ? new Refused(error.message) : error;
}
