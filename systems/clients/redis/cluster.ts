/** Finds the shard of a node in a Redis Cluster. */
import type { NodeStatus } from '../../../src/store-api/definition.ts';

/**
 * Parses the output of CLUSTER NODES. Shards are numbered in the order of their slots, so a shard keeps its number
 * after a failover.
 */
export function parseStatus(clusterNodes: string): NodeStatus | readonly [] {
  const nodes = clusterNodes.split('\n').map((line) => {
    const [id, , flags = '', primaryId, , , epoch, , ...slots] = line.split(' ');
    return { id, flags, primaryId, epoch: Number(epoch), slots, firstSlot: Number.parseInt(slots[0] ?? '', 10) };
  });
  const me = nodes.find(({ flags }) => flags.includes('myself'));
  const primaries = nodes.filter(({ firstSlot }) => firstSlot >= 0).toSorted((a, b) => a.firstSlot - b.firstSlot);
  const primary = primaries.find((node) => node === me || node.id === me?.primaryId);
  if (primary === undefined) return [];
  // During another shard's failover, a node may briefly know no owner of that shard's slots, and would miscount.
  const below = primaries.flatMap(({ slots }) => slots).map((range) => countSlotsBelow(range, primary.firstSlot));
  if (below.reduce((sum, count) => sum + count, 0) < primary.firstSlot) return [];
  return { group: `shard${primaries.indexOf(primary) + 1}`, leader: primary === me, term: primary.epoch };
}

/** `range` is a slot, a range such as `0-5460`, or a migrating slot in brackets, which does not count. */
function countSlotsBelow(range: string, limit: number): number {
  const [first = Number.NaN, last = first] = range.split('-').map(Number);
  return first < limit ? last - first + 1 : 0;
}
