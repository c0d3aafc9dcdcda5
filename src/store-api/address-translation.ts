/**
 * Redirects and blocks the connections of a JavaScript client. Client libraries share no option for that, but all of
 * them connect through `Socket.connect`.
 *
 * A client may use the addresses of a Compose file. Nodes announce each other by service name, which this machine
 * cannot resolve, and a published port on localhost may belong to the user's own project. In a confined run, a client
 * may reach nothing outside the run.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { Socket } from 'node:net';
import { resolve } from 'node:path';
import { UsageError } from '../core/errors.ts';
import type { ConnectionContext, Endpoint } from '../protocol/store-node.ts';

type Target = Endpoint | { readonly path: string };

/** Returns where to connect instead, the error with which to fail, or undefined to leave the connection as it is. */
type Translator = (wanted: Target) => Target | Error | undefined;

/** Runs code, and applies to the connections that it opens, now or later. */
export type ConnectionScope = <T>(run: () => T) => T;

let current: AsyncLocalStorage<Translator> | undefined;

/** The addresses of the connections that the top-level code of a user's files has opened. */
const openedByFiles = new Set<string>();

const formatTarget = (target: Target): string =>
  'path' in target ? resolve(target.path) : `${target.host.toLowerCase()}:${target.port}`;

/** Returns the canonical form of `host:port` or of a socket's path, so that addresses can be compared. */
export const normalizeAddress = (address: string): string =>
  address.includes('/')
    ? resolve(address)
    : address
        .toLowerCase()
        .replaceAll(/[[\]]/g, '')
        .replace(/^localhost:/, '127.0.0.1:');

const createScope =
  (translator: Translator): ConnectionScope =>
  (run) =>
    (current ??= interceptConnections()).run(translator, run);

/** The scope for loading a user's files. No cluster exists yet, so connections can only be recorded. */
export const whileLoading: ConnectionScope = createScope((wanted) => void openedByFiles.add(formatTarget(wanted)));

/**
 * Returns the scope for a client of a Compose project, or of a confined run.
 * @throws UsageError if a file has already connected to one of the project's addresses, or to a blocked one.
 */
export function clientScope({
  addresses = {},
  onConnect,
  route,
}: Pick<ConnectionContext, 'addresses' | 'onConnect' | 'route'>): ConnectionScope {
  const early = [...openedByFiles].find((one) => one in addresses || route?.(normalizeAddress(one)) === 'blocked');
  if (early !== undefined)
    throw new UsageError(
      `The store's file connects to ${early} when it is loaded, which would reach your own project instead of the test. Connect inside the client function, to the address that it receives.`,
    );
  return createScope((wanted) => {
    const endpoint = addresses[formatTarget(wanted)];
    const target = endpoint ?? wanted;
    const way = route?.(normalizeAddress(formatTarget(target))) ?? 'direct';
    if (way === 'blocked') return new Error(`harness blocked the connection to ${formatTarget(target)}`);
    if (way !== 'direct') return { path: way.relay };
    if ('port' in target) onConnect?.(target);
    return endpoint;
  });
}

function interceptConnections(): AsyncLocalStorage<Translator> {
  const storage = new AsyncLocalStorage<Translator>();
  const connect = Reflect.get(Socket.prototype, 'connect') as (...args: unknown[]) => Socket;
  Socket.prototype.connect = function (this: Socket, ...args: unknown[]): Socket {
    const translator = storage.getStore();
    const translated = translator === undefined ? args : translate(args, translator);
    if (!(translated instanceof Error)) return connect.apply(this, translated);
    // Fail later, as a refused connection does. Until then, the socket keeps what is written to it.
    process.nextTick(() => this.destroy(Object.assign(translated, { code: 'ECONNREFUSED', syscall: 'connect' })));
    return Object.assign(this, { connecting: true });
  };
  return storage;
}

function translate(given: unknown[], translator: Translator): unknown[] | Error {
  // `net.connect` passes its arguments as one array.
  const args = given.flat();
  const [first, second] = args;
  const options: { readonly host?: string | undefined; readonly port?: unknown; readonly path?: unknown } =
    typeof first === 'object'
      ? { ...first }
      : Number.isNaN(Number(first))
        ? { path: first }
        : { port: first, host: typeof second === 'string' ? second : undefined };
  const { host, path } = options;
  const port = Number(options.port);
  const wanted = typeof path === 'string' && path !== '' ? { path } : port > 0 && { host: host || 'localhost', port };
  const target = wanted === false ? undefined : translator(wanted);
  if (target === undefined || target instanceof Error) return target ?? given;
  return [{ ...options, ...target }, args.find((arg) => typeof arg === 'function')];
}
