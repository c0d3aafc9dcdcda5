/**
 * Locks in the style of etcd's own clients: a key that is created only if absent, attached to a lease that the client
 * keeps alive. If the client is partitioned or paused for longer than the lease, etcd deletes the key without the owner
 * noticing.
 */
import type { Etcd3, Lease } from 'etcd3';
import { Refused } from '../../../src/store-api/failures.ts';

/**
 * Leases, keyed by the URL of the node through which they are renewed. A lock owner outlives its connection, so its
 * lease must too.
 */
const leases = new Map<string, { readonly lease: Lease; readonly connection: Etcd3 }>();

/** Returns the lease for a node, creating it if needed. `seconds` is its TTL, and `open` connects to the node. */
function getLease(url: string, seconds: number, open: () => Etcd3): Lease {
  const known = leases.get(url);
  if (known !== undefined) return known.lease;
  const connection = open();
  const lease = connection.lease(seconds);
  leases.set(url, { lease, connection });
  lease.on('lost', () => {
    leases.delete(url);
    connection.close();
  });
  return lease;
}

/** Returns the lock's revision, which etcd recommends as a fencing token, or false if the lock is already held. */
export async function acquire(
  connection: Etcd3,
  lock: { readonly key: string; readonly owner: string },
  lease: { readonly url: string; readonly seconds: number; readonly open: () => Etcd3 },
): Promise<number | false> {
  const held = getLease(lease.url, lease.seconds, lease.open);
  const id = await held.grant().catch((error: unknown) => {
    throw new Refused('could not obtain a lease for the lock', { cause: error });
  });
  const put = connection.put(lock.key).value(lock.owner).lease(id);
  const { succeeded, header } = await connection.if(lock.key, 'Create', '==', 0).then(put).commit();
  return succeeded && Number(header.revision);
}

/** Releases the lock, and returns whether the owner still held it. */
export async function release(connection: Etcd3, key: string, owner: string): Promise<boolean> {
  return (await connection.if(key, 'Value', '==', owner).then(connection.delete().key(key)).commit()).succeeded;
}

/** Ends the leases of this process. A lease that cannot be revoked expires by itself. */
export async function revokeLeases(): Promise<void> {
  const held = [...leases.values()];
  leases.clear();
  await Promise.allSettled(held.map(({ lease, connection }) => lease.revoke().finally(() => connection.close())));
}
