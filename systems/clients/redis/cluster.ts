/** Finds the shard of a node in a Redis Cluster. */
import type { NodeStatus } from '../../../src/store-api/definition.ts';

/**
 * Parses the output of CLUSTER NODES. Shards are numbered in the order of their slots, so a shard keeps its number
 * after a failover.
 */
export function parseStatus(clusterNodes: string): NodeStatus | readonly [] {
  const nodes = clusterNodes.split('\n').map((line) => {
    const [id, , flags = '', primaryId, , , epoch, , slots = ''] = line.split(' ');
    return { id, flags, primaryId, epoch: Number(epoch), firstSlot: Number.parseInt(slots, 10) };
  });
  const me = nodes.find(({ flags }) => flags.includes('myself'));
  const primaries = nodes.filter(({ firstSlot }) => firstSlot >= 0).toSorted((a, b) => a.firstSlot - b.firstSlot);
  const primary = primaries.find((node) => node === me || node.id === me?.primaryId);
  if (primary === undefined) return [];
  return { group: `shard${primaries.indexOf(primary) + 1}`, leader: primary === me, term: primary.epoch };
}
