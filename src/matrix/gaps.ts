/** Describes the shards that a merged result lacks because they are missing or unfinished. */
import { shardName } from '../harness/plan/shard.ts';
import type { ShardGroup, StoredShard } from './shards.ts';

/** Returns one message per gap, or none if all shards are complete. */
export const describeGaps = (group: ShardGroup): readonly string[] => [
  ...(group.missing.length === 0 ? [] : [describeMissing(group)]),
  ...group.shards.flatMap((shard) => {
    if (shard.left === null) return [];
    const { store, record } = shard;
    const fix =
      record.command === 'matrix' ? `Resume it with: harness matrix --resume --store ${store}` : 'Run it again.';
    return [`${describeUnfinished(shard)} ${fix}`];
  }),
];

/** For example `Missing: shards 1, 3 of 3 (matrix).` */
export function describeMissing({ shards: [first], missing }: ShardGroup): string {
  const count = first?.record.shard.count ?? 0;
  return `Missing: shard${missing.length === 1 ? '' : 's'} ${formatRanges(missing)} of ${count} (${shardTitle(first)}).`;
}

export const describeUnfinished = (shard: StoredShard): string =>
  `Unfinished: shard ${shardName(shard.record.shard)} (${shardTitle(shard)}) in ${shard.store}, with ${shard.left} left.`;

const shardTitle = (shard: StoredShard | undefined): string =>
  shard?.record.command === 'matrix' ? 'matrix' : (shard?.record.rows[0]?.title ?? 'explore');

/** Formats ascending numbers as ranges, such as `1, 4 to 99`. */
function formatRanges(numbers: readonly number[]): string {
  const ranges: { readonly from: number; to: number }[] = [];
  for (const number of numbers) {
    const last = ranges.at(-1);
    if (last?.to === number - 1) last.to = number;
    else ranges.push({ from: number, to: number });
  }
  return ranges.map(({ from, to }) => (from === to ? `${from}` : `${from} to ${to}`)).join(', ');
}
