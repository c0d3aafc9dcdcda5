/**
 * Decides where to split the commands of `--set file` into bursts. A fault follows each burst.
 *
 * A table that is created and dropped within one burst never meets a fault. That happens to every table if a migration
 * file has an undo section that harness does not recognize. The file is therefore also split just before such a drop.
 */
import type { Random } from '../../src/core/random.ts';
import type { CommandFile } from '../../src/core/store-commands.ts';

/** An object, such as a table, that the user's file creates and later drops, with the indexes of those two commands. */
export interface Lifetime {
  readonly object: string;
  readonly created: number;
  readonly dropped: number;
}

/**
 * The maximum number of extra splits before drops. Each adds a fault, so more could make a long folder of migrations
 * exceed the time limit. Each seed picks different ones.
 */
const maxExtraCuts = 40;

/** Lists the objects that the commands create and later drop, in the order of the drops. It follows renames. */
export function listLifetimes(commands: CommandFile['commands']): readonly Lifetime[] {
  const createdAt = new Map<string, number>();
  const lifetimes: Lifetime[] = [];
  for (const [index, { objects = [] }] of commands.entries())
    for (const [before, after] of objects) {
      const created = before === null ? (createdAt.get(after ?? '') ?? index) : createdAt.get(before);
      if (created === undefined) continue;
      if (before !== null) createdAt.delete(before);
      if (after !== null) createdAt.set(after, created);
      else if (before !== null) lifetimes.push({ object: before, created, dropped: index });
    }
  return lifetimes;
}

/**
 * Picks the points at which to split the file. For example, `[3, 7, 10]` means that the three rounds end after 3, 7 and
 * 10 commands. If the file has fewer commands than the run has rounds, the remaining rounds only inject their faults.
 */
export function drawEnds(
  count: number,
  lifetimes: readonly Lifetime[],
  rounds: number,
  random: Random,
): readonly number[] {
  const drawn = random.shuffle(Array.from({ length: count - 1 }, (_, index) => index + 1)).slice(0, rounds - 1);
  // Split just before a drop, while the table still has its rows. That fault also tests every other table that exists
  // then.
  const needed: number[] = [];
  for (const { created, dropped } of lifetimes)
    if (created < dropped && created >= (needed.at(-1) ?? 0)) needed.push(dropped);
  const extra = needed.length > maxExtraCuts ? random.shuffle(needed).slice(0, maxExtraCuts) : needed;
  const ends = [...new Set([...drawn, ...extra])].toSorted((one, other) => one - other);
  return Array.from({ length: Math.max(rounds, ends.length + 1) }, (_, round) => ends[round] ?? count);
}
