/**
 * Lets a client use the addresses of a Compose file. Nodes announce each other by service name, which this machine
 * cannot resolve, and a published port on localhost may belong to the user's own project. Client libraries share no
 * option for translating addresses, but all of them connect through `Socket.connect`.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { Socket } from 'node:net';
import type { AddressMap } from '../protocol/service.ts';
import type { StoreAddress } from './definition.ts';

let current: AsyncLocalStorage<AddressMap> | undefined;

/** Runs a client's code. If its node is a Compose service, its connections are translated, now and later. */
export function withTranslation<T>(
  { service, addresses }: Pick<StoreAddress, 'service' | 'addresses'>,
  run: () => T,
): T {
  if (service === undefined || addresses === undefined) return run();
  current ??= interceptConnections();
  return current.run(addresses, run);
}

function interceptConnections(): AsyncLocalStorage<AddressMap> {
  const storage = new AsyncLocalStorage<AddressMap>();
  const connect = Reflect.get(Socket.prototype, 'connect') as (...args: unknown[]) => Socket;
  Socket.prototype.connect = function (this: Socket, ...args: unknown[]): Socket {
    const addresses = storage.getStore();
    return connect.apply(this, addresses === undefined ? args : translate(args, addresses));
  };
  return storage;
}

function translate(given: unknown[], addresses: AddressMap): unknown[] {
  // `net.connect` passes its arguments as one array.
  const args = given.flat();
  const [first, second] = args;
  const options: { readonly host?: string | undefined; readonly port?: unknown } =
    typeof first === 'object' ? { ...first } : { port: first, host: typeof second === 'string' ? second : undefined };
  const endpoint = addresses[`${(options.host || 'localhost').toLowerCase()}:${String(options.port)}`];
  return endpoint === undefined ? given : [{ ...options, ...endpoint }, args.find((arg) => typeof arg === 'function')];
}
