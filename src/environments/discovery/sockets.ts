/** Parses /proc/net/tcp and /proc/net/tcp6, whose format is described in the kernel's proc_net_tcp.rst. */

export interface Sockets {
  /** The ports on which other containers can connect, in ascending order. */
  readonly listening: readonly number[];
  /** The connections, including most of those that were closed within the last minute. Addresses are IPv4. */
  readonly connections: readonly { readonly port: number; readonly peer: string; readonly peerPort: number }[];
}

const connecting = '02';
const listening = '0A';

export function parseSockets(text: string): Sockets {
  const rows = [...text.matchAll(/^ *\d+: (\w+):(\w+) (\w+):(\w+) (\w+)/gm)].map(
    ([, local = '', port = '', peer = '', peerPort = '', state]) => ({
      local,
      state,
      connection: { port: Number.parseInt(port, 16), peer: toIPv4(peer), peerPort: Number.parseInt(peerPort, 16) },
    }),
  );
  const open = rows.filter(({ state, local }) => state === listening && !isLoopback(local));
  return {
    listening: [...new Set(open.map(({ connection }) => connection.port))].toSorted((a, b) => a - b),
    connections: rows.filter(({ state }) => state !== listening && state !== connecting).map((row) => row.connection),
  };
}

/** An address consists of little-endian words. The last word of an IPv4-mapped address is the IPv4 address. */
const toIPv4 = (hex: string): string => Buffer.from(hex.slice(-8), 'hex').toReversed().join('.');

const isLoopback = (hex: string): boolean => toIPv4(hex).startsWith('127.') || /^0{24}01000000$/.test(hex);
