/** Finds the shards of a command in several stores, and whether they are complete. */
import { UsageError } from '../core/errors.ts';
import { shardName } from '../harness/plan/shard.ts';
import { cellsLeft } from '../harness/results/records.ts';
import type { CommandRecord, Shard } from '../report/run-summary.ts';

export interface StoredShard {
  /** The store that has it. */
  readonly store: string;
  readonly record: CommandRecord & { readonly shard: Shard };
  /** The same text for all shards of a command. */
  readonly campaign: string;
  /** What it still has to run, as in `12 cells`; null if it has ended. */
  readonly left: string | null;
}

export interface Campaign {
  /** In the order of their numbers. */
  readonly shards: readonly StoredShard[];
  /** The numbers of the shards that no store has. */
  readonly missing: readonly number[];
}

/** In the order in which they were found. Throws a UsageError if two stores have the same shard. */
export const campaignsOf = (all: readonly StoredShard[]): readonly Campaign[] =>
  [...new Set(all.map(({ campaign }) => campaign))].map((campaign) => {
    const shards = distinct(all.filter((one) => one.campaign === campaign));
    const count = shards[0]?.record.shard.count ?? 0;
    const found = new Set(shards.map(({ record }) => record.shard.index));
    const missing = Array.from({ length: count }, (_, place) => place + 1).filter((index) => !found.has(index));
    return { shards, missing };
  });

function distinct(all: readonly StoredShard[]): readonly StoredShard[] {
  const shards = new Map<number, StoredShard>();
  // Copies of one store have the same records, one of which may be older than a --resume. The last of them counts.
  const copies = all.toReversed().toSorted((one, other) => cellsLeft(other.record) - cellsLeft(one.record));
  for (const one of new Map(copies.map((found) => [found.record.id, found])).values()) {
    const { shard, startedAt } = one.record;
    const other = shards.get(shard.index);
    if (other !== undefined && other.store !== one.store)
      throw new UsageError(
        `Both ${one.store} and ${other.store} have shard ${shardName(shard)}. Leave one of them out, or run one again ` +
          'with the number that is missing.',
      );
    // A store may still have an earlier attempt, with the same seeds.
    if (other === undefined || other.record.startedAt < startedAt) shards.set(shard.index, one);
  }
  return [...shards.values()].toSorted((one, other) => one.record.shard.index - other.record.shard.index);
}
