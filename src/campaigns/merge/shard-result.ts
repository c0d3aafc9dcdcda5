/**
 * The result that each shard of an exploration saves. Merging these gives the same result as running all seeds on one
 * machine.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { upgradeFlags } from '../../core/options/stored-names.ts';
import { seedRange } from '../../run/plan/shard.ts';
import { type SeedTotals, mergeTotals, emptyTotals } from '../seeds/seed-totals.ts';
import { writeAtomically } from '../../run/results/atomic-write.ts';
import { objectToOpaqueSites } from '../../stored/site-ids/opaque-sites.ts';
import { identifyOldSeed, readSeedReason } from '../../run/history/old-wording.ts';
import type { RunReport } from '../../report/run-report.ts';
import type { Shard } from '../../report/run-summary.ts';
import type { SweepResults } from '../sweep/results.ts';

export interface ShardResult {
  readonly schema: 1;
  /**
   * The flags that determine which runs are executed, keyed by flag name. A sweep adds the key `sweep`, with the value
   * `disk` or `network`.
   */
  readonly asked: { readonly [flag: string]: unknown };
  /** The number of seeds over all shards. */
  readonly wanted: number;
  readonly keepGoing: boolean;
  readonly checksDeterminism: boolean;
  /** Whether the search has `--fail-on unreached`, which applies only to the merged result. */
  readonly needsReach?: true;
  readonly seconds: number;
  readonly totals: SeedTotals;
  /** Whether the shard ran for the whole time of `--for`. Missing in older results. */
  readonly isOutOfTime?: boolean;
  /** The hash of the system's programs, images and definition. Missing for a sweep, and in older results. */
  readonly systemHash?: string | undefined;
  /** Set once the shard has started again from its first seed, so that `merge` ignores this result. */
  readonly isSuperseded?: true;
  /** The outcome of the fault-free run. Set only if the program never worked, in which case no seed was run. */
  readonly neverWorked?: RunReport['outcome'] | undefined;
  /** Set for a sweep, which has no seeds. */
  readonly sweep?: SweepResults;
  /** The commands that repeat the failures, by seed. */
  readonly commands: { readonly [seed: string]: string };
}

const resultPath = (store: string, record: string): string => join(store, 'parts', `${record}.json`);

/** Saves a shard's result. `record` is the id of the shard's command record. */
export const writeShardResult = (store: string, record: string, part: ShardResult): void =>
  writeAtomically(resultPath(store, record), `${JSON.stringify(part)}\n`);

/** Returns null if the file is missing or has another schema. */
export function readShardResult(store: string, record: string): ShardResult | null {
  const path = resultPath(store, record);
  if (!existsSync(path)) return null;
  const part = JSON.parse(readFileSync(path, 'utf8')) as ShardResult | null;
  if (part?.schema !== 1) return null;
  const sweep = part.sweep && { sweep: { ...part.sweep, cases: objectToOpaqueSites(part.sweep.cases) } };
  return { ...part, ...sweep, asked: upgradeFlags(part.asked), totals: withExcuses(withCauses(part.totals)) };
}

/** Fills in each missing `cause` and `identity` by parsing text, because older releases saved only that text. */
const withCauses = (totals: SeedTotals): SeedTotals => ({
  ...totals,
  doubts: totals.doubts.map((doubt) => ({ cause: readSeedReason(doubt.reason), ...doubt })),
  failures: totals.failures.map((one) => ({
    ...one,
    identity: one.identity ?? identifyOldSeed(one.headline, one.findings, one.reasons),
  })),
});

/**
 * Converts an older shard's single `warning` to an excuse. Older releases did not count the affected seeds, so assume
 * one.
 */
function withExcuses({
  warning,
  ...totals
}: SeedTotals & { readonly warning?: { seed: number; text: string } }): SeedTotals {
  if (warning === undefined) return totals;
  return { ...totals, excuses: [{ excuse: { kind: 'warning', text: warning.text }, seeds: 1, first: warning.seed }] };
}

/** Returns how many seeds the shard has yet to run. A shard that stopped at a failure, or at the end of its time, has none left. */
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
    const known = totals.failures.length;
    totals = mergeTotals(totals, part.totals);
    seconds += part.seconds;
    for (const { seed } of totals.failures.slice(known)) commands[seed] = part.commands[seed] ?? '';
    if (!part.keepGoing && totals.failures.length > 0) break;
  }
  return { totals, seconds, commands };
}
