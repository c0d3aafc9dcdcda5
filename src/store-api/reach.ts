/** Finds the nodes of a cluster, and tests whether one is listening. */
import { once } from 'node:events';
import { connect } from 'node:net';
import type { StoreAddress } from './definition.ts';

/** Returns the address of each node of the cluster, or just `address` if it does not list the nodes. */
export const listAddresses = (address: StoreAddress): readonly StoreAddress[] =>
  address.nodes?.map(({ name, ...node }) => ({ ...address, ...node, node: name })) ?? [address];

/** Resolves if the node accepts a TCP connection, and rejects otherwise. */
export async function reach({ host, port }: Pick<StoreAddress, 'host' | 'port'>): Promise<void> {
  const socket = connect({ host, port });
  try {
    await once(socket, 'connect');
  } finally {
    socket.destroy();
  }
}
