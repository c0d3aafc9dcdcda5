import { createConnection } from 'node:net';
import { type ConnectionOptions, connect } from 'node:tls';
import type { Endpoint } from '../../src/protocol/store-node.ts';
import { connectTimeoutMs } from './login.ts';

/**
 * Checks that a port speaks a protocol, for libraries that never close a socket on which the handshake stalls. Sends
 * `request`, and throws unless the first bytes of the response match `greeting`.
 */
export async function expectGreeting(
  { host, port }: Endpoint,
  request: string,
  greeting: RegExp,
  tls?: ConnectionOptions,
): Promise<void> {
  const target = { host, port, signal: AbortSignal.timeout(connectTimeoutMs) };
  const socket = tls === undefined ? createConnection(target) : connect({ ...target, ...tls });
  socket.write(request);
  // Leaving the loop closes the socket.
  for await (const chunk of socket) {
    if (greeting.test((chunk as Buffer).toString('latin1'))) return;
    break;
  }
  throw new Error('the port speaks another protocol');
}
