/** Measures how long survivors hold their locks when the coordinator is presumed dead. */
import { pluralize } from '../../src/core/format.ts';
import { type Duration, inMilliseconds } from '../../src/core/time.ts';

type Counters = { readonly [name: string]: number };

const prefix = 'unlockedWithinMs';

/**
 * Adds a lock's hold time to the histogram. Each bucket is stored as a separate counter, so that the harness can sum
 * the histograms like any other counters. Bucket bounds have two significant digits.
 */
export function countLockTime(counters: Counters, held: Duration): Counters {
  const time = Math.max(1, inMilliseconds(held));
  const width = 10 ** Math.max(0, Math.floor(Math.log10(time)) - 1);
  const name = `${prefix}${Math.ceil(time / width) * width}`;
  return { ...counters, [name]: (counters[name] ?? 0) + 1 };
}

export function describeLockTimes(counters: Counters): readonly string[] {
  const buckets = Object.entries(counters).filter(([name]) => name.startsWith(prefix));
  if (buckets.length === 0) return [];
  const count = buckets.reduce((sum, [, size]) => sum + size, 0);
  const longest = Math.max(...buckets.map(([name]) => Number(name.slice(prefix.length))));
  return [
    `In ${pluralize(count, 'reported case')} of a coordinator presumed dead, a survivor released its locks within ${longest / 1000} s of its vote.`,
  ];
}
