import { createConnection } from 'node:net';
import { addAbortSignal } from 'node:stream';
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
  const socket = tls === undefined ? createConnection({ host, port }) : connect({ host, port, ...tls });
  // Create the signal only on timeout, because `AbortSignal.timeout` is too costly for every connection.
  const timer = setTimeout(() => addAbortSignal(AbortSignal.abort(), socket), connectTimeoutMs);
  try {
    const response = await new Promise<Buffer | undefined>((resolve, reject) => {
      socket.on('data', resolve).on('end', resolve).on('error', reject).write(request);
    });
    if (!greeting.test(response?.toString('latin1') ?? '')) throw new Error('the port speaks another protocol');
  } finally {
    clearTimeout(timer);
    socket.destroy();
  }
}
