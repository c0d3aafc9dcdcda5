import { assertion } from '../../src/protocol/assertion.ts';
import type { Entry } from './messages.ts';

/**
 * The in-memory log. Entries up to and including `base` have been compacted into a snapshot (paper, 7). Indexes start
 * at 1. Terms never decrease along the log (Log Matching, paper 5.3), so term boundaries are found by binary search.
 */
export class Log {
  #entries: Entry[] = [];
  #base = 0;
  #baseTerm = 0;

  /** The index before the first retained entry. All entries up to it are committed. */
  get base(): number {
    return this.#base;
  }

  get lastIndex(): number {
    return this.#base + this.#entries.length;
  }

  get lastTerm(): number {
    return this.#entries.at(-1)?.term ?? this.#baseTerm;
  }

  /** Returns the entry at `index`. Throws if the log does not hold it. */
  at(index: number): Entry {
    const entry = this.#entries[index - this.#base - 1];
    assertion(
      entry !== undefined,
      () => `entry ${index} is outside the log, which holds entries ${this.#base + 1} to ${this.lastIndex}`,
    );
    return entry;
  }

  /** Returns the term at `index`, or undefined if `index` is before the base or past the end. */
  termAt(index: number): number | undefined {
    return index === this.#base ? this.#baseTerm : this.#entries[index - this.#base - 1]?.term;
  }

  /** Returns at most `limit` entries starting at `from`, which must be greater than the base. */
  slice(from: number, limit: number): readonly Entry[] {
    const start = from - this.#base - 1;
    return this.#entries.slice(start, start + limit);
  }

  append(entry: Entry): number {
    this.#entries.push(entry);
    return this.lastIndex;
  }

  /** Replaces all entries from index `from` onward. */
  replaceFrom(from: number, entries: readonly Entry[]): void {
    assertion(
      from > this.#base && from <= this.lastIndex + 1,
      () => `cannot write at index ${from}: the log holds entries ${this.#base + 1} to ${this.lastIndex}`,
    );
    this.#entries.length = from - this.#base - 1;
    for (const entry of entries) this.#entries.push(entry);
  }

  /** Discards the entries up to `index`, which a snapshot must cover. */
  compactUpTo(index: number): void {
    if (index <= this.#base) return;
    this.#baseTerm = this.at(index).term;
    this.#entries = this.#entries.slice(index - this.#base);
    this.#base = index;
  }

  /**
   * Resets the log to start after a snapshot. Later entries are retained if the log contains the snapshot's last entry
   * (paper, figure 13, step 6).
   */
  resetTo(index: number, term: number): void {
    if (index >= this.#base && this.termAt(index) === term) return this.compactUpTo(index);
    this.#entries = [];
    this.#base = index;
    this.#baseTerm = term;
  }

  /** Whether a log with this last term and index is at least as up to date as this log (paper, 5.4.1). */
  isUpToDate(lastTerm: number, lastIndex: number): boolean {
    return lastTerm > this.lastTerm || (lastTerm === this.lastTerm && lastIndex >= this.lastIndex);
  }

  /** Returns the first index after the base whose term is at least `term`, or `lastIndex + 1` if there is none. */
  firstIndexOf(term: number): number {
    let low = this.#base + 1;
    let high = this.lastIndex + 1;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.at(middle).term < term) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Returns the last index whose term is `term`, or null. */
  lastIndexOf(term: number): number | null {
    const index = this.firstIndexOf(term + 1) - 1;
    return index > 0 && this.termAt(index) === term ? index : null;
  }
}
