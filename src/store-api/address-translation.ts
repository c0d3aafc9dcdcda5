/**
 * Lets a client use the addresses of a Compose file. Nodes announce each other by service name, which this machine
 * cannot resolve, and a published port on localhost may belong to the user's own project. Client libraries share no
 * option for translating addresses, but all of them connect through `Socket.connect`.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { Socket } from 'node:net';
import { UsageError } from '../core/errors.ts';
import type { ConnectionContext, Endpoint } from '../protocol/store-node.ts';

/** Returns the endpoint to connect to instead, or undefined to leave the connection as it is. */
type Translator = (wanted: Endpoint) => Endpoint | undefined;

/** Runs code, and applies to the connections that it opens, now or later. */
export type ConnectionScope = <T>(run: () => T) => T;

let current: AsyncLocalStorage<Translator> | undefined;

/** The `host:port` of the connections that the top-level code of a user's files has opened. */
const openedByFiles = new Set<string>();

const formatEndpoint = ({ host, port }: Endpoint): string => `${host.toLowerCase()}:${port}`;

const createScope =
  (translator: Translator): ConnectionScope =>
  (run) =>
    (current ??= interceptConnections()).run(translator, run);

/** The scope for loading a user's files. No cluster exists yet, so connections can only be recorded. */
export const whileLoading: ConnectionScope = createScope((wanted) => void openedByFiles.add(formatEndpoint(wanted)));

/**
 * Returns the scope for a client of a Compose project.
 * @throws UsageError if a file has already connected to one of the project's addresses.
 */
export function clientScope({
  addresses = {},
  onConnect,
}: Pick<ConnectionContext, 'addresses' | 'onConnect'>): ConnectionScope {
  const early = [...openedByFiles].find((address) => address in addresses);
  if (early !== undefined)
    throw new UsageError(
      `The store's file connects to ${early} when it is loaded, which would reach your own project instead of the test. Connect inside the client function, to the address that it receives.`,
    );
  return createScope((wanted) => {
    const endpoint = addresses[formatEndpoint(wanted)];
    onConnect?.(endpoint ?? wanted);
    return endpoint;
  });
}

function interceptConnections(): AsyncLocalStorage<Translator> {
  const storage = new AsyncLocalStorage<Translator>();
  const connect = Reflect.get(Socket.prototype, 'connect') as (...args: unknown[]) => Socket;
  Socket.prototype.connect = function (this: Socket, ...args: unknown[]): Socket {
    const translator = storage.getStore();
    return connect.apply(this, translator === undefined ? args : translate(args, translator));
  };
  return storage;
}

function translate(given: unknown[], translator: Translator): unknown[] {
  // `net.connect` passes its arguments as one array.
  const args = given.flat();
  const [first, second] = args;
  const options: { readonly host?: string | undefined; readonly port?: unknown } =
    typeof first === 'object' ? { ...first } : { port: first, host: typeof second === 'string' ? second : undefined };
  const port = Number(options.port);
  const endpoint = port > 0 ? translator({ host: options.host || 'localhost', port }) : undefined;
  return endpoint === undefined ? given : [{ ...options, ...endpoint }, args.find((arg) => typeof arg === 'function')];
}
