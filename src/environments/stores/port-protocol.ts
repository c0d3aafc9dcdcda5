/** Identifies the protocol of a port on which the client has kept failing. */
import { createConnection } from 'node:net';
import type { Endpoint } from '../../protocol/store-node.ts';

interface PortProtocol {
  readonly title: string;
  /** The built-in client for this protocol. `port` is the first of that client's `usualPorts`. */
  readonly client?: { readonly name: string; readonly port: number };
  /** Matches the response to one of `probes`. */
  readonly response: RegExp;
  readonly isHttp?: true;
}

/**
 * The requests that are sent to identify a protocol, all of which are read-only:
 * - An HTTP request, which most servers answer in their own protocol. It has no Host header, because Redis would log
 *   that as an attack.
 * - PostgreSQL's SSLRequest.
 * - ZooKeeper's status command.
 */
const probes = ['GET /version HTTP/1.0\r\n\r\n', '\0\0\0\u0008\u0004\u00d2\u0016\u002f', 'srvr'];

/** The most specific pattern comes first. */
const protocols: readonly PortProtocol[] = [
  { title: 'MySQL', client: { name: 'mysql', port: 3306 }, response: /^.\0\0\0[\n\u00ff]/s },
  { title: 'NATS', client: { name: 'nats', port: 4222 }, response: /^INFO \{/ },
  { title: 'Redis', client: { name: 'redis', port: 6379 }, response: /^-(?:ERR|NOAUTH|DENIED) / },
  { title: 'AMQP', client: { name: 'amqp', port: 5672 }, response: /^AMQP/ },
  { title: 'PostgreSQL', client: { name: 'postgres', port: 5432 }, response: /^[SN]$/ },
  { title: 'ZooKeeper', client: { name: 'zookeeper', port: 2181 }, response: /^zookeeper version/i },
  { title: 'MongoDB', client: { name: 'mongodb', port: 27_017 }, response: /access mongodb over http/i },
  { title: 'etcd', client: { name: 'etcd', port: 2379 }, response: /"etcdserver"/, isHttp: true },
  { title: 'S3', client: { name: 's3', port: 9000 }, response: /^x-amz-request-id:/im, isHttp: true },
  { title: 'HTTP', response: /^HTTP\/1/, isHttp: true },
];

const probeTimeoutMs = 1_000;
const maxResponseLength = 4_096;

/**
 * Probes the endpoint, and returns its protocol if that is certainly not the client's protocol. Otherwise returns null.
 * The client's protocol is inferred from the first of its `usualPorts`, such as Redis from 6379. If no built-in client
 * uses that port, the result is always null.
 */
export async function findOtherProtocol(
  endpoint: Endpoint,
  usualPorts: readonly number[] = [],
): Promise<Pick<PortProtocol, 'title' | 'client'> | null> {
  const own = protocols.find(({ client }) => client !== undefined && client.port === usualPorts[0]);
  if (own === undefined) return null;
  for (const probe of probes) {
    const response = await exchange(endpoint, probe);
    const found = protocols.find((one) => one.response.test(response));
    if (found !== undefined) return found === own || (own.isHttp && found.client === undefined) ? null : found;
  }
  return null;
}

/** Returns the bytes that arrive until the connection ends or times out. */
async function exchange({ host, port }: Endpoint, request: string): Promise<string> {
  const socket = createConnection({ host, port, signal: AbortSignal.timeout(probeTimeoutMs) });
  let response = '';
  socket.setEncoding('latin1').write(request, 'latin1');
  socket.on('data', (chunk: string) => (response += chunk).length > maxResponseLength && socket.destroy());
  await new Promise((resolve) => void socket.on('error', () => {}).on('close', resolve));
  return response;
}
