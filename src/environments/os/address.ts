import { unlinkSync } from 'node:fs';
import type { NetConnectOpts, ListenOptions } from 'node:net';
import { MachineError } from '../../core/machine-error.ts';

/** Where a node listens: a Unix socket, or a TCP port. Written `unix:/path` or `tcp:host:port`. */
export type Address =
  | { readonly kind: 'unix'; readonly path: string }
  | { readonly kind: 'tcp'; readonly host: string; readonly port: number };

/**
 * The maximum length of a socket path. Linux allows 107 bytes and macOS 103. Some systems silently truncate a longer
 * path.
 */
export const socketPathLimit = 103;

/** Throws if the text is not an address, or if its socket path is too long for some systems. */
export function parseAddress(text: string): Address {
  const unix = /^unix:(\/.+)$/.exec(text);
  if (unix !== null) return { kind: 'unix', path: checkedSocketPath(unix[1] as string) };
  const tcp = /^tcp:(.+):(\d{1,5})$/.exec(text);
  const port = Number(tcp?.[2]);
  if (tcp !== null && port <= 65_535)
    return { kind: 'tcp', host: (tcp[1] as string).replace(/^\[(.*)\]$/, '$1'), port };
  throw new Error(`Invalid address "${text}". Use unix:/path/to/socket or tcp:host:port.`);
}

/** Returns the path, or throws if it is too long for a socket. */
export function checkedSocketPath(path: string): string {
  const bytes = Buffer.byteLength(path);
  if (bytes > socketPathLimit)
    throw new MachineError(
      `The socket path ${path} is ${bytes} bytes long, but a Unix socket allows only ${socketPathLimit}. Set TMPDIR to a folder with a shorter path.`,
    );
  return path;
}

export const connectOptions = (address: Address): NetConnectOpts =>
  address.kind === 'unix' ? { path: address.path } : { host: address.host, port: address.port, noDelay: true };

/**
 * Returns the options for `server.listen`. Removes any socket file left by an earlier incarnation, since the address
 * would otherwise be in use.
 */
export function listenOptions(address: Address): ListenOptions {
  if (address.kind === 'tcp') return { host: address.host, port: address.port };
  try {
    unlinkSync(address.path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
  return { path: address.path };
}
