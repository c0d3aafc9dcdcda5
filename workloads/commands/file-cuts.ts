/**
 * Decides where to split the commands of `--set file` into bursts. A fault follows each burst.
 *
 * If one burst both creates and drops a table, no fault ever tests that table. The file is therefore also split just
 * before a drop. This matters for a migration file whose undo section harness does not recognize: the undo section then
 * runs too, and drops every table that the file has created.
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
 * The maximum number of times that the file is split just before a `DROP`. Each split adds a fault, so without a limit
 * a long folder of migrations could exceed the run's time limit. Beyond this number, each seed picks a random subset.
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
  // Split just before a table is dropped, so that a fault occurs while the table still has its rows. The same fault
  // tests all other tables that exist at that point, so they need no split of their own.
  const needed: number[] = [];
  for (const { created, dropped } of lifetimes)
    if (created < dropped && created >= (needed.at(-1) ?? 0)) needed.push(dropped);
  const extra = needed.length > maxExtraCuts ? random.shuffle(needed).slice(0, maxExtraCuts) : needed;
  const ends = [...new Set([...drawn, ...extra])].toSorted((one, other) => one - other);
  return Array.from({ length: Math.max(rounds, ends.length + 1) }, (_, round) => ends[round] ?? count);
}
