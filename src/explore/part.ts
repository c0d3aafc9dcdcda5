/** What a shard of an exploration leaves in its store, to be joined with the others as if one machine had run all seeds. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { upgradeFlags } from '../harness/plan/aliases.ts';
import { shareOf } from '../harness/plan/shard.ts';
import { type SeedTotals, joined, noSeeds } from '../harness/seed-totals.ts';
import { writeWhole } from '../harness/results/whole-file.ts';
import type { Shard } from '../report/run-summary.ts';

export interface ExploredPart {
  readonly schema: 1;
  /** The flags that chose the seeds, by name. */
  readonly asked: { readonly [flag: string]: unknown };
  /** Seeds of all shards together. */
  readonly wanted: number;
  readonly keepGoing: boolean;
  readonly checksDeterminism: boolean;
  readonly seconds: number;
  readonly totals: SeedTotals;
  /** The commands that repeat the failures, by seed. */
  readonly commands: { readonly [seed: string]: string };
}

const pathOf = (store: string, record: string): string => join(store, 'parts', `${record}.json`);

/** `record`: the id of the record of the shard. */
export const writePart = (store: string, record: string, part: ExploredPart): void =>
  writeWhole(pathOf(store, record), `${JSON.stringify(part)}\n`);

/** Null if there is none. */
export function readPart(store: string, record: string): ExploredPart | null {
  const path = pathOf(store, record);
  if (!existsSync(path)) return null;
  const part = JSON.parse(readFileSync(path, 'utf8')) as ExploredPart | null;
  return part?.schema === 1 ? { ...part, asked: upgradeFlags(part.asked) } : null;
}

/** How many seeds the shard still has to run. One that stopped at a failure has none left. */
export function seedsLeft({ totals, wanted, keepGoing }: ExploredPart, shard: Shard): number {
  return !keepGoing && totals.failures.length > 0 ? 0 : shareOf(shard, wanted).count - totals.count;
}

export type JoinedParts = Pick<ExploredPart, 'totals' | 'seconds' | 'commands'>;

/**
 * `parts`: in the order of their seeds, each read when it is needed, because together they may not fit into memory. Without
 * --keep-going, one machine would have stopped at the first failure, so later seeds do not count.
 */
export function joinParts(parts: Iterable<ExploredPart>): JoinedParts {
  let totals = noSeeds;
  let seconds = 0;
  const commands: Record<string, string> = {};
  for (const part of parts) {
    const known = totals.failures.length;
    totals = joined(totals, part.totals);
    seconds += part.seconds;
    for (const { seed } of totals.failures.slice(known)) commands[seed] = part.commands[seed] ?? '';
    if (!part.keepGoing && totals.failures.length > 0) break;
  }
  return { totals, seconds, commands };
}
