/**
 * Delta debugging (Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input", TSE 2002): removes ever
 * smaller chunks of a list, and keeps each removal after which the run still fails. The list may hold anything, such as
 * faults or calls.
 */
import type { Candidate } from '../trials/edits.ts';
import type { Search } from './search.ts';

/** How to list and remove one kind of part of a run, such as its faults or its client calls. */
export interface Parts<Part> {
  readonly list: (candidate: Candidate) => readonly Part[];
  readonly remove: (candidate: Candidate, parts: readonly Part[]) => Candidate | null;
}

/**
 * Tries to remove all parts at once, then each half, each quarter and so on. A removal is kept if the run still fails.
 * `maxChunks` limits the splitting: with 4, for example, it stops after the quarters.
 */
export async function removeChunks<Part>(
  search: Search,
  parts: Parts<Part>,
  maxChunks: number = Infinity,
): Promise<void> {
  const count = (): number => parts.list(search.best).length;
  for (let size = count(); size > 0 && count() / size <= maxChunks && !search.problem.trials.isOver;) {
    await removeEach(search, parts, size);
    size = size === 1 ? 0 : Math.ceil(Math.min(size, count()) / 2);
  }
}

/** Tries to remove each chunk of this size, from the last to the first. */
export async function removeEach<Part>(search: Search, { list, remove }: Parts<Part>, size: number): Promise<void> {
  for (let end = list(search.best).length; end > 0;) {
    const { best } = search;
    const all = list(best);
    const ends = Array.from({ length: Math.ceil(end / size) }, (_, index) => end - index * size);
    const index = await search.tryInOrder(lazily(ends, (to) => remove(best, all.slice(Math.max(0, to - size), to))));
    end = index < 0 ? 0 : Math.min(end - (index + 1) * size, list(search.best).length);
  }
}

/** Builds each candidate only when it is tried. */
export function* lazily<Item>(
  items: Iterable<Item>,
  edit: (item: Item) => Candidate | null,
): Iterable<Candidate | null> {
  for (const item of items) yield edit(item);
}

/**
 * Tries the edits that `list` returns, in order, and keeps each edit after which the run still fails. A kept edit changes
 * the run, so `list` is then called again, and the loop continues at the same index of the new list.
 */
export async function tryEach(
  search: Search,
  list: (best: Candidate) => readonly (() => Candidate | null)[],
): Promise<void> {
  for (let start = 0, left = list(search.best).length; left > 0; left--) {
    const index = await search.tryInOrder(lazily(list(search.best).slice(start), (edit) => edit()));
    if (index < 0) return;
    start += index;
  }
}
