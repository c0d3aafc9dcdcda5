/** The keys of a replica in the order of their names, so that replicas can compare what they hold range by range. */
export class SortedKeys {
  readonly #keys: string[];

  constructor(keys: Iterable<string>) {
    this.#keys = [...keys].toSorted();
  }

  /** The key must be new. */
  add(key: string): void {
    this.#keys.splice(this.#countUpTo(key), 0, key);
  }

  /** The first `most` keys after the one and up to the other. Null: the range has no end there. */
  between(after: string | null, until: string | null, most: number = Infinity): readonly string[] {
    const from = after === null ? 0 : this.#countUpTo(after);
    return this.#keys.slice(from, Math.min(from + most, until === null ? Infinity : this.#countUpTo(until)));
  }

  #countUpTo(key: string): number {
    let [low, high] = [0, this.#keys.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#keys[middle] as string) <= key) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
