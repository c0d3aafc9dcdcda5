import { once } from 'node:events';
import { connect } from 'node:net';
import type { StoreAddress } from './definition.ts';

/** Resolves if the node accepts a TCP connection, and rejects otherwise. */
export async function reach({ host, port }: Pick<StoreAddress, 'host' | 'port'>): Promise<void> {
  const socket = connect({ host, port });
  try {
    await once(socket, 'connect');
  } finally {
    socket.destroy();
  }
}
