/**
 * The result that each shard of an exploration saves. Merging these gives the same result as running all seeds on one
 * machine.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type CurrentFormat, currentFormat } from '../../core/file-format.ts';
import { seedRange } from '../../run/plan/shard.ts';
import { type SeedTotals, emptyTotals, listSeenSeeds, mergeTotals } from '../seeds/seed-totals.ts';
import { writeAtomically } from '../../run/results/atomic-write.ts';
import { upgraded } from '../../stored/format.ts';
import { addUnexplained, upgradeShard } from '../../stored/shard.ts';
import type { RunReport } from '../../report/run-report.ts';
import type { Shard } from '../../report/run-summary.ts';
import type { SweepResults } from '../sweep/results.ts';
import { UsageError, messageOf } from '../../core/errors.ts';

export interface ShardResult {
  /**
   * The flags that determine which runs are executed, keyed by flag name. A sweep adds the key `sweep`, with the value
   * `disk` or `network`.
   */
  readonly asked: { readonly [flag: string]: unknown };
  /** The number of seeds over all shards. */
  readonly wanted: number;
  readonly keepGoing: boolean;
  readonly checksDeterminism: boolean;
  /**
   * Set by `--fail-on unreached`: each assertion in the system must be reached in at least one run. Only `merge` can
   * check that, because it needs the runs of all shards.
   */
  readonly needsReach?: true;
  readonly seconds: number;
  readonly totals: SeedTotals;
  /** Whether the shard ran for the whole time of `--for`. Missing for a sweep. */
  readonly isOutOfTime?: boolean;
  /** The hash of the system's programs, images and definition. Missing if it is unknown, as for a sweep. */
  readonly systemHash?: string | undefined;
  /** Set if this result is outdated, because the shard has since started over. `merge` then ignores it. */
  readonly isSuperseded?: true;
  /** The outcome of the fault-free run. Set only if the program never worked, in which case no seed was run. */
  readonly neverWorked?: RunReport['outcome'] | undefined;
  /** Set for a sweep, which has no seeds. */
  readonly sweep?: SweepResults;
  /** The commands that repeat the failures and the unexplained observations, by seed. */
  readonly commands: { readonly [seed: string]: string };
}

const resultPath = (store: string, record: string): string => join(store, 'parts', `${record}.json`);

/** Saves a shard's result. `record` is the id of the shard's command record. */
export const writeShardResult = (store: string, record: string, part: ShardResult): void =>
  writeAtomically(resultPath(store, record), `${JSON.stringify({ schema: currentFormat, ...part })}\n`);

/**
 * Returns null if the file is missing or holds something else. Throws a UsageError if it is damaged or from a newer
 * harness.
 */
export function readShardResult(store: string, record: string): ShardResult | null {
  const path = resultPath(store, record);
  if (!existsSync(path)) return null;
  try {
    const content = upgraded(JSON.parse(readFileSync(path, 'utf8')), path, upgradeShard, addUnexplained);
    const part = content as (ShardResult & { readonly schema?: CurrentFormat }) | null;
    return part?.schema === currentFormat ? part : null;
  } catch (cause) {
    if (cause instanceof UsageError) throw cause;
    throw new UsageError(`${path} is damaged: ${messageOf(cause)}. Copy it again, or delete it and rerun the shard.`, {
      cause,
    });
  }
}

/**
 * Returns how many seeds the shard has yet to run. A shard that stopped at a failure, or at the end of its time, has
 * none left.
 */
export function countRemainingSeeds(part: ShardResult, shard: Shard): number {
  const { totals, wanted, keepGoing, isOutOfTime, neverWorked } = part;
  return isOutOfTime === true || neverWorked !== undefined || (!keepGoing && totals.failures.length > 0)
    ? 0
    : seedRange(shard, wanted).count - totals.count;
}

export type MergedResults = Pick<ShardResult, 'totals' | 'seconds' | 'commands'>;

/**
 * Merges shard results, which must be in seed order. They are read one at a time because they may not all fit in
 * memory. Without --keep-going, a single machine would have stopped at the first failure, so later seeds are ignored.
 */
export function mergeShardResults(parts: Iterable<ShardResult>): MergedResults {
  let totals = emptyTotals;
  let seconds = 0;
  const commands: Record<string, string> = {};
  for (const part of parts) {
    totals = mergeTotals(totals, part.totals);
    seconds += part.seconds;
    for (const seed of listSeenSeeds(totals)) commands[seed] ??= part.commands[seed] ?? '';
    if (!part.keepGoing && totals.failures.length > 0) break;
  }
  return { totals, seconds, commands };
}
