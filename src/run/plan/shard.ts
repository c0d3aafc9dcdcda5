/** `--shard 2/5`: splits work among several machines. */
import { UsageError } from '../../core/errors.ts';
import { pluralize } from '../../core/format.ts';
import type { Shard } from '../../report/run-summary.ts';

export const maxShards = 10_000;

/** Parses `K/N`. Throws a UsageError that describes the accepted values. */
export function parseShard(text: string): Shard {
  const [, first = '', second = ''] = /^(\d+)\/(\d+)$/.exec(text.trim()) ?? [];
  const index = Number(first);
  const count = Number(second);
  if (first !== '' && index === 0)
    throw new UsageError(
      `--shard counts from 1, so the first of ${count} is 1/${count}; got "${text}". ` +
        'Kubernetes counts JOB_COMPLETION_INDEX from 0, so add 1 to it.',
    );
  if (first !== '' && index <= count && count <= maxShards) return { index, count };
  throw new UsageError(
    `--shard must be K/N, with K from 1 to N, and N up to ${maxShards}; got "${text}". Example: 2/5.`,
  );
}

/** Formats a shard in command-line syntax: `2/5`. */
export const formatShard = ({ index, count }: Shard): string => `${index}/${count}`;

/** Whether the item at this zero-based position belongs to the shard. Items are assigned round-robin. */
export const belongsToShard = ({ index, count }: Shard, position: number): boolean => position % count === index - 1;

/**
 * Returns the shard's range of seeds. Ranges are contiguous, so if a seed fails, its shard and the earlier shards have
 * together run every seed that a single machine would have run.
 */
export function seedRange(
  { index, count }: Shard,
  seeds: number,
): { readonly skipped: number; readonly count: number } {
  if (count > seeds)
    throw new UsageError(
      `Cannot split ${pluralize(seeds, 'seed')} into ${count} shards. Use at most ${pluralize(seeds, 'shard')}.`,
    );
  const start = (shard: number): number => Math.floor((seeds * (shard - 1)) / count);
  return { skipped: start(index), count: start(index + 1) - start(index) };
}
