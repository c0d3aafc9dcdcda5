/**
 * Maps value codes to their writes, for one key at a time. A narrow range of codes uses an array instead of a hash map.
 */
import { missing } from './dependency-graph.ts';

/** The widest range of codes that uses the array. */
const widest = 2 ** 16;

export class ElementPlaces {
  #near = new Int32Array(64).fill(missing);
  #far: Map<number, number> | undefined;
  #lowest = 0;

  /** Prepares the table for a key whose codes lie in the given range. */
  begin(lowest: number, highest: number): void {
    this.#lowest = lowest;
    const span = highest - lowest + 1;
    this.#far = span > widest ? new Map() : undefined;
    if (span <= widest && span > this.#near.length) this.#near = new Int32Array(2 * span).fill(missing);
  }

  get(code: number): number {
    if (this.#far !== undefined) return this.#far.get(code) ?? missing;
    const place = code - this.#lowest;
    return place >= 0 && place < this.#near.length ? (this.#near[place] as number) : missing;
  }

  /** Sets the write of a code. Every entry must be reset to `missing` before the next key. */
  set(code: number, write: number): void {
    if (this.#far === undefined) this.#near[code - this.#lowest] = write;
    else this.#far.set(code, write);
  }
}
