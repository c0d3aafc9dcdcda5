/**
 * Lets the client of a confined run reach the addresses in its definition's `clientMayReach`. The run has no route to
 * them, so harness relays each through a Unix socket in the run's temporary folder.
 */
import { once } from 'node:events';
import { chmodSync, existsSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';

const relayPath = (folder: string, index: number): string => join(folder, `relay-${index}`);

/** Called outside the confinement. Each address is `host:port` or the path of a Unix socket. */
export async function openRelays(addresses: readonly string[], folder: string): Promise<Disposable> {
  using relays = new DisposableStack();
  for (const [index, address] of addresses.entries()) {
    const [, host = '', port] = /^\[?(.*?)\]?:(\d+)$/.exec(address) ?? [];
    const target = port === undefined ? { path: address } : { host, port: Number(port) };
    const server = createServer({ allowHalfOpen: true }, (near) =>
      pipeline(near, connect({ ...target, allowHalfOpen: true }), near, () => {}),
    );
    relays.defer(() => void server.close());
    // The socket is private, so that other users of this machine cannot connect through it.
    await once(server.listen({ path: relayPath(folder, index) }), 'listening');
    chmodSync(relayPath(folder, index), 0o600);
  }
  return relays.move();
}

/** Called inside the confinement. Returns the socket that leads to the address, if there is one. */
export function findRelay(addresses: readonly string[], address: string): string | undefined {
  const path = relayPath(tmpdir(), addresses.indexOf(address));
  return addresses.includes(address) && existsSync(path) ? path : undefined;
}
