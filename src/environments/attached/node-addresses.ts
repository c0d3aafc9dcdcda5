/** Parses the addresses in `--nodes` and checks them before the run starts, so that a mistake fails fast. */
import { lookup as lookupName } from 'node:dns/promises';
import { type Socket, connect } from 'node:net';
import { UsageError, messageOf } from '../../core/errors.ts';

export interface NodeAddress {
  /** `host:port` as the user wrote it. Fault scripts receive the same text. */
  readonly text: string;
  readonly host: string;
  readonly port: number;
}

const example = '--nodes 10.0.0.1:8080,10.0.0.2:8080,10.0.0.3:8080';

/** Throws a UsageError if the text is not a list of distinct addresses. */
export function parseNodes(list: string): readonly NodeAddress[] {
  const addresses = list.split(',').map((part) => parseNode(part.trim()));
  const repeated = addresses.find(({ text }, index) => addresses.findIndex((other) => other.text === text) < index);
  if (repeated !== undefined)
    throw new UsageError(`--nodes lists ${repeated.text} twice. Give each node its own address.`);
  return addresses;
}

function parseNode(text: string): NodeAddress {
  const [, bracketed, plain, digits] = /^(?:\[([\da-f:.]+)\]|([^\s:/[\]]+)):(\d{1,5})$/i.exec(text) ?? [];
  const host = bracketed ?? plain;
  const port = Number(digits);
  if (host !== undefined && port >= 1 && port <= 65_535) return { text, host, port };
  throw new UsageError(`--nodes must be a list of host:port, for example ${example}; got "${text}".`);
}

type Lookup = (host: string) => Promise<unknown>;

/** Throws a UsageError if a host name cannot be resolved or a port is closed. */
export async function requireListening(addresses: readonly NodeAddress[], lookup: Lookup = lookupName): Promise<void> {
  const problems = await Promise.all(addresses.map((address) => checkAddress(address, lookup)));
  const first = problems.find((problem) => problem !== null);
  if (first !== undefined && first !== null) throw new UsageError(first);
}

async function checkAddress({ text, host, port }: NodeAddress, lookup: Lookup): Promise<string | null> {
  try {
    await lookup(host);
  } catch (error) {
    return `Cannot resolve the host name ${host} in --nodes (${messageOf(error)}). Correct it, or use the IP address.`;
  }
  if (await acceptsConnections({ host, port })) return null;
  return `Nothing is listening on ${text}. Start that node, or correct --nodes, which takes the client ports.`;
}

interface Endpoint {
  readonly host: string;
  readonly port: number;
}

const connectTimeoutMs = 2_000;

/** Opens a TCP connection to check that a node is running. Returns null if it is not accepted in time. */
export async function openConnection({ host, port }: Endpoint): Promise<Socket | null> {
  const socket = connect({ host, port });
  const opened = await new Promise<boolean>((resolve) => {
    socket.setTimeout(connectTimeoutMs, () => resolve(false));
    socket.once('connect', () => resolve(true));
    // This listener also keeps later socket errors from crashing the process.
    socket.on('error', () => resolve(false));
  });
  socket.setTimeout(0);
  if (opened) return socket.resume();
  socket.destroy();
  return null;
}

export async function acceptsConnections(endpoint: Endpoint): Promise<boolean> {
  const socket = await openConnection(endpoint);
  socket?.destroy();
  return socket !== null;
}
