/** Parses /proc/net/tcp and /proc/net/tcp6, whose format is described in the kernel's proc_net_tcp.rst. */

export interface Sockets {
  /** The ports on which other containers can connect, in ascending order. */
  readonly listening: readonly number[];
  /** The IPv4 addresses to which the container has connected. Closed connections stay in the table for a minute. */
  readonly outgoing: readonly string[];
  readonly incoming: readonly string[];
}

const [connecting, listening] = ['02', '0A'];

export function parseSockets(text: string): Sockets {
  const rows = [...text.matchAll(/^ *\d+: (\w+):(\w+) (\w+):\w+ (\w+)/gm)].map(
    ([, local = '', port = '', remote = '', state]) => ({ local, port: Number.parseInt(port, 16), remote, state }),
  );
  const open = rows.filter(({ state, local }) => state === listening && !isLoopback(local)).map(({ port }) => port);
  const connections = rows.filter(({ state }) => state !== listening && state !== connecting);
  const peers = (isIncoming: boolean): readonly string[] => [
    ...new Set(
      connections.filter(({ port }) => open.includes(port) === isIncoming).map(({ remote }) => toIPv4(remote)),
    ),
  ];
  return { listening: [...new Set(open)].toSorted((a, b) => a - b), outgoing: peers(false), incoming: peers(true) };
}

/** An address consists of little-endian words. The last word of an IPv4-mapped address is the IPv4 address. */
const toIPv4 = (hex: string): string => Buffer.from(hex.slice(-8), 'hex').toReversed().join('.');

const isLoopback = (hex: string): boolean => toIPv4(hex).startsWith('127.') || /^0{24}01000000$/.test(hex);
