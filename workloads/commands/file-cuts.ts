/**
 * Decides where a user's file is cut into bursts. A fault follows each burst.
 *
 * An object that is created and dropped within one burst is never tested. That happens to every object if a migration tool
 * marks its undo sections in a way that harness does not know. Such drops therefore get cuts of their own.
 */
import type { Random } from '../../src/core/random.ts';
import type { CommandFile } from '../../src/core/store-commands.ts';

/** An object that the commands create and drop again, and the indexes of those two commands. */
export interface Lifetime {
  readonly object: string;
  readonly created: number;
  readonly dropped: number;
}

/** More cuts could make a long folder of migrations exceed the time limit. Each seed picks different ones. */
const maxExtraCuts = 40;

/** In the order of the drops. */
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
 * Returns for each round how many commands have been sent at its end. If the file has fewer commands than the run has
 * rounds, the remaining rounds only inject their faults.
 */
export function drawEnds(
  count: number,
  lifetimes: readonly Lifetime[],
  rounds: number,
  random: Random,
): readonly number[] {
  const drawn = random.shuffle(Array.from({ length: count - 1 }, (_, index) => index + 1)).slice(0, rounds - 1);
  // A cut just before the drop finds the object with its rows. That fault also tests every other existing object.
  const needed: number[] = [];
  for (const { created, dropped } of lifetimes)
    if (created < dropped && created >= (needed.at(-1) ?? 0)) needed.push(dropped);
  const extra = needed.length > maxExtraCuts ? random.shuffle(needed).slice(0, maxExtraCuts) : needed;
  const ends = [...new Set([...drawn, ...extra])].toSorted((one, other) => one - other);
  return Array.from({ length: Math.max(rounds, ends.length + 1) }, (_, round) => ends[round] ?? count);
}
